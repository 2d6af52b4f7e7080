/** What the next restart and the next failover would show. */
import { fieldsOf, MASTER_NAME } from 'faultlab';
import { expectSafeguardsOn, GET_SAFEGUARDS } from '../../kit/redis-next-day.ts';
import { clauses, DOWN_AFTER_MS_MAX } from './clauses.ts';
import { type RedisContext, type RedisServer, withRetries } from './steps.ts';

export async function expectSafeguards(ctx: RedisContext, server: RedisServer): Promise<void> {
  const reply = await withRetries(() => server.command<string[]>(...GET_SAFEGUARDS));
  expectSafeguardsOn(ctx, server.name, reply);
}

/** The settings that a server has, and those that it would have after a restart. */
async function readReplicaSettings(server: RedisServer) {
  const inForce = await withRetries(() => server.command<string[]>('CONFIG', 'GET', '*replica*'));
  const lines = (await server.readFile('../redis.conf')).split('\n');
  return { inForce, inFile: lines.flatMap((line) => /^(\S+) (.*)/.exec(line)?.slice(1) ?? []) };
}

const readMaster = async (sentinel: RedisContext['cluster']['sentinels'][number]) =>
  fieldsOf(await withRetries(() => sentinel.command<string[]>('SENTINEL', 'MASTER', MASTER_NAME)));

/** A Sentinel compares the offsets of replicas only if their priorities are equal. */
export async function haveUnequalPriorities({ cluster }: RedisContext): Promise<boolean> {
  const settings = (await Promise.all(cluster.servers.map(readReplicaSettings))).flatMap(
    ({ inForce, inFile }) => [inForce, inFile],
  );
  return new Set(settings.map((list) => fieldsOf(list)['replica-priority'] ?? '100')).size > 1;
}

export async function isSlowToFailOver({ cluster }: RedisContext): Promise<boolean> {
  const views = await Promise.all(cluster.sentinels.map(readMaster));
  return views.some((view) => Number(view['down-after-milliseconds']) > DOWN_AFTER_MS_MAX);
}

export async function expectPromotable(ctx: RedisContext, server: RedisServer): Promise<void> {
  const { inForce, inFile } = await readReplicaSettings(server);
  const places = [
    [inForce, server.name, 'which settings were meant for this failover only?'],
    [
      inFile,
      `the file of ${server.name}`,
      'a Sentinel makes each server that it reconfigures write its file: what was set then?',
    ],
  ] as const;
  for (const [settings, place, hint] of places) {
    const { 'replica-priority': priority = 100, 'min-replicas-to-write': minReplicas = 0 } =
      fieldsOf(settings);
    const evidence = `${place} has replica-priority ${priority} and min-replicas-to-write ${minReplicas}`;
    ctx.check(Number(priority) > 0 && Number(minReplicas) <= 1, clauses.fitForNext, evidence, {
      hint,
    });
  }
}

/** Checks that the Sentinels can still agree on a failure when one of them is gone. */
export async function expectReachableQuorum(ctx: RedisContext): Promise<void> {
  const { sentinels } = ctx.cluster;
  for (const sentinel of sentinels) {
    const { quorum } = await readMaster(sentinel);
    const evidence = `${sentinel.name} has a quorum of ${quorum}, with ${sentinels.length} Sentinels`;
    ctx.check(Number(quorum) < sentinels.length, clauses.fitForNext, evidence, {
      hint: 'who starts the next failover, if a Sentinel has failed together with the master?',
    });
  }
}
