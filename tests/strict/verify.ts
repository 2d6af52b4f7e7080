/**
 * Tests that the scenarios of a lab on real servers keep the promises of its handout. It grades the
 * lab's strict solution, and reads the results of its preconditions from the record of each run.
 *
 *     npm run ts -- tests/strict/verify.ts SLUG [SCENARIO…]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import type { LoadedBundle } from '../../grader/bundler/loaded-bundle.ts';
import { gradeLoaded } from '../../grader/grading/grade-loaded.ts';
import { isServerLab, type ServerLab } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import type { AnyServerScenario } from '../../grader/lab/scenario.ts';
import { ROOT, solutionFolder } from '../../grader/os/paths.ts';
import { failureLines } from '../../grader/report/terminal.ts';
import { ServersRunner } from '../../grader/runners/servers/runner.ts';
import { loadSubmission } from '../../grader/submission/load.ts';
import { NO_COLOURS } from '../../grader/text/colours.ts';
import { HOLDS, VIOLATED } from './precondition.ts';

const STYLE = { colours: NO_COLOURS, command: 'lab' };

/** A submission may import only its own files, so the reference is bundled into it first. */
async function loadStrictSolution(lab: ServerLab): Promise<LoadedBundle> {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-strict-'));
  try {
    await build({
      entryPoints: [join(ROOT, 'tests', 'strict', 'solutions', `${lab.slug}.ts`)],
      outfile: join(folder, lab.entry),
      bundle: true,
      format: 'esm',
      external: ['faultlab/*'],
    });
    const uses = Object.fromEntries((lab.uses ?? []).map((used) => [used, solutionFolder(used)]));
    const result = await loadSubmission(lab, folder, { uses });
    if ('problems' in result) throw new Error(JSON.stringify(result.problems));
    return result.loaded;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const verifiedPreconditions = new Set<string>();
const violations = new Set<string>();

function withRecordCheck(scenario: AnyServerScenario): AnyServerScenario {
  const run: AnyServerScenario['run'] = async (ctx) => {
    try {
      await scenario.run(ctx);
    } finally {
      for (const { text } of ctx.record) {
        const [guarantee, violation] = [text.split(HOLDS)[1], text.split(VIOLATED)[1]];
        if (guarantee) verifiedPreconditions.add(guarantee);
        if (violation) violations.add(`${scenario.id}, seed ${ctx.seed}: ${violation}`);
      }
    }
  };
  return { ...scenario, run };
}

const [slug = '', ...only] = process.argv.slice(2);
const lab = await loadLab(slug);
if (!isServerLab(lab)) throw new Error(`${slug} is not a lab on real servers`);
const loaded = await loadStrictSolution(lab);
const parts = lab.parts.map((part) => ({
  ...part,
  scenarios: part.scenarios.map(withRecordCheck),
}));
const recordsDir = join(ROOT, '.lab', 'servers');
const runner = new ServersRunner({ lab: { ...lab, parts }, loaded, recordsDir });
const report = await gradeLoaded(
  lab,
  { runner, hash: loaded.hash, readFile: () => undefined },
  { seeds: { mode: 'grade' }, shouldRunBlockedParts: true, ...(only.length > 0 && { only }) },
);

for (const guarantee of verifiedPreconditions) console.log(`asserted: ${guarantee}`);
for (const result of report.parts.flatMap(({ scenarios }) => scenarios))
  if (result.verdict !== 'passed') console.log(failureLines(slug, result, STYLE).join('\n'));
for (const violation of violations) console.log(`✗ ${violation}`);
const hasPassed =
  report.verdict === 'passed' && verifiedPreconditions.size > 0 && violations.size === 0;
const score = `${report.earned}/${report.points}`;
console.log(
  `${hasPassed ? '✓' : '✗'} ${slug}: ${score}, with ${verifiedPreconditions.size} preconditions`,
);
process.exit(hasPassed ? 0 : 1);
