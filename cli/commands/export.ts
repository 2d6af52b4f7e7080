/** `lab export <folder>`: writes a copy of the course without solutions, or adds labs to one. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { graderFiles, leftOutFiles, studentFiles } from '../../grader/authoring/export.ts';
import {
  type ExportRecord,
  RECORD_FILE,
  readRecord,
} from '../../grader/authoring/export-record.ts';
import type { Files } from '../../grader/authoring/export-sources.ts';
import { type UpdatePlan, updateFolder } from '../../grader/authoring/export-update.ts';
import { findTermFile, TERM_FILE_KINDS } from '../../grader/course/term-files.ts';
import { loadCourse } from '../../grader/lab/course-file.ts';
import { isServerLab } from '../../grader/lab/lab.ts';
import { isEmptyFolder } from '../../grader/os/replace-files.ts';
import { withPlaybacks } from '../../grader/viewer/figure/playback.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import { withUsageErrors } from '../terminal/table-errors.ts';
import { formatLabelledRow } from '../terminal/ui.ts';
import { defaultSlugs, loadLabsToExport } from '../workspace/export-labs.ts';
import { requireInstructorCopy, requireSolution } from '../workspace/root.ts';
import { findLab, splitList } from '../workspace/select.ts';
import { openWorkSolvedBy } from '../workspace/withheld-solutions.ts';
import { displayPath, newBackupFolder } from '../workspace/workspace.ts';

const NAMES_SHOWN_MAX = 5;

export const command = defineCommand({
  summary: 'write the course for students, without solutions or hidden parts',
  arguments: { folder: { type: 'required', help: 'a new folder, or with --update an export' } },
  options: {
    labs: {
      type: 'text',
      value: 'labs',
      help: 'the labs to include (default: those of course.yml, or all)',
    },
    keepReference: {
      type: 'text',
      value: 'labs',
      help: 'include the solutions of these labs, for --with-reference',
    },
    update: { type: 'flag', help: 'renew an earlier export, and add these labs to those it has' },
    forGrading: {
      type: 'flag',
      help: 'write a copy that grades: with hidden parts and a Dockerfile',
    },
  },
  async run(ui, { folder, update: isUpdate, forGrading, ...options }) {
    requireInstructorCopy('lab export');
    const target = resolve(folder);
    const previousExport = isUpdate ? requireExport(folder) : undefined;
    const audience = previousExport?.audience ?? (forGrading ? 'grader' : 'students');
    const base = previousExport ?? requireEmpty(folder, audience);
    if (forGrading && previousExport?.audience === 'students') {
      const problem = `${JSON.stringify(folder)} is a copy for students, and must not get hidden parts`;
      throw new UsageError({ problem, advice: 'give a new folder for --for-grading' });
    }
    const requestedSlugs = splitList(options.labs);
    const exportsAllLabs = options.labs === undefined && previousExport === undefined;
    const labs = await loadLabsToExport(
      exportsAllLabs ? await defaultSlugs() : [...(previousExport?.labs ?? []), ...requestedSlugs],
    );
    const slugs = labs.map(({ slug }) => slug);
    const { assignments = [] } = (await loadCourse()) ?? {};
    const { references, notes } = await chooseReferences(audience, {
      requested: splitList(options.keepReference).map((slug) => findLab(slug).slug),
      previous: previousExport?.references ?? [],
      standIns: assignments.flatMap(({ lab, withReference }) =>
        slugs.includes(lab) ? withReference : [],
      ),
      assigned: assignments.map(({ lab }) => lab),
    });

    const systems = Object.fromEntries(labs.filter(isServerLab).map(({ slug, on }) => [slug, on]));
    const filesOf = audience === 'grader' ? graderFiles : studentFiles;
    const courseFiles = await filesOf({ labs: slugs, references, systems });
    const files =
      audience === 'students' ? await withPlaybacks(courseFiles) : await withTermFiles(courseFiles);
    const backupFolder = newBackupFolder(target, 'export');
    const update = await updateFolder(files, {
      folder: target,
      baseHashes: base?.files ?? {},
      backupFolder,
      recordFile: RECORD_FILE,
      recordOf: (hashes, isFinished): ExportRecord => ({
        version: 1,
        audience,
        labs: slugs,
        references,
        files: hashes,
        ...(isFinished || isUpdate ? {} : { isUnfinished: true }),
      }),
    });

    const labCountText = `${labs.length} lab${labs.length === 1 ? '' : 's'}`;
    ui.out(`${labCountText}, ${files.size} files: ${displayPath(target)}`);
    for (const note of notes) ui.out(...formatLabelledRow('withheld', note));
    const leftOut = leftOutFiles(slugs, files);
    if (leftOut.length > 0)
      ui.out(
        ...formatLabelledRow(
          'left out',
          `${formatNames(leftOut)}: nothing that is handed out imports them or links to them`,
        ),
      );
    if (previousExport === undefined)
      ui.out(...formatLabelledRow('then', describeFirstSteps(target, audience)));
    else {
      const added = slugs.filter((slug) => !previousExport.labs.includes(slug));
      ui.out(...describeUpdate(update, { added, backupFolder }));
    }
    const laterLabs = [...new Set(assignments.map(({ lab }) => lab))].filter(
      (slug) => !slugs.includes(slug),
    );
    if (laterLabs.length > 0)
      ui.out(
        ...formatLabelledRow('not yet', `${laterLabs.join(', ')}; add them with --update --labs`),
      );
    if (audience === 'grader' && assignments.some(({ seedSet }) => seedSet))
      ui.out(
        ...formatLabelledRow(
          'note',
          'the seed set is not in it: copy it there, or give --seed-set',
        ),
      );
    const dependencies = new Set(labs.flatMap(({ uses = [] }) => uses));
    const slugsWithoutReference = [...dependencies].filter((slug) => !references.includes(slug));
    if (slugsWithoutReference.length > 0)
      ui.out(
        `  note     labs that are built on ${slugsWithoutReference.join(', ')} need a student’s own;`,
        `           with --keep-reference ${slugsWithoutReference.join(',')}, ours can stand in`,
      );
    return 0;
  },
});

/**
 * The labs whose solutions go into the copy. Students get none that solves work which is still due.
 * @throws {UsageError} if such a solution is requested
 */
