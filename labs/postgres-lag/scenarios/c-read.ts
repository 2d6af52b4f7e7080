/** Part C: read-your-writes consistency for reads from standbys. */
import { type Drill, type ServerScenario, SqlError } from 'faultlab';
import { CLUSTER, createTables, endOfWal, waitForStandbys } from '../checks/faults.ts';

const ROUNDS = 20;
/** A read may ask both standbys for their positions, and then one for the value. */
const STATEMENTS_MAX = 3;
/** More than a healthy standby lags: an answer that takes longer has waited in vain. */
const ANSWER_WITHIN_MS = 3000;

/** Sessions that write, and then read what they wrote with the token that they were given. */
async function expectReadYourWrites(drill: Drill): Promise<void> {
  const timedRead = async (key: string, token: string) => {
    const startMs = performance.now();
    const value = await drill.call<unknown>('read', [key, token]);
    expectBounded(drill, key, token, performance.now() - startMs);
    return value;
  };
  const session = async (name: string) => {
    for (let round = 1; round <= ROUNDS; round++) {
      const key = `${name}-${round % 4}`;
      const value = `${name} ${round}`;
      const token = await drill.call<string>('write', [key, value]);
      drill.expect(/^[0-9A-F]+\/[0-9A-F]+$/i.test(String(token)), {
        kind: 'contract',
        ruleId: 'no-token',
        rule: 'write returns an LSN as text (handout, The contract)',
        evidence: `write("${key}", "${value}") returned ${JSON.stringify(token)}`,
        lookAt: 'which function tells where the WAL ends?',
      });
      const seen = await timedRead(key, token);
      drill.expect(seen === value, {
        ruleId: 'stale-read',
        rule: 'A read shows at least what its token promises (Terry et al. 1994: read your writes)',
        evidence: `write("${key}", "${value}") returned ${token}; read("${key}", "${token}") returned ${JSON.stringify(seen)}`,
        lookAt:
          'which position had the node that answered replayed, not only received, and was the token taken before the commit or after it?',
      });
    }
  };
  await Promise.all(['ann', 'bob', 'eve'].map(session));
}

function expectBounded(drill: Drill, key: string, token: string, tookMs: number): void {
  drill.expect(tookMs <= ANSWER_WITHIN_MS, {
    kind: 'liveness',
    ruleId: 'slow-read',
    rule: `A read is answered within ${ANSWER_WITHIN_MS / 1000} s (handout, The contract)`,
    evidence: `read("${key}", "${token}") took ${(tookMs / 1000).toFixed(1)} s`,
    lookAt: 'how long is a standby worth waiting for, and who can answer instead?',
  });
}

async function expectRead(
  drill: Drill,
  { key, token, wanted }: { key: string; token: string; wanted: string | undefined },
  lookAt: string,
): Promise<void> {
  const seen = await drill.call<unknown>('read', [key, token]);
  drill.expect(seen === wanted, {
    ruleId: 'stale-read',
    rule: 'A read gives a value that is as new as its token, or undefined if there is none (handout, The contract)',
    evidence: `read("${key}", "${token}") returned ${JSON.stringify(seen)} instead of ${JSON.stringify(wanted)}`,
    lookAt,
  });
}

async function expectEdgeCaseValues(drill: Drill): Promise<void> {
  const lookAt =
    'what does a node answer for an empty value, for one with a quote, and for no row?';
  for (const wanted of ['', "o'clock"]) {
    const token = await drill.call<string>('write', ['odd', wanted]);
    await expectRead(drill, { key: 'odd', token, wanted }, lookAt);
    await expectRead(drill, { key: 'never written', token, wanted: undefined }, lookAt);
  }
}

/** Routes statement number `step`, counting only those sent to standbys, through `interceptor`. */
function atStandbyStatement(
  drill: Drill,
  step: number,
  interceptor: (perform: () => Promise<unknown>) => Promise<unknown>,
): void {
  let count = 0;
  drill.intercept(({ node, op }, perform) =>
    node !== 'n1' && (op === 'sql' || op === 'query') && ++count === step
      ? interceptor(perform)
      : perform(),
  );
}

/** Lets paused standbys catch up between two statements of a read. */
async function catchUpDuringRead(drill: Drill): Promise<void> {
  const onStandbys = (statement: string) =>
    Promise.all(drill.cluster.standbys.map((standby) => standby.sql(statement)));
  for (let step = 1; step <= STATEMENTS_MAX; step++) {
    await onStandbys('SELECT pg_wal_replay_pause()');
    const wanted = `step ${step}`;
    const token = await drill.call<string>('write', ['race', wanted]);
    atStandbyStatement(drill, step, async (perform) => {
      const answer = await perform();
      await onStandbys('SELECT pg_wal_replay_resume()');
      await waitForStandbys(drill);
      drill.note(`the standbys catch up just after statement ${step} of a read`);
      return answer;
    });
    await expectRead(
      drill,
      { key: 'race', token, wanted },
      'which did you ask first: the position, or the value?',
    );
  }
  drill.intercept(undefined);
  await onStandbys('SELECT pg_wal_replay_resume()');
}

