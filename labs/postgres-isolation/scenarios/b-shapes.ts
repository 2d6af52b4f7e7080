/**
 * B4: transactions of the shapes that the load of B1 to B3 does not have, one case after the other.
 */
import { type Drill, type ServerScenario, sleep } from 'faultlab';
import type { ListOperation, TransactionEnd } from '../contract.ts';

/** After an append, a transaction blocks for as long as the grader locks the table `gate`. */
const SCHEMA = `
  CREATE TABLE lists (key int PRIMARY KEY, items int[] NOT NULL);
  CREATE TABLE gate ();
  CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN LOCK TABLE gate IN ACCESS SHARE MODE; RETURN new; END $$;
  CREATE TRIGGER pass AFTER INSERT OR UPDATE ON lists FOR EACH ROW EXECUTE FUNCTION pass();`;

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

async function expectSurvivesDeadlock(drill: Drill): Promise<void> {
  const { primary } = drill.cluster;
  const gate = await primary.connect('gate');
  await gate.query('BEGIN; LOCK TABLE gate');
  const openGate = async () => {
    // A client that sends one transaction at a time never has two that wait, and no deadlock
    // either.
    for (let polls = 0; polls < 60; polls++) {
      if ((await primary.sql('SELECT FROM pg_locks WHERE NOT granted')).length >= 2) break;
      await sleep(50);
    }
    await gate.close();
  };
  const [one, other] = await Promise.all([
    transact(drill, ['append', 4, 1], ['append', 5, 2]),
    transact(drill, ['append', 5, 3], ['append', 4, 4]),
    openGate(),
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
  },
};

export default [shapes];
