/**
 * The interface through which the web application reads and changes a student's work. `lab open`
 * implements this with a local server, and the static site with a Web Worker and the browser's
 * storage. Everything that does not depend on the student is content: see `course.ts`.
 */
import type { GradingProgress } from '../grading/options.ts';
import type { listNotes } from '../notes/list.ts';
import type { StudentWork } from '../progress/progress.ts';
import type { Question } from '../questions/question.ts';
import type { ExplainedRun } from '../questions/sheet.ts';
import type { AnsweredQuestion, BuildProblem, Report } from '../results/report.ts';
import type { ModelCheckOutput } from '../runners/specification/own-model.ts';
import type { RunPageData } from '../viewer/run/data.ts';

/** A method rejects with an error whose message can be shown to the student. */
export interface AppBackend {
  /** How the command is called: `lab` or `npx lab`. Undefined where there is no terminal. */
  readonly command: string | undefined;
  /** What `progressOf` needs, as it is now. */
  work(): Promise<StudentWork>;
  /** Without a name, the student follows the whole syllabus. */
  followTrack(name: string | undefined): Promise<void>;
  /** Copies the skeleton of a lab. It never overwrites. */
  start(lab: string): Promise<void>;
  /** Identifies the files that a test would read now. */
  sources(lab: string): Promise<SourceHashes>;
  /** Resolves when the hash of the code is another, or after a moment. Without it, the page polls. */
  waitForSave?(lab: string, code: string): Promise<void>;
  /** Grades with the seeds of `lab test`, and records the points. Rejects when `signal` aborts. */
  test(lab: string, options: TestOptions): Promise<TestOutcome>;
  /** Records that the hints under `key` have been read up to `stage`, which starts at 1. */
  markHintRead(lab: string, hint: { readonly key: string; readonly stage: number }): Promise<void>;
  /** `signal` aborts when the result is no longer needed. */
  replay(lab: string, run: RunSelector, signal: AbortSignal): Promise<BuildResult<RunPageData>>;
  /** The last hint of a failed run, as lines of text. */
  leads(lab: string, run: RunSelector, signal: AbortSignal): Promise<BuildResult<string[]>>;
  /** The questions of `lab explain`. If absent, the application shows no questions. */
  readonly questions?: {
    /** Both methods record the points for the answers. */
    load(lab: string, signal: AbortSignal): Promise<BuildResult<Quiz>>;
    /** Records one attempt. A malformed answer is rejected, and does not count as an attempt. */
    answer(lab: string, attempt: AnswerAttempt): Promise<BuildResult<Quiz>>;
  };
  readonly notes: NoteService;
  /** Does what `lab tla check` does, where there is no terminal. `file` is one of the lab's. */
  checkModel?(lab: string, file: string, options: ModelCheckOptions): Promise<ModelCheckOutput>;
  /** The clusters that `lab up` has started. */
  clusters?(): Promise<readonly LiveCluster[]>;
}

/** Paths are below the workspace, such as `notes/raft-b7.md`. */
export interface NoteService {
  list(lab: string): Promise<ReturnType<typeof listNotes>>;
  /** Returns the path of the note on a mended bug. Without a scenario, it has only the questions. */
  begin(lab: string, scenario: string | undefined): Promise<string>;
  read(path: string): Promise<string | undefined>;
  /** Rejects if the file exists, and no longer has the text `previous`. */
  write(path: string, text: string, previous: string | undefined): Promise<void>;
}

/** Each is equal to an earlier one only if the files are. */
export interface SourceHashes {
  /** The sources of the lab, and of those that it builds on. */
  readonly code: string;
  /** The answers to its questions. */
  readonly answers: string;
}

export interface TestOptions {
  /** Scenario ids; all when absent. */
  readonly only?: readonly string[] | undefined;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: GradingProgress) => void;
}

export interface TestOutcome {
  readonly report: Report;
  /** A hard bug that this code has mended, and that has no note yet. */
  readonly offer?: { readonly scenario: string; readonly text: string } | undefined;
  /** Describes the unimplemented stubs that the first failing run depends on. */
  readonly stubs?: { readonly scenario: string; readonly text: string } | undefined;
  /** Lines such as `raft.ts(3,7): error TS…`. They are warnings: the grader strips the types. */
  readonly typeErrors?: readonly string[] | undefined;
  /** Imported files that the test read and `lab grade` would leave out, each with what to do. */
  readonly skippedImports?: readonly string[];
}

