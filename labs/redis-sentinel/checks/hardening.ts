/** Checks that a failover leaves the servers as well protected as it found them. */
import { fieldsOf } from 'faultlab';
import { LAG_MAX_SECONDS } from '../contract.ts';
import { clauses } from './clauses.ts';
import { type RedisContext, type RedisServer, withRetries } from './steps.ts';

export async function readHardening(server: RedisServer) {
  const settings = fieldsOf(
    await withRetries(() => server.command<string[]>('CONFIG', 'GET', 'min-replicas-*')),
  );
  const replicas = Number(settings['min-replicas-to-write']);
  const lagSeconds = Number(settings['min-replicas-max-lag']);
  return {
    lagSeconds,
    isHardened: replicas === 1 && lagSeconds > 0 && lagSeconds <= LAG_MAX_SECONDS,
    description: `min-replicas-to-write ${replicas} and min-replicas-max-lag ${lagSeconds}`,
  };
}

/**
 * Does the work of `harden` in scenarios that can be repaired by hand, where there may be no
 * submission to call.
 */
export async function hardenServers(ctx: RedisContext): Promise<void> {
  for (const server of ctx.cluster.servers) {
    await server.command('CONFIG', 'SET', 'min-replicas-to-write', 1);
    await server.command('CONFIG', 'SET', 'min-replicas-max-lag', LAG_MAX_SECONDS);
    await server.command('CONFIG', 'REWRITE');
  }
  ctx.note('all servers get min-replicas-to-write 1, so a master without a replica refuses writes');
}

/**
 * Records which servers are hardened. The returned function checks that they still are, and then
 * restarts them and checks again.
 */
export async function snapshotHardening(ctx: RedisContext): Promise<() => Promise<void>> {
  const hardened: RedisServer[] = [];
  for (const server of ctx.cluster.servers)
    if ((await readHardening(server)).isHardened) hardened.push(server);
  const expectHardened = async (when: string) => {
    for (const server of hardened) {
      const { isHardened, description } = await readHardening(server);
      const evidence = `${server.name} was hardened; ${when} it has ${description}`;
      ctx.check(isHardened, clauses.staysHardened, evidence);
    }
  };
  return async () => {
    await expectHardened('after the failover');
    await Promise.all(hardened.map((server) => server.restart()));
    await expectHardened('after the failover and a restart');
  };
}
