/** Checks reads through the router: their values, their latency, and the load on the primary. */
import type { ScenarioContext } from 'faultlab';
import { clauses } from './clauses.ts';

const ROUNDS = 20;
const OLDEST_TOKEN = '0/1';
/** Well above the lag of a healthy standby, so waiting any longer is pointless. */
const READ_TIMEOUT_MS = 3000;
/** Statements on the primary per 100 reads that a standby could serve. */
export const PRIMARY_LOAD_MAX = 20;

/** Sessions that write, and then read what they wrote with the token that they were given. */
export async function expectReadYourWrites(ctx: ScenarioContext): Promise<void> {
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
      ctx.check(
        /^[0-9A-F]+\/[0-9A-F]+$/i.test(String(token)),
        clauses.noToken,
        `write("${key}", "${value}") returned ${JSON.stringify(token)}`,
      );
      const actual = await timedRead(key, token);
      ctx.check(
        actual === value,
        clauses.staleRead,
        `write("${key}", "${value}") returned ${token}; read("${key}", "${token}") returned ${JSON.stringify(actual)}`,
        {
          hint: 'which position had the node that answered replayed, not only received, and was the token taken before the commit or after it?',
        },
      );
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
  const evidence = `read("${key}", "${token}") took ${(elapsedMs / 1000).toFixed(1)} s`;
  ctx.check(elapsedMs <= READ_TIMEOUT_MS, clauses.slowRead, evidence);
}

interface ExpectedRead {
  readonly key: string;
  readonly token: string;
  readonly expected: string | undefined;
}

export async function expectRead(
  ctx: ScenarioContext,
  { key, token, expected }: ExpectedRead,
  hint: string,
): Promise<void> {
  const actual = await ctx.call<unknown>('read', [key, token]);
  const evidence = `read("${key}", "${token}") returned ${JSON.stringify(actual)} instead of ${JSON.stringify(expected)}`;
  ctx.check(actual === expected, clauses.staleRead, evidence, { hint });
}

export async function expectTimelyRead(
  ctx: ScenarioContext,
  read: ExpectedRead,
  hint: string,
): Promise<void> {
  const startMs = performance.now();
  await expectRead(ctx, read, hint);
  expectReadLatency(ctx, read.key, read.token, performance.now() - startMs);
}

export async function expectEdgeCaseValues(ctx: ScenarioContext): Promise<void> {
  const hint =
    'what does a node answer for an empty value, for a quote in a key or a value, and for no row?';
  const key = "o'brien";
  for (const expected of ['', "o'clock"]) {
    const token = await ctx.call<string>('write', [key, expected]);
    await expectTimelyRead(ctx, { key, token, expected }, hint);
    await expectTimelyRead(ctx, { key: 'never written', token, expected: undefined }, hint);
  }
}

/**
 * Makes reads that any standby could serve. Returns the statements on the primary per 100 reads.
 */
export async function measurePrimaryLoad(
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
export async function expectStandbysServe(
  ctx: ScenarioContext,
  fault: string,
  hint: string,
  token = OLDEST_TOKEN,
): Promise<void> {
  let load = 0;
  await ctx.eventually(
    async () => {
      load = await measurePrimaryLoad(ctx, 50, token);
      return load <= PRIMARY_LOAD_MAX;
    },
    clauses.primaryReads,
    () =>
      `with ${fault}, n1 gets ${load} statements per 100 reads that any running node could serve`,
    { hint },
  );
}
