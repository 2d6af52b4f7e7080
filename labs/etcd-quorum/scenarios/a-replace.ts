/** Part A: a member is replaced while a majority is healthy and clients keep writing. */

import type { ServerScenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import {
  type EtcdContext,
  type EtcdServer,
  otherNodes,
  read,
  retryUntilAnswered,
} from '../../kit/etcd.ts';
import { isDown } from '../../kit/incidents.ts';
import {
  expectRepaired,
  fetchMemberId,
  recordMemberIds,
  startWorkload,
  waitForWrites,
} from '../checks/cluster.ts';
import { repairWithoutOutage } from '../checks/replacement.ts';

/** The steps of a replacement that an operator started and did not finish. */
type PartialRepair = (ctx: EtcdContext, lost: EtcdServer, healthy: EtcdServer) => Promise<void>;

async function runReplacement(
  ctx: EtcdContext,
  lost: EtcdServer,
  partialRepair?: PartialRepair,
): Promise<void> {
  const [healthy] = otherNodes(ctx, lost);
  const expectOnlyReplaced = await recordMemberIds(ctx);
  const lostId = await fetchMemberId(ctx, lost);
  const workload = await startWorkload(ctx, healthy);
  await lost.wipe();
  // A new disk may be mounted at the data directory, which then exists.
  if (ctx.seed % 2 === 0) await lost.run('mkdir', '-m', '700', lost.dataDir);
  ctx.plant(`${lost.name} has lost its disk`, isDown(lost));
  await waitForWrites(ctx, workload);
  if (partialRepair) {
    await retryUntilAnswered(ctx, `${lost.name} to be removed`, async () => {
      const members = await healthy.client.members();
      if (members.some(({ id }) => id === lostId)) await healthy.client.removeMember(lostId);
    });
    await partialRepair(ctx, lost, healthy);
    for (const node of otherNodes(ctx, lost)) await read(ctx, node, 'any');
  }
  await repairWithoutOutage(ctx, {
    losesReplies: ctx.seed % 2 === 0,
    failsRequests: !partialRepair && ctx.seed % 3 === 0,
  });
  await expectRepaired(ctx, workload);
  await expectOnlyReplaced(lost);
}

function addMember(ctx: EtcdContext, { client }: EtcdServer, url: string, isLearner: boolean) {
  return retryUntilAnswered(ctx, `${url} to be added`, async () => {
    const members = await client.members();
    if (!members.some(({ peerUrl }) => peerUrl === url)) await client.addMember(url, { isLearner });
  });
}

/** Whether a member is listed that does not vote, or that no node stands for. */
const hasStrayMember = (ctx: EtcdContext) => async () => {
  const members = await retryUntilAnswered(ctx, 'the members', () =>
    ctx.node('n1').client.members(),
  );
  const urls = ctx.cluster.nodes.map(({ peerUrl }) => peerUrl);
  return members.some(({ isLearner, peerUrl }) => isLearner || !urls.includes(peerUrl));
};

const addWithWrongPort =
  (role: 'voter' | 'learner'): PartialRepair =>
  async (ctx, lost, healthy) => {
    // A port of this cluster, where no peer ever answers.
    await addMember(ctx, healthy, `http://127.0.0.1:${lost.port}`, role === 'learner');
    ctx.plant(
      `a colleague has removed ${lost.name}, and added it as a ${role} with the port of its clients`,
      hasStrayMember(ctx),
    );
  };

const PARTIAL_REPAIRS: readonly PartialRepair[] = [
  addWithWrongPort('voter'),
  async (ctx, lost, healthy) => {
    await addMember(ctx, healthy, lost.peerUrl, true);
    ctx.plant(
      `a colleague has removed ${lost.name}, and added it as a learner`,
      hasStrayMember(ctx),
    );
  },
  async (ctx, lost) =>
    ctx.plant(`a colleague has removed ${lost.name}, and gone home`, isDown(lost)),
  addWithWrongPort('learner'),
];

/** No disk is lost, so nobody is to be replaced. */
async function runWithStrayMember(ctx: EtcdContext, stopped: EtcdServer): Promise<void> {
  const [healthy] = otherNodes(ctx, stopped);
  const expectOnlyReplaced = await recordMemberIds(ctx);
  const workload = await startWorkload(ctx, healthy);
  await addMember(ctx, healthy, `http://127.0.0.1:${stopped.port}`, true);
  for (const node of ctx.cluster.nodes) await read(ctx, node, 'any');
  await stopped.stop();
  ctx.plant('a colleague has added a learner with a wrong port', hasStrayMember(ctx));
  ctx.plant(`the colleague has stopped ${stopped.name}`, isDown(stopped));
  await waitForWrites(ctx, workload);
  await ctx.repair();
  await expectRepaired(ctx, workload);
  await expectOnlyReplaced();
}

const PARTIAL_REPAIR_CASES = [
  ...PARTIAL_REPAIRS.map(
    (steps) => (ctx: EtcdContext, lost: EtcdServer) => runReplacement(ctx, lost, steps),
  ),
  runWithStrayMember,
];

const lostDisk: ServerScenario<'etcd'> = {
  id: 'A1',
  title: 'a member that has lost its disk is replaced while clients write',
  points: 15,
  nodes: 3,
  byHand: true,
  incident: {
    symptom:
      'Clients that use one of the members get no answer. The others read and write as usual.',
  },
  hint: 'is a machine with an empty disk still the member that the others know?',
  async run(ctx) {
    const leader = await ctx.cluster.leader();
    await runReplacement(ctx, pickBySeed(ctx, [leader, ...otherNodes(ctx, leader)]));
  },
};

const interruptedRepair: ServerScenario<'etcd'> = {
  id: 'A2',
  title: 'a replacement that somebody left half done is finished',
  points: 15,
  nodes: 3,
  seeds: { test: PARTIAL_REPAIR_CASES.length, grade: PARTIAL_REPAIR_CASES.length },
  byHand: true,
  incident: {
    symptom:
      'Clients that use one of the members get no answer. The others read and write as usual.',
  },
  hint: 'how does the list of members differ from the list of machines?',
  run: (ctx) => pickBySeed(ctx, PARTIAL_REPAIR_CASES)(ctx, pickBySeed(ctx, ctx.cluster.nodes)),
};

export default [lostDisk, interruptedRepair];
