/** Part C: an election that Patroni refuses, and a restart that it leaves to the operator. */
import type { ServerScenario, Workload } from 'faultlab';
import { caseOf } from '../../kit/cases.ts';
import {
  assume,
  awaitCycles,
  CALL,
  disconnect,
  expectHealthy,
  type Member,
  nodeOfSeed,
  type PatroniDrill,
  replicasOf,
  synchronousNames,
} from '../checks/cluster.ts';
import { withHealthyEtcd } from '../checks/stalls.ts';
import { assumeWrites, expectWrites, startClient } from '../checks/writes.ts';

const MAX_CONNECTIONS = 80;

/** Where the best copy of the data is, when the repair begins. Each replica gets its turn. */
const CASES = [
  'on the old primary',
  'on the synchronous replica',
  'on a running replica',
  'on a running replica',
] as const;

/** Leaves both replicas further behind than `maximum_lag_on_failover`, as etcd records it. */
async function exceedMaximumLag(drill: PatroniDrill, leader: Member): Promise<void> {
  await leader.sql("SELECT pg_logical_emit_message(true, 'batch', repeat('x', 2000000))");
  await awaitCycles(drill, leader, 1);
}

/** Stops the client, and waits until this replica has all of its writes. */
async function drainTo(drill: PatroniDrill, workload: Workload, replica: Member): Promise<void> {
  await workload.stop();
  const last = workload.with('ok').at(-1)?.id ?? 0;
  const read = () => drill.cluster.writes.read(replica.name).catch((): number[] => []);
  await assume(drill, `${replica.name} to catch up`, async () => (await read()).includes(last));
}

/** Ends with no leader, and with one disk that holds every acknowledged write. */
async function loseLeader(drill: PatroniDrill, workload: Workload): Promise<void> {
  const { firstLeader: leader, dcs, links } = drill.cluster;
  const bestCopy = caseOf(drill, CASES);
  const replicas = replicasOf(drill, leader);
  if (bestCopy === 'on the synchronous replica') {
    await assume(
      drill,
      'a synchronous replica',
      async () => (await synchronousNames(drill)).length > 0,
    );
    if ((await synchronousNames(drill)).includes(replicas[0].name)) replicas.reverse();
  } else if (drill.seed % 2 === 0) replicas.reverse();
  const [behind, ahead] = replicas;
  await assume(drill, `${behind.name} to have the table`, () =>
    drill.cluster.writes.read(behind.name).then(
      () => true,
      () => false,
    ),
  );
  disconnect(drill, leader, behind);
  await assumeWrites(drill, workload);

  if (bestCopy === 'on the old primary') {
    disconnect(drill, leader, ahead);
    await assumeWrites(drill, workload);
    await exceedMaximumLag(drill, leader);
    await leader.crash();
    drill.note(`${leader.name}, the primary, loses its power`);
  } else if (bestCopy === 'on the synchronous replica') {
    await leader.wipe();
    await ahead.crash();
    await dcs.expireLease(ahead.name);
    drill.note(`${leader.name}, the primary, loses its disk, and ${ahead.name} its power`);
  } else {
    await drainTo(drill, workload, ahead);
    disconnect(drill, leader, ahead);
    await exceedMaximumLag(drill, leader);
    await leader.wipe();
    drill.note(`${leader.name}, the primary, loses its disk`);
  }
  links.heal();
  await workload.stop();
  await dcs.expireLease(leader.name);
  await awaitCycles(drill, behind, 1);
  await assume(
    drill,
    'nobody to take the lock',
    async () => (await dcs.lockHolder()) === undefined,
  );
  drill.note('the links are whole again, and nobody takes the lock');
}

/** The leaves of a configuration, such as `postgresql.use_pg_rewind: true`. */
function settingsOf(config: object, prefix = ''): string[] {
  return Object.entries(config).flatMap(([key, value]) =>
    value instanceof Object ? settingsOf(value, `${prefix}${key}.`) : `${prefix}${key}: ${value}`,
  );
}

