/** `lab drill [lab]`: plants one bug in a copy of the learner's own solution, in `drills/<lab>/`. */

import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, realpathSync, renameSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { structuredPatch } from 'diff';
import type { LoadedBundle } from '../../grader/bundler/loaded-bundle.ts';
import { type Bug, BugSearch, type SearchOptions } from '../../grader/drill/plant.ts';
import { firstRunsOf, quickScenarios } from '../../grader/drill/trial.ts';
import type { Memory } from '../../grader/grading/memory.ts';
import type { SimulatedLab } from '../../grader/lab/lab.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { makeFolders, readText, writeAtomically } from '../../grader/os/files.ts';
import { DRILLS_FOLDER, findWorkspace } from '../../grader/os/workspace.ts';
import { problemLines } from '../../grader/report/terminal.ts';
import { wrap } from '../../grader/results/text.ts';
import { withSubmissionCopy } from '../../grader/submission/copy.ts';
import { loadSubmission } from '../../grader/submission/load.ts';
import { withTempFolder } from '../../grader/submission/temp-folder.ts';
import { defineCommand } from '../command.ts';
import { type DrillCopy, testCommandOf, warningCounter, writeCopy } from '../drill/copy.ts';
import { PART_OPTION, selectDrill, whyNoBugIsPlanted } from '../drill/select.ts';
import { rejectConflictingFlags, UsageError } from '../terminal/errors.ts';
import { StatusLine } from '../terminal/progress.ts';
import { formatLabelledRow, type Ui } from '../terminal/ui.ts';
import { openMemory } from '../workspace/memory.ts';
import { isKnownToFail } from '../workspace/progress.ts';
import { resolveLab, resolveReferences, splitList } from '../workspace/select.ts';
import { readState } from '../workspace/state.ts';
import {
  displayPath,
  findWorkspace as findCurrentRoot,
  listFiles,
  newBackupFolder,
  requireWorkFolder,
  workFolder,
} from '../workspace/workspace.ts';

/** Each search has a worker of its own, and one of the first few slips is usually a good bug. */
const SEARCHES_MAX = 4;
/** A run that takes this much longer than the original's slowest so far is taken for an endless loop. */
const patienceMsFor = (originalMs: number) => 500 + 3 * originalMs;
/** So many events take about as long as the start of a command. */
const EVENTS_PER_START = 10_000;

export const command = defineCommand({
  summary: 'find a bug that is planted in a copy of your own solution',
  arguments: { lab: { type: 'optional' } },
  options: {
    part: PART_OPTION,
    reveal: { type: 'flag', help: 'show how the copy differs from your solution: a spoiler' },
  },
  async run(ui, { lab: slug, part, reveal }) {
    rejectConflictingFlags([part !== undefined && '--part', reveal && '--reveal']);
    const root = findWorkspace();
    const { lab, scenarios } = selectDrill(await resolveLab(findCurrentRoot(), slug), part);
    const folder = requireWorkFolder(root, lab);
    const drill = join(root, DRILLS_FOLDER, lab.slug);
    if (reveal) return showDifferences(ui, lab, folder, workFolder(drill, lab.slug));
    const problem = whyNoBugIsPlanted(lab, folder);
    if (problem !== undefined) throw new UsageError({ problem, advice: `lab hunt ${lab.slug}` });
    const references = resolveReferences(root, lab);
    const opened = await openMemory(root, lab.slug, { submission: folder, uses: references });
    return withSubmissionCopy(lab, realpathSync(folder), references, async (copy) => {
      const submission =
        copy.problems.length > 0 ? copy : await loadSubmission(lab, copy.folder, copy);
      if ('problems' in submission) {
        ui.out(...problemLines(submission.problems, ui.style));
        return 1;
      }
      const memory = opened?.isCurrent() ? opened : undefined;
      const knownFailure = await findKnownFailure(root, lab, scenarios, submission.loaded, memory);
      if (knownFailure !== undefined) return refuseFailing(ui, lab, scenarios, knownFailure);
      const { bug, failure } = await findBug(
        {
          lab,
          copy,
          bundle: submission.loaded,
          scenarios: quickScenarios(scenarios),
          isolation: 'home',
          secret: randomUUID(),
          countWarnings: warningCounter({ isUntrusted: false }),
        },
        memory,
      );
      if (failure !== undefined) return refuseFailing(ui, lab, scenarios, failure);
      if (bug === undefined) {
        const text = `No small change of your ${lab.slug} makes a bug that is worth looking for: each is harmless, or crashes, or fails the first scenario.`;
        ui.out(...wrap(text, 80));
        return 1;
      }
      await startDrill(ui, root, drill, {
        lab: lab.slug,
        files: bug.files,
        references: Object.keys(references),
        selection: splitList(part?.toUpperCase()),
        remarks: [`If you give up, \`npx lab drill ${lab.slug} --reveal\` shows the change.`],
      });
      return 0;
    });
  },
});

/** The first scenario that failed its last test, and fails with that seed on the present code. */
async function findKnownFailure(
  root: string,
  lab: SimulatedLab,
  scenarios: readonly Scenario[],
  bundle: LoadedBundle,
  memory: Memory | undefined,
): Promise<string | undefined> {
  const { failing = {} } = readState(root).labs[lab.slug] ?? {};
  const suspects = scenarios.filter(({ id }) => id in failing);
  const known = suspects.find(({ id }) => isKnownToFail(root, lab, id));
  if (known !== undefined || suspects.length === 0) return known?.id;
  const trial = { lab, scenarios: suspects, seedByScenario: failing, isolation: 'home' } as const;
  for await (const { scenario, result } of firstRunsOf(bundle, trial, memory))
    if (result.verdict === 'failed') return scenario;
  return undefined;
}