async function chooseReferences(
  audience: ExportRecord['audience'],
  {
    requested,
    previous,
    standIns,
    assigned,
  }: Record<'requested' | 'previous' | 'standIns' | 'assigned', readonly string[]>,
) {
  const references: string[] = [];
  const notes: string[] = [];
  for (const slug of new Set([...previous, ...requested, ...standIns])) {
    requireSolution(slug);
    const openWork = audience === 'students' ? await openWorkSolvedBy(slug) : [];
    const problem = `the solution to ${slug} solves work that is still due: ${openWork.join(', ')}`;
    if (openWork.length === 0) {
      // Late work may still be accepted, so an assigned lab's solution goes out only on request.
      const isWanted = [...previous, ...requested].includes(slug) || !assigned.includes(slug);
      if (audience === 'grader' || isWanted) references.push(slug);
    } else if (requested.includes(slug))
      throw new UsageError({
        problem,
        advice: 'export it once these are closed, or change their dates in course.yml',
      });
    else if (previous.includes(slug))
      notes.push(`${problem}. It is taken out, but stays in the history of a repository.`);
    else notes.push(problem);
  }
  return { references, notes };
}

/** Returns the record of an export that was cut short, which the same command may finish. */
function requireEmpty(
  folder: string,
  audience: ExportRecord['audience'],
): ExportRecord | undefined {
  if (!existsSync(folder)) return;
  const name = JSON.stringify(folder);
  if (!statSync(folder).isDirectory())
    throw new UsageError({ problem: `${name} is a file`, advice: 'give a new folder' });
  if (isEmptyFolder(folder)) return;
  const result = readRecord(folder);
  if (result.type === 'record' && result.record.isUnfinished && result.record.audience === audience)
    return result.record;
  if (result.type === 'not an export') {
    const advice = 'give a new folder, or one with nothing but .git';
    throw new UsageError({ problem: `${name} is not empty`, advice });
  }
  const problem = `${name} is not empty: it holds an export`;
  throw new UsageError({ problem, advice: 'add --update, to renew it or to add labs' });
}

function requireExport(folder: string): ExportRecord {
  const result = readRecord(folder);
  if (result.type === 'record') return result.record;
  if (result.type === 'unreadable') {
    const problem = `${join(folder, RECORD_FILE)} is damaged, or a newer version has written it`;
    throw new UsageError({ problem, advice: 'restore it with git, or export into a new folder' });
  }
  const problem = `${JSON.stringify(folder)} was not made by lab export`;
  throw new UsageError({ problem, advice: 'give an exported course, or leave out --update' });
}

const describeFirstSteps = (target: string, audience: ExportRecord['audience']) =>
  audience === 'grader'
    ? `read ${displayPath(join(target, 'README.md'))}; keep this copy from students`
    : `cd ${displayPath(target)} && git init && npm ci && npx lab`;

function describeUpdate(
  {
    filesToWrite: written,
    filesToRemove: removed,
    filesToKeep: kept,
    filesToBackUp: overwritten,
  }: UpdatePlan,
  { added, backupFolder }: { readonly added: readonly string[]; readonly backupFolder: string },
): string[] {
  const linesIfNonEmpty = (label: string, names: readonly string[], suffix = '') =>
    names.length === 0 ? [] : formatLabelledRow(label, `${formatNames(names)}${suffix}`);
  const needsInstall = written.includes('package-lock.json');
  const nextStep = `commit it; after a pull, students ${needsInstall ? 'run npm ci' : 'just go on'}`;
  return [
    ...linesIfNonEmpty('added', added),
    ...formatLabelledRow('files', `${written.length} written, ${removed.length} removed`),
    ...linesIfNonEmpty('kept', kept, ' (changed by you)'),
    ...linesIfNonEmpty('replaced', overwritten, `; yours are in ${displayPath(backupFolder)}`),
    ...(written.length + removed.length > 0 ? formatLabelledRow('then', nextStep) : []),
  ];
}

function formatNames(names: readonly string[]): string {
  const omittedCount = names.length - NAMES_SHOWN_MAX;
  return `${names.slice(0, NAMES_SHOWN_MAX).join(', ')}${omittedCount > 0 ? ` and ${omittedCount} more` : ''}`;
}

/** A copy that grades needs the extensions and the other lists, or it would give other marks. */
async function withTermFiles(files: Files): Promise<Files> {
  const course = await loadCourse();
  const found = await withUsageErrors(async () =>
    TERM_FILE_KINDS.flatMap((kind) => {
      const file = course && findTermFile(course.folder, kind);
      return file ? [[`${kind}.csv`, readFileSync(file)] as const] : [];
    }),
  );
  return new Map([...files, ...found]);
}
