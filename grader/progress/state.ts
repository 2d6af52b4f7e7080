/**
 * The results that are stored for a student, and how tests and answers change them. A workspace
 * keeps them in `.lab/state.json`, and a static site in the browser. They may be about earlier
 * code: `standing.ts` says which still hold.
 */
import { type AnswerTally, pointsForAnswers, tallyAnswers } from '../questions/answers.ts';
import {
  type Explanation,
  type Report,
  type ScenarioResult,
  scenariosIn,
} from '../results/report.ts';
import { failuresIn } from '../results/steps.ts';
import type { PartOutline } from './outline.ts';

export interface State {
  version: 1;
  /** The lab that was started or tested last. */
  last?: string;
  /** The name of the track that the student follows. */
  track?: string;
  labs: Record<string, LabState>;
}

export interface LabState {
  startedAt?: string;
  /** The most that one test has earned: in all, by part and by scenario. These never decrease. */
  best: { lab: number; parts: Record<string, number>; scenarios: Record<string, number> };
  /** The results of the code that was tested last. */
  tested?: {
    /** The hash of its sources. */
    code: string;
    /** By scenario. */
    passed: Record<string, boolean>;
    /** By part. It is set by a test of the whole lab, after which all that is missing is blocked. */
    pointsForAnswers?: Record<string, number>;
    /** So it is known to earn nothing, although no scenario has a verdict. */
    doesNotBuild?: boolean;
  };
  /** The last value of `--with-reference`. */
  reference?: string;
  /** The student has ended a track by running this lab's store with `lab up`. */
  wasUp?: boolean;
  lastFailure?: { scenario: string; seed: number };
  /** The answers to the questions about the sources with the hash `code`, and their points by part. */
  explain?: AnswerTally & { code?: string; points?: Record<string, number> };
  /** The last failing seed and its broken rule, by scenario. */
  failing?: Record<string, { seed: number; ruleId?: string }>;
  /** The number of hints read, keyed by scenario or by `rule <id>`. */
  hints: Record<string, number>;
}

export function ensureLabState(state: State, slug: string): LabState {
  state.labs[slug] ??= { best: { lab: 0, parts: {}, scenarios: {} }, hints: {} };
  return state.labs[slug];
}

/** The results of the code with this hash. Those of other code are dropped. */
function resultsOf(lab: LabState, code: string): NonNullable<LabState['tested']> {
  if (lab.tested?.code !== code) lab.tested = { code, passed: {} };
  return lab.tested;
}

/** Records the failing scenarios with their seeds. The first one becomes `lastFailure`. */
export function recordFailures(
  lab: LabState,
  scenarios: readonly Pick<ScenarioResult, 'id' | 'verdict' | 'firstBad' | 'shrunk'>[],
  code: string,
): void {
  const { passed } = resultsOf(lab, code);
  const firstFailure = scenarios.find((s) => s.verdict === 'failed' && s.firstBad);
  if (firstFailure?.firstBad)
    lab.lastFailure = { scenario: firstFailure.id, seed: firstFailure.firstBad.seed };
  else if (scenarios.some((s) => s.id === lab.lastFailure?.scenario)) delete lab.lastFailure;
  lab.failing ??= {};
  for (const { id, verdict, firstBad, shrunk } of scenarios) {
    delete lab.failing[id];
    if (verdict !== 'failed' || firstBad === undefined) continue;
    passed[id] = false;
    const ruleId = (shrunk?.finding ?? firstBad.finding)?.ruleId;
    lab.failing[id] = { seed: firstBad.seed, ...(ruleId === undefined ? {} : { ruleId }) };
  }
}

/** Records scenarios that have run with their usual seeds, even if their test was then stopped. */
export function recordScenarios(
  lab: LabState,
  scenarios: readonly ScenarioResult[],
  code: string,
): void {
  recordFailures(lab, scenarios, code);
  keepMaxima(lab.best.scenarios, earnedById(scenarios));
  for (const { id, verdict } of scenarios)
    if (verdict === 'passed') resultsOf(lab, code).passed[id] = true;
}

