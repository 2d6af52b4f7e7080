/** Part B: no majority runs. The archive always has a snapshot, and it is seldom the best copy. */
import type { ServerScenario, Workload } from 'faultlab';
import { type EtcdDrill, type EtcdServer, otherNodes, pickBySeed, read } from '../../kit/etcd.ts';
import { backUp, expectRepaired, startWorkload, waitForWrites } from '../checks/cluster.ts';

const namesOf = (nodes: readonly EtcdServer[]) => nodes.map(({ name }) => name).join(', ');

/**
 * Runs a workload, after which `complete` has every acknowledged write. The archive and `behind`
 * lack the last ones.
 */
async function writeBeforeOutage(
  drill: EtcdDrill,
  complete: EtcdServer,
  behind?: EtcdServer,
): Promise<Workload> {
  const workload = await startWorkload(drill, complete);
  await backUp(drill, complete, 1);
  if (behind) {
    drill.cluster.links.isolate(behind.name);
    drill.note(`${behind.name} is cut off, and misses writes`);
  }
  await waitForWrites(drill, workload);
  await workload.stop();
  await read(drill, complete, 'any');
  return workload;
}

/**
 * Takes nodes down. The links heal only once there is no leader, because a leader would bring the
 * others up to date.
 */
async function injectOutage(
  drill: EtcdDrill,
  down: readonly EtcdServer[],
  fault: 'crash' | 'wipe',
): Promise<void> {
  const { nodes, links } = drill.cluster;
  await Promise.all(down.map((node) => node[fault]()));
  drill.note(`${namesOf(down)} have lost their ${fault === 'wipe' ? 'disks' : 'power'}`);
  for (const { name, client } of nodes.filter((node) => !down.includes(node))) {
    await drill.assume(
      `${name} to have no leader`,
      async () => (await client.status()).leader === undefined,
    );
  }
  for (const a of nodes) for (const b of otherNodes(drill, a)) links.reset(a.name, b.name);
  links.heal();
}

const powerLoss: ServerScenario<'etcd'> = {
  id: 'B1',
  title: 'two of three are down, and the writes that only they have are kept',
  points: 10,
  nodes: 3,
  byHand: true,
  lookAt: 'is a member that does not run a member that is lost?',
  async run(drill) {
    const behind = pickBySeed(drill, drill.cluster.nodes);
    const down = otherNodes(drill, behind);
    const workload = await writeBeforeOutage(drill, down[0], behind);
    await injectOutage(drill, down, 'crash');
    await drill.repair();
    await expectRepaired(drill, workload);
  },
};

const twoDisks: ServerScenario<'etcd'> = {
  id: 'B2',
  title: 'two of three disks are gone, and all that the survivor has is kept',
  points: 15,
  nodes: 3,
  byHand: true,
  lookAt:
    'which copy is the newest, and how does it become a cluster that also survives its next start?',
  async run(drill) {
    const survivor = pickBySeed(drill, drill.cluster.nodes);
    const workload = await writeBeforeOutage(drill, survivor);
    await injectOutage(drill, otherNodes(drill, survivor), 'wipe');
    await drill.repair();
    await expectRepaired(drill, workload);
  },
};

const threeDisks: ServerScenario<'etcd'> = {
  id: 'B3',
  title: 'three of five disks are gone, and the survivor that is ahead is chosen',
  points: 10,
  nodes: 5,
  byHand: true,
  lookAt: 'do the two survivors have the same?',
  async run(drill) {
    const ahead = drill.node(pickBySeed(drill, ['n4', 'n2', 'n5']));
    const behind = drill.node(pickBySeed(drill, ['n1', 'n5', 'n3']));
    const workload = await writeBeforeOutage(drill, ahead, behind);
    await injectOutage(
      drill,
      otherNodes(drill, ahead).filter((node) => node !== behind),
      'wipe',
    );
    await drill.repair();
    await expectRepaired(drill, workload);
  },
};

const allDisks: ServerScenario<'etcd'> = {
  id: 'B4',
  title: 'all disks are gone, and the newest snapshot that is intact is restored',
  points: 10,
  nodes: 3,
  byHand: true,
  lookAt: 'which files does the archive have, and has anybody ever tried them?',
  async run(drill) {
    const node = drill.node('n1');
    const workload = await writeBeforeOutage(drill, node);
    await backUp(drill, node, 2);
    for (const number of pickBySeed(drill, [[3, 4], [], [3]])) {
      node.damage(await backUp(drill, node, number), { from: 'writes/', to: 'wr1tes/' });
      drill.note(`snapshot-${number}.db is damaged`);
    }
    await injectOutage(drill, drill.cluster.nodes, 'wipe');
    await drill.repair();
    await expectRepaired(drill, workload);
  },
};

export default [powerLoss, twoDisks, threeDisks, allDisks];
