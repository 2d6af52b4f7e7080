/**
 * Remembers a failing run with its code until the scenario passes, and then the code that mended
 * it. A note can be begun from that, however the code changes afterwards.
 */
import { type Report, type Step, scenariosIn } from '../results/report.ts';
import { failuresIn } from '../results/steps.ts';
import { NOTES_FOLDER, type NoteFiles } from './files.ts';

/** The learner's own sources, by their paths below `work/`. */
export type Sources = Readonly<Record<string, string>>;

export interface Bug {
  readonly kind: 'bug' | 'drill' | 'outage';
  readonly scenario: string;
  readonly title: string;
  readonly seed: number;
  readonly plan?: readonly Step[] | undefined;
  readonly finding?: { readonly rule: string; readonly evidence: string } | undefined;
  readonly failing: Sources;
  failedTests: number;
  mended?: Sources;
  /** It is worth a note. `code` is the hash of the sources that mended it. */
  offer?: { readonly code: string; isShown?: true };
  /** The path of its note. */
  note?: string;
}

export interface FinishedTest {
  readonly report: Report;
  readonly sources: Sources;
  readonly code: string;
  readonly countsAsScore: boolean;
  readonly isWhole: boolean;
  /** An earlier report of the same test has had the same failure. */
  readonly isFailureCounted?: boolean;
  readonly isDrill?: boolean;
  /** For an outage, the files to repair as they were shipped. */
  readonly shipped?: Sources | undefined;
}

/** A bug is hard after this many failed tests. Each offer that is passed over doubles the number. */
const HARD_FAILED_TESTS = 3;
const BUGS_MAX = 8;

const pathOf = (lab: string) => `.lab/bugs/${lab}.json`;

/** The oldest first. A damaged file is begun anew, as it holds nothing that the learner wrote. */
export function readBugs(files: NoteFiles, lab: string): Bug[] {
  try {
    const { version, bugs } = JSON.parse(files.read(pathOf(lab)) ?? '');
    return version === 1 ? bugs.filter((bug: Bug) => bug.scenario && bug.failing) : [];
  } catch {
    return [];
  }
}

export function writeBugs(files: NoteFiles, lab: string, bugs: readonly Bug[]): void {
  const worthOf = (bug: Bug) => (bug.kind !== 'bug' ? 2 : Number(!bug.mended || isOffered(bug)));
  const kept = bugs.toSorted((a, b) => worthOf(a) - worthOf(b)).slice(-BUGS_MAX);
  files.write(
    pathOf(lab),
    JSON.stringify({ version: 1, bugs: bugs.filter((b) => kept.includes(b)) }),
  );
}

export const isOffered = ({ offer, note }: Bug) => offer !== undefined && note === undefined;

/** Only the failure that the learner is shown counts, as the later ones are yet to be worked on. */
export function rememberTest(files: NoteFiles, test: FinishedTest): void {
  const { report, sources, code, shipped } = test;
  let bugs = readBugs(files, report.lab);
  const before = JSON.stringify(bugs);
  const put = (bug: Bug, old = bug) => {
    bugs = [...bugs.filter((other) => other !== old), bug];
  };
  const results = scenariosIn(report);
  const hardFailedTests = HARD_FAILED_TESTS * 2 ** bugs.filter(isOffered).length;
  for (const bug of test.countsAsScore ? bugs.filter(({ mended }) => !mended) : []) {
    const { verdict, seedsRun = 0 } = results.find(({ id }) => id === bug.scenario) ?? {};
    const isEdited = JSON.stringify(bug.failing) !== JSON.stringify(sources);
    if (verdict !== 'passed' || bug.seed > seedsRun || !isEdited) continue;
    const isHard = bug.kind === 'drill' || (bug.failedTests >= hardFailedTests && !test.isDrill);
    put({ ...bug, mended: sources, ...(isHard && { offer: { code } }) }, bug);
  }
  const [failure] = failuresIn(report);
  const repairs = report.parts.find(({ id }) => id === 'F')?.scenarios ?? [];
  // A trigger that causes no outage is no bug, and a learner's own scenarios may change or go.
  if (
    failure?.firstBad?.verdict === 'failed' &&
    failure.points > 0 &&
    !test.isFailureCounted &&
    (!shipped || repairs.includes(failure))
  ) {
    const { id: scenario, title, firstBad, shrunk } = failure;
    const open = bugs.find((bug) => bug.scenario === scenario && !bug.mended);
    const { rule = '', evidence = '' } = shrunk?.finding ?? firstBad.finding ?? {};
    const run = {
      scenario,
      title,
      seed: firstBad.seed,
      plan: shrunk?.plan,
      finding: { rule, evidence },
    };
    const kind = test.isDrill && bugs.length === 0 ? 'drill' : 'bug';
    // The note of a drill is about the planted bug, and not about the attempts to find it.
    if (open?.kind !== 'drill')
      put({ kind, ...run, failing: sources, failedTests: (open?.failedTests ?? 0) + 1 }, open);
  }
  const [repair] = repairs;
  const isSolved = test.isWhole && test.countsAsScore && failure === undefined;
  const isKnown =
    bugs.some(({ kind }) => kind === 'outage') || files.read(`${NOTES_FOLDER}/${report.lab}.md`);
  if (shipped && repair && isSolved && !isKnown && !test.isDrill) {
    const run = { scenario: repair.id, title: repair.title, seed: 1, failedTests: 0 };
    put({
      kind: 'outage',
      ...run,
      failing: { ...sources, ...shipped },
      mended: sources,
      offer: { code },
    });
  }
  if (JSON.stringify(bugs) !== before) writeBugs(files, report.lab, bugs);
}

/** The bug that the learner most likely means: the last that was worth a note, or else the last. */
export function chooseBug(bugs: readonly Bug[], scenario?: string): Bug | undefined {
  const mended = bugs.filter((bug) => bug.mended && bug.scenario === (scenario ?? bug.scenario));
  const isMeant = (bug: Bug) => (scenario ? isOffered(bug) : bug.offer || bug.note);
  return mended.findLast(isMeant) ?? mended.at(-1);
}

/** A page offers a note for as long as the code is that which mended its bug. */
export function offerFor(files: NoteFiles, lab: string, code: string) {
  const bug = readBugs(files, lab).findLast((bug) => isOffered(bug) && bug.offer?.code === code);
  return bug && { scenario: bug.scenario, text: describeOffer(bug) };
}

/** The words before the command or the button that begins the note. */
export function describeOffer({ kind, scenario, failedTests }: Bug): string {
  return kind === 'bug'
    ? `${scenario} passes after ${failedTests} failed tests.`
    : `The ${kind} is solved.`;
}