interface TestConditions {
  /** The hash of the sources, from before the test began. */
  readonly code: string;
  /** A lucky run of fewer seeds than usual does not count. */
  readonly countsAsScore: boolean;
  /** All scenarios were asked for. */
  readonly isWhole: boolean;
}

/** Records the verdicts of a report, and raises the best scores. */
export function recordReport(state: State, report: Report, test: TestConditions): void {
  const lab = ensureLabState(state, report.lab);
  state.last = report.lab;
  const passed = scenariosIn(report).filter(({ verdict }) => verdict === 'passed');
  const record = test.countsAsScore ? recordScenarios : recordFailures;
  record(lab, [...failuresIn(report), ...passed], test.code);
  if (report.problems.length > 0) resultsOf(lab, test.code).doesNotBuild = true;
  else delete lab.tested?.doesNotBuild;
  if (!test.countsAsScore) return;
  keepMaxima(lab.best.parts, earnedById(report.parts));
  lab.best.lab = Math.max(lab.best.lab, report.earned);
  if (!test.isWhole || scenariosIn(report).some(({ verdict }) => verdict === 'undecided')) return;
  const results = resultsOf(lab, test.code);
  // A blocked part earns nothing, even if its scenarios have passed when they were run alone.
  for (const id of Object.keys(results.passed))
    results.passed[id] &&= passed.some((scenario) => scenario.id === id);
  const points = earnedById(
    report.parts.flatMap(({ id, explain }) => (explain ? { id, ...explain } : [])),
  );
  results.pointsForAnswers = points;
  if (report.explain)
    lab.explain = { ...tallyAnswers(report.explain.questions), code: test.code, points };
}

/** Records the answers to the questions about the sources with the hash `code`. */
export function recordAnswers(
  lab: LabState,
  parts: readonly Pick<PartOutline, 'id' | 'explain'>[],
  explanation: Explanation,
  code: string,
): void {
  const points = earnedById(
    parts
      .filter(({ explain }) => explain)
      .map((part) => ({ id: part.id, earned: pointsForAnswers(part, explanation) })),
  );
  lab.explain = { ...tallyAnswers(explanation.questions), code, points };
  keepMaxima(lab.best.parts, points);
}

/** Adds the progress of another machine to `state`. No score ever decreases. */
export function mergeProgress(state: State, imported: Omit<State, 'version'>): void {
  for (const [slug, theirs] of Object.entries(imported.labs)) {
    const ours = state.labs[slug];
    state.labs[slug] = ours === undefined ? theirs : mergeLabState(ours, theirs);
  }
  if (state.last === undefined && imported.last !== undefined) state.last = imported.last;
  if (state.track === undefined && imported.track !== undefined) state.track = imported.track;
}

function mergeLabState(ours: LabState, theirs: LabState): LabState {
  const [startedAt] = [ours.startedAt, theirs.startedAt].sort();
  const { explain } = (theirs.explain?.right ?? 0) > (ours.explain?.right ?? 0) ? theirs : ours;
  ours.best.lab = Math.max(ours.best.lab, theirs.best.lab);
  keepMaxima(ours.best.parts, theirs.best.parts);
  keepMaxima(ours.best.scenarios, theirs.best.scenarios);
  keepMaxima(ours.hints, theirs.hints);
  return { tested: theirs.tested, wasUp: theirs.wasUp, ...ours, startedAt, explain };
}

const earnedById = (items: readonly { id: string; earned: number }[]) =>
  Object.fromEntries(items.map(({ id, earned }) => [id, earned]));

function keepMaxima(best: Record<string, number>, values: Readonly<Record<string, number>>): void {
  for (const [name, value] of Object.entries(values)) best[name] = Math.max(best[name] ?? 0, value);
}
