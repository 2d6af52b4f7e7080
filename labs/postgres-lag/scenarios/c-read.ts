/** Part C: read-your-writes consistency for reads from standbys. */
import { type PgServer, type ScenarioContext, type ServerScenario, SqlError } from 'faultlab';
import type { SqlErrorFields } from 'faultlab/postgres';
import { pickBySeed } from '../../kit/cases.ts';
import { currentWalLsn, replayedLsn, waitForReplay, waitForStandbys } from '../../kit/postgres.ts';
import { CLUSTER, createTables } from '../checks/faults.ts';

const ROUNDS = 20;
const OLDEST_TOKEN = '0/1';
/** A read may ask both standbys for their positions, and then one for the value. */
const STATEMENTS_MAX = 3;
/** Well above the lag of a healthy standby, so waiting any longer is pointless. */
const READ_TIMEOUT_MS = 3000;
/** Statements on the primary per 100 reads that a standby could serve. */
const PRIMARY_LOAD_MAX = 20;
const PRIMARY_READS = {
  ruleId: 'primary-reads',
  rule: `Standbys serve what they can: at most ${PRIMARY_LOAD_MAX} of 100 such reads touch n1 (handout, The contract)`,
};

/** Sessions that write, and then read what they wrote with the token that they were given. */
async function expectReadYourWrites(ctx: ScenarioContext): Promise<void> {
  const timedRead = async (key: string, token: string) => {
    const startMs = performance.now();
    const value = await ctx.call<unknown>('read', [key, token]);
    expectReadLatency(ctx, key, token, performance.now() - startMs);
    return value;
  };
  const session = async (name: string) => {
    for (let round = 1; round <= ROUNDS; round++) {
      const key = `${name}-${round % 4}`;
      const value = `${name} ${round}`;
      const token = await ctx.call<string>('write', [key, value]);
      ctx.expect(/^[0-9A-F]+\/[0-9A-F]+$/i.test(String(token)), {
        kind: 'contract',
        ruleId: 'no-token',
        rule: 'write returns an LSN as text (handout, The contract)',
        evidence: `write("${key}", "${value}") returned ${JSON.stringify(token)}`,
        lookAt: 'which function tells where the WAL ends?',
      });
      const actual = await timedRead(key, token);
      ctx.expect(actual === value, {
        ruleId: 'stale-read',
        rule: 'A read shows at least what its token promises (Terry et al. 1994: read your writes)',
        evidence: `write("${key}", "${value}") returned ${token}; read("${key}", "${token}") returned ${JSON.stringify(actual)}`,
        lookAt:
          'which position had the node that answered replayed, not only received, and was the token taken before the commit or after it?',
      });
    }
  };
  await Promise.all(['ann', 'bob', 'eve'].map(session));
}

function expectReadLatency(
  ctx: ScenarioContext,
  key: string,
  token: string,
  elapsedMs: number,
): void {
  ctx.expect(elapsedMs <= READ_TIMEOUT_MS, {
    kind: 'liveness',
    ruleId: 'slow-read',
    rule: `A read is answered within ${READ_TIMEOUT_MS / 1000} s (handout, The contract)`,
    evidence: `read("${key}", "${token}") took ${(elapsedMs / 1000).toFixed(1)} s`,
    lookAt: 'how long is a standby worth waiting for, and who can answer instead?',
  });
}

interface ExpectedRead {
  readonly key: string;
  readonly token: string;
  readonly expected: string | undefined;
}

async function expectRead(
  ctx: ScenarioContext,
  { key, token, expected }: ExpectedRead,
  lookAt: string,
): Promise<void> {
  const actual = await ctx.call<unknown>('read', [key, token]);
  ctx.expect(actual === expected, {
    ruleId: 'stale-read',
    rule: 'A read gives a value that is as new as its token, or undefined if there is none (handout, The contract)',
    evidence: `read("${key}", "${token}") returned ${JSON.stringify(actual)} instead of ${JSON.stringify(expected)}`,
    lookAt,
  });
}

async function expectTimelyRead(
  ctx: ScenarioContext,
  read: ExpectedRead,
  lookAt: string,
): Promise<void> {
  const startMs = performance.now();
  await expectRead(ctx, read, lookAt);
  expectReadLatency(ctx, read.key, read.token, performance.now() - startMs);
}

async function expectEdgeCaseValues(ctx: ScenarioContext): Promise<void> {
  const lookAt =
    'what does a node answer for an empty value, for a quote in a key or a value, and for no row?';
  const key = "o'brien";
  for (const expected of ['', "o'clock"]) {
    const token = await ctx.call<string>('write', [key, expected]);
    await expectTimelyRead(ctx, { key, token, expected }, lookAt);
    await expectTimelyRead(ctx, { key: 'never written', token, expected: undefined }, lookAt);
  }
}

