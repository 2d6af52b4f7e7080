/** Part B: the client must report each write correctly as `ok`, `fail` or `unknown`. */
import { type Drill, type ServerScenario, sleep } from 'faultlab';
import type { Outcome } from '../contract.ts';

const ANSWER_WITHIN_MS = 3000;
/** Extra time, for a busy machine. */
const SLACK_MS = 2000;

interface WriteResult {
  readonly id: number;
  readonly outcome: Outcome;
}

/** Calls the submission's `write`, and checks its time limit. */
async function write(drill: Drill, node: string, id: number): Promise<WriteResult> {
  const startMs = performance.now();
  const outcome = await drill.call<Outcome>('write', [node, id, `O'Brien's payment ${id}`]);
  const tookMs = performance.now() - startMs;
  drill.expect(tookMs < ANSWER_WITHIN_MS + SLACK_MS, {
    kind: 'liveness',
    ruleId: 'slow-write',
    rule: `A write says something within ${ANSWER_WITHIN_MS / 1000} s (handout, The contract)`,
    evidence: `write of ${id} to ${node} took ${(tookMs / 1000).toFixed(1)} s`,
    lookAt: 'who ends the wait when the server does not?',
  });
  drill.expect(['ok', 'fail', 'unknown'].includes(outcome), {
    kind: 'contract',
    ruleId: 'no-outcome',
    rule: 'A write is ok, fail or unknown (contract, Outcome)',
    evidence: `write of ${id} to ${node} returned ${JSON.stringify(outcome)}`,
    lookAt: 'which of the three is it?',
  });
  return { id, outcome };
}

/** Compares the reported outcomes with the rows on a node. */
async function expectOutcomesTrue(
  drill: Drill,
  node: string,
  results: readonly WriteResult[],
): Promise<void> {
  const rows = await drill.node(node).sql<{ id: number }>('SELECT id FROM payments');
  const storedIds = new Set(rows.map(({ id }) => id));
  const lost = results.find(({ id, outcome }) => outcome === 'ok' && !storedIds.has(id));
  drill.expect(lost === undefined, {
    ruleId: 'ok-lost',
    rule: 'What is ok is there after a failover (contract, Outcome)',
    evidence: `payment ${lost?.id} was said to be ok, and ${node} does not have it`,
    lookAt: 'what else did the server say, and on how many nodes was it true?',
  });
  const unexpected = results.find(({ id, outcome }) => outcome === 'fail' && storedIds.has(id));
  drill.expect(unexpected === undefined, {
    ruleId: 'fail-there',
    rule: 'What has failed has not happened (contract, Outcome)',
    evidence: `payment ${unexpected?.id} was said to have failed, and ${node} has it`,
    lookAt:
      'had the statement reached the server when the connection broke, or when you stopped waiting?',
  });
}

function expectOutcome(drill: Drill, result: WriteResult, wanted: Outcome, why: string): void {
  drill.expect(result.outcome === wanted, {
    ruleId: 'wrong-outcome',
    rule: 'What can be known is said (contract, Outcome)',
    evidence: `${why}: payment ${result.id} was said to be ${result.outcome}, not ${wanted}`,
    lookAt: 'what does each class of SQLSTATE say about the transaction?',
  });
}

const SCHEMA = 'CREATE TABLE payments (id bigint PRIMARY KEY, body text NOT NULL)';

/** An administrator who sees a write hang does nothing, cancels it, or ends its session. */
const ADMIN_FUNCTIONS = [undefined, 'pg_cancel_backend', 'pg_terminate_backend'];

/** Calls `write` while no standby confirms, and applies the function to each commit that waits. */
async function writeUnconfirmed(
  drill: Drill,
  id: number,
  adminFunction?: string,
): Promise<WriteResult> {
  const { primary } = drill.cluster;
  if (adminFunction === undefined) return write(drill, primary.name, id);
  drill.note(`an administrator calls ${adminFunction} when payment ${id} hangs`);
  let isOver = false;
  const administer = async () => {
    while (!isOver) {
      await primary.sql(
        `SELECT ${adminFunction}(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'`,
      );
      await sleep(50);
    }
  };
  const writing = write(drill, primary.name, id).finally(() => {
    isOver = true;
  });
  const [result] = await Promise.all([writing, administer()]);
  return result;
}

