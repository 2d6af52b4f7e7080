/**
 * The results of runs and gradings, as plain data. Every output format is derived from a `Report`,
 * which is also what `lab test --json` prints and a course stores. Data flows one way, from seeds
 * to scenarios to parts to the report, and nothing is computed twice.
 */

/** Undecided is the grader's or the machine's fault, and is never scored as a pass. */
export type Verdict = 'passed' | 'failed' | 'undecided';

/** The category of a failure. It affects the wording, never the score. */
export type FindingKind =
  | 'safety' /* a rule that must always hold was broken */
  | 'liveness' /* something that must happen in time did not */
  | 'crash' /* the submission threw */
  | 'contract' /* the submission used the API, or answered, in a way the contract forbids */
  | 'runaway'; /* endless loop, storm of messages or timers, memory */

/** One event in the story of a failure. */
export interface StoryEvent {
  /** Virtual time since the start of the run, in milliseconds. */
  readonly atMs: number;
  readonly text: string;
  /** The index of the event in the trace. Older reports do not have it. */
  readonly event?: number;
  /** A screen without room for all events shows those of the lowest ranks, and always rank 0. */
  readonly rank?: number;
}

/** What the nodes did on the way to a failure, in time order. */
export interface Timeline {
  readonly title: string;
  readonly entries: readonly (StoryEvent & {
    readonly rank: number;
    /** How many entries of a long timeline were left out before this one. */
    readonly omittedBefore?: number;
  })[];
}

/** One operation of a client, described for a finding. */
export interface DescribedOperation {
  readonly client: string;
  /** The `callId` of its call in the trace. Without one, no page can mark the call. */
  readonly callId?: number | undefined;
  /** The virtual time of the invocation. */
  readonly callAtMs: number;
  /** The virtual time of the completion; absent if the operation never completed. */
  readonly returnAtMs?: number;
  readonly text: string;
  /** Marks the operation that cannot be reconciled with the others. */
  readonly isCulprit?: true;
}

/** A failure as it is reported: the first rule that a run has broken. */
export interface Finding {
  readonly kind: FindingKind;
  /** Stable name of the rule, for grouping, hints and shrinking: `election-safety`. */
  readonly ruleId: string;
  /**
   * If the finding is a limit that has struck, the rule whose breach ended the run later. `kind`
   * and `atMs` are those of that breach.
   */
  readonly laterRuleId?: string;
  /** The rule and its source: `Election safety (Raft §5.2): at most one leader per term`. */
  readonly rule: string;
  /** What was observed, with node ids, times and values. */
  readonly evidence: string;
  /** A diagram of the evidence, such as operations over time, in lines of at most 78 columns. */
  readonly picture?: readonly string[];
  /** The diagnosis. In older reports, it is text at the end of `picture`. */
  readonly steps?: Timeline;
  /** The client operations that are impossible together. */
  readonly core?: readonly DescribedOperation[];
  /** A question whose premise the run proves, or that presumes nothing. */
  readonly lookAt?: string;
  /** The virtual time at which the failure ended the run. */
  readonly atMs: number;
  /** The few events that lead to the failure. The grader fills this in from the trace. */
  readonly story?: readonly StoryEvent[];
}

/**
 * One step of a plan, as data: an operation or a fault at a virtual time. This untyped form is for
 * code that stores, shrinks or shows the plans of any lab. `StepOf` is the exact type for one lab.
 */
export interface Step {
  readonly atMs: number;
  readonly do: string;
  readonly [argument: string]: unknown;
}

/** Time series over the virtual time of one run, with annotations. */
export interface Chart {
  /** Interval between samples; the first is taken after one interval. */
  readonly everyMs: number;
  readonly rows: readonly {
    readonly name: string;
    /** A short unit such as `%` or `/s`, or '' for a plain count. */
    readonly unit: string;
    readonly values: readonly number[];
    /** The name of another row whose scale this one shares. @default its own scale */
    readonly scaledAs?: string;
  }[];
  readonly marks: readonly { readonly atMs: number; readonly text: string }[];
}

