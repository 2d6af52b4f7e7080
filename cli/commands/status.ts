/** `lab status [lab]`: the points by part, the remaining TODOs, and the state of a cluster. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isServerLab, isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { assignmentsOf, type Task } from '../../grader/progress/progress.ts';
import type { Score } from '../../grader/progress/standing.ts';
import { formatScore } from '../../grader/progress/text.ts';
import { wrap } from '../../grader/results/text.ts';
import { isSystemName } from '../../grader/servers/systems.ts';
import { truncate } from '../../grader/text/truncate.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { formatAssignments } from '../workspace/assignments.ts';
import { INCIDENT } from '../workspace/incidents.ts';
import { formatNextSteps, suggestNextSteps } from '../workspace/next-step.ts';
import { isKnownToFail, readProgress, warnOfLeftOutLab } from '../workspace/progress.ts';
import { readHandout } from '../workspace/root.ts';
import { resolveLab, startedLabs } from '../workspace/select.ts';
import { readState } from '../workspace/state.ts';
import { formatProgressMarkdown } from '../workspace/syllabus.ts';
import { findTodos } from '../workspace/todos.ts';
import {
  displayPath,
  findWorkspace,
  requireWorkFolder,
  workFolder,
  workLanguage,
} from '../workspace/workspace.ts';

const COLUMNS = 80;
const TODOS_SHOWN_MAX = 10;

export const command = defineCommand({
  summary: 'show your points, and what is left to do',
  arguments: { lab: { type: 'optional' } },
  options: {
    markdown: { type: 'flag', help: 'print the whole course as a table to share' },
    follow: { type: 'flag', help: 'watch a cluster that lab up has started, live' },
  },
  async run(ui, { lab: slug, markdown, follow }) {
    const root = findWorkspace();
    if (follow || isSystemName(slug) || slug === INCIDENT)
      return showCluster(ui, root, { slug, follow });
    if (markdown) {
      ui.out(
        ...formatProgressMarkdown(await readProgress(root, warnOfLeftOutLab), readState(root)),
      );
      return 0;
    }
    const hasNoLab = slug === undefined && startedLabs(root).length === 0;
    if (hasNoLab && (await runningClusters(root)).length > 0) return showCluster(ui, root, {});
    const lab = await resolveLab(root, slug);
    const hasServers = isServerLab(lab) || (isSimulated(lab) && lab.live !== undefined);
    const cluster = hasServers
      ? (await runningClusters(root)).find((candidate) => candidate.lab === lab.slug)
      : undefined;
    if (cluster === undefined) {
      const folder = workFolder(root, lab.slug);
      if (hasServers && !isServerLab(lab) && !existsSync(folder))
        throw new UsageError({
          problem: `${displayPath(folder)} does not exist, and no store of ${lab.slug} is up; one whose daemon was killed is gone, with its data`,
          advice: `lab start ${lab.slug}, or lab up ${lab.slug} --solution`,
        });
      await showProgress(ui, root, lab);
      return 0;
    }
    if (cluster.store) return showCluster(ui, root, { slug: lab.slug });
    ui.out(ui.style.colours.bold(`${cluster.scenario} is up, variant ${cluster.seed}`));
    const exitCode = await showCluster(ui, root, { slug: lab.slug });
    // The work folder may not exist, because a manual repair needs no `lab start`.
    if (workLanguage(root, lab) !== undefined) {
      ui.out('');
      await showProgress(ui, root, lab);
    }
    return exitCode;
  },
});

const runningClusters = async (root: string) =>
  (await import('../servers/daemons.ts')).listClusters(root);

async function showProgress(ui: Ui, root: string, lab: Lab): Promise<void> {
  const folder = requireWorkFolder(root, lab);
  const state = readState(root).labs[lab.slug];
  const progress = await readProgress(root);
  const task = progress.labs.find(({ name }) => name === lab.slug) as Task;
  ui.out(...wrap(lab.title, COLUMNS).map(ui.style.colours.bold), '');
  const assignments = assignmentsOf(progress, lab.slug);
  if (assignments.length > 0) ui.out(...formatAssignments(assignments, ui), '');
  else showParts(ui, task);

  const todos = findTodos(folder, lab, readHandout(lab.slug)).map(
    ({ file, line, text }) => `${displayPath(join(folder, file))}:${line}  ${text}`,
  );
  ui.out(todos.length === 0 ? 'No TODOs left.' : `TODOs left: ${todos.length}`);
  ui.out(...todos.slice(0, TODOS_SHOWN_MAX).map((line) => `  ${truncate(line, 78)}`));
  if (todos.length > TODOS_SHOWN_MAX) ui.out(`  and ${todos.length - TODOS_SHOWN_MAX} more`);
  if (state?.explain?.asked) {
    const { asked: questionCount, right: correctCount, first: firstTryCount } = state.explain;
    const summary = `${correctCount} of ${questionCount} questions answered, ${firstTryCount} at the first try`;
    const label = task.answers ? 'Explained' : 'Explained, not retested';
    ui.out('', ...withCommand(`${label}: ${summary}`, `${ui.command} explain ${lab.slug}`));
  }
  const lastFailure = state?.lastFailure;
  if (lastFailure) {
    const [seedNote, rerunCommand] = isSimulated(lab)
      ? [
          ` with seed ${lastFailure.seed}`,
          `replay ${lab.slug} ${lastFailure.scenario} --seed ${lastFailure.seed}`,
        ]
      : ['', `test ${lab.slug} ${lastFailure.scenario}`];
    const label = `Last failure${isKnownToFail(root, lab, lastFailure.scenario) ? '' : ', not retested'}`;
    const text = `${label}: ${lastFailure.scenario}${seedNote}`;
    ui.out('', ...withCommand(text, `${ui.command} ${rerunCommand}`));
  }
  ui.out('', ...formatNextSteps(suggestNextSteps(progress, lab.slug), ui));
}

/** The command goes below the text if both do not fit one line. */
const withCommand = (text: string, command: string) =>
  text.length + command.length + 3 <= COLUMNS ? [`${text}   ${command}`] : [text, `  ${command}`];

function showParts(ui: Ui, task: Task): void {
  const scoreColumns = Math.max(
    7,
    ...[task, ...task.parts].map((each) => formatScore(each).length),
  );
  const titleColumns = Math.min(48, COLUMNS - 3 - scoreColumns);
  const row = (mark: string, title: string, score: Score) =>
    `${mark} ${truncate(title, titleColumns).padEnd(titleColumns)} ${formatScore(score).padStart(7)}`;
  for (const part of task.parts)
    ui.out(row(part.status === 'done' ? '✓' : ' ', `Part ${part.id}  ${part.title}`, part));
  ui.out(row(' ', 'Total', task), '');
}

async function showCluster(
  ui: Ui,
  root: string,
  options: { slug?: string; follow?: boolean },
): Promise<number> {
  const { findCluster, fetchStatus } = await import('../servers/daemons.ts');
  const { formatStatus, followStatus } = await import('../servers/status-table.ts');
  const cluster = findCluster(root, options.slug);
  if (options.follow) await followStatus(ui, cluster);
  else {
    const status = await fetchStatus(cluster);
    ui.out(...(status ? formatStatus(status) : [`${cluster.lab} is down`]));
  }
  return 0;
}