/** Routes statement number `step`, counting only those sent to standbys, through `interceptor`. */
function interceptStandbyStatement(
  ctx: ScenarioContext,
  step: number,
  interceptor: (perform: () => Promise<unknown>) => Promise<unknown>,
): void {
  let count = 0;
  ctx.intercept(({ node, op }, perform) =>
    node !== 'n1' && (op === 'sql' || op === 'query') && ++count === step
      ? interceptor(perform)
      : perform(),
  );
}

/** Lets paused standbys catch up between two statements of a read. */
async function catchUpDuringRead(ctx: ScenarioContext): Promise<void> {
  const onStandbys = (statement: string) =>
    Promise.all(ctx.cluster.standbys.map((standby) => standby.sql(statement)));
  for (let step = 1; step <= STATEMENTS_MAX; step++) {
    await onStandbys('SELECT pg_wal_replay_pause()');
    const expected = `step ${step}`;
    const token = await ctx.call<string>('write', ['race', expected]);
    interceptStandbyStatement(ctx, step, async (perform) => {
      const answer = await perform();
      await onStandbys('SELECT pg_wal_replay_resume()');
      await waitForStandbys(ctx);
      ctx.note(`the standbys catch up just after statement ${step} of a read`);
      return answer;
    });
    await expectRead(
      ctx,
      { key: 'race', token, expected },
      'which did you ask first: the position, or the value?',
    );
  }
  ctx.intercept(undefined);
  await onStandbys('SELECT pg_wal_replay_resume()');
}

/** A standby that goes down breaks its connections, ends them, or refuses new ones. */
const STANDBY_ERRORS = [
  { code: '08006', message: 'the connection is lost', wasSent: true },
  { code: '57P01', message: 'terminating connection due to administrator command', wasSent: true },
  { code: '57P03', message: 'the database system is shutting down', wasSent: false },
];

const RECOVERY_CONFLICT = {
  code: '40001',
  message: 'canceling statement due to conflict with recovery',
  wasSent: true,
};

/** Fails each statement of a read in turn, on a standby that has caught up. */
async function failDuringRead(ctx: ScenarioContext, error: SqlErrorFields): Promise<void> {
  const token = await ctx.call<string>('write', ['steady', 'there']);
  await waitForStandbys(ctx);
  for (let step = 1; step <= STATEMENTS_MAX; step++) {
    interceptStandbyStatement(ctx, step, async () => {
      ctx.note(`statement ${step} of a read fails on a standby: ${error.message}`);
      throw new SqlError(error);
    });
    await expectTimelyRead(
      ctx,
      { key: 'steady', token, expected: 'there' },
      'what does an error of a standby say about the key?',
    );
  }
  ctx.intercept(undefined);
}

/**
 * Makes reads that any standby could serve. Returns the statements on the primary per 100 reads.
 */
async function measurePrimaryLoad(
  ctx: ScenarioContext,
  count: number,
  token = OLDEST_TOKEN,
): Promise<number> {
  const before = ctx.requests.get('n1') ?? 0;
  for (let i = 0; i < count; i++)
    await ctx.call('read', [i % 3 === 0 ? 'never-written' : `ann-${i % 4}`, token]);
  return (100 * ((ctx.requests.get('n1') ?? 0) - before)) / count;
}

/** Measures repeatedly, because a router may avoid a standby for a while after an error. */
async function expectStandbysServe(
  ctx: ScenarioContext,
  fault: string,
  lookAt: string,
  token = OLDEST_TOKEN,
): Promise<void> {
  let load = 0;
  await ctx.eventually(
    async () => {
      load = await measurePrimaryLoad(ctx, 50, token);
      return load <= PRIMARY_LOAD_MAX;
    },
    {
      ...PRIMARY_READS,
      evidence: () =>
        `with ${fault}, n1 gets ${load} statements per 100 reads that any running node could serve`,
      lookAt,
    },
  );
}

