/**
 * Runaway submissions, graded in worker processes as a user's are. Each must fail only its own
 * scenarios, with a finding that names the kind of runaway, and the grading must finish.
 */
import { execFileSync, spawn } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { grade } from '../../grading/grade.ts';
import { dieWithParentPrefix } from '../../os/orphans.ts';
import { labFolder, ROOT } from '../../os/paths.ts';
import type { Report } from '../../results/report.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultlab-'));

beforeAll(() => {
  execFileSync(process.execPath, [join(ROOT, 'scripts', 'build.mjs')]);
});

afterAll(() => rmSync(folder, { recursive: true }));

/** The skeleton of Raft, with `code` at the beginning of its `start`. */
function writeSubmission(code: string): void {
  cpSync(join(labFolder('raft'), 'skeleton'), folder, { recursive: true });
  const file = join(folder, 'raft.ts');
  const skeleton = readFileSync(file, 'utf8');
  const signature = 'async start(): Promise<void> {';
  if (!skeleton.includes(signature)) throw new Error('the skeleton has no start()');
  writeFileSync(file, skeleton.replace(signature, `${signature}\n${code}`));
}

async function gradeWith(code: string, runTimeoutMs: number): Promise<Report> {
  writeSubmission(code);
  return grade({
    lab: 'raft',
    submission: folder,
    seeds: { list: [1] },
    only: ['A1', 'A2'],
    jobs: 2,
    shrinkBudget: 0,
    runTimeoutMs,
  });
}

test.each([
  ['an endless loop', 'for (;;) {}', 'endless-loop'],
  ['an endless chain of promises', 'for (;;) await null;', 'endless-loop'],
  ['endless recursion', 'const f = (): number => f() + 1; f();', 'node-threw'],
  ['a catastrophic pattern', "/^(a+)+$/.test('a'.repeat(40) + 'b');", 'endless-loop'],
  [
    'a heap bomb',
    "const a: string[] = []; for (;;) a.push('x'.repeat(100) + a.length);",
    'out-of-memory',
  ],
  [
    'a bomb outside the heap',
    'const a = []; for (;;) a.push(new Uint8Array(1e7).fill(1));',
    'out-of-memory',
  ],
  ['a storm of timers', 'for (;;) setTimeout(() => {}, 1000);', 'contract'],
  [
    'a storm of messages',
    `this.#node.serve('preVote', () => ({ term: 0, voteGranted: false }));
    const ask = (p: string): unknown => this.#node.call(p, 'preVote', { term: 1, candidateId: 'n1', lastLogIndex: 0, lastLogTerm: 0 }).finally(() => ask(p));
    for (let i = 0; i < 300; i++) for (const p of this.#node.peers) ask(p);`,
    'event-storm',
  ],
  ['a promise that never settles', 'await new Promise(() => {});', 'no-leader'],
])('%s is named, and does not stop the others', { timeout: 0 }, async (_name, code, rule) => {
  // A storm hits the limit on events or timers before any time limit.
  const hitsCountLimit = rule === 'event-storm' || rule === 'contract';
  const report = await gradeWith(code, hitsCountLimit ? 600_000 : 700);
  const scenarios = report.parts.flatMap((part) => part.scenarios);
  expect(scenarios.map((s) => [s.id, s.verdict])).toEqual([
    ['A1', 'failed'],
    ['A2', 'failed'],
  ]);
  const rules = scenarios.map((s) => s.firstBad?.finding?.ruleId);
  const evidence = scenarios[0]?.firstBad?.finding?.evidence;
  if (rule === 'endless-loop')
    expect(evidence).toMatch(/did not return, and was at raft\.ts:\d+:\d+; /);
  // Which limit a memory bomb hits first depends on the machine.
  if (rule === 'out-of-memory') expect(['out-of-memory', 'endless-loop']).toContain(rules[0]);
  else expect(rules).toEqual([rule, rule]);
});

/** V8 checks for a timeout only between JavaScript operations, so this cannot be interrupted. */
const STUCK = 'Array.prototype.indexOf.call({ length: 2 ** 53 - 1 }, 1);';

test.runIf(dieWithParentPrefix().length > 0)(
  'a grader that is killed leaves no worker behind',
  async () => {
    writeSubmission(STUCK);
    const command = [join(ROOT, 'bin', 'lab.mjs'), 'grade', folder, '--lab', 'raft', '--jobs', '1'];
    const grader = spawn(process.execPath, command, { stdio: 'ignore' });
    const children = () => {
      const { pid } = grader;
      const list = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8');
      return list.split(' ').filter((child) => child !== '' && cpuTicks(child) > 100);
    };
    await vi.waitUntil(() => children().length > 0, { timeout: 60_000, interval: 50 });
    const workers = children();
    grader.kill('SIGKILL');
    await vi.waitUntil(() => workers.every((pid) => !existsSync(`/proc/${pid}`)), {
      timeout: 5000,
    });
  },
);

/** CPU time that a process has used, in ticks of 10 ms. */
function cpuTicks(pid: string): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ') ?? [];
  return Number(fields[11]) + Number(fields[12]);
}
