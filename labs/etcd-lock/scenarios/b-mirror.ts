/** Part B: the four ways in which a watch misses something. */
import type { ServerScenario } from 'faultlab';
import { type EtcdDrill, otherNodes, read } from '../../kit/etcd.ts';
import { MirrorDriver } from '../checks/mirror-driver.ts';

const noGap: ServerScenario<'etcd'> = {
  id: 'B1',
  title: 'nothing is lost or repeated between the listing and the watch',
  points: 12,
  nodes: 3,
  lookAt: 'at which revision does the listing end, and at which does the watch begin?',
  async run(drill) {
    const mirror = new MirrorDriver(drill);
    if (drill.seed % 2 === 0) mirror.failFirstListings();
    await mirror.start({ isRaced: true });
  },
};

const killed: ServerScenario<'etcd'> = {
  id: 'B2',
  title: 'when the watched member dies, another goes on where it stopped',
  points: 14,
  nodes: 3,
  lookAt: 'what has happened while you had no watch, and who still knows it?',
  async run(drill) {
    const mirror = new MirrorDriver(drill);
    await mirror.start();
    const first = await mirror.injectFault('kill');
    await mirror.expectFollows();
    await first.start();
    await read(drill, first, 'any');
    await mirror.expectDeletions();
    await mirror.injectFault('kill');
    await mirror.expectFollows();
  },
};

const silent: ServerScenario<'etcd'> = {
  id: 'B3',
  title: 'a watch on a member that is cut off is given up',
  points: 12,
  nodes: 3,
  lookAt: 'how does a store in which nothing happens differ from a member that hears nothing?',
  async run(drill) {
    const mirror = new MirrorDriver(drill);
    await mirror.start();
    await mirror.injectFault('cut');
    await mirror.expectFollows();
  },
};

async function listsAfterCrash(drill: EtcdDrill): Promise<void> {
  const mirror = new MirrorDriver(drill);
  await mirror.start();
  const victim = await mirror.injectFault('kill and compact');
  await mirror.expectFollows();
  await mirror.expectEmptyListing(otherNodes(drill, victim));
}

async function listsBesideStaleMember(drill: EtcdDrill): Promise<void> {
  const mirror = new MirrorDriver(drill);
  await mirror.start();
  const behind = await mirror.cutOffBystander();
  await mirror.expectFollows();
  await mirror.compactWithout(behind);
  await mirror.expectFollows();
}

const compacted: ServerScenario<'etcd'> = {
  id: 'B4',
  title: 'when the missed changes are compacted, the copy begins anew',
  points: 12,
  nodes: 3,
  lookAt: 'which error does no second try cure?',
  run: (drill) => (drill.seed % 2 === 0 ? listsBesideStaleMember(drill) : listsAfterCrash(drill)),
};

export default [noGap, killed, silent, compacted];
