/**
 * Checks that 20 gradings give byte-identical reports while all cores are under load. It grades a
 * passing solution, and a mutant whose failure is shrunk and explained.
 *
 * Run: npm run bench -- repeat
 */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { grade } from '../grader/grading/grade.ts';
import { ROOT } from '../grader/os/paths.ts';
import mutants from '../solutions/raft/mutants.ts';

const REPEATS = 20;
const MUTANT_NAME = 'vote-forgotten-on-append';

const edits = mutants.find((m) => m.name === MUTANT_NAME)?.edit;
if (edits === undefined) throw new Error(`there is no mutant ${MUTANT_NAME}`);
const cpuHogs = Array.from({ length: availableParallelism() }, () =>
  spawn(process.execPath, ['-e', 'for (;;);'], { stdio: 'ignore' }),
);
const submission = join(ROOT, 'solutions', 'raft');
const countsByHash = new Map<string, number>();
try {
  for (let i = 0; i < REPEATS; i++) {
    const seeds = { count: 3 } as const;
    const referenceReport = await grade({ lab: 'raft', submission, seeds });
    const mutantReport = await grade({ lab: 'raft', submission, seeds, edits });
    if (referenceReport.verdict !== 'passed' || mutantReport.verdict !== 'failed')
      throw new Error(
        `the reference has ${referenceReport.verdict}, and its mutant ${mutantReport.verdict}`,
      );
    const text = JSON.stringify([referenceReport, mutantReport]);
    const hash = createHash('sha256').update(text).digest('hex').slice(0, 16);
    countsByHash.set(hash, (countsByHash.get(hash) ?? 0) + 1);
  }
} finally {
  for (const child of cpuHogs) child.kill('SIGKILL');
}
const areIdentical = countsByHash.size === 1;
const result = areIdentical ? 'all the same' : `${countsByHash.size} different ones`;
console.log(`${REPEATS} reports under load  ${result}`);
if (!areIdentical) process.exitCode = 1;
