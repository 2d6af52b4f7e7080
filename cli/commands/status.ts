/** `lab status [lab]`: best points by part, the TODO markers that are left, and how a cluster is. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { course } from '../../grader/lab/catalog.ts';
import {
  isOnServers,
  isSimulated,
  type Lab,
  pointsOf,
  pointsOfPart,
} from '../../grader/lab/lab.ts';
import { isExplained } from '../../grader/questions/sheet.ts';
import { isSystemName } from '../../grader/servers/systems.ts';
import { defineCommand } from '../command.ts';
import type { Ui } from '../terminal/ui.ts';
import { labOrLast } from '../workspace/select.ts';
import { pointsEarned, readState } from '../workspace/state.ts';
import { markdownTable } from '../workspace/syllabus.ts';
import { todosIn } from '../workspace/todos.ts';
import { findWorkspace, shown, startedFolder, workFolder } from '../workspace/workspace.ts';

const TODOS_SHOWN = 10;

export const command = defineCommand({
  summary: 'show your points, and what is left to do',
  arguments: { lab: { type: 'optional' } },
  options: {
    markdown: { type: 'flag', help: 'print the whole course as a table to share' },
    follow: { type: 'flag', help: 'watch a cluster that lab up has started, live' },
  },
  async run(ui, { lab: slug, markdown, follow }) {
    const root = findWorkspace();
    if (follow || isSystemName(slug)) return showCluster(ui, root, { slug, follow });
    if (markdown) {
      ui.out(...(await markdownTable(readState(root))));
      return 0;
    }
    const lab = await labOrLast(root, slug).load();
    const up = isOnServers(lab)
      ? (await import('../servers/keepers.ts')).allUp(root).find((each) => each.lab === lab.slug)
      : undefined;
    if (up === undefined) {
      showProgress(ui, root, lab);
      return 0;
    }
    // A repair by hand needs no `lab start`.
    if (existsSync(join(workFolder(root, lab.slug), lab.entry))) {
      showProgress(ui, root, lab);
      ui.out('');
    }
    ui.out(ui.style.colours.bold(`${up.scenario} is up, variant ${up.seed}`));
    return showCluster(ui, root, { slug: lab.slug });
  },
});

function showProgress(ui: Ui, root: string, lab: Lab): void {
  const folder = startedFolder(root, lab);
  const state = readState(root).labs[lab.slug];
  ui.out(ui.style.colours.bold(lab.title), '');
  for (const part of lab.parts) {
    const points = pointsOfPart(part);
    const earned = state?.best.parts[part.id] ?? 0;
    const mark = earned === points ? '✓' : ' ';
    const title = `Part ${part.id}  ${part.title}`.padEnd(48);
    ui.out(`${mark} ${title}${`${earned}/${points}`.padStart(7)}`);
  }
  ui.out(
    `  ${'Each part at its best'.padEnd(48)}${`${pointsEarned(state)}/${pointsOf(lab)}`.padStart(7)}`,
    '',
  );

  const todos = todosIn(folder, lab).map(
    ({ file, line, text }) => `${shown(join(folder, file))}:${line}  ${text}`,
  );
  ui.out(todos.length === 0 ? 'No TODOs left.' : `TODOs left: ${todos.length}`);
  const cut = (line: string) => (line.length <= 78 ? line : `${line.slice(0, 77)}…`);
  ui.out(...todos.slice(0, TODOS_SHOWN).map((line) => `  ${cut(line)}`));
  if (todos.length > TODOS_SHOWN) ui.out(`  and ${todos.length - TODOS_SHOWN} more`);
  if (state?.explain) {
    const { asked, right, first } = state.explain;
    const words = `${right} of ${asked} questions answered, ${first} at the first try`;
    ui.out('', `Explained: ${words}   ${ui.command} explain ${lab.slug}`);
  }
  const last = state?.lastFailure;
  if (last) {
    const [which, again] = isSimulated(lab)
      ? [` with seed ${last.seed}`, `replay ${lab.slug} ${last.scenario} --seed ${last.seed}`]
      : ['', `test ${lab.slug} ${last.scenario}`];
    ui.out('', `Last failure: ${last.scenario}${which}   ${ui.command} ${again}`);
  }
  ui.out('', `Next: ${ui.command} ${nextStep(lab, root)}`);
}

async function showCluster(
  ui: Ui,
  root: string,
  asked: { slug?: string; follow?: boolean },
): Promise<number> {
  const { findUp, overviewOf } = await import('../servers/keepers.ts');
  const { boardLines, follow } = await import('../servers/board.ts');
  const up = findUp(root, asked.slug);
  if (asked.follow) await follow(ui, up);
  else {
    const overview = await overviewOf(up);
    ui.out(...(overview ? boardLines(overview) : [`${up.lab} is down`]));
  }
  return 0;
}

/** Pass it, explain it, and go on to the next lab that has not been begun. */
function nextStep(lab: Lab, root: string): string {
  const { labs } = readState(root);
  const { best, explain } = labs[lab.slug] ?? {};
  const left = lab.parts.filter((part) => (best?.parts[part.id] ?? 0) < pointsOfPart(part));
  if (left.some(({ scenarios }) => scenarios.length > 0)) return `test ${lab.slug}`;
  const isToldOf = explain !== undefined && explain.asked > 0 && explain.right === explain.asked;
  // Points for answers are given by a run of the whole lab.
  if (left.length > 0) return `${isToldOf ? 'test' : 'explain'} ${lab.slug}`;
  if (isExplained(lab) && !isToldOf) return `explain ${lab.slug}`;
  const place = course.findIndex(({ slug }) => slug === lab.slug);
  const next = course.slice(place + 1).find(({ slug }) => labs[slug] === undefined);
  return next === undefined ? 'list' : `start ${next.slug}`;
}
