/**
 * What all report formats share. A format is a pure function from reports to the text of a file.
 * Nothing here reads a clock, so grading the same submission twice gives the same bytes.
 */

import { hasUndecided, questionsVerdict, scoreOf } from '../../grading/assemble.ts';
import { sumPoints } from '../../results/points.ts';
import {
  type PartResult,
  REFUSED_LANGUAGE,
  type Report,
  type ScenarioResult,
} from '../../results/report.ts';
import { sanitize, sanitizeLine } from '../../results/sanitize.ts';
import { NO_COLOURS } from '../../text/colours.ts';
import { explanationLines } from '../explanation.ts';
import { failureLines, problemLines, type Style } from '../terminal.ts';

/** Metadata that platforms need and a Report does not contain. */
export interface ReportMetadata {
  /** The points after lateness, for a platform that records them. @default those earned */
  readonly score?: number;
  /** The version of this grader. */
  readonly version: string;
  /** How students call the command: `npx lab`. */
  readonly command: string;
  /** The student's name. */
  readonly student?: string;
  /** The mark in words, such as `80/100 points`, where a course's rules decide it. */
  readonly mark?: string;
  /** The submission time in ISO 8601, such as the time of a commit. */
  readonly submittedAt?: string;
  /** The platform's environment variables: CLASSROOM, OWNER, COMMIT_URL … */
  readonly platform?: Readonly<Record<string, string | undefined>>;
  /** Folder of the submission below the root of its repository, for annotations. */
  readonly folder?: string;
}

export interface ReportFormat {
  readonly name: string;
  /** The file that the platform looks for. */
  readonly file: string;
  /** Matches the beginning of what any version has written. Only such a file is replaced. */
  readonly signature: RegExp;
  /** The intended readers, for the table in the documentation. */
  readonly audience: string;
  /** People may edit such a file, and it can hold an HTML comment. */
  readonly isForPeople?: true;
  /** The platform records a score from any such file, so none is written without a score. */
  readonly needsScore?: true;
  /** The platform reads points only from the file, and takes a non-zero exit for a grader error. */
  readonly needsExitCodeZero?: true;
  /** @throws {MissingMetadataError} if the platform needs a field that `metadata` lacks */
  write(reports: readonly Report[], metadata: ReportMetadata): string;
}

/** A platform requires metadata that is not available. */
export class MissingMetadataError extends Error {
  override readonly name = 'MissingMetadataError';
}

/** One row of a report: a scenario, a blocked part, or a failed build. */
export interface ScenarioRow {
  readonly report: Report;
  readonly part: string;
  readonly id: string;
  readonly title: string;
  readonly points: number;
  /** Missing if the row is undecided, or may be blocked by one that is. */
  readonly earned: number | undefined;
  readonly verdict: 'passed' | 'failed' | 'undecided' | 'blocked';
  readonly result?: ScenarioResult;
  /** The failure message as on the terminal, without colour; empty if the scenario passed. */
  readonly text: string;
}

/** Flattens reports into rows. A blocked part or a failed build is a single row. */
export function rowsOf(reports: readonly Report[], { command }: ReportMetadata): ScenarioRow[] {
  const style = { colours: NO_COLOURS, command };
  return reports.flatMap((report): ScenarioRow[] => {
    const { problems, points } = report;
    if (problems.length > 0) {
      const text = sanitize(buildFailureLines(report, style).join('\n'));
      const refusal = problems.find(({ where }) => where === REFUSED_LANGUAGE);
      const claim = hasNoCode(report) ? 'the lab is handed in' : 'the submission builds';
      const title = refusal?.text ?? claim;
      const rowFields = { id: '-', title, points, earned: 0 };
      return [{ report, part: '-', ...rowFields, verdict: 'failed', text }];
    }
    return report.parts.flatMap((part): ScenarioRow[] => {
      if (part.verdict === 'blocked') {
        const text = `not run: part ${part.blockedBy} earned nothing yet`;
        const { id, title, points, verdict } = part;
        const earned = hasUndecided(report) ? undefined : 0;
        return [{ report, part: id, id, title, points, earned, verdict, text }];
      }
      const questions = part.explain ? [questionsRow(report, part.id, part.explain, style)] : [];
      const scenarios = part.scenarios.map((result): ScenarioRow => {
        const { id, title, points, verdict } = result;
        const earned = verdict === 'undecided' ? undefined : result.earned;
        const isNonPassing = verdict !== 'passed';
        const text = isNonPassing
          ? sanitize(failureLines(report.lab, result, style).join('\n'))
          : '';
        return { report, part: part.id, id, title, points, earned, verdict, result, text };
      });
      return [...scenarios, ...questions];
    });
  });
}

