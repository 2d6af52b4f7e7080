/** Part B: no majority runs. The archive always has a snapshot, and it is seldom the best copy. */

import type { ServerScenario, Workload } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import {
  type EtcdContext,
  type EtcdServer,
  otherNodes,
  read,
  retryUntilAnswered,
  write,
} from '../../kit/etcd.ts';
import { isDown } from '../../kit/incidents.ts';
import {
  expectRepaired,
  fetchStatus,
  recordMemberIds,
  saveSnapshot,
  startWorkload,
  waitForWrites,
} from '../checks/cluster.ts';
import { dropFirstReplies } from '../checks/lost-replies.ts';
import { repairWithoutOutage } from '../checks/replacement.ts';

const namesOf = (nodes: readonly EtcdServer[]) => nodes.map(({ name }) => name).join(', ');

/**
 * Runs a workload, after which `upToDate` has every acknowledged write. The archive and `behind`
 * lack the last ones.
 */
async function writeBeforeOutage(
  ctx: EtcdContext,
  upToDate: EtcdServer,
  { behind, snapshots = 1 }: { behind?: EtcdServer; snapshots?: number } = {},
): Promise<Workload> {
  const workload = await startWorkload(ctx, upToDate);
  for (let number = 1; number <= snapshots; number++) await saveSnapshot(ctx, upToDate, number);
  if (behind) {
    ctx.cluster.links.isolate(behind.name);
    ctx.plant(`${behind.name} is cut off, and misses writes`);
  }
  await waitForWrites(ctx, workload);
  await workload.stop();
  await read(ctx, upToDate, 'any');
  return workload;
}

/**
 * Takes nodes down. The links heal only once there is no leader, because a leader would bring the
 * others up to date.
 */
async function injectOutage(
  ctx: EtcdContext,
  down: readonly EtcdServer[],
  fault: 'crash' | 'wipe',
): Promise<void> {
  const { nodes, links } = ctx.cluster;
  await Promise.all(down.map((node) => node[fault]()));
  ctx.plant(
    `${namesOf(down)} have ${fault === 'wipe' ? 'lost their disks' : 'crashed'}`,
    isDown(...down),
  );
  for (const survivor of nodes.filter((node) => !down.includes(node))) {
    await ctx.assume(
      `${survivor.name} to have no leader`,
      async () => (await fetchStatus(ctx, survivor)).leader === undefined,
    );
  }
  for (const a of nodes) for (const b of otherNodes(ctx, a)) links.reset(a.name, b.name);
  links.heal();
}

/** Leaves free pages in all files but one, so that the size of a copy says nothing of its age. */
async function bloatAllBut(ctx: EtcdContext, node: EtcdServer): Promise<void> {
  await write(ctx, node, 'report', 'x'.repeat(500_000));
  await retryUntilAnswered(ctx, `${node.name} to be defragmented`, async () => {
    await node.client.put('report', 'done');
    await node.client.compact((await node.client.status()).revision);
    await node.client.defragment();
  });
  ctx.note(`only ${node.name} was defragmented`);
}

const majorityDown: ServerScenario<'etcd'> = {
  id: 'B1',
  title: 'two of three are down, and the writes that only they have are kept',
  points: 10,
  nodes: 3,
  byHand: true,
  incident: {
    symptom: 'All requests that need the latest data time out, and so do all writes.',
  },
  hint: 'is a member that does not run a member that is lost?',
  async run(ctx) {
    const behind = pickBySeed(ctx, ctx.cluster.nodes);
    const down = otherNodes(ctx, behind);
    const workload = await writeBeforeOutage(ctx, down[0], { behind });
    await injectOutage(ctx, down, 'crash');
    if (ctx.seed % 3 === 0) {
      await down[1].wipe();
      ctx.plant(`${down[1].name} has lost its disk, too`, isDown(down[1]));
    }
    await ctx.repair();
    await expectRepaired(ctx, workload);
  },
};