/** The outcome of one scenario with one seed. */
export interface SeedResult {
  readonly seed: number;
  readonly verdict: Verdict;
  readonly finding?: Finding;
  /** Why no verdict could be reached. */
  readonly undecided?: string;
  /** The hash of all events, as 16 hex digits. It depends only on the submission and the seed. */
  readonly traceHash: string;
  readonly virtualMs: number;
  /**
   * The number of simulation events, as a measure of work. Each may add several events to a trace.
   */
  readonly events: number;
  /** Lines to print below the result, even of a run that passed. */
  readonly notes?: readonly string[];
  readonly chart?: Chart;
  /**
   * Present for a run on real servers, which cannot be replayed. `record` is the folder with all
   * steps and the servers' logs, if it was kept. `byHand` is set if `lab verify` can judge a manual
   * repair of the scenario.
   */
  readonly onServers?: { readonly record?: string; readonly byHand?: boolean };
  /** For a specification, the number of states explored. It has no seeds and no run to replay. */
  readonly states?: number;
}

/** Whether the run had to be stopped from outside. Further seeds would probably take as long. */
export const isRunaway = ({ finding }: SeedResult) => finding?.kind === 'runaway';

/** Whether another machine, or a less busy one, might end the run in another way. Events are counted. */
export const dependsOnMachine = ({ verdict, finding }: Pick<SeedResult, 'verdict' | 'finding'>) =>
  verdict === 'undecided' || (finding?.kind === 'runaway' && finding.ruleId !== 'event-storm');

/** The result of shrinking: a smaller plan that still breaks the same rule. */
export interface ShrinkResult {
  readonly plan: readonly Step[];
  readonly stepsBefore: number;
  readonly stepsAfter: number;
  /** The length of the trace, which is what a replay prints and the viewer shows. */
  readonly eventsBefore: number;
  readonly eventsAfter: number;
  readonly runs: number;
  readonly finding: Finding;
  readonly traceHash: string;
}

export interface ScenarioResult {
  readonly id: string;
  readonly title: string;
  readonly points: number;
  readonly earned: number;
  readonly verdict: Verdict;
  readonly seedsRun: number;
  readonly seedsPassed: number;
  /** The first failing (or else undecided) seed in the order of the seed list. */
  readonly firstBad?: SeedResult;
  readonly shrunk?: ShrinkResult;
  /** Students see only its title and the kind of failure, whatever the course's level of detail. */
  readonly hidden?: true;
  /** Replaces `firstBad` when a course withholds details; see `detail.ts`. */
  readonly withheld?: { readonly kind: FindingKind | 'undecided'; readonly rule?: string };
  readonly virtualMs: number;
  readonly events: number;
  /** The notes of the first seed, such as measurements or the number of crash points swept. */
  readonly notes?: readonly string[];
  /** The chart of the first failing seed, or else of the first seed. */
  readonly chart?: Chart;
  /** For a specification, the number of states explored. */
  readonly states?: number;
}

/** One idea of a part: a section of the handout, and the scenarios that it turns green. */
export interface PartStep {
  /** The heading of its section in the handout. */
  readonly title: string;
  /**
   * The paper or the real system demands a `core` step. The course adds `hardening`, such as sizes
   * of messages, budgets or failed fsyncs. @default 'core'
   */
  readonly kind?: 'core' | 'hardening';
  /** The estimated time for reading, writing and debugging. Give it for all steps of a lab or none. */
  readonly minutes?: readonly [least: number, most: number] | undefined;
  /** Ids of the part's scenarios, the plainest first. */
  readonly scenarios: readonly string[];
}

export interface PartResult {
  readonly id: string;
  readonly title: string;
  /** `blocked` means that the part was not run, because a part that it needs has earned nothing. */
  readonly verdict: Verdict | 'blocked';
  readonly blockedBy?: string;
  readonly points: number;
  readonly earned: number;
  readonly scenarios: readonly ScenarioResult[];
  /** The steps that have any of these scenarios, if the part has steps. */
  readonly steps?: readonly Omit<PartStep, 'minutes'>[];
  /** The share of the points that depends on questions; contained in `points` and `earned`. */
  readonly explain?: { readonly points: number; readonly earned: number };
}

