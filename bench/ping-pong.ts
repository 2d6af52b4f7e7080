/**
 * Measures the cost of a message alone: round trips between two nodes, each with a timeout of a
 * second. If Cargo is installed, madsim does the same work, and the two take turns.
 *
 * Run: npm run bench -- ping-pong
 */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { ROOT } from '../grader/os/root.ts';
import { nodeSource, openSession, scenarioOf } from '../grader/testing/run.ts';
import { cpuSecondsOf } from './parts/machine-cpu.ts';
import { median } from './parts/median.ts';

const SEEDS = 20;
const ROUND_TRIPS = 25_000;
const PAIRS = 3;

const files = nodeSource(`async start() {
  this.c.serve('ping', (number) => number);
  if (this.c.id !== 'n1') return;
  for (let number = 0; number < ${ROUND_TRIPS}; number++)
    if ((await this.c.call('n2', 'ping', number)) !== number) throw new Error('another reply');
}`);

async function runFaultlab(): Promise<void> {
  const session = await openSession({ files });
  const scenario = scenarioOf({ run: (cluster) => cluster.run(1e6) });
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { result } = await session.run(scenario, seed);
    if (result.verdict !== 'passed' || result.events < 2 * ROUND_TRIPS)
      throw new Error(JSON.stringify(result));
  }
  session.close();
}

const MANIFEST = `package = { name = "ping-pong", edition = "2024" }
dependencies = { madsim = "=0.2.34" }`;

/** Returns a function that runs it, or undefined without Cargo or its registry. */
async function buildMadsim() {
  const cwd = join(ROOT, '.lab', 'madsim');
  cpSync(join(ROOT, 'bench', 'parts', 'ping-pong.rs'), join(cwd, 'src', 'main.rs'));
  writeFileSync(join(cwd, 'Cargo.toml'), MANIFEST);
  const options = { cwd, env: { RUSTFLAGS: '--cfg madsim' }, reject: false };
  if ((await execa('cargo', ['build', '--release'], options)).failed) return undefined;
  return () => execa(join(cwd, 'target', 'release', 'ping-pong'), [`${SEEDS}`, `${ROUND_TRIPS}`]);
}

const runMadsim = await buildMadsim();
if (runMadsim === undefined) console.log('madsim is skipped: it needs cargo, and its registry');
const programs = Object.entries({ Faultlab: runFaultlab, ...(runMadsim && { madsim: runMadsim }) });
const seconds = programs.map((): number[] => []);
for (let pair = 0; pair < PAIRS; pair++)
  for (const [i, [, run]] of programs.entries()) seconds[i]?.push(await cpuSecondsOf(run));
for (const [i, [name]] of programs.entries()) {
  const thousands = (2 * SEEDS * ROUND_TRIPS) / median(seconds[i] ?? []) / 1000;
  console.log(`${name.padEnd(10)}${thousands.toFixed(0)} k messages for each second of CPU`);
}
