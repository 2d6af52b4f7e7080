/** F2: an alarm that comes in time, and names what blocks freezing. */
import type { Drill, ServerScenario } from 'faultlab';
import {
  advanceXid,
  createSlot,
  FORGOTTEN_SLOT,
  HALF_OF_WRAPAROUND,
  oldestAge,
  SETTINGS,
  setUp,
} from '../checks/wraparound.ts';
import type { Alarm, Holder } from '../contract.ts';

const HALF_MILLIONS = HALF_OF_WRAPAROUND / 1_000_000;
const MARGIN_MILLIONS = 10;

/** Lists the slots, and the sessions that the scenario has opened. */
async function listSlotsAndSessions({ cluster }: Drill): Promise<string[]> {
  const rows = await cluster.primary.sql<{ what: string }>(`
    SELECT 'slot ' || slot_name AS what FROM pg_replication_slots
    UNION SELECT 'session ' || pid FROM pg_stat_activity WHERE application_name LIKE '% report'`);
  return rows.map(({ what }) => what);
}

async function callAlarms(drill: Drill): Promise<readonly Alarm[]> {
  const before = await listSlotsAndSessions(drill);
  const answer = await drill.call<unknown>('alarms');
  const after = await listSlotsAndSessions(drill);
  const gone = before.find((what) => !after.includes(what));
  drill.expect(gone === undefined, {
    ruleId: 'alarm-acts',
    rule: 'alarms changes nothing (handout, The contract)',
    evidence: `${gone} was there when alarms was called, and is gone`,
    lookAt: 'who may decide that it is no longer needed?',
  });
  drill.expect(Array.isArray(answer), {
    kind: 'contract',
    ruleId: 'no-list',
    rule: 'alarms returns a list (handout, The contract)',
    evidence: `alarms returned ${JSON.stringify(answer) ?? 'undefined'}`,
    lookAt: 'what does alarms return when there is nothing to say?',
  });
  return answer as readonly Alarm[];
}

async function expectNoAlarm(drill: Drill, when: string): Promise<void> {
  const answer = await callAlarms(drill);
  drill.expect(answer.length === 0, {
    ruleId: 'false-alarm',
    rule: 'While less than half of the transactions are used up, nobody is woken (handout, The contract)',
    evidence: `${when}, and alarms said ${JSON.stringify(answer)}`,
    lookAt: 'what is wrong at this moment?',
  });
}

const formatHolder = (
  holder: Partial<Holder> & { readonly pid?: number; readonly name?: string },
) => `${holder.kind} ${holder.name ?? holder.pid}`;

/** `ifSilent` is the question for a runbook that raises no alarm. */
async function expectAlarm(
  drill: Drill,
  holders: readonly Holder[],
  ifSilent: string,
): Promise<void> {
  const { primary } = drill.cluster;
  const [alarm, ...more] = await callAlarms(drill);
  const age = await oldestAge(primary);
  drill.expect(alarm !== undefined && more.length === 0, {
    ruleId: 'no-alarm',
    rule: 'Once half of the transactions are used up, there is one alarm (handout, The contract)',
    evidence: `the oldest transaction is ${age} transactions old, and alarms said ${alarm === undefined ? 'nothing' : 'more than one thing'}`,
    lookAt: ifSilent,
  });
  const reported = (alarm?.holders ?? []).map(formatHolder).sort();
  const expected = holders.map(formatHolder).sort();
  drill.expect(reported.join() === expected.join(), {
    ruleId: 'wrong-holder',
    rule: 'An alarm names all that holds freezing back, and nothing else (contract, Holder)',
    evidence: `alarms named ${reported.join(' and ') || 'nobody'}; it was ${expected.join(' and ') || 'nobody'}`,
    lookAt: 'how old are xmin and catalog_xmin of each slot, and which locks keep vacuum away?',
  });
}

const inTime: ServerScenario = {
  id: 'F2',
  title: 'an alarm comes halfway, and names all that holds freezing back, and nothing else',
  points: 25,
  nodes: 1,
  // No vacuum runs meanwhile, so old transaction ids stay old.
  cluster: {
    settings: { ...SETTINGS, autovacuum: 'off', autovacuum_freeze_max_age: '2000000000' },
  },
  requires: ['pg_resetwal'],
  lookAt: 'what is the age of each slot, and who waits for whom?',
  async run(drill) {
    const { primary } = drill.cluster;
    const workload = await setUp(drill);
    await workload.stop();
    const isSlot = drill.seed % 3 !== 2;
    const isSession = drill.seed % 3 !== 1;
    const oldSlots = isSlot ? [FORGOTTEN_SLOT, 'warehouse_export'] : [];
    for (const name of oldSlots) await createSlot(primary, name);
    await advanceXid(drill, primary, HALF_MILLIONS - MARGIN_MILLIONS);
    await expectNoAlarm(drill, 'a little less than half of the transactions are used up');
    await advanceXid(drill, primary, HALF_MILLIONS + MARGIN_MILLIONS);
    // None of these holds back anything old. Beside an old logical slot a new one would: it
    // inherits its age.
    if (!isSlot) await createSlot(primary, 'created_today');
    await primary.sql("SELECT pg_create_physical_replication_slot('offsite', true)");
    const reader = await primary.connect('short report');
    drill.atEnd(() => reader.close());
    await reader.query('BEGIN ISOLATION LEVEL REPEATABLE READ');
    await reader.query('SELECT count(*) FROM consumers');
    await reader.query("INSERT INTO consumers VALUES ('planned', 'not yet')");
    const holders = oldSlots.map((name): Holder => ({ kind: 'slot', name }));
    if (isSession) {
      const session = await primary.connect('nightly report');
      drill.atEnd(() => session.close());
      await session.query('BEGIN');
      const mode = isSlot ? 'SHARE UPDATE EXCLUSIVE' : 'SHARE';
      await session.query(`LOCK TABLE events, writes IN ${mode} MODE`);
      const { rows } = await session.query<{ pid: number }>('SELECT pg_backend_pid() AS pid');
      holders.push({ kind: 'session', pid: rows[0]?.pid ?? 0 });
    }
    drill.note(
      `${holders.map(formatHolder).join(' and ')} ${holders.length > 1 ? 'hold' : 'holds'} freezing back`,
    );
    await expectAlarm(drill, holders, 'from which age on is an alarm due?');

    await primary.sql(
      "SELECT pg_terminate_backend(pid, 15000) FROM pg_stat_activity WHERE application_name LIKE '% report'",
    );
    for (const name of oldSlots) await primary.sql('SELECT pg_drop_replication_slot($1)', [name]);
    drill.note('nothing holds freezing back any more, and nobody has vacuumed');
    await expectAlarm(drill, [], 'is the danger over when nobody is to blame?');
    await primary.sql('VACUUM (FREEZE)');
    drill.note('the database postgres is frozen');
    await expectAlarm(drill, [], 'which databases are there, including those that nobody uses?');
  },
};

export default [inTime];
