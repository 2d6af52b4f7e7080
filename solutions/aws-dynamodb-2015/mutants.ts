/**
 * The mutants are triggers that resemble this outage without reproducing it, and plausible repairs
 * that are wrong. Each repair is a natural first idea, and fails when one parameter of the region
 * changes.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentFix('admit.ts', 'renew.ts');

const mutateTrigger = mutantsIn('trigger.ts');
const CUT = "{ do: 'cut-network', share: 0.5, atMs: 60_000, forMs: 5000 }";

const mutateRenewal = mutantsIn('renew.ts');
const mutateAdmission = mutantsIn('admit.ts');
const independentRenew = mutantsIn('alternatives/independent/renew.ts');

/** The lines of the reference solution that the mutants replace. */
const LOOP =
  'for (let limitMs = BACKOFF_MIN_MS; ; limitMs = Math.min(2 * limitMs, BACKOFF_MAX_MS)) {';
const PAUSE = 'await sleep(Math.random() * limitMs);';
const CHECK = 'if (waitedMs + ANSWER_MS <= request.waitMs) return request;';

const withBackoff = (replace: string) => ({ file: 'renew.ts', find: PAUSE, replace });
const withBackoffMax = (ms: number) => ({
  file: 'renew.ts',
  find: 'const BACKOFF_MAX_MS = 20_000;',
  replace: `const BACKOFF_MAX_MS = ${ms};`,
});
const withTimeout = (ms: number) => ({
  file: 'renew.ts',
  find: 'const TIMEOUT_MS = 1000;',
  replace: `const TIMEOUT_MS = ${ms};`,
});
/** As shipped: every request is answered, however old. */
const noLoadShedding = {
  file: 'admit.ts',
  find: CHECK,
  replace: 'if (waitedMs >= 0) return request;',
};
const withQueueMax = (max: number) => ({
  file: 'admit.ts',
  find: 'this.#queue.push(request);',
  replace: `if (this.#queue.length < ${max}) this.#queue.push(request);`,
});
const AS_SHIPPED = [noLoadShedding, withQueueMax(1000)];

const LEAVE_CALL = 'this.#server.leave();';
const ENQUEUE = 'this.#queue.push(request);';
const QUEUE = 'readonly #queue: Q[] = [];';
const RENEW_CALL = 'await this.#server.renew(TIMEOUT_MS);';
const withField = (field: string) => ({
  file: 'renew.ts',
  find: 'readonly #server: ServerHandle;',
  replace: `readonly #server: ServerHandle;\n${field}`,
});
const UNTIL_EXPIRY_MS = 'this.#server.maxAgeMs - this.#server.ageMs';