/** Whether there was no code to build, which is the only case where problems have no location. */
const hasNoCode = ({ problems }: Report) => problems.every(({ where }) => where === '');

/** Formats why nothing of a submission was run. */
export function buildFailureLines(report: Report, style: Style): string[] {
  const [heading = '', ...lines] = problemLines(report.problems, style);
  const { red, bold } = style.colours;
  return [
    hasNoCode(report) ? `${red('✗')} ${bold('there is nothing to grade')}` : heading,
    ...lines,
  ];
}

/** Replaces the notes of a report. */
export function withNotes({ notes: _, ...report }: Report, notes: readonly string[]): Report {
  return notes.length > 0 ? { ...report, notes: notes.map((note) => sanitizeLine(note)) } : report;
}

export const notesOf = (reports: readonly Report[]) => reports.flatMap(({ notes = [] }) => notes);

/** The first problem of a submission that was not run, on one line. */
export function describeProblem({
  problems: [problem],
}: Pick<Report, 'problems'>): string | undefined {
  if (problem === undefined) return undefined;
  const { where, text, advice } = problem;
  const place = where === '' || where === REFUSED_LANGUAGE ? '' : `${where}: `;
  return sanitizeLine(`${place}${text}${advice ? `. ${advice}` : ''}`, 1000);
}

/** Presents the questions of a part as one more scenario. */
function questionsRow(
  report: Report,
  part: string,
  { points, earned }: NonNullable<PartResult['explain']>,
  style: Style,
): ScenarioRow {
  const verdict = questionsVerdict(part, { points, earned }, report.explain);
  const lines =
    verdict === 'passed' || !report.explain
      ? []
      : explanationLines(report.lab, report.explain, style);
  return {
    report,
    part,
    id: `${part}?`,
    title: 'the questions about your own runs are answered',
    points,
    earned: verdict === 'undecided' ? undefined : earned,
    verdict,
    text: sanitize(lines.join('\n')),
  };
}

/** A block of text after the table: a failure message, or a student's answers or write-up. */
export interface ReportSection {
  readonly title: string;
  readonly text: string;
}

export function sectionsOf(reports: readonly Report[], metadata: ReportMetadata): ReportSection[] {
  const style = { colours: NO_COLOURS, command: metadata.command };
  const nonPassingRows = rowsOf(reports, metadata).filter(({ text }) => text !== '');
  const explanationSections = reports.flatMap(({ lab, explain }): ReportSection[] => {
    if (explain === undefined) return [];
    const summary = sanitize(explanationLines(lab, explain, style).join('\n'));
    const sections = [{ title: `${lab}  what was explained`, text: summary }];
    if (explain.writeUp === undefined) return sections;
    const { run, text } = explain.writeUp;
    return [
      ...sections,
      { title: `${lab}  the write-up of ${run}`, text: sanitize(text.trimEnd()) },
    ];
  });
  return [
    ...nonPassingRows.map((row) => ({ title: testNameOf(row), text: row.text })),
    ...explanationSections,
  ];
}

/** The test name of a row: `raft C2  a committed entry survives a crash of its leader`. */
export const testNameOf = ({ report, id, title }: ScenarioRow) =>
  `${report.lab} ${id === '-' ? '' : `${id} `} ${title}`.replace(/ {2,}/, id === '-' ? ' ' : '  ');

/** `4/10`, or `?/10` without a verdict. */
export const formatPoints = (earned: number | undefined, points: number) =>
  `${earned ?? '?'}/${points}`;

export function formatTotal(reports: readonly Report[]): string {
  const score = scoreOf(...reports);
  return score === undefined ? 'undecided, no score' : `${score}/${sumPoints(reports)} points`;
}

export const formatPrettyJson = (value: unknown) => `${JSON.stringify(value, null, 2)}\n`;
