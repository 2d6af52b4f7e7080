/**
 * `lab batch <roster>`: grades a whole class. Results are saved as they come, so it can be resumed.
 */
import { gradeBatch, type RegradeOptions } from '../../grader/course/batch.ts';
import { describeMissingPoints } from '../../grader/course/missing-points.ts';
import type { ResultLine } from '../../grader/course/results.ts';
import { shardOf } from '../../grader/course/roster.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import {
  COURSE_OPTIONS,
  graderId,
  isolationLines,
  isolationOf,
  seedChoiceId,
  seedsOf,
} from '../class/options.ts';
import { CLASS_OPTIONS, reportBatch } from '../class/outcome.ts';
import { formatRosterSummary, loadRoster, requireStudentFolders } from '../class/roster.ts';
import { exportForSimilarityTool, findStudentSubmissions } from '../class/student-submissions.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import { findLab, referencesOf } from '../workspace/select.ts';

export const command = defineCommand({
  summary: 'grade a class; run the same command again to resume',
  arguments: {
    roster: { type: 'required', help: 'a folder with one folder per student, or a CSV file' },
  },
  options: {
    ...CLASS_OPTIONS,
    lab: { type: 'text', value: 'lab', help: 'only this lab' },
    submissions: {
      type: 'text',
      value: 'folder',
      help: 'the folder with the students’ folders (default: beside the roster)',
    },
    withReference: {
      type: 'text',
      value: 'labs',
      help: 'use the reference solution of these labs',
    },
    seeds: COURSE_OPTIONS.seeds,
    seedSet: COURSE_OPTIONS.seedSet,
    isolation: COURSE_OPTIONS.isolation,
    redo: {
      type: 'text',
      value: 'which',
      help: 'failed, undecided or student=NAME: grade them again',
    },
    shard: { type: 'text', value: 'i/n', help: 'only this part of the class' },
    exportFor: {
      type: 'text',
      value: 'tool',
      help: 'grade nothing: write the class for dolos or jplag',
    },
    jobs: {
      type: 'count',
      value: 'count',
      min: 1,
      help: 'how many submissions at the same time (default: one per core)',
    },
  },
  async run(ui, { roster: path, ...options }) {
    const roster = loadRoster(path, options);
    const allStudents = roster.students;
    const students = options.shard ? shardOf(allStudents, parseShard(options.shard)) : allStudents;
    const { lab, withReference, jobs, out } = options;
    ui.err(...formatRosterSummary([...roster.summary, ...roster.folderSummary]));
    requireStudentFolders(path, roster);
    if (options.exportFor !== undefined)
      return exportForSimilarityTool(ui, students, { ...options, exportFor: options.exportFor });
    const seeds = seedsOf(options);
    const isolation = isolationOf(options);
    const labs = lab === undefined ? undefined : [await findLab(lab).load()];
    ui.err(...(await isolationLines(isolation, labs)));
    const interrupt = new AbortController();
    const onInterrupt = () => interrupt.abort(new Error('interrupted'));
    process.once('SIGINT', onInterrupt);
    let doneCount = 0;
    try {
      const results = await gradeBatch({
        students,
        submissionsOf: async (student) => {
          const submissions = await findStudentSubmissions(student, lab);
          if ('trouble' in submissions) return submissions;
          return submissions.map((submission) => ({
            ...submission,
            references: referencesIn(submission.lab, withReference),
          }));
        },
        out,
        seeds,
        conditions: { grader: graderId(), seeds: seedChoiceId(seeds) },
        redo: parseRedo(options.redo),
        isolation,
        jobs,
        signal: interrupt.signal,
        onResult: (result, wasCached) =>
          ui.err(progressLine(++doneCount, students.length, result, wasCached)),
      });
      return reportBatch(ui, roster, { students, results, options });
    } catch (error) {
      if (!interrupt.signal.aborted) throw error;
      ui.err(`Stopped. What has been graded is kept: run the same command to resume.`);
      return 3;
    } finally {
      process.off('SIGINT', onInterrupt);
    }
  },
});

/**
 * Returns the references of `--with-reference` that this lab uses. The option may name others,
 * because it applies to every lab in the batch.
 */
function referencesIn(lab: Parameters<typeof referencesOf>[0], option = 'none') {
  const wanted = option.split(',').filter((slug) => lab.uses?.includes(slug));
  return referencesOf(lab, wanted.length > 0 ? wanted.join(',') : 'none');
}

function progressLine(
  doneCount: number,
  total: number,
  result: ResultLine,
  wasCached: boolean,
): string {
  const { student, lab, report } = result;
  const count = `${doneCount}/${total}`.padStart(9);
  const points = report ? `${report.earned}/${report.points}` : '-';
  const parts = [
    sanitizeLine(student),
    lab,
    points,
    ...(wasCached ? ['(as before)'] : []),
    describeMissingPoints(result),
  ];
  return `${count}  ${parts.join('  ')}`.trimEnd().slice(0, 160);
}

function parseShard(text: string): { index: number; count: number } {
  const [, index, count] = (/^(\d+)\/(\d+)$/.exec(text) ?? []).map(Number);
  if (index && count && index <= count) return { index, count };
  const what = `--shard got ${JSON.stringify(text)}`;
  throw new UsageError({ what, todo: 'give the part and how many there are, such as --shard 1/4' });
}

function parseRedo(text = ''): RegradeOptions {
  const items = text.split(',').filter(Boolean);
  const students = items.flatMap((item) => (item.startsWith('student=') ? item.slice(8) : []));
  const [invalid] = items.filter((item) => !/^(failed|undecided|student=.+)$/.test(item));
  if (invalid !== undefined) {
    const what = `--redo got ${JSON.stringify(invalid)}`;
    const allowed = ['failed', 'undecided', 'student=NAME'];
    throw new UsageError({
      what,
      value: invalid,
      allowed,
      todo: 'give some of these, separated by commas',
    });
  }
  return { failed: items.includes('failed'), undecided: items.includes('undecided'), students };
}
