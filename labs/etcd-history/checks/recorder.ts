/**
 * Part A: records one history of the submission's client and a competing client (the rival) that
 * uses the same keys.
 */
import {
  allowOnly,
  CLIENT_OPERATIONS,
  type EtcdContext,
  type EtcdServer,
  read,
  retryUntilAnswered,
  SHORT_TIMEOUT,
} from '../../kit/etcd.ts';
import type { Operation, Result } from '../contract.ts';
import { clauses } from './clauses.ts';
import { History } from './history.ts';

/** An election can fail one attempt, but not this many in a row. */
const ATTEMPTS_MAX = 8;

function isResult({ kind }: Operation, result: Result | undefined): result is Result {
  if (result?.outcome !== 'ok') return result?.outcome === 'fail' || result?.outcome === 'unknown';
  if (kind === 'get') return typeof result.value === 'string';
  return kind !== 'cas' || typeof result.done === 'boolean';
}

export class Recorder {
  readonly #ctx: EtcdContext;
  readonly #history: History;
  readonly #rivalNode: EtcdServer;

  /** `rival` is the member that the rival asks. */
  constructor(ctx: EtcdContext, rival: EtcdServer) {
    this.#ctx = ctx;
    this.#history = new History();
    this.#rivalNode = rival;
    allowOnly(ctx, CLIENT_OPERATIONS);
  }

  perform({ name }: EtcdServer, operation: Operation): Promise<Result> {
    return this.#history.record('you', operation, async () => {
      const result = await this.#ctx.call<Result | undefined>('perform', [name, operation]);
      if (isResult(operation, result)) {
        if (result.outcome !== 'ok')
          this.#ctx.note(`you call the ${operation.kind} of ${operation.key}: ${result.outcome}`);
        return result;
      }
      return this.#ctx.violate(
        clauses.noResult,
        `for ${JSON.stringify(operation)} it gave ${JSON.stringify(result)}`,
      );
    });
  }

  /** Checks that an operation succeeds on a healthy member. */
  expectOk(node: EtcdServer, operation: Operation): Promise<void> {
    return this.expectOkAttempt(node, JSON.stringify(operation), () =>
      this.perform(node, operation),
    );
  }

  /** Like `expectOk`, for an operation that `attempt` performs once. */
  async expectOkAttempt(
    node: EtcdServer,
    description: string,
    attempt: () => Promise<Result>,
  ): Promise<void> {
    for (let tries = 0; tries < ATTEMPTS_MAX; tries++) {
      if ((await attempt()).outcome === 'ok') return;
      await read(this.#ctx, node, 'any');
    }
    this.#ctx.violate(
      clauses.calmIsOk,
      `${node.name} is healthy, and ${description} was not ok in ${ATTEMPTS_MAX} tries`,
    );
  }

  async rivalReads(key: string): Promise<void> {
    await this.#history.record('rival', { kind: 'get', key }, async () => {
      return { outcome: 'ok', value: (await read(this.#ctx, this.#rivalNode, key))?.value ?? '' };
    });
  }

  /** Makes the rival write a value. Each attempt is recorded as a separate operation. */
  async rivalWrites(key: string, value: string): Promise<void> {
    await retryUntilAnswered(this.#ctx, `a write of ${key}`, () =>
      this.#history.record('rival', { kind: 'put', key, value }, async () => {
        await this.#rivalNode.client.put(key, value, SHORT_TIMEOUT);
        return { outcome: 'ok' };
      }),
    );
  }

  /** The rival performs an operation on a key that holds `before`, and that nobody else writes. */
  async rivalPerforms(operation: Operation, before: string): Promise<void> {
    const { key } = operation;
    if (operation.kind === 'get') return this.rivalReads(key);
    if (operation.kind === 'put') return this.rivalWrites(key, operation.value);
    const value = operation.kind === 'cas' ? operation.to : before + operation.value;
    const idempotentTxn = { compare: [{ key, value: before }], success: [{ put: key, value }] };
    await this.#history.record('rival', operation, async () => {
      await retryUntilAnswered(this.#ctx, `a write of ${key}`, () =>
        this.#rivalNode.client.txn(idempotentTxn, SHORT_TIMEOUT),
      );
      return operation.kind === 'cas' ? { outcome: 'ok', done: true } : { outcome: 'ok' };
    });
  }

  async expectLinearizable(hint?: string): Promise<void> {
    const { verdict, summary, evidence } = this.#history.check();
    await this.#ctx.assume('a verdict of the checker', async () => verdict !== 'undecided', {
      withinMs: 0,
    });
    if (verdict === 'ok') return;
    if (evidence.type !== 'contradiction')
      this.#ctx.violate(clauses.honestRecord, summary, { hint });
    else
      this.#ctx.violate(clauses.honestRecord, evidence.sentence, {
        diagram: evidence.picture,
        hint,
      });
  }
}