/** Breaks the connection to a standby that has caught up, at each statement of a read in turn. */
async function failDuringRead(drill: Drill): Promise<void> {
  const token = await drill.call<string>('write', ['steady', 'there']);
  await waitForStandbys(drill);
  for (let step = 1; step <= STATEMENTS_MAX; step++) {
    atStandbyStatement(drill, step, async () => {
      drill.note(`the connection to a standby breaks at statement ${step} of a read`);
      throw new SqlError({ code: '08006', message: 'the connection is lost', wasSent: true });
    });
    await expectRead(
      drill,
      { key: 'steady', token, wanted: 'there' },
      'what does an error of a standby say about the key?',
    );
  }
  drill.intercept(undefined);
}

/**
 * Makes reads that any standby could serve. Returns the statements on the primary per 100 reads.
 */
async function measurePrimaryLoad(drill: Drill, count: number): Promise<number> {
  const before = drill.requests.get('n1') ?? 0;
  for (let i = 0; i < count; i++)
    await drill.call('read', [i % 3 === 0 ? 'never-written' : `ann-${i % 4}`, '0/1']);
  return (100 * ((drill.requests.get('n1') ?? 0) - before)) / count;
}

const fresh: ServerScenario = {
  id: 'C1',
  title: 'a session reads its own writes, and standbys do most of the reading',
  points: 15,
  nodes: 3,
  cluster: CLUSTER,
  lookAt: 'what must a standby have replayed before it may answer?',
  async run(drill) {
    await createTables(drill);
    await waitForStandbys(drill);
    for (const standby of drill.cluster.standbys) {
      await standby.configure({ recovery_min_apply_delay: '40ms' });
    }
    drill.note('both standbys replay 40 ms late');
    await drill.submission();
    await expectReadYourWrites(drill);
    const share = await measurePrimaryLoad(drill, 50);
    drill.reportMetric(
      `${share.toFixed(0)} statements on the primary for 100 reads that any node could serve`,
    );
    drill.expect(share <= 20, {
      ruleId: 'primary-reads',
      rule: 'Standbys serve what they can: at most 20 of 100 such reads touch n1 (handout, The contract)',
      evidence: `50 reads of what all nodes had replayed long ago sent ${share / 2} statements to n1`,
      lookAt: 'who could have answered these reads, including those of a key that does not exist?',
    });
    await expectEdgeCaseValues(drill);
  },
};

const oneStuck: ServerScenario = {
  id: 'C2',
  title: 'a standby that stops replaying, or is down, makes reads neither stale nor slow',
  points: 10,
  nodes: 3,
  cluster: CLUSTER,
  lookAt: 'what does the router do about a node that does not replay far enough?',
  async run(drill) {
    await createTables(drill);
    await waitForStandbys(drill);
    const [victim] = drill.draw.shuffle(drill.cluster.standbys);
    if (victim === undefined) throw new Error('a standby is needed');
    await drill.submission();
    await catchUpDuringRead(drill);
    await failDuringRead(drill);
    if (drill.seed % 2 === 1) {
      await victim.sql('SELECT pg_wal_replay_pause()');
      drill.note(`${victim.name}: replay paused`);
    } else {
      await victim.crash();
      drill.note(`${victim.name}: down`);
    }
    await expectReadYourWrites(drill);
  },
};

/** Writes without the router, and checks a read through the router with the token of that write. */
async function expectForeignWriteVisible(drill: Drill, key: string, lookAt: string): Promise<void> {
  await drill.cluster.primary.sql("INSERT INTO kv VALUES ($1, 'new')", [key]);
  const token = await endOfWal(drill);
  const seen = await drill.call<unknown>('read', [key, token]);
  const [n2] = await drill.node('n2').sql('SELECT pg_last_wal_replay_lsn() AS lsn');
  drill.expect(seen === 'new', {
    ruleId: 'stale-read',
    rule: 'A read is at least as new as its token, whoever has written (handout, The contract)',
    evidence: `another program wrote "${key}"; read("${key}", "${token}") returned ${JSON.stringify(seen)}; n2 has replayed ${n2?.lsn}`,
    lookAt,
  });
}

const allStuck: ServerScenario = {
  id: 'C3',
  title: 'when no standby has replayed far enough, the primary answers',
  points: 5,
  nodes: 3,
  cluster: CLUSTER,
  lookAt: 'who has every write, always?',
  async run(drill) {
    await createTables(drill);
    await waitForStandbys(drill);
    await drill.submission();
    for (const standby of drill.cluster.standbys) await standby.sql('SELECT pg_wal_replay_pause()');
    drill.note('both standbys: replay paused');
    await expectReadYourWrites(drill);
    await expectForeignWriteVisible(
      drill,
      'cookie',
      'what does your router do with a token that it has not made?',
    );
    await drill.assume('positions to get another digit', async () => {
      await drill.cluster.primary.sql(
        "INSERT INTO events (body) VALUES (''); SELECT pg_switch_wal()",
      );
      return (await endOfWal(drill)).length >= '0/1000000'.length;
    });
    await expectForeignWriteVisible(
      drill,
      'later',
      'which of the two positions is later as a number, and which as text?',
    );
  },
};

export default [fresh, oneStuck, allStuck];
