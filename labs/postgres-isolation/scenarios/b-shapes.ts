/**
 * B4: cases that the workload of B1 to B3 does not cover: reading own writes, a deadlock, long
 * readers and the read-only anomaly.
 */
import { type Drill, type ServerScenario, sleep } from 'faultlab';
import type { ListOperation, TransactionEnd } from '../contract.ts';

/** After an append to any list but 6, a transaction blocks while the grader locks the table `gate`. */
const SCHEMA = `
  CREATE TABLE lists (key int PRIMARY KEY, items int[] NOT NULL);
  CREATE TABLE gate ();
  CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN LOCK TABLE gate IN ACCESS SHARE MODE; RETURN new; END $$;
  CREATE TRIGGER pass AFTER INSERT OR UPDATE ON lists
    FOR EACH ROW WHEN (new.key <> 6) EXECUTE FUNCTION pass();`;

const transact = (drill: Drill, ...operations: ListOperation[]) =>
  drill.call<TransactionEnd>('transact', [operations]);

async function expectReadsOwnWrites(drill: Drill): Promise<void> {
  const value = drill.seed;
  const wanted: ListOperation[] = [
    ['r', 2, []],
    ['append', 2, value],
    ['r', 1, []],
    ['r', 2, [value]],
  ];
  const requested = wanted.map(
    (operation): ListOperation => (operation[0] === 'r' ? ['r', operation[1], null] : operation),
  );
  const got = JSON.stringify(await transact(drill, ...requested));
  drill.expect(got === JSON.stringify(wanted), {
    ruleId: 'not-as-asked',
    rule: 'Operations are performed, and returned, in the order given (handout, The contract)',
    evidence: `alone on an empty table, transact returned ${got} instead of ${JSON.stringify(wanted)}`,
    lookAt: 'in which order do the operations reach the server, and in which are they returned?',
  });
}

/**
 * Long readers follow each other without a pause, until a dozen appends have committed among them.
 */
async function expectOneSnapshot(drill: Drill): Promise<void> {
  drill.note('one client appends to list 3, and another reads it 100 times in each transaction');
  const reads = Array.from({ length: 100 }, (): ListOperation => ['r', 3, null]);
  let value = 0;
  const writer = async () => {
    for (; value < 12; value++) {
      await sleep(3 * value);
      await transact(drill, ['append', 3, value]);
    }
  };
  const reader = async () => {
    while (value < 12) {
      const ended = await transact(drill, ...reads);
      if (!Array.isArray(ended)) continue;
      const [first, other] = new Set(ended.map((read) => JSON.stringify(read?.[2])));
      drill.expect(other === undefined, {
        ruleId: 'two-states',
        rule: 'Transactions behave as if run one after another (Adya 1999, PL-3)',
        evidence: `one transaction, which only read, saw list 3 as ${first} and then as ${other}`,
        lookAt: 'at which level does a transaction run that only reads?',
      });
    }
  };
  await Promise.all([writer(), reader()]);
}

/** Locks the gate, and returns the session whose end opens it. */
async function closeGate({ cluster }: Drill) {
  const gate = await cluster.primary.connect('gate');
  await gate.query('BEGIN; LOCK TABLE gate');
  return gate;
}

/** Gives up after 3 s: a client that sends one transaction at a time never has two that wait. */
async function waitForBlocked({ cluster }: Drill, count: number): Promise<void> {
  for (let polls = 0; polls < 60; polls++) {
    if ((await cluster.primary.sql('SELECT FROM pg_locks WHERE NOT granted')).length >= count)
      return;
    await sleep(50);
  }
}

/** The read-only anomaly (Fekete et al. 2004). PostgreSQL sees it only if all three are SERIALIZABLE. */
async function expectNoReadOnlyAnomaly(drill: Drill): Promise<void> {
  const gate = await closeGate(drill);
  const slow = transact(drill, ['r', 6, null], ['append', 7, 1]);
  const reader = waitForBlocked(drill, 1)
    .then(() => transact(drill, ['append', 6, 2]))
    .then(() => transact(drill, ['r', 6, null], ['r', 7, null]));
  // A client that takes locks makes the other two wait for the first.
  const opened = Promise.race([reader, sleep(3000)]).finally(() => gate.close());
  const [first, third] = await Promise.all([slow, reader, opened]);
  const saw = (ended: TransactionEnd, step: number, items: string) =>
    typeof ended !== 'string' && JSON.stringify(ended[step]?.[2]) === items;
  drill.expect(!(saw(first, 0, '[]') && saw(third, 0, '[2]') && saw(third, 1, '[]')), {
    ruleId: 'not-serializable',
    rule: 'Transactions behave as if run one after another (Adya 1999, PL-3)',
    evidence:
      'T1 saw list 6 empty and appended to list 7, so it precedes T2, which appended to list 6; T3 saw the append of T2, but not that of T1',
    lookAt: 'at which level does a transaction run that only reads, or only appends?',
  });
}

async function expectSurvivesDeadlock(drill: Drill): Promise<void> {
  const gate = await closeGate(drill);
  const [one, other] = await Promise.all([
    transact(drill, ['append', 4, 1], ['append', 5, 2]),
    transact(drill, ['append', 5, 3], ['append', 4, 4]),
    waitForBlocked(drill, 2).then(() => gate.close()),
  ]);
  drill.expect(Array.isArray(one) && Array.isArray(other), {
    ruleId: 'deadlock-is-final',
    rule: 'Two transactions that wait for each other both commit in the end (handout, The contract)',
    evidence: `one appended to lists 4 and 5, the other to 5 and 4; they ended as ${JSON.stringify(one)} and ${JSON.stringify(other)}`,
    lookAt: 'with which SQLSTATE does the server end a deadlock, and what should follow it?',
  });
}

const shapes: ServerScenario = {
  id: 'B4',
  title: 'a transaction sees its own appends and one state of the rest, and outlives a deadlock',
  points: 10,
  nodes: 1,
  cluster: { sqlOnly: true },
  lookAt: 'what does your code assume about the operations of a transaction?',
  async run(drill) {
    await drill.cluster.primary.sql(SCHEMA);
    await expectReadsOwnWrites(drill);
    await expectSurvivesDeadlock(drill);
    await expectOneSnapshot(drill);
    await expectNoReadOnlyAnomaly(drill);
  },
};

export default [shapes];
