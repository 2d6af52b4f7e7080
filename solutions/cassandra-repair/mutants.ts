import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const client = mutantsIn('client.ts');
const runbook = mutantsIn('runbook.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');

const WRITE = "INSERT, { values, consistency: 'QUORUM' }";
const OUTCOME = "return wasSent ? 'unknown' : 'refused';";
const IS_STALE = 'awaySeconds + MARGIN_S > Math.min(...gracePeriods)';
const REPAIR = "await node.nodetool('repair', '--full', KEYSPACE);";

export default defineMutants([
  client('writes-at-any', {
    bug: 'Orders are written at ANY, for which one replica or a hint is enough.',
    killedBy: 'A1',
    find: WRITE,
    replace: WRITE.replace('QUORUM', 'ANY'),
  }),
  client('writes-at-all', {
    bug: 'Orders are written at ALL, so one node that is away stops the shop.',
    killedBy: 'A1',
    find: WRITE,
    replace: WRITE.replace('QUORUM', 'ALL'),
  }),
  client('milliseconds', {
    bug: 'The timestamp of a write is in milliseconds, so it loses against each earlier write of another client.',
    killedBy: 'A1',
    find: WRITE,
    replace: WRITE.replace('INSERT', "INSERT + ' USING TIMESTAMP ' + Date.now()"),
  }),
  client('falls-back-to-one', {
    bug: 'A read that finds no quorum is repeated at ONE.',
    killedBy: 'A1',
    common: true,
    find: "return 'unavailable';",
    replace: "return (await cluster.node(via).cql<Order>(SELECT, { values }))[0] ?? 'absent';",
  }),
  client('believes-the-last-try', {
    bug: 'A write that timed out is repeated, and the refusal of the second try is reported.',
    killedBy: 'A1',
    common: true,
    find: OUTCOME,
    replace: "return wasSent ? save(cluster, via, order) : 'refused';",
  }),
  client('silence-is-a-refusal', {
    bug: 'A write whose connection broke is reported as refused.',
    killedBy: 'A1',
    find: " || error.code === 'no-answer'",
    replace: '',
  }),
  client('never-knows', {
    bug: 'Every error is reported as unknown, even when no replica was asked.',
    killedBy: 'A1',
    find: OUTCOME,
    replace: "return 'unknown';",
  }),
  client('expects-only-a-refusal', {
    bug: 'A read handles unavailable, and passes a timeout on as an error.',
    killedBy: 'A1',
    find: "return 'unavailable';",
    replace: `if (error.code !== 'unavailable') throw error;
    return 'unavailable';`,
  }),
  client('timeout-means-absent', {
    bug: 'A read that times out is taken for an order that is not there.',
    killedBy: 'A1',
    find: "return 'unavailable';",
    replace: "return error.code === 'timeout' ? 'absent' : 'unavailable';",
  }),
  runbook('counts-on-hints', {
    bug: 'The runbook waits for the hints to be delivered, and repairs nothing.',
    killedBy: 'B1',
    common: true,
    find: REPAIR,
    replace: `for (const other of others) await until('hints are delivered',
      async () => (await other.cql('SELECT host_id FROM system_views.pending_hints')).length === 0, { withinMs: 60_000, everyMs: 500 });`,
  }),
  runbook('repairs-primary-ranges', {
    bug: 'repair -pr runs on one node only, and covers a third of the ring.',
    killedBy: 'B1',
    find: "'--full',",
    replace: "'--full', '-pr',",
  }),
  runbook('always-replaces', {
    bug: 'Every node that was away is wiped, with the writes that only it has.',
    killedBy: 'B1',
    common: true,
    find: IS_STALE,
    replace: 'true',
  }),
  runbook('drops-the-grace', {
    bug: 'After the repair gc_grace_seconds is set to 0, to save space.',
    killedBy: 'B1',
    find: REPAIR,
    replace: `${REPAIR} await node.cql('ALTER TABLE shop.orders WITH gc_grace_seconds = 0');`,
  }),
  runbook('absence-in-milliseconds', {
    bug: 'The absence is in milliseconds and the grace period in seconds, so a node is wiped after minutes.',
    killedBy: 'B1',
    find: 'Date.parse(awaySince)) / 1000',
    replace: 'Date.parse(awaySince))',
  }),
  runbook('never-starts-it', {
    bug: 'The node that is to return is left down.',
    killedBy: 'B1',
    find: '  await node.start();\n  await waitForRing([node, ...others]);\n  // Hints',
    replace: `  if (others.length > 0) return;
  // Hints`,
  }),
  runbook('starts-it-as-it-is', {
    bug: 'The node is started with its old disk, and the repair spreads its deleted rows.',
    killedBy: 'B2',
    common: true,
    find: IS_STALE,
    replace: 'false',
  }),
  runbook('asks-one-table', {
    bug: 'The grace period of the first table is taken for that of all.',
    killedBy: 'B2',
    find: 'Math.min(...gracePeriods)',
    replace: 'gracePeriods[0]',
  }),
  runbook('ignores-the-absence', {
    bug: 'A node is wiped only if a grace period is short, however long it was away.',
    killedBy: 'B2',
    find: IS_STALE,
    replace: 'MARGIN_S > Math.min(...gracePeriods)',
  }),
  runbook('trusts-the-replacement', {
    bug: 'No repair follows a replacement, though the other replicas differ.',
    killedBy: 'B2',
    find: REPAIR,
    replace: `if (!(${IS_STALE})) ${REPAIR}`,
  }),
  runbook('joins-as-a-seed', {
    bug: 'The new node is among its own seeds, so it owns ranges without fetching their rows.',
    killedBy: 'C1',
    common: true,
    find: 'seeds: namesOf(others), auto_bootstrap',
    replace: 'auto_bootstrap',
  }),
  runbook('cleans-the-newcomer', {
    bug: 'cleanup runs on the new node instead of the old ones.',
    killedBy: 'C1',
    common: true,
    find: 'await old.nodetool',
    replace: 'await newcomer.nodetool',
  }),
  runbook('cleans-one-table', {
    bug: 'cleanup names one table, though the keyspace has several.',
    killedBy: 'C1',
    find: "'cleanup', KEYSPACE",
    replace: "'cleanup', KEYSPACE, 'orders'",
  }),
  runbook('removes-the-living', {
    bug: 'A healthy node is stopped and taken out with removenode, so it hands nothing over.',
    killedBy: 'C1',
    common: true,
    find: "await node.nodetool('decommission');\n  await waitForRing(others);\n  await node.stop();",
    replace: `await node.stop();
      const dead = await until('it is down', async () => (await others[0].ring()).find(({ isUp }) => !isUp), { withinMs: 60_000, everyMs: 250 });
      await others[0].nodetool('removenode', dead.hostId);`,
  }),
  client('loads-only-the-item', {
    bug: 'load selects only the item, and gives an order without an id.',
    killedBy: 'A1',
    find: 'SELECT id, item',
    replace: 'SELECT item',
  }),
  runbook('knows-two-tables', {
    bug: 'Only the grace periods of carts and orders are read, though the keyspace may have other tables.',
    killedBy: 'B2',
    find: "'SELECT gc_grace_seconds FROM system_schema.tables WHERE keyspace_name = ?'",
    replace: `"SELECT gc_grace_seconds FROM system_schema.tables WHERE keyspace_name = ? AND table_name IN ('carts', 'orders')"`,
  }),
  runbook('sorts-grace-as-text', {
    bug: 'The grace periods are sorted as text, so 30 days look shorter than one.',
    killedBy: 'B2',
    find: 'Math.min(...gracePeriods)',
    replace: 'gracePeriods.toSorted()[0]',
  }),
  runbook('zero-grace-never-expires', {
    bug: 'A gc_grace_seconds of 0 is taken to mean that tombstones stay for ever.',
    killedBy: 'B2',
    find: 'Math.min(...gracePeriods)',
    replace: 'Math.min(...gracePeriods.filter(Boolean))',
  }),
  independentRunbook('first-stale-table-only', {
    bug: 'Only the first table whose grace has passed is wiped.',
    killedBy: 'B2',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      { find: 'tables.filter(', replace: 'tables.find(' },
      { find: 'if (stale.length > 0)', replace: 'if (stale)' },
      {
        find: `stale.some(({ name }) => folder.startsWith(\`\${name}-\`))`,
        replace: `folder.startsWith(\`\${stale.name}-\`)`,
      },
    ],
  }),
  runbook('leaves-the-sstables', {
    bug: 'The commit log is deleted, but the path of the tables is wrong, so their SSTables stay.',
    killedBy: 'B2',
    find: `await node.remove();
    await node.configure({ seeds: namesOf(others), replace_address_first_boot: node.name });`,
    replace: `await node.remove('commitlog');
    await node.remove(KEYSPACE);`,
  }),
  runbook('repairs-at-once', {
    bug: 'The repair begins as soon as the node has started, before the replicas see each other.',
    killedBy: 'B1',
    find: `await waitForRing([node, ...others]);
  // Hints`,
    replace: '// Hints',
  }),
  runbook('sleeps-for-gossip', {
    bug: 'The repair begins 10 s after the start, with no check that the replicas see each other, and no retry.',
    killedBy: 'B1',
    edit: [
      { find: 'type CassandraNode, until }', replace: 'type CassandraNode, sleep, until }' },
      {
        find: `await waitForRing([node, ...others]);
  // Hints`,
        replace: `await sleep(10_000);
  // Hints`,
      },
    ],
  }),
  runbook('cleans-two-tables', {
    bug: 'cleanup names carts and orders, though the keyspace may have other tables.',
    killedBy: 'C1',
    find: "'cleanup', KEYSPACE",
    replace: "'cleanup', KEYSPACE, 'carts', 'orders'",
  }),
  client('downgrades-only-when-refused', {
    bug: 'A write at ALL falls back to QUORUM after a refusal but not after a timeout, so it fails until a cut is noticed.',
    killedBy: 'A1',
    find: "cql(INSERT, { values, consistency: 'QUORUM' });",
    replace: `cql(INSERT, { values, consistency: 'ALL' }).catch((error) => {
      if (error.code !== 'unavailable') throw error;
      return cluster.node(via).cql(INSERT, { values, consistency: 'QUORUM' });
    });`,
  }),
  runbook('hints-stay-off', {
    bug: 'Hints are turned off to spare the returning node, and stay off.',
    killedBy: 'B1',
    find: '  await node.start();\n  await waitForRing([node, ...others]);\n  // Hints',
    replace:
      "  await others[0].nodetool('disablehandoff');\n  await node.start();\n  await waitForRing([node, ...others]);\n  // Hints",
  }),
]);