const twoDisksLost: ServerScenario<'etcd'> = {
  id: 'B2',
  title: 'two of three disks are gone, and all that the survivor has is kept',
  points: 15,
  nodes: 3,
  byHand: true,
  incident: {
    symptom: 'All requests that need the latest data time out, and so do all writes.',
  },
  hint: 'which copy is the newest, and how does it become a cluster that also survives its next start?',
  async run(ctx) {
    const survivor = pickBySeed(ctx, ctx.cluster.nodes);
    const workload = await writeBeforeOutage(ctx, survivor);
    await injectOutage(ctx, otherNodes(ctx, survivor), 'wipe');
    await ctx.repair();
    await expectRepaired(ctx, workload);
  },
};

async function loseThreeDisks(
  ctx: EtcdContext,
  options: { ahead: string; behind: string; losesReply?: boolean; bloatsOthers?: boolean },
): Promise<void> {
  const [ahead, behind] = [ctx.node(options.ahead), ctx.node(options.behind)];
  if (options.bloatsOthers) await bloatAllBut(ctx, ahead);
  const workload = await writeBeforeOutage(ctx, ahead, { behind });
  await injectOutage(
    ctx,
    otherNodes(ctx, ahead).filter((node) => node !== behind),
    'wipe',
  );
  if (options.losesReply) {
    const loseReply = dropFirstReplies(ctx, ['status']);
    ctx.intercept((request, perform) =>
      request.node === ahead.name ? loseReply(request, perform) : perform(),
    );
  }
  await ctx.repair();
  await expectRepaired(ctx, workload);
}

/** Two lost disks end the quorum of three members, but not that of five. */
async function loseTwoDisks(ctx: EtcdContext): Promise<void> {
  const lost = [ctx.node('n1'), ctx.node('n4')];
  const expectOnlyReplaced = await recordMemberIds(ctx);
  const workload = await startWorkload(ctx, ctx.node('n3'));
  await Promise.all(lost.map((node) => node.wipe()));
  ctx.plant(`${namesOf(lost)} have lost their disks`, isDown(...lost));
  await waitForWrites(ctx, workload);
  await repairWithoutOutage(ctx, { losesReplies: false });
  await expectRepaired(ctx, workload);
  await expectOnlyReplaced(...lost);
}

const DISK_LOSSES: readonly ((ctx: EtcdContext) => Promise<void>)[] = [
  (ctx) => loseThreeDisks(ctx, { ahead: 'n4', behind: 'n1' }),
  (ctx) => loseThreeDisks(ctx, { ahead: 'n2', behind: 'n5', losesReply: true }),
  (ctx) => loseThreeDisks(ctx, { ahead: 'n5', behind: 'n3', bloatsOthers: true }),
  loseTwoDisks,
];

const fiveMembers: ServerScenario<'etcd'> = {
  id: 'B3',
  title: 'two or three of five disks are gone, and the newest copy is kept',
  points: 10,
  nodes: 5,
  seeds: { test: DISK_LOSSES.length, grade: DISK_LOSSES.length },
  byHand: true,
  incident: {
    symptom: 'Clients of several members get no answer.',
  },
  hint: 'are the survivors a majority, and do they have the same?',
  run: (ctx) => pickBySeed(ctx, DISK_LOSSES)(ctx),
};

const allDisksLost: ServerScenario<'etcd'> = {
  id: 'B4',
  title: 'all disks are gone, and the newest snapshot that is intact is restored',
  points: 10,
  nodes: 3,
  byHand: true,
  incident: {
    symptom: 'All requests that need the latest data time out, and so do all writes.',
  },
  hint: 'which files does the archive have, and has anybody ever tried them?',
  async run(ctx) {
    const node = ctx.node('n1');
    const { newestIntact, damaged } = pickBySeed(ctx, [
      { newestIntact: 2, damaged: [3, 4] },
      { newestIntact: 2, damaged: [] },
      // As text, 10 sorts before 9.
      { newestIntact: 10, damaged: [11] },
    ]);
    const workload = await writeBeforeOutage(ctx, node, { snapshots: newestIntact - 1 });
    await saveSnapshot(ctx, node, newestIntact);
    for (const number of damaged) {
      node.corruptFile(await saveSnapshot(ctx, node, number), { from: 'writes/', to: 'wr1tes/' });
      ctx.plant(`snapshot-${number}.db is damaged`);
    }
    await injectOutage(ctx, ctx.cluster.nodes, 'wipe');
    await ctx.repair();
    await expectRepaired(ctx, workload);
  },
};

export default [majorityDown, twoDisksLost, fiveMembers, allDisksLost];