export default defineMutants([
  mutateTrigger('few-servers', {
    bug: 'A tenth of the servers lose the network: the line is short, and they all come back.',
    killedBy: 'R1',
    find: CUT,
    replace: "{ do: 'cut-network', share: 0.1, atMs: 60_000, forMs: 5000 }",
  }),
  mutateTrigger('for-good', {
    bug: 'The network is down for an hour: an outage, but not one that outlives its cause.',
    killedBy: 'R1',
    find: CUT,
    replace: "{ do: 'cut-network', share: 0.5, atMs: 60_000, forMs: 3_600_000 }",
  }),
  mutateTrigger('again-and-again', {
    bug: 'Ten cuts in a row: each alone would be harmless.',
    killedBy: 'R1',
    find: CUT,
    replace:
      "...Array.from({ length: 10 }, (_, i) => ({ do: 'cut-network' as const, share: 0.1, atMs: 60_000 + 3000 * i, forMs: 2000 }))",
  }),
  mutateTrigger('metadata-stopped', {
    bug: 'The metadata service is switched off and on: the same storm, but another cause.',
    killedBy: 'R1',
    find: CUT,
    replace: "{ do: 'stop-metadata', atMs: 60_000, forMs: 60_000 }",
  }),
  mutateTrigger('larger-memberships', {
    bug: 'Memberships are six times as large for a minute: the same storm, but another cause.',
    killedBy: 'R1',
    find: CUT,
    replace: "{ do: 'grow-memberships', times: 6, atMs: 60_000, forMs: 60_000 }",
  }),

  {
    name: 'longer-timeout',
    bug: 'Servers wait 10 s instead of 1 s, and nothing else.',
    killedBy: 'F4',
    common: true,
    isExample: true,
    edit: [withTimeout(10_000), withBackoff('await sleep(100);'), ...AS_SHIPPED],
  },
  {
    name: 'pause-of-5s',
    bug: 'Servers wait 5 s before they ask again: all of them, together.',
    killedBy: 'F2',
    edit: [withBackoff('await sleep(5000);'), ...AS_SHIPPED],
  },
  {
    name: 'exponential-without-jitter',
    bug: 'Pauses double up to a minute, but are the same on each server.',
    killedBy: 'F1',
    common: true,
    edit: [withBackoff('await sleep(limitMs);'), withBackoffMax(60_000), ...AS_SHIPPED],
  },
  {
    name: 'jitter-alone',
    bug: 'Pauses double and are random, but late questions are still answered.',
    killedBy: 'F3',
    common: true,
    edit: [withBackoffMax(60_000), ...AS_SHIPPED],
  },
  mutateAdmission('drops-late-too-late', {
    bug: 'Late questions are dropped, but not those that will be late by the time they are answered.',
    killedBy: 'F4',
    edit: [
      withBackoff('await sleep(100);'),
      { find: CHECK, replace: 'if (waitedMs <= request.waitMs) return request;' },
    ],
  }),
  {
    name: 'short-line',
    bug: 'The line holds 12 questions, however long an answer takes.',
    killedBy: 'F3',
    edit: [noLoadShedding, withQueueMax(12)],
  },
  mutateRenewal('too-patient', {
    bug: 'Pauses quadruple with each failure, up to ten minutes.',
    killedBy: 'F5',
    edit: [
      { find: 'Math.min(2 * limitMs', replace: 'Math.min(4 * limitMs' },
      withBackoffMax(600_000),
    ],
  }),
  mutateRenewal('never-leaves', {
    bug: 'A server without a confirmed membership continues to serve.',
    killedBy: 'F6',
    find: 'this.#server.leave();',
    replace: '',
    common: true,
  }),
  mutateRenewal('gives-up', {
    bug: 'After three failures a server waits for somebody else to wake it up.',
    killedBy: 'F6',
    find: LOOP,
    replace:
      'for (let limitMs = BACKOFF_MIN_MS; ; limitMs *= 2) {\n      if (limitMs > 8000) await new Promise(() => {});',
  }),
  mutateRenewal('asks-twice', {
    bug: 'Each question is asked twice, in case one is lost.',
    killedBy: 'F7',
    find: 'await this.#server.renew(TIMEOUT_MS);',
    replace: 'await Promise.any([this.#server.renew(TIMEOUT_MS), this.#server.renew(TIMEOUT_MS)]);',
  }),
  mutateAdmission('newest-waits', {
    bug: 'A question is answered only when six more have come: nobody is served at once.',
    killedBy: 'F7',
    find: 'const request = this.#queue.shift();',
    replace: 'const request = this.#queue.length > 6 ? this.#queue.shift() : undefined;',
  }),
  mutateRenewal('leaves-when-too-old', {
    bug: 'A server looks at the age of its membership only after a failure, and sleeps past the limit.',
    killedBy: 'F6',
    find: LEAVE_CALL,
    replace: `if (this.#server.ageMs >= this.#server.maxAgeMs) ${LEAVE_CALL}`,
  }),
  mutateRenewal('leaves-after-six-failures', {
    bug: 'A server leaves after six failures in a row, however long these have taken.',
    killedBy: 'F8',
    find: LEAVE_CALL,
    replace: `if (limitMs === BACKOFF_MAX_MS) ${LEAVE_CALL}`,
  }),
  mutateRenewal('grace-from-the-first-failure', {
    bug: 'The two periods are counted from the first failure, not from the last confirmation.',
    killedBy: 'F6',
    edit: [
      { find: LOOP, replace: `const beganAtMs = Date.now();\n${LOOP}` },
      {
        find: LEAVE_CALL,
        replace: `if (Date.now() - beganAtMs > this.#server.maxAgeMs - BACKOFF_MAX_MS) ${LEAVE_CALL}`,
      },
    ],
  }),
  mutateRenewal('leaves-before-it-asks', {
    bug: 'A server leaves before every question, to be safe.',
    killedBy: 'F7',
    find: LOOP,
    replace: `${LEAVE_CALL}\n${LOOP}`,
  }),
  mutateRenewal('timer-not-cancelled', {
    bug: 'A timer takes the server out of service at the limit, even when it has been confirmed since.',
    killedBy: 'F1',
    find: LEAVE_CALL,
    replace:
      'setTimeout(() => this.#server.leave(), this.#server.maxAgeMs - this.#server.ageMs - 100);',
  }),
  mutateRenewal('pauses-without-a-limit', {
    bug: 'Pauses are random and double without a limit: the longer the cut, the later a server is back.',
    killedBy: 'F8',
    find: 'Math.min(2 * limitMs, BACKOFF_MAX_MS)',
    replace: '2 * limitMs',
  }),
  mutateRenewal('waits-ever-longer', {
    bug: 'The time that a server waits for an answer doubles without a limit, and a lost question is waited out.',
    killedBy: 'F8',
    edit: [
      { find: LOOP, replace: `let failures = 0;\n${LOOP}` },
      { find: 'renew(TIMEOUT_MS)', replace: 'renew(TIMEOUT_MS * 2 ** failures++)' },
    ],
  }),
  {
    name: 'waits-a-minute',
    bug: 'A server waits a minute for each answer, and serves meanwhile.',
    killedBy: 'F6',
    edit: [withTimeout(60_000)],
  },
  mutateRenewal('skips-periods', {
    bug: 'To spare the service, a server asks only when its membership is older than a period.',
    killedBy: 'F7',
    find: LOOP,
    replace: `if (this.#server.inService && this.#server.ageMs < this.#server.renewEveryMs) return;\n${LOOP}`,
  }),
  mutateRenewal('breaker-for-two-minutes', {
    bug: 'After four failures in a row a server asks nothing for two minutes.',
    killedBy: 'F5',
    find: PAUSE,
    replace: 'await sleep(limitMs === 8000 ? 120_000 : Math.random() * limitMs);',
  }),
  mutateRenewal('waits-for-the-next-period', {
    bug: 'A server that gets no answer leaves, and does not ask again before its next period.',
    killedBy: 'F4',
    find: PAUSE,
    replace: 'return;',
  }),
  mutateAdmission('wrong-clock', {
    bug: 'The time of arrival is compared with another clock, so no question is ever late.',
    killedBy: 'F4',
    find: 'Date.now()',
    replace: 'performance.now()',
  }),
  mutateAdmission('checks-on-arrival', {
    bug: 'Whether a question is late is checked when it arrives, not when its turn comes.',
    killedBy: 'F4',
    edit: [
      {
        find: ENQUEUE,
        replace: `if (Date.now() - request.arrivedAtMs < request.waitMs) ${ENQUEUE}`,
      },
      noLoadShedding,
    ],
  }),
  mutateAdmission('one-place-a-server', {
    bug: 'Each server has one question in the line, its oldest, and that is answered however late.',
    killedBy: 'F4',
    edit: [
      {
        find: ENQUEUE,
        replace: `if (!this.#queue.some(({ from }) => from === request.from)) ${ENQUEUE}`,
      },
      noLoadShedding,
    ],
  }),
  mutateAdmission('dropped-but-still-listed', {
    bug: 'A server with a question in the line is refused, and stays listed when that question is dropped.',
    killedBy: 'F1',
    edit: [
      { find: QUEUE, replace: `${QUEUE}\nreadonly #listed = new Set<string>();` },
      {
        find: ENQUEUE,
        replace: `if (!this.#listed.has(request.from)) ${ENQUEUE}\nthis.#listed.add(request.from);`,
      },
      {
        find: CHECK,
        replace:
          'if (waitedMs + ANSWER_MS > request.waitMs) continue;\nthis.#listed.delete(request.from);\nreturn request;',
      },
    ],
  }),
  mutateAdmission('fixed-rate', {
    bug: 'The service takes five questions a second, and refuses the others even when it is idle.',
    killedBy: 'F2',
    edit: [
      { find: QUEUE, replace: `${QUEUE}\n#takenAtMs: number[] = [];` },
      {
        find: ENQUEUE,
        replace: `this.#takenAtMs = this.#takenAtMs.filter((atMs) => Date.now() - atMs < 1000);\nif (this.#takenAtMs.length >= 5) return;\nthis.#takenAtMs.push(Date.now());\n${ENQUEUE}`,
      },
    ],
  }),
  mutateAdmission('answers-for-free', {
    bug: 'The service tries to send the reply without computing it.',
    killedBy: 'F1',
    find: ENQUEUE,
    replace:
      'for (const value of Object.values(request)) if (typeof value === "function") value();',
  }),
  mutateAdmission('waits-for-the-missing', {
    bug: 'The service takes a silent server for overload, and sheds every tenth question.',
    killedBy: 'F6',
    edit: [
      { find: QUEUE, replace: `${QUEUE}\nreadonly #heardAtMs = new Map<string, number>();` },
      {
        find: ENQUEUE,
        replace: `this.#heardAtMs.set(request.from, Date.now());\nif (Date.now() - Math.min(...this.#heardAtMs.values()) > 90_000 && Math.random() < 0.1) return;\n${ENQUEUE}`,
      },
    ],
  }),
  {
    name: 'retry-budget-never-refilled',
    bug: 'A server has 25 retries for its whole life.',
    killedBy: 'F9',
    edit: [
      withField('#retries = 25;'),
      withBackoff(`if (--this.#retries < 0) await new Promise(() => {});\n${PAUSE}`),
    ],
  },
  mutateRenewal('lease-timer-armed-once', {
    bug: 'The timer that ends the service is not set again once it has fired.',
    killedBy: 'F9',
    edit: [
      withField('#lease: ReturnType<typeof setTimeout> | undefined;\n#hasExpired = false;'),
      {
        find: LEAVE_CALL,
        replace: `if (!this.#hasExpired) this.#lease ??= setTimeout(() => {\nthis.#hasExpired = true;\n${LEAVE_CALL}\n}, ${UNTIL_EXPIRY_MS});`,
      },
      {
        find: RENEW_CALL,
        replace: `${RENEW_CALL}\nclearTimeout(this.#lease);\nthis.#lease = undefined;`,
      },
    ],
  }),
  {
    name: 'probe-outlives-the-outage',
    bug: 'A server that has failed probes the service once a minute, and never stops.',
    killedBy: 'F9',
    edit: [
      withField('#probe: ReturnType<typeof setInterval> | undefined;'),
      withBackoff(
        `this.#probe ??= setInterval(() => this.#server.renew(TIMEOUT_MS).catch(() => {}), 60_000);\n${PAUSE}`,
      ),
    ],
  },
  mutateAdmission('overload-mode-for-good', {
    bug: 'Once its line has been long, the service refuses a question now and then, for good.',
    killedBy: 'F9',
    edit: [
      { find: QUEUE, replace: `${QUEUE}\n#isOverloaded = false;` },
      {
        find: ENQUEUE,
        replace: `this.#isOverloaded ||= this.#queue.length > 30;\nif (this.#isOverloaded && Math.random() < 0.02) return;\n${ENQUEUE}`,
      },
    ],
  }),
  mutateRenewal('flap-damping', {
    bug: 'Each return of the network in quick succession quadruples the first pause, in which a server goes on serving.',
    killedBy: 'F10',
    edit: [
      withField('#returns = 0;\n#returnedAtMs = 0;'),
      {
        find: LOOP,
        replace: `if (_reason === 'network-is-back') {\nthis.#returns = Date.now() - this.#returnedAtMs < 30_000 ? this.#returns + 1 : 0;\nthis.#returnedAtMs = Date.now();\nawait sleep(Math.random() * 1000 * 4 ** this.#returns);\n}\n${LOOP}`,
      },
    ],
  }),
  {
    name: 'gives-up-after-five-minutes',
    bug: 'After five minutes without an answer, a server takes itself for retired.',
    killedBy: 'F11',
    edit: [withBackoff(`if (this.#server.ageMs > 300_000) await new Promise(() => {});\n${PAUSE}`)],
  },
  mutateRenewal('pause-grows-with-the-period', {
    bug: 'Pauses grow up to one and a half periods, which is over a minute in a larger region.',
    killedBy: 'F11',
    find: 'Math.min(2 * limitMs, BACKOFF_MAX_MS)',
    replace: 'Math.min(1.3 * limitMs, 1.5 * this.#server.renewEveryMs)',
  }),
  mutateRenewal('leaves-a-moment-late', {
    bug: 'A timer takes the server out of service, a twentieth of a second too late.',
    killedBy: 'F6',
    edit: [
      {
        find: LOOP,
        replace: `const lease = setTimeout(() => this.#server.leave(), ${UNTIL_EXPIRY_MS} + 50);\n${LOOP}`,
      },
      { find: `${LEAVE_CALL}\n`, replace: '' },
      { find: RENEW_CALL, replace: `${RENEW_CALL}\nclearTimeout(lease);` },
    ],
  }),
  mutateRenewal('linear-backoff-never-reset', {
    bug: 'The pause grows by half a second with each failure, and no success resets it.',
    killedBy: 'F9',
    edit: [
      {
        find: 'readonly #server: ServerHandle;',
        replace: 'readonly #server: ServerHandle;\n#failures = 0;',
      },
      {
        find: PAUSE,
        replace: 'await sleep(Math.random() * Math.max(limitMs, 500 * ++this.#failures));',
      },
    ],
  }),
  mutateRenewal('no-timer-at-first', {
    bug: 'Each confirmation sets the timer that ends the service, so the membership that a server begins with has none.',
    killedBy: 'F11',
    edit: [
      withField('#expiry;'),
      { find: LEAVE_CALL, replace: '' },
      {
        find: RENEW_CALL,
        replace: `${RENEW_CALL}\nclearTimeout(this.#expiry);\nthis.#expiry = setTimeout(() => this.#server.leave(), ${UNTIL_EXPIRY_MS});`,
      },
    ],
  }),
  mutateRenewal('first-timer-ignores-age', {
    bug: 'A timer ends the service. The first one runs for all of `maxAgeMs`, though the membership is not new at the start.',
    killedBy: 'F11',
    edit: [
      {
        find: 'this.#server = server;\n  }',
        replace:
          'this.#server = server;\nthis.#expireIn(server.maxAgeMs);\n}\n#expiry;\n#expireIn(ms: number) {\nclearTimeout(this.#expiry);\nthis.#expiry = setTimeout(this.#server.leave.bind(this.#server), ms);\n}',
      },
      { find: 'this.#server.leave();', replace: '' },
      {
        find: 'renew(TIMEOUT_MS);',
        replace: 'renew(TIMEOUT_MS);\nthis.#expireIn(this.#server.maxAgeMs - this.#server.ageMs);',
      },
    ],
  }),
  independentRenew('breaker-opens-for-ninety-seconds', {
    bug: 'A circuit breaker pauses 90 s after every 60 failures in a row.',
    killedBy: 'F11',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'const TIMEOUT_MS = 6000;',
        replace: "import { sleep } from 'faultlab/node';\n\nconst TIMEOUT_MS = 6000;",
      },
      {
        find: 'let isAnswered = false;',
        replace: 'let isAnswered = false;\n    let failures = 0;',
      },
      {
        find: '() => false,',
        replace:
          'async () => {\n          if (++failures % 60 === 0) await sleep(90_000);\n          return false;\n        },',
      },
    ],
  }),
]);
