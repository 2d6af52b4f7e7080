/** Part C: all members run, and the problem is in their database files. */
import type { ServerScenario } from 'faultlab';
import {
  type EtcdDrill,
  otherNodes,
  pickBySeed,
  read,
  SHORT_TIMEOUT,
  write,
} from '../../kit/etcd.ts';
import { expectRepaired, rememberIds, startWorkload } from '../checks/cluster.ts';
import { losingFirstReplies } from '../checks/lost-replies.ts';
import { QUOTA_BYTES } from '../contract.ts';

const formatMegabytes = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB`;
const formatValue = (value: string | undefined) =>
  value === undefined ? 'nothing' : JSON.stringify(value.slice(0, 30));

async function expectValue(drill: EtcdDrill, key: string, value: string): Promise<void> {
  for (const node of drill.cluster.nodes) {
    const found = (await read(drill, node, key))?.value;
    drill.expect(found === value, {
      ruleId: 'value-kept',
      rule: 'Every member gives the value that was last written (handout, The contract)',
      evidence: `a linearizable read of ${key} on ${node.name} gives ${formatValue(found)}; a client wrote ${formatValue(value)}`,
      lookAt: 'did the members agree before your repair, and what did you take away?',
    });
  }
}

const full: ServerScenario<'etcd'> = {
  id: 'C1',
  title: 'a full database takes writes again, and has room on every member',
  points: 12,
  nodes: 3,
  byHand: true,
  cluster: { flags: { 'quota-backend-bytes': String(QUOTA_BYTES) } },
  lookAt: 'what fills the file when there are so few keys, and which steps act on one member only?',
  async run(drill) {
    const { nodes } = drill.cluster;
    const writer = pickBySeed(drill, nodes);
    const workload = await startWorkload(drill, writer);
    await workload.stop();
    const key = pickBySeed(drill, ['report', 'jobs/state', 'routes']);
    const value = 'needed '.repeat(20_000);
    await drill.assume(
      'the database to be full',
      async () => {
        await writer.client.put(key, value, SHORT_TIMEOUT).catch(() => {});
        return (await writer.client.status()).alarms.includes('NOSPACE');
      },
      { withinMs: 60_000 },
    );
    for (const node of nodes) await read(drill, node, 'any');
    drill.note(`a client has written ${key} again and again: alarm NOSPACE`);
    if (drill.seed % 2 === 0) drill.intercept(losingFirstReplies(drill, ['compact', 'disarm']));
    await drill.repair();
    await expectRepaired(drill, workload);
    await expectValue(drill, key, value);
    for (const { name, client } of nodes) {
      const { dbBytes, dbBytesInUse, alarms } = await client.status();
      drill.expect(dbBytes <= QUOTA_BYTES / 2, {
        ruleId: 'room',
        rule: 'The database of each member takes at most half of the quota (handout, The contract)',
        evidence: `that of ${name} has ${formatMegabytes(dbBytes)}, with ${formatMegabytes(dbBytesInUse)} in use; the quota is ${formatMegabytes(QUOTA_BYTES)}`,
        lookAt: 'which step frees pages inside the file, and which one gives them back?',
      });
      drill.expect(alarms.length === 0, {
        ruleId: 'no-alarm',
        rule: 'No alarm is left (handout, The contract)',
        evidence: `${name} reports ${alarms.join(' and ')}, so writes are refused`,
        lookAt: 'does an alarm end when its cause does?',
      });
    }
  },
};

const corrupt: ServerScenario<'etcd'> = {
  id: 'C2',
  title: 'the member whose copy differs is found and replaced',
  points: 13,
  nodes: 3,
  byHand: true,
  lookAt: 'all members say that they are healthy: do they all hold the same?',
  async run(drill) {
    const corrupted = pickBySeed(drill, drill.cluster.nodes);
    const [healthy] = otherNodes(drill, corrupted);
    const expectOnlyReplaced = await rememberIds(drill);
    const key = `accounts/${drill.draw.int(100, 999)}`;
    const [from, to] = ['balance 1000', 'balance 9000'];
    await write(drill, healthy, key, from);
    await read(drill, corrupted, key);
    await corrupted.stop();
    corrupted.damage('member/snap/db', { from, to });
    await corrupted.start();
    await drill.assume(
      `${corrupted.name} to give the wrong value`,
      async () => (await read(drill, corrupted, key))?.value === to,
    );
    drill.note(`one bit has flipped on the disk of ${corrupted.name}`);
    const workload = await startWorkload(drill, healthy);
    await drill.repair();
    await expectRepaired(drill, workload);
    await expectValue(drill, key, from);
    await expectOnlyReplaced(corrupted);
  },
};

export default [full, corrupt];
