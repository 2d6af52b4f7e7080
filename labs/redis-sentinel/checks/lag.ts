/**
 * Controls the replication lag in B3. The lag ends only when the runbook polls or blocks on it, or
 * after a promotion, so no `sleep` can stand in for a comparison of offsets.
 */
import { fieldsOf, MASTER_NAME, type Workload } from 'faultlab';
import type { InterceptedRequest } from '../../kit/redis.ts';
import {
  LONG_TIMEOUT,
  type RedisContext,
  type RedisServer,
  rolesOf,
  waitForCatchUp,
  withRetries,
} from './steps.ts';
import { isWait, PerConnectionWait } from './wait.ts';

/** A runbook counts as polling once it repeats a command on a node this often, for this long. */
const POLLS_MIN = 3;
const WAIT_MIN_MS = 1500;

const FENCE = /^(run \S+ )?(config set .*min-(replicas|slaves)-to-write|client pause)/i;
const PROMOTION = /sentinel failover|no one|\bfailover .*force/i;
/** With this command the master itself waits for the replica. */
const COORDINATED_FAILOVER = /^(run \S+ )?failover/i;
const SENTINEL_VIEW = /^(run \S+ )?sentinel (replicas|slaves)/i;
const UNRELATED_TO_LAG = /^(run \S+ )?(config|sentinel|client|ping|connect|close|isRunning)\b/i;

/** Lets the client try two more writes. */
export function waitForClientWrites(ctx: RedisContext, workload: Workload): Promise<void> {
  const targetCount = workload.writes.length + 2;
  return ctx.assume(
    'the client to write',
    async () => workload.writes.length >= targetCount,
    LONG_TIMEOUT,
  );
}

export class LagInjector {
  readonly #ctx: RedisContext;
  readonly #workload: Workload;
  readonly #lagging: readonly RedisServer[];
  readonly #wait: PerConnectionWait;
  readonly #polls = new Map<string, { count: number; readonly sinceMs: number }>();
  #hasLagEnded = false;
  #isPromoting = false;
  #canRestartLag = true;

  /** The links from the master to the `lagging` replicas are cut already. */
  constructor(ctx: RedisContext, workload: Workload, lagging: readonly RedisServer[]) {
    this.#ctx = ctx;
    this.#workload = workload;
    this.#lagging = lagging;
    this.#wait = new PerConnectionWait(ctx);
  }

  async before(request: InterceptedRequest): Promise<void> {
    const { node, text } = request;
    this.#isPromoting ||= PROMOTION.test(text);
    if (this.#isPromoting || COORDINATED_FAILOVER.test(text)) {
      this.#canRestartLag = false;
      if (!this.#hasLagEnded && (!this.#isPromoting || (await this.#isPromoted()))) this.#endLag();
    } else if (this.#canRestartLag && node === rolesOf(this.#ctx).master.name && FENCE.test(text))
      await this.#restartLag();
    else if (!this.#hasLagEnded && (await this.#isPolling(request))) this.#endLag();
  }

  /** A request that blocks, such as `WAIT` after a write, waits for the lag as well. */
  async around(request: InterceptedRequest, perform: () => Promise<unknown>): Promise<unknown> {
    const timer = setTimeout(async () => {
      if (this.#isPromoting) return;
      if (!isWait(request) || (await this.#wait.isWriterWaiting(this.#ctx.node(request.node))))
        this.#endLag();
    }, WAIT_MIN_MS);
    return this.#wait.perform(request, perform).finally(() => clearTimeout(timer));
  }

  #endLag(): void {
    if (!this.#hasLagEnded) this.#ctx.note('the lag ends');
    this.#hasLagEnded = true;
    this.#ctx.cluster.links.heal();
  }

  /**
   * Makes the replicas miss only the last writes before the fence. An offset that the runbook has
   * read earlier, or waited for earlier, then does not cover them.
   */
  async #restartLag(): Promise<void> {
    const ctx = this.#ctx;
    const { master, successor } = rolesOf(ctx);
    this.#canRestartLag = false;
    ctx.cluster.links.heal();
    await waitForCatchUp(ctx, master, successor);
    for (const { name } of this.#lagging) ctx.cluster.links.cut(master.name, name);
    this.#hasLagEnded = false;
    this.#polls.clear();
    await waitForClientWrites(ctx, this.#workload);
    ctx.note(`${successor.name} catches up, and lags again just before that command arrives`);
  }

  async #isPolling({ node, text }: InterceptedRequest): Promise<boolean> {
    const canShowLag = SENTINEL_VIEW.test(text)
      ? await this.#arePrioritiesKnown()
      : !UNRELATED_TO_LAG.test(text);
    if (!canShowLag) return false;
    const { nowMs } = this.#ctx;
    const key = `${node} ${text.split(' ')[0]}`;
    const polls = this.#polls.getOrInsert(key, { count: 0, sinceMs: nowMs });
    return ++polls.count >= POLLS_MIN && nowMs - polls.sinceMs >= WAIT_MIN_MS;
  }

  /** Until this holds, polling the Sentinels counts as waiting for priorities, not for the lag. */
  async #arePrioritiesKnown(): Promise<boolean> {
    const { successor, other, sentinels } = rolesOf(this.#ctx);
    const isKnown = async (replica: RedisServer) => {
      const { slave_priority } = await replica.info();
      const views = await Promise.all(
        sentinels.map((sentinel) =>
          sentinel.command<string[][]>('SENTINEL', 'REPLICAS', MASTER_NAME),
        ),
      );
      return views
        .flat()
        .map(fieldsOf)
        .every(
          (view) =>
            Number(view.port) !== replica.address.port || view['slave-priority'] === slave_priority,
        );
    };
    const known = await Promise.all(
      [successor, other].map((replica) => isKnown(replica).catch(() => true)),
    );
    return known.every(Boolean);
  }

  async #isPromoted(): Promise<boolean> {
    const { successor, other } = rolesOf(this.#ctx);
    const infos = await Promise.all(
      [successor, other].map((replica) => withRetries(() => replica.info()).catch(() => undefined)),
    );
    return infos.some((info) => info?.role === 'master');
  }
}