const localOnly: ServerScenario = {
  id: 'B1',
  title: 'a commit that is on one node only is not called ok',
  points: 20,
  nodes: 2,
  cluster: { settings: { synchronous_standby_names: 'n2' } },
  lookAt: 'what else does the server say when a wait for a standby is cancelled?',
  async run(drill) {
    const { primary, links } = drill.cluster;
    const standby = drill.node('n2');
    await primary.sql(SCHEMA);
    const results: WriteResult[] = [];
    for (let id = 1; id <= 5; id++) results.push(await write(drill, primary.name, id));
    for (const result of results) expectOutcome(drill, result, 'ok', 'all is well');
    links.cut('n1', 'n2');
    drill.note('the link to the synchronous standby is cut');
    const resultsWhileCut: WriteResult[] = [];
    for (const i of ADMIN_FUNCTIONS.keys()) {
      const adminFunction = ADMIN_FUNCTIONS[(drill.seed + i) % ADMIN_FUNCTIONS.length];
      resultsWhileCut.push(await writeUnconfirmed(drill, 11 + i, adminFunction));
    }
    // Release the commits that still wait, so that everything done on this node becomes visible.
    await primary.configure({ synchronous_standby_names: '' });
    await drill.assume('no commit to wait any more', async () => {
      const waiting = await primary.sql(
        "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'",
      );
      return waiting.length === 0;
    });
    await expectOutcomesTrue(drill, 'n1', [...results, ...resultsWhileCut]);
    await primary.crash();
    await standby.sql('SELECT pg_promote()');
    drill.note('n1 is gone; n2 is promoted');
    await expectOutcomesTrue(drill, 'n2', [...results, ...resultsWhileCut]);
  },
};

const definite: ServerScenario = {
  id: 'B2',
  title: 'what has certainly failed is called failed, and what may have happened is not',
  points: 15,
  nodes: 2,
  lookAt: 'what does each class of SQLSTATE say about the transaction?',
  async run(drill) {
    const { primary } = drill.cluster;
    const standby = drill.node('n2');
    expectOutcome(drill, await write(drill, 'n1', 5), 'fail', 'there is no table yet (42P01)');
    await primary.sql(SCHEMA);
    await primary.sql("INSERT INTO payments VALUES (7, 'somebody else''s')");
    const ok = await write(drill, 'n1', 1);
    expectOutcome(drill, ok, 'ok', 'all is well');
    const duplicate = await drill.call<Outcome>('write', ['n1', 7, 'mine']);
    expectOutcome(drill, { id: 7, outcome: duplicate }, 'fail', 'the number is taken (23505)');
    await drill.assume('the table to be on n2', async () => {
      const [row] = await standby.sql("SELECT to_regclass('payments') IS NOT NULL AS there");
      return row?.there;
    });
    const onStandby = await write(drill, 'n2', 2);
    expectOutcome(drill, onStandby, 'fail', 'n2 is read-only (25006)');
    // The session is ended by an administrator while the statement waits for a lock.
    const lock = await primary.connect('administrator');
    await lock.query('BEGIN; LOCK TABLE payments');
    const ending = write(drill, 'n1', 3);
    const isBlocked = async () => {
      const rows = await primary.sql(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event_type = 'Lock'",
      );
      return rows.length > 0;
    };
    await drill.eventually(isBlocked, {
      ruleId: 'never-sent',
      rule: 'A write is sent to the node that is named (handout, The contract)',
      evidence: () => 'payments is locked on n1, and no session there waits to write to it',
      lookAt: 'on which node does your client insert, and does it wait for the answer?',
    });
    await lock.query('COMMIT');
    await lock.close();
    const ended = await ending;
    drill.expect(ended.outcome !== 'ok', {
      ruleId: 'wrong-outcome',
      rule: 'What can be known is said (contract, Outcome)',
      evidence:
        'the session was ended before it had an answer (57P01), and the write was said to be ok',
      lookAt: 'who said that it was committed?',
    });
    await expectOutcomesTrue(drill, 'n1', [ok, ended]);
    await primary.crash();
    drill.note('n1 is gone');
    const refused = await write(drill, 'n1', 4);
    expectOutcome(drill, refused, 'fail', 'nobody listens on n1');
    await standby.sql('SELECT pg_promote()');
  },
};

export default [localOnly, definite];
