/** Steps that both parts share: waiting for replicas, and failing over to a chosen replica. */
import { fieldsOf, MASTER_NAME, type ScenarioContext, type ServerOf, sleep } from 'faultlab';
import { rotateBySeed } from '../../kit/redis.ts';

export type RedisContext = ScenarioContext<'redis'>;
export type RedisServer = ServerOf<'redis'>;
type Sentinel = RedisContext['cluster']['sentinels'][number];

export const LONG_TIMEOUT = { withinMs: 45_000 };
const POLL_INTERVAL_MS = 100;

export function rolesOf(ctx: RedisContext) {
  const [successor, other] = rotateBySeed(ctx, ctx.node('n2'), ctx.node('n3'));
  const sentinels = rotateBySeed(ctx, ...(ctx.cluster.sentinels as [Sentinel, Sentinel, Sentinel]));
  return { master: ctx.node('n1'), successor, other, sentinels };
}

/**
 * Wraps a condition for polling. An error counts as "not yet", because a Sentinel closes all
 * connections of a server that it reconfigures.
 */
export const ignoringErrors = (request: () => Promise<boolean>) => async () =>
  (await request().catch(() => false)) || sleep(POLL_INTERVAL_MS).then(() => false);

/** Tries a request up to three times, because a Sentinel may close its connection. */
export const withRetries = <T>(request: () => Promise<T>) =>
  request().catch(request).catch(request);

export async function waitForCatchUp(
  ctx: RedisContext,
  master: RedisServer,
  ...replicas: RedisServer[]
): Promise<void> {
  const offset = Number((await withRetries(() => master.info())).master_repl_offset);
  for (const replica of replicas) {
    const follows = ignoringErrors(() => replica.follows(master, offset));
    await ctx.assume(`${replica.name} to catch up with ${master.name}`, follows, LONG_TIMEOUT);
  }
}

/** Sets the priority of a replica, and waits until these Sentinels know it. */
export async function setPriority(
  ctx: RedisContext,
  replica: RedisServer,
  priority: number,
  sentinels: readonly Sentinel[],
): Promise<void> {
  await replica.command('CONFIG', 'SET', 'replica-priority', priority);
  for (const sentinel of sentinels) {
    const knowsPriority = async () => {
      const replicas = await sentinel.command<string[][]>('SENTINEL', 'REPLICAS', MASTER_NAME);
      const entry = replicas
        .map(fieldsOf)
        .find(({ port }) => sentinel.nameAt(port) === replica.name);
      return entry?.['slave-priority'] === String(priority);
    };
    await ctx.assume(
      `${sentinel.name} to look at ${replica.name}`,
      ignoringErrors(knowsPriority),
      LONG_TIMEOUT,
    );
  }
}

/** Waits until every Sentinel has finished its failover, and sees both replicas as they are now. */
export async function waitForIdleSentinels(ctx: RedisContext): Promise<void> {
  const { servers, sentinels } = ctx.cluster;
  for (const sentinel of sentinels) {
    const isIdle = async () => {
      const master = fieldsOf(await sentinel.command<string[]>('SENTINEL', 'MASTER', MASTER_NAME));
      const views = await sentinel.command<string[][]>('SENTINEL', 'REPLICAS', MASTER_NAME);
      const healthy = views
        .map(fieldsOf)
        .filter((view) => view.flags === 'slave' && view['master-link-status'] === 'ok');
      for (const view of healthy) {
        const { slave_priority } = await ctx.node(sentinel.nameAt(view.port)).info();
        if (view['slave-priority'] !== slave_priority) return false;
      }
      return master.flags === 'master' && healthy.length === servers.length - 1;
    };
    await ctx.assume(
      `${sentinel.name} to be ready for another failover`,
      ignoringErrors(isIdle),
      LONG_TIMEOUT,
    );
  }
}

/** Makes these Sentinels replace n1 with the successor. */
export async function failOver(
  ctx: RedisContext,
  sentinels: readonly [Sentinel, ...Sentinel[]],
): Promise<void> {
  const { successor, other } = rolesOf(ctx);
  const [leader] = sentinels;
  await setPriority(ctx, other, 0, [leader]);
  const doSentinelsAgree = async () => {
    const reportedMasters = await Promise.all(sentinels.map((sentinel) => sentinel.master()));
    if (!reportedMasters.includes(successor.name))
      await leader.command('SENTINEL', 'FAILOVER', MASTER_NAME);
    return reportedMasters.every((name) => name === successor.name);
  };
  await ctx.assume(
    `the Sentinels to promote ${successor.name}`,
    ignoringErrors(doSentinelsAgree),
    LONG_TIMEOUT,
  );
  await waitForCatchUp(ctx, successor, other);
  ctx.note(
    `${sentinels.map(({ name }) => name).join(', ')} have made ${successor.name} the master`,
  );
}