const readYourWrites: ServerScenario = {
  id: 'C1',
  title: 'a session reads its own writes, and standbys do most of the reading',
  points: 15,
  nodes: 3,
  cluster: CLUSTER,
  lookAt: 'what must a standby have replayed before it may answer?',
  async run(ctx) {
    await createTables(ctx);
    await waitForStandbys(ctx);
    for (const standby of ctx.cluster.standbys) {
      await standby.configure({ recovery_min_apply_delay: '40ms' });
    }
    ctx.note('both standbys replay 40 ms late');
    await ctx.submission();
    await expectReadYourWrites(ctx);
    const statementsPer100Reads = await measurePrimaryLoad(ctx, 50);
    ctx.reportMetric(
      `${statementsPer100Reads.toFixed(0)} statements on the primary for 100 reads that any node could serve`,
    );
    ctx.expect(statementsPer100Reads <= PRIMARY_LOAD_MAX, {
      ...PRIMARY_READS,
      evidence: `50 reads of what all nodes had replayed long ago sent ${statementsPer100Reads / 2} statements to n1`,
      lookAt: 'who could have answered these reads, including those of a key that does not exist?',
    });
    const recentToken = await currentWalLsn(ctx.cluster.primary);
    await waitForStandbys(ctx);
    await expectStandbysServe(
      ctx,
      `the token ${recentToken} replayed by both standbys`,
      'when does the router learn that a standby has replayed further?',
      recentToken,
    );
    await expectEdgeCaseValues(ctx);
  },
};

/** Takes the last standby down too, and then brings back the one that went down first. */
async function expectServesAfterRestart(ctx: ScenarioContext, first: PgServer): Promise<void> {
  for (const standby of ctx.cluster.standbys) if (standby !== first) await standby.crash();
  ctx.note('both standbys: down');
  const key = 'alone';
  const token = await ctx.call<string>('write', [key, 'there']);
  await expectTimelyRead(
    ctx,
    { key, token, expected: 'there' },
    'who answers when no standby does?',
  );
  await first.start();
  await waitForReplay(ctx, first, await currentWalLsn(ctx.cluster.primary));
  ctx.note(`${first.name}: up again`);
  await expectStandbysServe(
    ctx,
    `${first.name} up again and the other standby down`,
    'when does the router try a standby again that was down, and on which connection?',
  );
}

const oneStuck: ServerScenario = {
  id: 'C2',
  title: 'a standby that stops replaying, or is down, makes reads neither stale nor slow',
  points: 10,
  nodes: 3,
  cluster: CLUSTER,
  lookAt: 'what does the router do about a node that does not replay far enough?',
  async run(ctx) {
    await createTables(ctx);
    await waitForStandbys(ctx);
    const victim = ctx.node(ctx.seed % 3 === 1 ? 'n2' : 'n3');
    await ctx.submission();
    await catchUpDuringRead(ctx);
    await failDuringRead(ctx, pickBySeed(ctx, STANDBY_ERRORS));
    await failDuringRead(ctx, RECOVERY_CONFLICT);
    if (ctx.seed % 2 === 1) {
      await victim.sql('SELECT pg_wal_replay_pause()');
      ctx.note(`${victim.name}: replay paused`);
      await expectReadYourWrites(ctx);
    }
    await victim.crash();
    ctx.note(`${victim.name}: down`);
    await expectReadYourWrites(ctx);
    await expectStandbysServe(
      ctx,
      `${victim.name} down`,
      'whom does the router ask next when a standby does not answer?',
    );
    await expectServesAfterRestart(ctx, victim);
  },
};

/** Writes without the router, and checks a read through the router with the token of that write. */
async function expectExternalWriteVisible(
  ctx: ScenarioContext,
  key: string,
  lookAt: string,
): Promise<void> {
  await ctx.cluster.primary.sql("INSERT INTO kv VALUES ($1, 'new')", [key]);
  const token = await currentWalLsn(ctx.cluster.primary);
  const actual = await ctx.call<unknown>('read', [key, token]);
  const replayed = await replayedLsn(ctx.node('n2'));
  ctx.expect(actual === 'new', {
    ruleId: 'stale-read',
    rule: 'A read is at least as new as its token, whoever has written (handout, The contract)',
    evidence: `another program wrote "${key}"; read("${key}", "${token}") returned ${JSON.stringify(actual)}; n2 has replayed ${replayed}`,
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
  async run(ctx) {
    await createTables(ctx);
    await waitForStandbys(ctx);
    await ctx.submission();
    for (const standby of ctx.cluster.standbys) await standby.sql('SELECT pg_wal_replay_pause()');
    ctx.note('both standbys: replay paused');
    await expectReadYourWrites(ctx);
    await expectExternalWriteVisible(
      ctx,
      'cookie',
      'what does your router do with a token that it has not made?',
    );
    await ctx.assume('positions to get another digit', async () => {
      await ctx.cluster.primary.sql(
        "INSERT INTO events (body) VALUES (''); SELECT pg_switch_wal()",
      );
      return (await currentWalLsn(ctx.cluster.primary)).length >= '0/1000000'.length;
    });
    await expectExternalWriteVisible(
      ctx,
      'later',
      'which of the two positions is later as a number, and which as text?',
    );
    await expectStandbysServe(
      ctx,
      'both standbys paused',
      'how far must a standby have replayed for a read with an old token?',
    );
  },
};

export default [readYourWrites, oneStuck, allStuck];
