/** Part A: a member is replaced while a majority is healthy and clients keep writing. */
import type { ServerScenario } from 'faultlab';
import {
  type EtcdDrill,
  type EtcdServer,
  otherNodes,
  pickBySeed,
  read,
  retryUntilAnswered,
} from '../../kit/etcd.ts';
import {
  expectRepaired,
  idOf,
  rememberIds,
  startWorkload,
  waitForWrites,
} from '../checks/cluster.ts';
import { repairWithoutOutage } from '../checks/replacement.ts';

/** An unfinished repair: what a colleague has done about the lost node, through a healthy one. */
type PartialRepair = (drill: EtcdDrill, lost: EtcdServer, healthy: EtcdServer) => Promise<void>;

async function replace(drill: EtcdDrill, lost: EtcdServer, attempt?: PartialRepair): Promise<void> {
  const [healthy] = otherNodes(drill, lost);
  const expectOnlyReplaced = await rememberIds(drill);
  const lostId = await idOf(drill, lost);
  const workload = await startWorkload(drill, healthy);
  await lost.wipe();
  drill.note(`${lost.name} has lost its disk`);
  await waitForWrites(drill, workload);
  if (attempt) {
    await retryUntilAnswered(drill, `${lost.name} to be removed`, async () => {
      const members = await healthy.client.members();
      if (members.some(({ id }) => id === lostId)) await healthy.client.removeMember(lostId);
    });
    await attempt(drill, lost, healthy);
    for (const node of otherNodes(drill, lost)) await read(drill, node, 'any');
  }
  await repairWithoutOutage(drill, { losesReplies: drill.seed % 2 === 0 });
  await expectRepaired(drill, workload);
  await expectOnlyReplaced(lost);
}

function addMember(drill: EtcdDrill, { client }: EtcdServer, url: string, isLearner: boolean) {
  return retryUntilAnswered(drill, `${url} to be added`, async () => {
    const members = await client.members();
    if (!members.some(({ peerUrl }) => peerUrl === url)) await client.addMember(url, { isLearner });
  });
}

const ATTEMPTS: readonly PartialRepair[] = [
  async (drill, lost, healthy) => {
    // A port of this cluster, where no peer ever answers.
    await addMember(drill, healthy, `http://127.0.0.1:${lost.port}`, false);
    drill.note(`a colleague has removed ${lost.name}, and added it with the port of its clients`);
  },
  async (drill, lost, healthy) => {
    await addMember(drill, healthy, lost.peerUrl, true);
    drill.note(`a colleague has removed ${lost.name}, and added it as a learner`);
  },
  async (drill, lost) => drill.note(`a colleague has removed ${lost.name}, and gone home`),
];

const lostDisk: ServerScenario<'etcd'> = {
  id: 'A1',
  title: 'a member that has lost its disk is replaced while clients write',
  points: 15,
  nodes: 3,
  byHand: true,
  lookAt: 'is a machine with an empty disk still the member that the others know?',
  async run(drill) {
    const leader = await drill.cluster.leader();
    await replace(drill, pickBySeed(drill, [leader, ...otherNodes(drill, leader)]));
  },
};

const halfDone: ServerScenario<'etcd'> = {
  id: 'A2',
  title: 'a replacement that somebody left half done is finished',
  points: 15,
  nodes: 3,
  byHand: true,
  lookAt: 'how does the list of members differ from the list of machines?',
  run: (drill) =>
    replace(drill, pickBySeed(drill, drill.cluster.nodes), pickBySeed(drill, ATTEMPTS)),
};

export default [lostDisk, halfDone];
