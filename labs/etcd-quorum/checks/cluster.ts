/**
 * Steps that all parts share: the workload and the backups before a fault, and the checks after the
 * repair.
 */
import type { Rule, Workload } from 'faultlab';
import {
  type EtcdContext,
  type EtcdServer,
  read,
  retryUntilAnswered,
  SHORT_TIMEOUT,
} from '../../kit/etcd.ts';
import { clauses } from './clauses.ts';

const WRITES_PER_STEP = 10;
const SERVES_WITHIN_MS = 30_000;

/** Starts clients that write to one node. */
export async function startWorkload(ctx: EtcdContext, node: EtcdServer): Promise<Workload> {
  const workload = await ctx.workload({ to: () => node.name, pauseMs: 60, sizeBytes: 10 });
  await waitForWrites(ctx, workload);
  return workload;
}

export async function waitForWrites(ctx: EtcdContext, workload: Workload): Promise<void> {
  const target = workload.acknowledged + WRITES_PER_STEP;
  await ctx.assume('writes to be acknowledged', async () => workload.acknowledged >= target, {
    withinMs: SERVES_WITHIN_MS,
  });
}

/** Saves a snapshot with all writes acknowledged so far, and returns its path. */
export async function saveSnapshot(
  ctx: EtcdContext,
  node: EtcdServer,
  number: number,
): Promise<string> {
  const file = `${ctx.cluster.archiveDir}/snapshot-${number}.db`;
  await read(ctx, node, 'any');
  await node.mustRun('etcdctl', 'snapshot', 'save', file);
  return file;
}

export const fetchStatus = (ctx: EtcdContext, { name, client }: EtcdServer) =>
  retryUntilAnswered(ctx, `the status of ${name}`, () => client.status());

export const fetchMemberId = async (ctx: EtcdContext, node: EtcdServer): Promise<string> =>
  (await fetchStatus(ctx, node)).id;

/** Records all member ids. The returned function checks that only `replaced` have new ones. */
export async function recordMemberIds(
  ctx: EtcdContext,
): Promise<(...replaced: EtcdServer[]) => Promise<void>> {
  const { nodes } = ctx.cluster;
  const before = await Promise.all(nodes.map((node) => fetchMemberId(ctx, node)));
  return async (...replaced) => {
    for (const [i, node] of nodes.entries()) {
      const id = await fetchMemberId(ctx, node);
      ctx.check(
        !replaced.includes(node) || id !== before[i],
        clauses.oldIdentity,
        `${node.name} is member ${id} as before, without the log and the votes of that member`,
      );
      ctx.check(
        replaced.includes(node) || id === before[i],
        clauses.needlessOutage,
        `${node.name} was healthy as member ${before[i]}, and is member ${id} now`,
      );
    }
  };
}

/** A time at which the members are checked. With a `clause`, all failures are reported under it. */
interface CheckPhase {
  readonly when: string;
  readonly clause?: Rule;
}

async function expectMember(
  ctx: EtcdContext,
  node: EtcdServer,
  { when, clause }: CheckPhase,
): Promise<void> {
  const { name, client } = node;
  let lastError = '';
  const canRead = async () => {
    if (!(await node.isRunning())) {
      const exitReason = await node.exitReason();
      ctx.violate(
        clause ?? clauses.memberServes,
        `${when}, ${name} is down${exitReason ? `; its log says: ${exitReason}` : ''}`,
        { hint: `was ${name} started, and with which flags does each member start?` },
      );
    }
    lastError = await client.get('any', SHORT_TIMEOUT).then(
      () => '',
      ({ message }: Error) => message,
    );
    return lastError === '';
  };
  await ctx.eventually(
    canRead,
    clause ?? clauses.memberServes,
    () => `${when}, a read fails (${lastError})`,
    {
      hint: `whom does ${name} take for its peers, and do they agree?`,
      withinMs: SERVES_WITHIN_MS,
    },
  );
  // After that linearizable read, the member list of this node is current.
  const { nodes } = ctx.cluster;
  const members = await retryUntilAnswered(ctx, `the members of ${name}`, () => client.members());
  const listed = members
    .map(({ peerUrl, isLearner }) => {
      const label =
        nodes.find((other) => other.peerUrl === peerUrl)?.name ?? `a stranger at ${peerUrl}`;
      return isLearner ? `${label} (a learner)` : label;
    })
    .sort()
    .join(', ');
  ctx.check(
    listed === nodes.map((other) => other.name).join(', '),
    clause ?? clauses.allVote,
    `${when}, the members that ${name} knows are: ${listed}`,
    {
      hint: 'how many votes make a majority of these, and which flag or step has left the list so?',
    },
  );
}

async function expectMembers(ctx: EtcdContext, phase: CheckPhase): Promise<void> {
  await Promise.all(ctx.cluster.nodes.map((node) => expectMember(ctx, node, phase)));
}

/** Checks that all nodes serve as one cluster with all writes, both now and after a restart. */
export async function expectRepaired(ctx: EtcdContext, workload: Workload): Promise<void> {
  const { nodes } = ctx.cluster;
  await expectMembers(ctx, { when: 'after the repair' });
  await workload.stop();
  for (const { name } of nodes)
    await ctx.expectNoLostWrites(
      workload,
      name,
      'which copy had these writes, and what became of it?',
    );
  ctx.note('all nodes crash, and are started with the flags that they have');
  await Promise.all(nodes.map((node) => node.crash()));
  // The next check reports a node that does not start, with the reason.
  await Promise.allSettled(nodes.map((node) => node.start()));
  await expectMembers(ctx, { when: 'after the next start', clause: clauses.survivesRestart });
}
