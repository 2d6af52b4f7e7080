/** Other correct repairs: in the storage servers, in the metadata service, or in both. */
import type { Variant } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const inRenew = (find: string, replace: string) => ({ file: 'renew.ts', find, replace });
const inAdmit = (find: string, replace: string) => ({ file: 'admit.ts', find, replace });

const LOOP =
  'for (let limitMs = BACKOFF_MIN_MS; ; limitMs = Math.min(2 * limitMs, BACKOFF_MAX_MS)) {';
const PAUSE = 'await sleep(Math.random() * limitMs);';
const AS_SHIPPED = inAdmit(
  'if (waitedMs + ANSWER_MS <= request.waitMs) return request;',
  'if (waitedMs >= 0) return request;',
);

const variants: readonly Variant[] = [
  {
    name: 'answers-only-in-time',
    what: 'Only the metadata service is repaired: no answer is begun that would come too late.',
    edit: [inRenew(PAUSE, 'await sleep(100);')],
  },
  {
    name: 'newest-first',
    what: 'The newest question is answered first, so that most answers find somebody waiting. A chance burst starves older ones, so a server leaves only at its second failure.',
    edit: [
      inAdmit('const request = this.#queue.shift();', 'const request = this.#queue.pop();'),
      inRenew('this.#server.leave();', 'if (limitMs > BACKOFF_MIN_MS) this.#server.leave();'),
    ],
  },
  {
    name: 'asks-by-turns',
    what: 'Only the servers are repaired: after a cut, and after a failure, each takes a random turn.',
    edit: [
      AS_SHIPPED,
      inRenew('(_reason: Reason)', '(reason: Reason)'),
      inRenew(
        LOOP,
        "const turnMs = () => sleep(Math.random() * 0.75 * this.#server.renewEveryMs);\n    if (reason === 'network-is-back') await turnMs();\n    for (;;) {",
      ),
      inRenew(PAUSE, 'await turnMs();'),
    ],
    mayFail: {
      F4: 'a server that is not answered in its turn may come back only in the next one, after the minute',
    },
  },
  {
    name: 'serves-while-it-may',
    what: 'A server leaves only when its membership is as old as the contract allows.',
    edit: [
      inRenew(
        'this.#server.leave();\n        await sleep(Math.random() * limitMs);',
        'const restMs = this.#server.maxAgeMs - this.#server.ageMs - TIMEOUT_MS - 100;\n        if (restMs <= 0) this.#server.leave();\n        await sleep(Math.min(Math.random() * limitMs, restMs > 0 ? restMs : limitMs));',
      ),
    ],
  },
  {
    name: 'copies-questions',
    what: 'The line holds copies of the questions, each with its deadline.',
    edit: [
      inAdmit(
        'push(request)',
        'push({ ...request, dueAtMs: request.arrivedAtMs + request.waitMs })',
      ),
    ],
  },
  {
    name: 'strict',
    what: 'The reference, but it throws when the system breaks a promise of contract.ts.',
    edit: [
      inRenew(
        'async confirm(_reason: Reason): Promise<void> {',
        `#isConfirming = false;
        async confirm(reason: Reason): Promise<void> {
          const { ageMs, maxAgeMs, renewEveryMs } = this.#server;
          if (this.#isConfirming) throw new Error('two confirmations at once');
          if (reason !== 'period' && reason !== 'network-is-back') throw new Error(reason);
          if (ageMs < 0 || maxAgeMs !== 2 * renewEveryMs) throw new Error('a wrong age');
          this.#isConfirming = true;
          await this.#retry();
          if (!this.#server.inService) throw new Error('confirmed, and not in service');
          this.#isConfirming = false;
        }
        async #retry(): Promise<void> {`,
      ),
      inAdmit(
        'this.#queue.push(request);',
        `if (request.arrivedAtMs > Date.now() || request.waitMs !== 1000) throw new Error('a wrong question');
        this.#queue.push(request);`,
      ),
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: a timer ends the service, no pauses, the stalest server first.',
    edit: useIndependentFix('admit.ts', 'renew.ts'),
  },
];

export default variants;
