/**
 * Calls the submission's `append`, records each outcome, and compares the outcomes with the ledger
 * on a server.
 */
import { RedisError } from 'faultlab';
import { type InterceptedRequest, type RequestHooks, withRequestHooks } from '../../kit/redis.ts';
import { LEDGER, type Outcome } from '../contract.ts';
import { type RedisDrill, type RedisServer, withRetries } from './steps.ts';
import { PerConnectionWait } from './wait.ts';

/**
 * Several tries are allowed: a cached connection may be dead, and on a busy machine a wait may time
 * out.
 */
const TRIES = 4;

/** The faults of one `append`. */
export interface AppendFaults extends Omit<RequestHooks, 'around'> {
  /** Decides for each request whether it is lost on its way. */
  readonly losesRequest?: (request: InterceptedRequest) => boolean;
}

export class LedgerChecker {
  readonly #drill: RedisDrill;
  readonly #outcomes = new Map<string, Outcome>();
  readonly #wait: PerConnectionWait;

  constructor(drill: RedisDrill) {
    this.#drill = drill;
    this.#wait = new PerConnectionWait(drill);
  }

  async append(faultsOf: (entry: string) => AppendFaults = () => ({})): Promise<Outcome> {
    const drill = this.#drill;
    const entry = `entry-${this.#outcomes.size + 1}`;
    const { losesRequest, ...hooks } = faultsOf(entry);
    const around: RequestHooks['around'] = async (request, perform) => {
      if (!losesRequest?.(request)) return this.#wait.perform(request, perform);
      drill.note(`the request to ${request.node} is lost`);
      throw new RedisError({ code: 'no-answer', message: `${request.node}: no answer` });
    };
    const outcome = await withRequestHooks(drill, { ...hooks, around }, () =>
      drill.call<Outcome>('append', [entry]),
    );
    drill.expect(['ok', 'fail', 'unknown'].includes(outcome), {
      kind: 'contract',
      ruleId: 'outcome',
      rule: 'append resolves to ok, fail or unknown (handout, The contract)',
      evidence: `for ${entry} it gave ${JSON.stringify(outcome)}`,
      lookAt: 'what does each path through append return?',
    });
    drill.note(`append of ${entry}: ${outcome}`);
    this.#outcomes.set(entry, outcome);
    return outcome;
  }

  /** Checks that one of the next appends has this outcome. */
  async expect(wanted: 'ok' | 'fail', when: string): Promise<void> {
    const got: Outcome[] = [];
    while (got.length < TRIES && !got.includes(wanted)) got.push(await this.append());
    this.#drill.expect(got.includes(wanted), {
      kind: 'contract',
      evidence: `${when}, ${TRIES} appends in a row gave ${got.join(', ')}`,
      ...(wanted === 'ok'
        ? {
            ruleId: 'append-works',
            rule: 'With a master, one replica and two Sentinels, append says ok (handout, The contract)',
            lookAt: 'which server got the entries, and how many replicas could confirm them?',
          }
        : {
            ruleId: 'refusal-fails',
            rule: 'A write that the master refuses is a fail (handout, The contract)',
            lookAt: 'which errors prove that nothing was written?',
          }),
    });
  }

  async audit(master: RedisServer): Promise<void> {
    const entries = await withRetries(() => master.command<string[]>('LRANGE', LEDGER, 0, -1));
    for (const [entry, outcome] of this.#outcomes) {
      const count = entries.filter((found) => found === entry).length;
      const presence = ['does not have it', 'has it'][count] ?? `has it ${count} times`;
      const evidence = `append of ${entry} said ${outcome}, and the master ${master.name} ${presence}`;
      this.#drill.expect(outcome !== 'ok' || count > 0, {
        ruleId: 'ok-stays',
        rule: 'An entry that was ok outlives any one machine (handout, The contract)',
        evidence,
        lookAt: 'on how many machines was the entry when append returned, and how did it know?',
      });
      this.#drill.expect(outcome !== 'fail' || count === 0, {
        ruleId: 'failed-is-absent',
        rule: 'An entry that has failed is not in the ledger (handout, The contract)',
        evidence,
        lookAt: 'which servers had got the write, and does anything undo it on all of them?',
      });
      this.#drill.expect(count <= 1, {
        ruleId: 'at-most-once',
        rule: 'No entry is in the ledger twice (handout, The contract)',
        evidence,
        lookAt: 'what did you know about the first attempt when you made the second?',
      });
    }
  }
}
