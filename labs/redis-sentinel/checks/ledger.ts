/**
 * Calls the submission's `append`, records each outcome, and compares the outcomes with the ledger
 * on a server.
 */
import { RedisError } from 'faultlab';
import { type InterceptedRequest, type RequestHooks, withRequestHooks } from '../../kit/redis.ts';
import { LEDGER, type Outcome } from '../contract.ts';
import { clauses } from './clauses.ts';
import { type RedisContext, type RedisServer, withRetries } from './steps.ts';
import { PerConnectionWait } from './wait.ts';

/**
 * Several tries are allowed: a cached connection may be dead, and on a busy machine a wait may time
 * out.
 */
const ATTEMPTS_MAX = 4;

/** The faults of one `append`. */
export interface AppendFaults extends Omit<RequestHooks, 'around'> {
  /** Decides for each request whether it is lost on its way. */
  readonly dropsRequest?: (request: InterceptedRequest) => boolean;
}

export class LedgerChecker {
  readonly #ctx: RedisContext;
  readonly #outcomes = new Map<string, Outcome>();
  readonly #wait: PerConnectionWait;

  constructor(ctx: RedisContext) {
    this.#ctx = ctx;
    this.#wait = new PerConnectionWait(ctx);
  }

  async append(faultsOf: (entry: string) => AppendFaults = () => ({})): Promise<Outcome> {
    const ctx = this.#ctx;
    const entry = `entry-${this.#outcomes.size + 1}`;
    const { dropsRequest, ...hooks } = faultsOf(entry);
    const around: RequestHooks['around'] = async (request, perform) => {
      if (!dropsRequest?.(request)) return this.#wait.perform(request, perform);
      ctx.note(`the request to ${request.node} is lost`);
      throw new RedisError({ code: 'no-answer', message: `${request.node}: no answer` });
    };
    const outcome = await withRequestHooks(ctx, { ...hooks, around }, () =>
      ctx.call<Outcome>('append', [entry]),
    );
    const evidence = `for ${entry} it gave ${JSON.stringify(outcome)}`;
    ctx.check(['ok', 'fail', 'unknown'].includes(outcome), clauses.outcome, evidence);
    ctx.note(`append of ${entry}: ${outcome}`);
    this.#outcomes.set(entry, outcome);
    return outcome;
  }

  /** Checks that one of the next appends has this outcome. */
  async expect(expected: 'ok' | 'fail', when: string): Promise<void> {
    const got: Outcome[] = [];
    while (got.length < ATTEMPTS_MAX && !got.includes(expected)) got.push(await this.append());
    this.#ctx.check(
      got.includes(expected),
      expected === 'ok' ? clauses.appendWorks : clauses.refusalFails,
      `${when}, ${ATTEMPTS_MAX} appends in a row gave ${got.join(', ')}`,
    );
  }

  async verify(master: RedisServer): Promise<void> {
    const entries = await withRetries(() => master.command<string[]>('LRANGE', LEDGER, 0, -1));
    for (const [entry, outcome] of this.#outcomes) {
      const count = entries.filter((found) => found === entry).length;
      const presence = ['does not have it', 'has it'][count] ?? `has it ${count} times`;
      const evidence = `append of ${entry} said ${outcome}, and the master ${master.name} ${presence}`;
      this.#ctx.check(outcome !== 'ok' || count > 0, clauses.okStays, evidence);
      this.#ctx.check(outcome !== 'fail' || count === 0, clauses.failedIsAbsent, evidence);
      this.#ctx.check(count <= 1, clauses.atMostOnce, evidence);
    }
  }
}