/** A question and the status of its answer. The correct answer is not revealed. */
export interface AnsweredQuestion {
  readonly id: string;
  readonly text: string;
  /**
   * `outdated` means that the code, and with it the question, has changed since it was answered.
   */
  readonly verdict: 'right' | 'wrong' | 'open' | 'outdated';
  /** The student's correct answer, or else the last one. */
  readonly answer?: string;
  /** The number of tries so far, up to and including the correct answer. */
  readonly tries: number;
}

/** A student's write-up of one run. The grader checks its facts, and leaves its prose to people. */
export interface WriteUp {
  /** The scenario that it is about. */
  readonly run: string;
  readonly claims: readonly {
    readonly line: number;
    readonly kind: string;
    readonly text: string;
    /** What actually happened, or '' if the claim holds. */
    readonly wrong: string;
  }[];
  /** The numbers of the lines that still have placeholders. */
  readonly open: readonly number[];
  /** The required kinds of claims that are missing, each with an example. */
  readonly missing: readonly string[];
  readonly text: string;
}

/** The results of `lab explain`. They earn points only in parts that declare `explain`. */
export interface Explanation {
  /** The runs that questions are about; nothing is asked about those that do not pass. */
  readonly runs: readonly {
    readonly scenario: string;
    readonly title: string;
    readonly seed: number;
    readonly verdict: Verdict;
    readonly part?: string;
  }[];
  readonly questions: readonly AnsweredQuestion[];
  readonly writeUp?: WriteUp;
  /** Set if these are the questions of `lab quiz`, which have one try and no public runs. */
  readonly isQuiz?: true;
  /** Why a file could not be read. */
  readonly problem?: string;
}

/** Begins the reason of a run that is undecided because the lab's or the grader's code threw. */
export const GRADER_FAILED = 'the grader failed';

/** The first scenario whose own code threw. Grading again does not help then. */
export const brokenScenarioIn = (report: Report): ScenarioResult | undefined =>
  scenariosIn(report).find(({ firstBad }) => firstBad?.undecided?.startsWith(GRADER_FAILED));

/** The `where` of a problem that is no fault of the code: its language is not accepted. */
export const REFUSED_LANGUAGE = '(language)';

/** A submission that could not be loaded: nothing was run. */
export interface BuildProblem {
  /** `raft.ts:12:5`, relative to the submission. */
  readonly where: string;
  readonly text: string;
  /** The offending source line, when known. */
  readonly line?: string;
  /** What to do instead. */
  readonly advice?: string;
}

/** The result of grading one submission. */
export interface Report {
  readonly version: 1;
  readonly lab: string;
  readonly labTitle: string;
  /** The first 16 hex digits of the bundle's SHA-256; '' if the submission does not build. */
  readonly submission: string;
  readonly problems: readonly BuildProblem[];
  readonly parts: readonly PartResult[];
  readonly explain?: Explanation;
  /** Sentences about what was graded and what counts: files from the skeleton, lateness. */
  readonly notes?: readonly string[];
  /** How an exam or the questions went into the mark. A student's copy has it among the notes. */
  readonly marking?: string;
  /** Why the instructor should look at the repair of an exam. */
  readonly review?: readonly string[];
  readonly points: number;
  readonly earned: number;
  /** Something is undecided, so `earned` is a lower bound and no score. */
  readonly isIncomplete?: true;
  readonly verdict: Verdict;
}

/**
 * The exit code: 0 if all passed, 1 if something failed, 3 if the grader or the machine is at
 * fault.
 */
export function exitCodeOf(report: Pick<Report, 'verdict'>): 0 | 1 | 3 {
  if (report.verdict === 'undecided') return 3;
  return report.verdict === 'passed' ? 0 : 1;
}

/** Combines verdicts. `failed` outweighs `undecided`, because the failure is certain. */
export function worstVerdict(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes('failed')) return 'failed';
  return verdicts.includes('undecided') ? 'undecided' : 'passed';
}

export const scenariosIn = (report: Report): ScenarioResult[] =>
  report.parts.flatMap(({ scenarios }) => scenarios);
