/**
 * Steps that all parts share: the workload and the backups before a fault, and the checks after the
 * repair.
 */
import type { Workload } from 'faultlab';
import {
  type EtcdDrill,
  type EtcdServer,
  read,
  retryUntilAnswered,
  SHORT_TIMEOUT,
} from '../../kit/etcd.ts';

const WRITES_PER_STEP = 10;
const SERVES_WITHIN_MS = 30_000;

/** Starts clients that write to one node. */
export async function startWorkload(drill: EtcdDrill, node: EtcdServer): Promise<Workload> {
  const workload = await drill.workload({ to: () => node.name, pauseMs: 60, sizeBytes: 10 });
  await waitForWrites(drill, workload);
  return workload;
}

export async function waitForWrites(drill: EtcdDrill, workload: Workload): Promise<void> {
  const wanted = workload.acknowledged + WRITES_PER_STEP;
  await drill.assume('writes to be acknowledged', async () => workload.acknowledged >= wanted, {
    withinMs: SERVES_WITHIN_MS,
  });
}

/** Saves a snapshot with all writes acknowledged so far, and returns its path. */
export async function backUp(drill: EtcdDrill, node: EtcdServer, number: number): Promise<string> {
  const file = `${drill.cluster.archiveDir}/snapshot-${number}.db`;
  await read(drill, node, 'any');
  await node.mustRun('etcdctl', 'snapshot', 'save', file);
  return file;
}

export async function idOf(drill: EtcdDrill, { name, client }: EtcdServer): Promise<string> {
  return (await retryUntilAnswered(drill, `the status of ${name}`, () => client.status())).id;
}

/** Records all member ids. The returned function checks that only `replaced` has a new one. */
export async function rememberIds(
  drill: EtcdDrill,
): Promise<(replaced: EtcdServer) => Promise<void>> {
  const { nodes } = drill.cluster;
  const before = await Promise.all(nodes.map((node) => idOf(drill, node)));
  return async (replaced) => {
    for (const [i, node] of nodes.entries()) {
      const id = await idOf(drill, node);
      drill.expect(node !== replaced || id !== before[i], {
        ruleId: 'old-identity',
        rule: 'A member that has lost its data comes back under a new id (handout, The contract)',
        evidence: `${node.name} is member ${id} as before, without the log and the votes of that member`,
        lookAt: 'what had that member promised to the others, and where was it written down?',
      });
      drill.expect(node === replaced || id === before[i], {
        ruleId: 'needless-outage',
        rule: 'While a majority is healthy, its members stay (handout, The contract)',
        evidence: `${node.name} was healthy as member ${before[i]}, and is member ${id} now`,
        lookAt: 'did the cluster have a quorum, and what did clients see while you rebuilt it?',
      });
    }
  };
}

/** A time at which the members are checked. With a `ruleId`, all failures are reported under it. */
interface CheckPhase {
  readonly when: string;
  readonly ruleId?: string;
}

async function expectMember(
  drill: EtcdDrill,
  node: EtcdServer,
  { when, ruleId }: CheckPhase,
): Promise<void> {
  const { name, client } = node;
  const serves = {
    ruleId: ruleId ?? 'member-serves',
    rule: 'Every node runs, and answers a linearizable read (handout, The contract)',
  };
  let lastError = '';
  const answers = async () => {
    if (!(await node.isRunning())) {
      const why = await node.exitReason();
      drill.fail({
        ...serves,
        evidence: `${when}, ${name} is down${why ? `; its log says: ${why}` : ''}`,
        lookAt: `was ${name} started, and with which flags does each member start?`,
      });
    }
    lastError = await client.get('any', SHORT_TIMEOUT).then(
      () => '',
      ({ message }: Error) => message,
    );
    return lastError === '';
  };
  await drill.eventually(
    answers,
    {
      ...serves,
      evidence: () => `${when}, a read fails (${lastError})`,
      lookAt: `whom does ${name} take for its peers, and do they agree?`,
    },
    { withinMs: SERVES_WITHIN_MS },
  );
  // After that linearizable read, the member list of this node is current.
  const { nodes } = drill.cluster;
  const listed = (await client.members())
    .map(({ peerUrl, isLearner }) => {
      const label =
        nodes.find((other) => other.peerUrl === peerUrl)?.name ?? `a stranger at ${peerUrl}`;
      return isLearner ? `${label} (a learner)` : label;
    })
    .sort()
    .join(', ');
  drill.expect(listed === nodes.map((other) => other.name).join(', '), {
    ruleId: ruleId ?? 'all-vote',
    rule: 'Every node is a voting member, and there is no other member (handout, The contract)',
    evidence: `${when}, the members that ${name} knows are: ${listed}`,
    lookAt: 'how many votes make a majority of these, and which flag or step has left the list so?',
  });
}

async function expectMembers(drill: EtcdDrill, moment: CheckPhase): Promise<void> {
  await Promise.all(drill.cluster.nodes.map((node) => expectMember(drill, node, moment)));
}

/** Checks that all nodes serve as one cluster with all writes, both now and after a restart. */
export async function expectRepaired(drill: EtcdDrill, workload: Workload): Promise<void> {
  const { nodes } = drill.cluster;
  await expectMembers(drill, { when: 'after the repair' });
  await workload.stop();
  for (const { name } of nodes)
    await drill.expectNoLostWrites(
      workload,
      name,
      'which copy had these writes, and what became of it?',
    );
  drill.note('all nodes lose their power, and are started with the flags that they have');
  await Promise.all(nodes.map((node) => node.crash()));
  // The next check reports a node that does not start, with the reason.
  await Promise.allSettled(nodes.map((node) => node.start()));
  await expectMembers(drill, { when: 'after the next start', ruleId: 'survives-restart' });
}
