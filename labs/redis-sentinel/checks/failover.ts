/** Checks that a failover is complete and has lost nothing. */
import { fieldsOf, MASTER_NAME, type Workload } from 'faultlab';
import { clauses } from './clauses.ts';
import { expectPromotable, expectReachableQuorum, expectSafeguards } from './next-day.ts';
import { ignoringErrors, type RedisContext, type RedisServer, withRetries } from './steps.ts';

async function describeRole(server: RedisServer): Promise<string> {
  if (!(await server.isRunning())) return 'is down';
  const { role, master_port } = await withRetries(() => server.info());
  return role === 'master' ? 'is a master' : `follows ${server.nameAt(master_port)}`;
}

/** `lab up` prints two ports for each node, and replication works through either. */
function expectKnownAddresses(ctx: RedisContext, roles: readonly string[]): void {
  const { servers } = ctx.cluster;
  for (const { name, port, address } of servers) {
    const misconfigured = servers[roles.indexOf(`follows port ${port}`)];
    const evidence = `${misconfigured?.name} follows ${name} at port ${port}, but ${name} is known as ${address.host}:${address.port}`;
    ctx.check(misconfigured === undefined, clauses.knownAddress, evidence);
  }
}

/** Checks that all nodes agree on one master, and returns it. */
async function expectOneMaster(ctx: RedisContext): Promise<RedisServer> {
  const { servers, sentinels } = ctx.cluster;
  const roles = await Promise.all(servers.map(describeRole));
  expectKnownAddresses(ctx, roles);
  const master = servers[roles.indexOf('is a master')];
  if (!master || roles.filter((role) => role !== `follows ${master.name}`).length > 1) {
    return ctx.violate(
      clauses.oneMaster,
      servers.map(({ name }, i) => `${name} ${roles[i]}`).join(', '),
      { hint: 'who tells the old master its new role, and what does it do until then?' },
    );
  }
  for (const sentinel of sentinels) {
    const reportedMaster = await sentinel.master();
    const evidence = `${master.name} is the master, and ${sentinel.name} sends clients to ${reportedMaster}`;
    ctx.check(reportedMaster === master.name, clauses.sentinelsAgree, evidence);
  }
  return master;
}

/**
 * Checks that every Sentinel reaches the master. A Sentinel repeats any address that it is given,
 * but learns the run id only from the server itself.
 */
async function expectMonitored(ctx: RedisContext, master: RedisServer): Promise<void> {
  for (const sentinel of ctx.cluster.sentinels) {
    const knowsRunId = async () =>
      Boolean(fieldsOf(await sentinel.command<string[]>('SENTINEL', 'MASTER', MASTER_NAME)).runid);
    await ctx.eventually(
      ignoringErrors(knowsRunId),
      clauses.sentinelsWatch,
      () => `${sentinel.name} names ${master.name}, but has no answer to INFO from it`,
    );
  }
}

/** Runs all checks, and returns the master. */
export async function expectFailoverComplete(
  ctx: RedisContext,
  workload: Workload,
  hint: string,
): Promise<RedisServer> {
  const master = await expectOneMaster(ctx);
  await workload.stop();
  await ctx.expectNoLostWrites(workload, master.name, hint);
  for (const server of ctx.cluster.servers) {
    await expectPromotable(ctx, server);
    await expectSafeguards(ctx, server);
    if (server === master) continue;
    await ctx.eventually(
      ignoringErrors(() => server.follows(master)),
      clauses.replicaCopies,
      () => `the link from ${server.name} to ${master.name} is down`,
      { hint: `what does the log of ${server.name} say?` },
    );
  }
  await expectMonitored(ctx, master);
  await expectReachableQuorum(ctx);
  return master;
}
