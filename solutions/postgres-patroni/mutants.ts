/**
 * Wrong runbooks. A number such as patroni#1246 is the report in Patroni's tracker that suggested
 * one.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import { replaceFunction, useIndependentSolution } from '../edits.ts';

const runbook = mutantsIn('runbook.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');

const SYNCHRONOUS = 'synchronous_mode: true,';
const STRICT = 'synchronous_mode_strict: true,';
const FAILSAFE = 'failsafe_mode: true,';
const FORCE = 'await forceFailover(cluster, best);';
const SWITCH = 'await switchOver(leader);';

export default defineMutants([
  // patroni#1411, patroni#2248
  runbook('limits-the-lag', {
    bug: 'A small `maximum_lag_on_failover` stands in for synchronous replication. It only bounds the loss.',
    killedBy: 'A1',
    common: true,
    isExample: true,
    find: SYNCHRONOUS,
    replace: 'maximum_lag_on_failover: 65536,',
  }),
  // patroni#397
  runbook('synchronous-without-patroni', {
    bug: '`synchronous_standby_names` is set directly, so Patroni does not know which replica has every commit.',
    killedBy: 'A1',
    common: true,
    find: SYNCHRONOUS,
    replace: "postgresql: { parameters: { synchronous_standby_names: '*' } },",
  }),
  // patroni#3703
  runbook('allows-no-lag', {
    bug: 'With `maximum_lag_on_failover: 0`, not even the synchronous replica may take over.',
    killedBy: 'A1',
    find: STRICT,
    replace: `${STRICT} maximum_lag_on_failover: 0,`,
  }),
  // patroni#1246
  runbook('not-strict', {
    bug: 'Synchronous mode falls back to asynchronous replication when the last replica is gone.',
    killedBy: 'A2',
    common: true,
    find: STRICT,
    replace: '',
  }),
  // patroni#1593
  runbook('depends-on-etcd', {
    bug: 'The primary demotes itself as soon as it cannot renew its lock.',
    killedBy: 'B1',
    find: FAILSAFE,
    replace: '',
  }),
  // patroni#1195
  runbook('outwaits-etcd', {
    bug: 'Long timeouts are meant to outlast the outage of etcd.',
    killedBy: 'B1',
    find: FAILSAFE,
    replace: 'ttl: 600, retry_timeout: 290,',
  }),
  runbook('pauses-the-cluster', {
    bug: 'The cluster is paused: Patroni no longer demotes a primary, whatever happens.',
    killedBy: 'B1',
    common: true,
    find: FAILSAFE,
    replace: 'pause: true,',
  }),
  // patroni#1114
  runbook('asks-postgres', {
    bug: '`pg_is_in_recovery()` is trusted, though PostgreSQL knows nothing of the lock.',
    killedBy: 'B2',
    common: true,
    edit: [
      replaceFunction(
        'runbook.ts',
        `async function holdsLock(node) {
  return !(await node.sql('SELECT pg_is_in_recovery() AS standby'))[0].standby;
}`,
      ),
    ],
  }),
  runbook('throws-on-silence', {
    bug: 'One Patroni that does not answer ends the whole search.',
    killedBy: 'B2',
    find: '.catch(() => undefined)',
    replace: '',
  }),
  runbook('reads-the-disk', {
    bug: 'The client looks for `standby.signal` on the disks of the servers.',
    killedBy: 'B2',
    edit: [
      replaceFunction(
        'runbook.ts',
        `async function holdsLock(node) {
  return !(await node.list()).includes('standby.signal');
}`,
      ),
    ],
  }),
  // patroni#178
  runbook('forces-a-failover', {
    bug: 'A failover is forced while a node with more data is only switched off.',
    killedBy: 'C1',
    common: true,
    find: 'await hasData(node)',
    replace: 'await node.isRunning()',
  }),
  runbook('promotes-the-first', {
    bug: 'The failover goes to the first replica, whatever it has received.',
    killedBy: 'C1',
    find: 'await mostAdvanced(nodesWithData)',
    replace: 'nodesWithData[0]',
  }),
  runbook('promotes-the-last', {
    bug: 'The failover goes to the last replica, whatever it has received.',
    killedBy: 'C1',
    find: 'await mostAdvanced(nodesWithData)',
    replace: 'nodesWithData.at(-1)',
  }),
  // patroni#1849
  runbook('leaves-the-limit-raised', {
    bug: '`maximum_lag_on_failover` is raised to get a leader, and stays so.',
    killedBy: 'C1',
    find: FORCE,
    replace: 'await patchConfig(best, { maximum_lag_on_failover: 2 ** 30 });',
  }),
  runbook('leaves-the-empty-node', {
    bug: 'The node that has lost its disk is not started again.',
    killedBy: 'C1',
    find: '(node) => node.start()',
    replace: 'async (node) => (await hasData(node)) && node.start()',
  }),
  // patroni#727, patroni#1177
  runbook('edits-local-settings', {
    bug: 'The setting goes into `bootstrap.dcs` or `ALTER SYSTEM`. A running cluster takes it from neither.',
    killedBy: 'C2',
    common: true,
    edit: [
      replaceFunction(
        'runbook.ts',
        `export async function raiseMaxConnections(cluster, limit) {
  const leader = cluster.node(await until('there is a leader', () => findPrimary(cluster), WAIT));
  for (const node of cluster.nodes) {
    const config = JSON.parse(await node.readFile('../patroni.yml'));
    config.bootstrap.dcs.postgresql.parameters.max_connections = limit;
    await node.writeFile('../patroni.yml', JSON.stringify(config));
    await node.rest('POST', '/reload');
    await node.sql('ALTER SYSTEM SET max_connections = ' + limit);
    if (node !== leader) await restartPostgres(node);
  }
  await switchOver(leader);
}`,
      ),
    ],
  }),
  // patroni#1442
  runbook('restarts-the-primary', {
    bug: 'The primary is restarted in place, so writes wait for its shutdown and its start.',
    killedBy: 'C2',
    common: true,
    find: SWITCH,
    replace: "await leader.rest('POST', '/restart', { body: {} });",
  }),
  runbook('compares-replayed', {
    bug: 'The replica that has replayed the most is promoted, though the other has received more.',
    killedBy: 'C1',
    find: 'Math.max(xlog.received_location, xlog.replayed_location)',
    replace: 'xlog.replayed_location',
  }),
  runbook('restarts-patroni-on-leader', {
    bug: 'Patroni on the leader is restarted instead of a switchover.',
    killedBy: 'C2',
    find: '  await switchOver(leader);',
    replace:
      "  await leader.restart();\n  await until('there is a leader', () => findPrimary(cluster), WAIT);",
  }),
  runbook('trusts-any-stopped-copy', {
    bug: 'A stopped node with data is taken for the copy that Patroni waits for, though it lags, too.',
    killedBy: 'C1',
    find: 'await startAndReplay(node);',
    replace: 'return Promise.all([node, ...empty].map((each) => each.start()));',
  }),
  runbook('starts-in-name-order', {
    bug: 'After a crash of all nodes, a replica is started first, and is elected without the last writes.',
    killedBy: 'C1',
    find: 'await isStoppedPrimary(copy)',
    replace: 'false',
  }),
  independentRunbook('repair-leaves-synchronous-mode-off', {
    bug: 'repair turns synchronous_mode off so that a replica that was not synchronous can be promoted, and never turns it on again.',
    killedBy: 'C1',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      {
        find: "    await node.rest('POST', '/failover',",
        replace: `    // In synchronous mode only a synchronous replica is eligible.
    const config = await node.rest('GET', '/config', READ_TIMEOUT);
    if (config.status === 200 && config.body.synchronous_mode) {
      await patchConfig(node, { synchronous_mode: false });
    }
    await node.rest('POST', '/failover',`,
      },
    ],
  }),
  independentRunbook('ranked-by-received-location', {
    bug: 'A running replica is ranked by received_location, which is zero or a segment start after a restart.',
    killedBy: 'C1',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      {
        find: '  const segments = files',
        replace: `  const status = await node.rest('GET', '/patroni', READ_TIMEOUT).catch(ignoreOutage);
  const received = status?.body?.xlog?.received_location;
  const newest = files.filter((name) => /^[0-9A-F]{24}$/.test(name)).sort().at(-1);
  if (newest && typeof received === 'number') {
    return { node, timeline: Number.parseInt(newest.slice(0, 8), 16), endBytes: BigInt(received) };
  }
  const segments = files`,
      },
    ],
  }),
  independentRunbook('confirmation-without-timeout', {
    bug: 'The holder of the lock is confirmed with GET /primary under the default timeout of a minute.',
    killedBy: 'B2',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      {
        find: `  const rows = await node.sql('SELECT 1 WHERE NOT pg_is_in_recovery()').catch(ignoreOutage);
  return rows?.length && (await readLeader(cluster)) === leader ? leader : undefined;`,
        replace: `  const answer = await node.rest('GET', '/primary').catch(ignoreOutage);
  return answer?.status === 200 ? leader : undefined;`,
      },
    ],
  }),
  independentRunbook('failover-sent-once', {
    bug: 'The manual failover is sent once, right after the start of the node, and its status is not checked.',
    killedBy: 'C1',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      {
        find: `  await retry('there is a leader', async () => {
    if (await readLeader(cluster)) return true;
    await node.rest('POST', '/failover', { body: { candidate: node.name } });
    return false;
  });
`,
        replace: `  await node.rest('POST', '/failover', { body: { candidate: node.name } }).catch(ignoreOutage);
  await retry('there is a leader', () => readLeader(cluster));
`,
      },
    ],
  }),
  independentRunbook('positions-compared-as-text', {
    bug: 'The ends of the WAL are compared as text, where 0/F00000 comes after 0/1000000.',
    killedBy: 'C1',
    edit: [
      ...useIndependentSolution('runbook.ts'),
      {
        find: 'Number(b.endBytes - a.endBytes)',
        replace: 'b.endBytes.toString(16).localeCompare(a.endBytes.toString(16))',
      },
    ],
  }),
  runbook('remote-write', {
    bug: 'Commits wait only until a replica has the WAL in its memory.',
    killedBy: 'A2',
    find: 'failsafe_mode: true,',
    replace:
      "failsafe_mode: true, postgresql: { parameters: { synchronous_commit: 'remote_write' } },",
  }),
  runbook('slot-for-later', {
    bug: 'A permanent slot is set up for a consumer that does not exist yet, and keeps all WAL.',
    killedBy: 'A2',
    find: 'failsafe_mode: true,',
    replace: "failsafe_mode: true, slots: { offsite: { type: 'physical' } },",
  }),
  runbook('no-rewind', {
    bug: 'pg_rewind is turned off as too risky, so a primary that has crashed never rejoins.',
    killedBy: 'A2',
    find: 'failsafe_mode: true,',
    replace: 'failsafe_mode: true, postgresql: { use_pg_rewind: false },',
  }),
  runbook('lag-limit-stays-lifted', {
    bug: 'The limit on lag is lifted for the switchover, and stays so for every later failover.',
    killedBy: 'C2',
    find: '{ postgresql: { parameters: { max_connections: limit } } }',
    replace:
      '{ maximum_lag_on_failover: 2 ** 30, postgresql: { parameters: { max_connections: limit } } }',
  }),
]);