export interface ModelCheckOptions {
  readonly signal: AbortSignal;
  readonly onProgress: (distinctStates: number) => void;
}

export interface RunSelector {
  readonly scenario: string;
  readonly seed: number;
  /** Runs the smallest plan that still fails, if there is one. */
  readonly isShrunk: boolean;
}

/** The result of running a submission, which may not build. */
export type BuildResult<Value> =
  | { readonly kind: 'built'; readonly value: Value }
  | { readonly kind: 'problems'; readonly problems: readonly BuildProblem[] };

export interface Quiz {
  readonly runs: readonly ExplainedRun[];
  readonly questions: readonly QuizQuestion[];
}

/** A question without its correct answers. */
export interface QuizQuestion
  extends AnsweredQuestion,
    Pick<Question, 'scenario' | 'seed' | 'options' | 'answerFormat' | 'fingerprint'> {
  /** What `lab explain --answer` calls it. */
  readonly label: string;
  /** The virtual time at which the relevant events start. */
  readonly fromMs: number;
  /** The explanation. It reveals the answer, so it is only set after a correct one. */
  readonly fact?: string;
}

export interface AnswerAttempt extends Pick<Question, 'id' | 'fingerprint'> {
  readonly answer: string;
}

export interface LiveCluster {
  /** The slug of a lab, or the name of a system for a healthy cluster. */
  readonly lab: string;
  readonly scenario: string;
  readonly nodes: readonly {
    readonly name: string;
    readonly role: string;
    readonly figures: Readonly<Record<string, string | number>>;
    readonly remarks: readonly string[];
  }[];
  /** A summary of the outcomes of the clients' writes. */
  readonly writes?: string | undefined;
}

/** The files of a student who works in the application's own editor. */
export interface WorkFileStore {
  /** All files of a lab that has been started. */
  read(lab: string): Promise<readonly WorkFile[]>;
  /** Is called after each change, so that closing the tab loses nothing. */
  write(lab: string, file: Pick<WorkFile, 'name' | 'text'>): Promise<void>;
  /** Changes when files were changed by anything but `write` in this tab. It reads a signal. */
  revisionOf(lab: string): number;
  /** Adds an empty file, and rejects a name that grading would leave out. */
  add(lab: string, name: string): Promise<void>;
  /** Only a file that the student has added can be renamed or removed. */
  rename(lab: string, name: string, newName: string): Promise<void>;
  remove(lab: string, name: string): Promise<void>;
  /** The type errors in all files, as they were last written. */
  typeErrors(lab: string): Promise<readonly TypeDiagnostic[]>;
  /** Restores the skeleton, and removes what else is named. */
  startOver(lab: string, removes: readonly Removable[]): Promise<void>;
  /** Downloads all work, as a folder that `lab test` accepts. */
  download(): Promise<void>;
  /** Reads a download, or the files of a workspace. Nothing changes until `apply` is called. */
  load(files: readonly UploadedFile[]): Promise<LoadedWork>;
}

export type Removable = 'answers' | 'scenarios' | 'progress';

export interface UploadedFile {
  /** With the folders that it was chosen in. */
  readonly path: string;
  readonly size: number;
  bytes(): Promise<Uint8Array>;
}

export interface LoadedWork {
  readonly labs: readonly string[];
  /** The files that the student has also edited here, as `lab/name`. */
  readonly conflicts: readonly string[];
  /** What is left out, each with its reason. */
  readonly skipped: readonly string[];
  /** Of the conflicts, only the files that are named are replaced. */
  apply(replaced: readonly string[]): void;
}

export interface WorkFile {
  readonly name: string;
  readonly text: string;
  /** The grader replaces it with its own copy, so it cannot be edited. */
  readonly isGiven: boolean;
  /** The skeleton has no file of this name. */
  readonly isAdded: boolean;
}

export interface TypeDiagnostic {
  readonly file: string;
  readonly line: number;
  /** Offsets into the text of the file. */
  readonly from: number;
  readonly to: number;
  readonly message: string;
}