/** Takes the first bug that any core finds, while the original is checked beside them. */
async function findBug(
  options: SearchOptions,
  memory: Memory | undefined,
): Promise<{ bug?: Bug; failure?: string }> {
  const searching = new AbortController();
  const status = new StatusLine();
  let triedCount = 0;
  const showStatus = () => status.show(() => `looking for a good bug: ${triedCount} changes tried`);
  showStatus();
  const originalTimes = new Map(
    options.scenarios.map(({ id }) => [id, Promise.withResolvers<number>()]),
  );
  const search = await BugSearch.open({
    ...options,
    signal: searching.signal,
    async patienceWith(id) {
      const originalMs = (await originalTimes.get(id)?.promise) ?? 0;
      await sleep(patienceMsFor(originalMs), undefined, { ref: false });
    },
    stopsAtFirstFailure: true,
    onTried() {
      triedCount++;
      showStatus();
    },
  });
  const outcome: { bug?: Bug; failure?: string } = {};
  const checkOriginal = async () => {
    let [startMs, slowestMs] = [performance.now(), 0];
    const ownStartMs = startMs;
    for await (const { scenario, result } of firstRunsOf(options.bundle, options, memory)) {
      // A remembered run takes no time, so the start of this command tells how fast the machine is.
      const estimatedMs = ownStartMs * (1 + result.events / EVENTS_PER_START);
      slowestMs = Math.max(slowestMs, estimatedMs, performance.now() - startMs);
      originalTimes.get(scenario)?.resolve(slowestMs);
      showStatus();
      startMs = performance.now();
      if (result.verdict === 'passed') continue;
      if (result.verdict === 'undecided') throw new Error(`${scenario}: ${result.undecided}`);
      outcome.failure = scenario;
      return searching.abort();
    }
  };
  const searchOnce = async () => {
    const bug = await search.next();
    if (bug === undefined) return;
    outcome.bug ??= bug;
    searching.abort();
  };
  const length = Math.min(SEARCHES_MAX, availableParallelism());
  try {
    await Promise.all([checkOriginal(), ...Array.from({ length }, searchOnce)]);
    return outcome;
  } finally {
    searching.abort();
    status.clear();
  }
}

function refuseFailing(ui: Ui, lab: SimulatedLab, scenarios: readonly Scenario[], id: string) {
  const earlierIds = scenarios.slice(
    0,
    scenarios.findIndex((s) => s.id === id),
  );
  const parts = new Set(earlierIds.map((scenario) => scenario.id[0]));
  parts.delete(id[0]);
  ui.out(
    `A drill needs a solution that passes, and yours fails ${id}.`,
    ...formatLabelledRow('do', `${ui.command} test ${lab.slug} ${id}`),
  );
  if (parts.size > 0)
    ui.out(...formatLabelledRow('or', `${ui.command} drill ${lab.slug} --part ${[...parts]}`));
  return 1;
}

async function startDrill(ui: Ui, root: string, drill: string, copy: DrillCopy): Promise<void> {
  const drills = join(root, DRILLS_FOLDER);
  const wasInDrill = findCurrentRoot() === drill;
  makeFolders(drill);
  // Git would show the bug as a change between two drills.
  if (!existsSync(join(drills, '.gitignore'))) writeAtomically(join(drills, '.gitignore'), '*\n');
  const backup = await withTempFolder(async (staging) => {
    writeCopy(staging, copy);
    // The folder itself stays, as a shell may be in it.
    const backup = readdirSync(drill).length > 0 && newBackupFolder(root, `drill-${copy.lab}`);
    if (backup) moveContents(drill, backup);
    moveContents(staging, drill);
    return backup;
  }, drills);
  const folder = displayPath(workFolder(drill, copy.lab));
  const cdPrefix = wasInDrill && process.cwd() === drill ? '' : `cd ${displayPath(drill)} && `;
  ui.out(
    ...wrap(
      `${folder} is a copy of your solution with one bug: a line has been changed, or a statement has been removed. Find it with test, replay and view.`,
      80,
    ),
    '',
    ...formatLabelledRow('begin', `${cdPrefix}${ui.command} ${testCommandOf(copy)}`),
    ...formatLabelledRow('give up', `${ui.command} drill ${copy.lab} --reveal`),
    ...(backup ? formatLabelledRow('kept', `the last drill, in ${displayPath(backup)}`) : []),
  );
}

function moveContents(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  for (const name of readdirSync(from)) renameSync(join(from, name), join(to, name));
}

/** No key is stored, so that none can be come across. The learner's own solution is the key. */
function showDifferences(ui: Ui, lab: SimulatedLab, original: string, copy: string): number {
  if (!existsSync(copy)) {
    const problem = `there is no drill of ${lab.slug}`;
    throw new UsageError({ problem, advice: `lab drill ${lab.slug}` });
  }
  const { red, green } = ui.style.colours;
  const colour = (line: string) => ({ '-': red(line), '+': green(line) })[line[0] ?? ''] ?? line;
  const lines = listFiles(copy)
    .filter((name) => !lab.given.includes(name) && existsSync(join(original, name)))
    .flatMap((name) => {
      const [own, drilled] = [readText(join(original, name)), readText(join(copy, name))];
      const { hunks } = structuredPatch(name, name, own, drilled, '', '', { context: 3 });
      return hunks.flatMap((hunk) => [
        '',
        `${name}, from line ${hunk.newStart}`,
        ...hunk.lines.map(colour),
      ]);
    });
  if (lines.length === 0) ui.out('The copy is the same as your solution: the bug is repaired.');
  else ui.out(`${red('-')} your solution   ${green('+')} the copy`, ...lines);
  return 0;
}