const noLeader: ServerScenario<'patroni'> = {
  id: 'C1',
  title: 'nobody is promoted, and the repair brings back the best copy of the data',
  points: 20,
  nodes: 3,
  seeds: { test: CASES.length, grade: CASES.length },
  cluster: (seed) => ({
    leader: nodeOfSeed(seed),
    config: { synchronous_mode: caseOf({ seed }, CASES) === 'on the synchronous replica' },
  }),
  byHand: true,
  lookAt: 'why does no replica take the lock, and which disk holds the most?',
  async run(drill) {
    const { dcs, firstLeader } = drill.cluster;
    const workload = await startClient(drill, firstLeader);
    await loseLeader(drill, workload);
    const readSettings = async () =>
      settingsOf({ pause: false, ...(await dcs.document('config')) });
    const before = await readSettings();
    await drill.repair(CALL);
    const leader = await expectHealthy(drill);
    await drill.expectNoLostWrites(
      workload,
      leader.name,
      `which disk held these writes when ${leader.name} was promoted?`,
    );
    const after = await readSettings();
    const changes = [
      ...before.filter((setting) => !after.includes(setting)).map((setting) => `it had ${setting}`),
      ...after
        .filter((setting) => !before.includes(setting))
        .map((setting) => `it now has ${setting}`),
    ];
    drill.expect(changes.length === 0, {
      ruleId: 'config-changed',
      rule: 'After a repair the dynamic configuration is as before (handout, The contract)',
      evidence: changes.join('; '),
      lookAt: 'what would the next failover do with this configuration?',
    });
  },
};

/** With these columns, each row tells which start of which server has written it. */
const RECORD_WRITER = `ALTER TABLE writes ADD port int DEFAULT inet_server_port(),
  ADD started timestamptz DEFAULT pg_postmaster_start_time()`;
const WRITERS = 'SELECT port FROM writes GROUP BY port, started ORDER BY min(id)';

const rollingRestart: ServerScenario<'patroni'> = {
  id: 'C2',
  title: `max_connections rises to ${MAX_CONNECTIONS} on all nodes, with one switchover and no loss`,
  points: 15,
  nodes: 3,
  // In each variant, only one of the replicas can take over.
  cluster: (seed) => ({
    leader: nodeOfSeed(seed),
    config: { synchronous_mode: seed % 2 === 0 },
    tags: { [nodeOfSeed(seed + 1)]: { nofailover: seed % 2 === 1 } },
  }),
  byHand: true,
  lookAt: 'where does Patroni take this setting from, and which replica may take over?',
  async run(drill) {
    const { members, firstLeader } = drill.cluster;
    const workload = await startClient(drill, firstLeader);
    await firstLeader.sql(RECORD_WRITER);
    // The members publish their states, which a runbook reads first.
    await awaitCycles(drill, firstLeader, 1);
    await drill.repair({ name: 'raiseMaxConnections', args: [MAX_CONNECTIONS], ...CALL });
    const leader = await expectHealthy(drill);
    for (const member of members) {
      const [row] = await member.sql('SHOW max_connections');
      const { pending_restart } = await member.status();
      drill.expect(Number(row?.max_connections) === MAX_CONNECTIONS, {
        ruleId: 'setting-not-applied',
        rule: 'All three servers run with the new max_connections (handout, The contract)',
        evidence: `${member.name} runs with ${row?.max_connections}, not ${MAX_CONNECTIONS}, and has ${pending_restart ? 'a' : 'no'} pending restart`,
        lookAt: `was ${member.name} restarted, and did its Patroni know of the new value by then?`,
      });
    }
    await expectWrites(drill, workload, {
      when: 'after the change',
      lookAt: 'what do commits wait for?',
    });
    await workload.stop();
    await drill.expectNoLostWrites(
      workload,
      leader.name,
      'had the old primary shut down before the promotion?',
    );
    const writers = (await leader.sql(WRITERS)).map(
      ({ port }) => members.find((member) => member.port === port)?.name,
    );
    const steps = writers.map((name, i) =>
      name === writers[i - 1] ? `${name} after a restart` : name,
    );
    drill.expect(writers.length === 2 && writers[0] !== writers[1], {
      ruleId: 'one-switchover',
      rule: 'Writes are interrupted once, by a switchover (handout, The contract)',
      evidence: `the writes were taken by ${steps.join(', then by ')}`,
      lookAt: 'in which order can each server restart as a replica?',
    });
  },
};

export default [noLeader, rollingRestart].map(withHealthyEtcd);
