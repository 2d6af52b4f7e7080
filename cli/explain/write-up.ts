/** `lab explain --write` in a course that asks for `explain.md`: creates it, and checks its facts. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { generateQuestions } from '../../grader/grading/replay.ts';
import type { SimulatedLab } from '../../grader/lab/lab.ts';
import { readExactText, readText, writeAtomically } from '../../grader/os/files.ts';
import type { QuestionSheet } from '../../grader/questions/sheet.ts';
import { explainedRuns } from '../../grader/questions/sheet.ts';
import {
  asDemandedBy,
  scenarioIdIn,
  WRITE_UP_FILE,
  writeUpTemplate,
} from '../../grader/questions/write-up.ts';
import { problemLines } from '../../grader/report/terminal.ts';
import { wrap } from '../../grader/results/text.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { openMemory } from '../workspace/memory.ts';
import { resolveReferences } from '../workspace/select.ts';
import { displayPath, requireWorkFolder, workFolder } from '../workspace/workspace.ts';
import { readAnswers } from './answers.ts';

/** A write-up that exists is checked even if no course asks for it. */
export const needsWriteUp = (root: string, lab: SimulatedLab): boolean =>
  lab.asksForWriteUp === true || existsSync(join(workFolder(root, lab.slug), WRITE_UP_FILE));

export async function checkWriteUpOf(ui: Ui, root: string, lab: SimulatedLab): Promise<number> {
  const submission = requireWorkFolder(root, lab);
  const target = { lab: lab.slug, submission, uses: resolveReferences(root, lab) };
  const answers = readAnswers(submission, lab.slug);
  const writeUp = readOrCreateWriteUp(ui, lab, submission);
  try {
    const memory = await openMemory(root, lab.slug, target);
    const sheet = await generateQuestions(target, { writeUp, answers }, memory);
    return showWriteUp(ui, lab, submission, sheet);
  } catch (error) {
    if (!(error instanceof SubmissionBuildError)) throw error;
    ui.out(...problemLines(error.problems, ui.style));
    return 1;
  }
}

/** Returns the text of the write-up. An existing file is never overwritten. */
function readOrCreateWriteUp(ui: Ui, lab: SimulatedLab, folder: string): string {
  const file = join(folder, WRITE_UP_FILE);
  const runs = explainedRuns(lab);
  const ids = [...new Set(runs.map(({ scenario }) => scenario.id))];
  const [first] = runs;
  if (first !== undefined && !existsSync(file)) {
    writeAtomically(file, writeUpTemplate(lab, first.scenario));
    ui.out(`new: ${displayPath(file)}; fill it in, then run this again to check it`, '');
  }
  const text = readText(file);
  const runId = scenarioIdIn(text);
  if (runId !== undefined && ids.includes(runId)) return text;
  // In UTF-16 no line is found, and then the encoding is the thing to mend.
  readExactText(file);
  const problem =
    runId === undefined
      ? `${displayPath(file)} has no line such as "Run: ${ids[0]}"`
      : `${displayPath(file)} is about ${runId}, which this lab asks nothing about`;
  throw new UsageError({ problem, allowed: ids, advice: 'name one of these in the line "Run: …"' });
}

/** Prints the checked facts. Returns 0 if all of them hold and nothing is left to fill in. */
function showWriteUp(
  ui: Ui,
  lab: SimulatedLab,
  folder: string,
  { runs, writeUp }: QuestionSheet,
): number {
  const file = displayPath(join(folder, WRITE_UP_FILE));
  if (writeUp === undefined) {
    const text = readText(join(folder, WRITE_UP_FILE));
    const run = runs.find(({ scenario }) => scenario === scenarioIdIn(text));
    ui.out(
      `${run?.scenario} does not pass yet with seed ${run?.seed}, so nothing can be said about it`,
      `  ${ui.command} test ${lab.slug} ${run?.scenario}`,
    );
    return 1;
  }
  const { green, red, yellow } = ui.style.colours;
  for (const { line, text, wrong } of writeUp.claims) {
    const mark = wrong === '' ? green('✓') : red('✗');
    const message = `line ${line}: ${text}${wrong === '' ? '' : `: no, ${wrong}`}`;
    const [first = '', ...rest] = wrap(message, 76);
    ui.out(`${mark} ${first}`, ...rest.map((continuation) => `    ${continuation}`));
  }
  const { open, missing, claims } = asDemandedBy(lab, writeUp);
  if (open.length > 0) ui.out(`${yellow('!')} not filled in: ${formatLineNumbers(open)}`);
  for (const example of missing) ui.out(`${yellow('!')} missing: ${example}`);
  const falseClaimCount = claims.filter((claim) => claim.wrong !== '').length;
  const isDone = falseClaimCount === 0 && open.length === 0 && missing.length === 0;
  ui.out('', `${file}: ${claims.length - falseClaimCount} of ${claims.length} facts hold`);
  ui.out(
    isDone
      ? 'It goes into the report; the explanation is for people to judge.'
      : `Events and their numbers: ${ui.command} explain ${lab.slug} --events ${writeUp.run}`,
  );
  return isDone ? 0 : 1;
}

const formatLineNumbers = (lines: readonly number[]) =>
  `line${lines.length === 1 ? '' : 's'} ${lines.join(', ')}`;
