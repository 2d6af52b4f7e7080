/**
 * Calls the submission's `append`, records each outcome, and compares the outcomes with the ledger
 * on a server.
 */
import { type RequestHooks, withRequestHooks } from '../../kit/redis.ts';
import { LEDGER, type Outcome } from '../contract.ts';
import { type RedisDrill, type RedisServer, withRetries } from './steps.ts';

/**
 * Several tries are allowed: a cached connection may be dead, and on a busy machine a wait may time
 * out.
 */
const TRIES = 4;

export class LedgerChecker {
  readonly #drill: RedisDrill;
  readonly #outcomes = new Map<string, Outcome>();

  constructor(drill: RedisDrill) {
    this.#drill = drill;
  }

  async append(hooks: (entry: string) => RequestHooks = () => ({})): Promise<Outcome> {
    const drill = this.#drill;
    const entry = `entry-${this.#outcomes.size + 1}`;
    const outcome = await withRequestHooks(drill, hooks(entry), () =>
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
        ruleId: 'acknowledged-lost',
        rule: 'An entry that was ok outlives any one machine (handout, The contract)',
        evidence,
        lookAt: 'on how many machines was the entry when append returned, and how did it know?',
      });
      this.#drill.expect(outcome !== 'fail' || count === 0, {
        ruleId: 'refused-there',
        rule: 'An entry that has failed is not in the ledger (handout, The contract)',
        evidence,
        lookAt: 'had the master carried out the write, and does anything undo that?',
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
