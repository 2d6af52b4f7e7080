/** Steps that both parts share: waiting for replicas, and failing over to a chosen replica. */
import { type Drill, fieldsOf, MASTER_NAME, type ServerOf, sleep } from 'faultlab';
import { rotateBySeed } from '../../kit/redis.ts';

export type RedisDrill = Drill<'redis'>;
export type RedisServer = ServerOf<'redis'>;
type Sentinel = RedisDrill['cluster']['sentinels'][number];

export const LONG_TIMEOUT = { withinMs: 45_000 };
const PAUSE_MS = 100;

export function rolesOf(drill: RedisDrill) {
  const [successor, other] = rotateBySeed(drill, drill.node('n2'), drill.node('n3'));
  const sentinels = rotateBySeed(
    drill,
    ...(drill.cluster.sentinels as [Sentinel, Sentinel, Sentinel]),
  );
  return { master: drill.node('n1'), successor, other, sentinels };
}

/**
 * Wraps a condition for polling. An error counts as "not yet", because a Sentinel closes all
 * connections of a server that it reconfigures.
 */
export const ignoringErrors = (request: () => Promise<boolean>) => async () =>
  (await request().catch(() => false)) || sleep(PAUSE_MS).then(() => false);

/** Tries a request up to three times, for the same reason. */
export const withRetries = <T>(request: () => Promise<T>) =>
  request().catch(request).catch(request);

export async function catchUp(
  drill: RedisDrill,
  master: RedisServer,
  ...replicas: RedisServer[]
): Promise<void> {
  const offset = Number((await withRetries(() => master.info())).master_repl_offset);
  for (const replica of replicas) {
    const follows = ignoringErrors(() => replica.follows(master, offset));
    await drill.assume(`${replica.name} to catch up with ${master.name}`, follows, LONG_TIMEOUT);
  }
}

/** Sets the priority of a replica, and waits until these Sentinels know it. */
export async function setPriority(
  drill: RedisDrill,
  replica: RedisServer,
  priority: number,
  sentinels: readonly Sentinel[],
): Promise<void> {
  await replica.command('CONFIG', 'SET', 'replica-priority', priority);
  for (const sentinel of sentinels) {
    const knows = async () => {
      const replicas = await sentinel.command<string[][]>('SENTINEL', 'REPLICAS', MASTER_NAME);
      const entry = replicas
        .map(fieldsOf)
        .find(({ port }) => sentinel.nameAt(port) === replica.name);
      return entry?.['slave-priority'] === String(priority);
    };
    await drill.assume(
      `${sentinel.name} to look at ${replica.name}`,
      ignoringErrors(knows),
      LONG_TIMEOUT,
    );
  }
}

/** Makes these Sentinels replace n1 with the successor. */
export async function failOver(
  drill: RedisDrill,
  sentinels: readonly [Sentinel, ...Sentinel[]],
): Promise<void> {
  const { successor, other } = rolesOf(drill);
  const [leader] = sentinels;
  await setPriority(drill, other, 0, [leader]);
  const agree = async () => {
    const named = await Promise.all(sentinels.map((sentinel) => sentinel.master()));
    if (!named.includes(successor.name)) await leader.command('SENTINEL', 'FAILOVER', MASTER_NAME);
    return named.every((name) => name === successor.name);
  };
  await drill.assume(
    `the Sentinels to promote ${successor.name}`,
    ignoringErrors(agree),
    LONG_TIMEOUT,
  );
  await catchUp(drill, successor, other);
  drill.note(
    `${sentinels.map(({ name }) => name).join(', ')} have made ${successor.name} the master`,
  );
}
