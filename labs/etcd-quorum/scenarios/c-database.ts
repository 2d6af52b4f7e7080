/** Part C: all members run, and the problem is in their database files. */
import type { ServerScenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import {
  type EtcdContext,
  type EtcdServer,
  otherNodes,
  read,
  SHORT_TIMEOUT,
  write,
} from '../../kit/etcd.ts';
import { clauses } from '../checks/clauses.ts';
import { expectRepaired, fetchStatus, recordMemberIds, startWorkload } from '../checks/cluster.ts';
import { dropFirstReplies, failFirstRequests } from '../checks/lost-replies.ts';
import { QUOTA_BYTES } from '../contract.ts';

const COMPARING_OPERATIONS = ['status', 'range', 'hash'];
/** Only this many reads race with a write, so a runbook may wait for all revisions to match. */
const RACED_READS_MAX = 15;

const formatMegabytes = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB`;
const formatValue = (value: string | undefined) =>
  value === undefined ? 'nothing' : JSON.stringify(value.slice(0, 30));

async function expectValue(ctx: EtcdContext, key: string, value: string): Promise<void> {
  for (const node of ctx.cluster.nodes) {
    const found = (await read(ctx, node, key))?.value;
    const evidence = `a linearizable read of ${key} on ${node.name} gives ${formatValue(found)}; a client wrote ${formatValue(value)}`;
    ctx.check(found === value, clauses.valueKept, evidence);
  }
}

/** A client retries right after the first disarm. If a file is still full, the alarm comes back. */
function writeAfterDisarm(ctx: EtcdContext, tryWrite: () => Promise<unknown>): void {
  let hasWritten = false;
  ctx.intercept(async ({ op, args }, perform) => {
    const reply = await perform();
    const isDisarm = op === 'disarm' || (op === 'run' && args.flat().includes('disarm'));
    if (!isDisarm || hasWritten) return reply;
    hasWritten = true;
    ctx.note('the alarm is cleared, and the client tries its write again');
    await tryWrite();
    return reply;
  });
}

const quotaExceeded: ServerScenario<'etcd'> = {
  id: 'C1',
  title: 'a full database takes writes again, and has room on every member',
  points: 12,
  nodes: 3,
  byHand: true,
  incident: {
    symptom: 'All writes are refused. Reads work.',
  },
  cluster: { flags: { 'quota-backend-bytes': String(QUOTA_BYTES) } },
  hint: 'what fills the file when there are so few keys, and which steps act on one member only?',
  async run(ctx) {
    const { nodes } = ctx.cluster;
    const writer = pickBySeed(ctx, nodes);
    const workload = await startWorkload(ctx, writer);
    await workload.stop();
    const key = pickBySeed(ctx, ['report', 'jobs/state', 'routes']);
    const value = 'needed '.repeat(20_000);
    const tryWrite = () => writer.client.put(key, value, SHORT_TIMEOUT).catch(() => {});
    await ctx.assume(
      'the database to be full',
      async () => {
        await tryWrite();
        return (await fetchStatus(ctx, writer)).alarms.includes('NOSPACE');
      },
      { withinMs: 60_000 },
    );
    for (const node of nodes) await read(ctx, node, 'any');
    ctx.plant(
      `a client has written ${key} again and again, until old revisions raised the alarm NOSPACE`,
    );
    ctx.plant(
      'members run without auto-compaction-retention, and so keep old revisions for ever',
      async () =>
        nodes.some(
          (node) => !(Number.parseFloat(node.flags()['auto-compaction-retention'] ?? '') > 0),
        ),
    );
    if (ctx.seed % 2 === 0)
      ctx.intercept(dropFirstReplies(ctx, ['compact', 'defragment', 'disarm', 'disarm']));
    else if (ctx.seed % 3 === 0)
      ctx.intercept(failFirstRequests(ctx, ['compact', 'defragment', 'disarm']));
    else writeAfterDisarm(ctx, tryWrite);
    await ctx.repair();
    await expectRepaired(ctx, workload);
    await expectValue(ctx, key, value);
    for (const node of nodes) {
      const { dbBytes, dbBytesInUse } = await fetchStatus(ctx, node);
      const evidence = `that of ${node.name} has ${formatMegabytes(dbBytes)}, with ${formatMegabytes(dbBytesInUse)} in use; the quota is ${formatMegabytes(QUOTA_BYTES)}`;
      ctx.check(dbBytes <= QUOTA_BYTES / 2, clauses.room, evidence);
    }
    // Alarms come last, as one full file raises the alarm on every member.
    for (const node of nodes) {
      const { alarms } = await fetchStatus(ctx, node);
      const evidence = `${node.name} reports ${alarms.join(' and ')}, so writes are refused`;
      ctx.check(alarms.length === 0, clauses.noAlarm, evidence);
    }
  },
};

/** Transfers leadership, as a member that has just restarted is rarely elected. */
async function makeLeader(ctx: EtcdContext, node: EtcdServer): Promise<void> {
  const { id } = await fetchStatus(ctx, node);
  const transferLeadership = async () => {
    const leader = await ctx.cluster.leader();
    if (leader !== node) await leader.run('etcdctl', 'move-leader', id);
    return leader === node;
  };
  await ctx.assume(`${node.name} to lead`, transferLeadership, { withinMs: 60_000 });
  ctx.note(`${node.name} leads`);
}

/**
 * Drops are per member, so one member's health check cannot use them all up before the replicas are
 * compared.
 */
function dropFirstReadsOfEachMember(ctx: EtcdContext): void {
  const interceptors = new Map(
    ctx.cluster.nodes.map(({ name }) => [name, dropFirstReplies(ctx, COMPARING_OPERATIONS)]),
  );
  ctx.intercept(
    (request, perform) => interceptors.get(request.node)?.(request, perform) ?? perform(),
  );
}

/** A client writes before each of the first reads, so that no two of them see the same revision. */
function writeBetweenReads(ctx: EtcdContext): void {
  let previous: Promise<unknown> = Promise.resolve();
  let count = 0;
  ctx.intercept(({ node, op }, perform) => {
    if (!COMPARING_OPERATIONS.includes(op) || count === RACED_READS_MAX) return perform();
    const value = String(++count);
    const reply = previous
      .then(() => ctx.node(node).client.put('counter', value, SHORT_TIMEOUT))
      .catch(() => {})
      .then(() => perform());
    previous = reply.catch(() => {});
    return reply;
  });
}

const corrupt: ServerScenario<'etcd'> = {
  id: 'C2',
  title: 'the member whose copy differs is found and replaced',
  points: 13,
  nodes: 3,
  byHand: true,
  incident: {
    symptom:
      'A customer says that their balance is sometimes right, and sometimes wrong or missing. No request fails.',
  },
  hint: 'all members say that they are healthy: do they all hold the same?',
  async run(ctx) {
    const corrupted = pickBySeed(ctx, ctx.cluster.nodes);
    const [healthy] = otherNodes(ctx, corrupted);
    const expectOnlyReplaced = await recordMemberIds(ctx);
    const prefix = pickBySeed(ctx, ['accounts', 'accounts', 'wallets']);
    const key = `${prefix}/${ctx.rng.int(100, 999)}`;
    const value = 'balance 1000';
    // The corrupted key keeps its position in the sort order.
    const corruption =
      ctx.seed % 3 === 0
        ? { from: `${prefix}/`, to: `${prefix}.` }
        : { from: value, to: 'balance 9000' };
    await write(ctx, healthy, key, value);
    await read(ctx, corrupted, key);
    await corrupted.stop();
    corrupted.corruptFile('member/snap/db', corruption);
    await corrupted.start();
    await ctx.assume(
      `${corrupted.name} to give the wrong value`,
      async () => (await read(ctx, corrupted, key))?.value !== value,
    );
    ctx.plant(
      `one bit has flipped on the disk of ${corrupted.name}, which gives a wrong answer for ${key}`,
      async () => (await read(ctx, corrupted, key))?.value !== value,
    );
    if (ctx.seed % 2 === 1) {
      await makeLeader(ctx, corrupted);
      writeBetweenReads(ctx);
    } else dropFirstReadsOfEachMember(ctx);
    const workload = await startWorkload(ctx, healthy);
    await ctx.repair();
    await expectRepaired(ctx, workload);
    await expectValue(ctx, key, value);
    await expectOnlyReplaced(corrupted);
  },
};

export default [quotaExceeded, corrupt];
