/** What all scenarios share: node roles, polling, and the check of a healthy cluster. */
import { type ScenarioContext, type ServerOf, sleep } from 'faultlab';
import { clauses } from './clauses.ts';

export type PatroniContext = ScenarioContext<'patroni'>;
export type Member = Extract<ServerOf<'patroni'>, { restPort: number }>;

/** Patroni needs a few seconds for any step. This leaves room for a busy machine. */
export const STEP_TIMEOUT = { withinMs: 40_000 };
export const CALL_TIMEOUT = { withinMs: 120_000 };
const POLL_INTERVAL_MS = 250;

/** Seeds 1, 2 and 3 begin with n1, n2 and n3 as the leader. */
export const nodeOfSeed = (seed: number) => `n${((seed + 2) % 3) + 1}`;

export const replicasOf = ({ cluster }: PatroniContext, leader: Member) =>
  cluster.members.filter((member) => member !== leader) as [Member, Member];

/** Sleeps after a failed poll. Patroni acts once a second, so faster polling only costs CPU. */
export const throttled = (condition: () => Promise<boolean>) => async (): Promise<boolean> =>
  (await condition()) || sleep(POLL_INTERVAL_MS).then(() => false);

/** Waits for a precondition. If it never holds, the run is undecided. */
export const assume = (
  ctx: PatroniContext,
  description: string,
  condition: () => Promise<boolean>,
) => ctx.assume(description, throttled(condition), { withinMs: 2 * STEP_TIMEOUT.withinMs });

/**
 * Waits until Patroni has begun and finished `count` cycles of its HA loop. Each begins by reading
 * etcd.
 */
export async function waitForHaCycles(
  ctx: PatroniContext,
  member: Member,
  count: number,
): Promise<void> {
  const readTimes = new Set<number>();
  await assume(ctx, `${count} cycles of Patroni on ${member.name}`, async () => {
    const { dcs_last_seen } = await member.status();
    if (dcs_last_seen !== undefined) readTimes.add(dcs_last_seen);
    return readTimes.size > count + 1;
  });
}

/** The replicas that etcd lists as synchronous. */
export async function syncReplicaNames({ cluster }: PatroniContext): Promise<string[]> {
  return (await cluster.dcs.document('sync')).sync_standby?.split(',') ?? [];
}

/** Cuts a link and resets its connections, so that neither end waits for a timeout. */
export function disconnect(ctx: PatroniContext, a: Member, b: Member): void {
  ctx.cluster.links.cut(a.name, b.name);
  ctx.cluster.links.reset(a.name, b.name);
  ctx.note(`the link between ${a.name} and ${b.name} is cut`);
}

/** For evidence: `n1 is down, n2 is a replica (running), …`. */
export async function describeMembers({ cluster }: PatroniContext): Promise<string> {
  const describe = async (member: Member) => {
    if (!(await member.isRunning())) return `${member.name} is down`;
    const { role, state, replication_state, pause } = await member.status();
    if (state === undefined) return `Patroni on ${member.name} does not answer`;
    return `${member.name} is ${role} (${replication_state ?? state}${pause ? ', paused' : ''})`;
  };
  return (await Promise.all(cluster.members.map(describe))).join(', ');
}

/** Expects a leader from which both others stream, and returns it. */
export async function expectHealthy(ctx: PatroniContext): Promise<Member> {
  const { cluster } = ctx;
  let leader: Member | undefined;
  const isHealthy = async () => {
    leader = await cluster.healthyLeader();
    return leader !== undefined;
  };
  await ctx.eventually(
    throttled(isHealthy),
    clauses.clusterUnhealthy,
    async () =>
      `${(await cluster.dcs.lockHolder()) ?? 'nobody'} holds the leader lock; ${await describeMembers(ctx)}`,
    STEP_TIMEOUT,
  );
  return leader as Member;
}
