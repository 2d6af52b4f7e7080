/** Part B: the four ways in which a watch misses something. */
import { type ServerScenario, sleep } from 'faultlab';
import { type EtcdContext, otherNodes, read } from '../../kit/etcd.ts';
import { MirrorDriver } from '../checks/mirror-driver.ts';

/** Longer than `next` waits by default, so that it returns no events. */
const QUIET_MS = 6000;

const noGap: ServerScenario<'etcd'> = {
  id: 'B1',
  title: 'nothing is lost or repeated between the listing and the watch',
  points: 12,
  nodes: 3,
  hint: 'at which revision does the listing end, and at which does the watch begin?',
  async run(ctx) {
    const mirror = new MirrorDriver(ctx);
    if (ctx.seed % 2 === 0) mirror.failFirstListings();
    else if (ctx.seed % 3 === 0) mirror.refuseFirstMember();
    await mirror.start({ isRaced: true });
  },
};

const killed: ServerScenario<'etcd'> = {
  id: 'B2',
  title: 'when the watched member dies, another goes on where it stopped',
  points: 14,
  nodes: 3,
  hint: 'what has happened while you had no watch, and who still knows it?',
  async run(ctx) {
    const mirror = new MirrorDriver(ctx);
    await mirror.start({ isIdle: ctx.seed % 2 === 0 });
    const first = await mirror.injectFault('kill');
    await mirror.expectReplicatesChanges();
    await first.start();
    await read(ctx, first, 'any');
    await mirror.expectResumesInBacklog();
    await mirror.expectDeletions();
    if (ctx.seed % 3 === 0) await mirror.expectResumesRepeatedly();
    await mirror.injectFault('kill');
    await mirror.expectReplicatesChanges();
  },
};

const partitioned: ServerScenario<'etcd'> = {
  id: 'B3',
  title: 'a watch on a member that is cut off is given up',
  points: 12,
  nodes: 3,
  hint: 'how does a store in which nothing happens differ from a member that hears nothing?',
  async run(ctx) {
    const mirror = new MirrorDriver(ctx);
    await mirror.start();
    if (ctx.seed % 3 !== 0) {
      ctx.note(`no key changes for ${QUIET_MS / 1000} s`);
      await sleep(QUIET_MS);
    }
    // On odd seeds, the fault is injected while the watch is still idle.
    if (ctx.seed % 2 === 0) await mirror.expectReplicatesChanges();
    await mirror.injectFault(ctx.seed % 3 === 0 ? 'pause' : 'cut');
    await mirror.expectReplicatesChanges();
  },
};

async function expectRelistAfterCrash(ctx: EtcdContext): Promise<void> {
  const mirror = new MirrorDriver(ctx);
  await mirror.start();
  const victim = await mirror.injectFault('kill and compact');
  await mirror.expectReplicatesChanges();
  await mirror.expectResumes(otherNodes(ctx, victim));
  await mirror.expectEmptyListing(otherNodes(ctx, victim));
}

async function expectRelistWithStaleMember(ctx: EtcdContext): Promise<void> {
  const mirror = new MirrorDriver(ctx);
  await mirror.start();
  const staleMember = await mirror.isolateUnwatchedFollower();
  await mirror.expectReplicatesChanges();
  await mirror.expectResumesDespiteStaleMember(staleMember);
  await mirror.compactWithout(staleMember);
  await mirror.expectReplicatesChanges();
}

const compacted: ServerScenario<'etcd'> = {
  id: 'B4',
  title: 'when the missed changes are compacted, the copy begins anew',
  points: 12,
  nodes: 3,
  hint: 'which error does no second try cure?',
  run: (ctx) =>
    ctx.seed % 2 === 0 ? expectRelistWithStaleMember(ctx) : expectRelistAfterCrash(ctx),
};

export default [noGap, killed, partitioned, compacted];
