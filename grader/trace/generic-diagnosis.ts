/**
 * The diagnosis that knows no lab. It ranks the steps of a failed run: the one that failed, the one
 * that led to it, those that mention what the finding is about, and the last changes of its node.
 * It states what happened, and blames nothing.
 */
import type { FailedRun } from './failed-run.ts';
import { isInterruption, type NodeStep } from './steps.ts';

/** In a larger cluster, the last steps of arbitrary nodes explain nothing. */
const SMALL_CLUSTER_NODES = 7;
/** How many of each kind of step are ranked before the next kind gets its turn. */
const STEPS_PER_TURN = 2;
/** Only this many of the last steps are searched, which bounds the cost for a long run. */
const STEPS_MAX = 20_000;
const SUBJECTS_MAX = 2;
const ORIGINS_MAX = 3;

/** The steps that may explain a failure, the most telling first. */
export function rankSteps(run: FailedRun): NodeStep[] {
  const { about } = run;
  const steps = run.steps
    .filter(({ atMs }) => atMs >= about.storyFromMs && atMs <= about.atMs)
    .slice(-STEPS_MAX);
  const mentioningSteps = stepsAboutSubject(run, steps).reverse();
  const ownSteps = steps.filter(({ node }) => about.nodes.includes(node));
  const isSmall = new Set(steps.map(({ node }) => node)).size <= SMALL_CLUSTER_NODES;
  // A wait that has run out ends in no step. Its evidence begins with the node that waited.
  const isLiveness = run.finding.kind === 'liveness';
  const suspectNodes = isLiveness ? about.nodes.slice(0, 1) : about.nodes;
  const isOfSuspect = ({ node }: NodeStep) => suspectNodes.includes(node);
  const actions = steps.filter(hasActed);
  // A step that throws may have done nothing else.
  const throwingStep = run.finding.kind === 'crash' ? steps.findLast(isOfSuspect) : undefined;
  const failingStep =
    throwingStep ??
    actions.findLast((step) => isOfSuspect(step) && step.atMs === about.atMs && !isLiveness) ??
    mentioningSteps.find((step) => isOfSuspect(step) && hasActed(step)) ??
    actions.findLast((step) => isOfSuspect(step) && !isBetweenWrites(step)) ??
    ownSteps.at(-1) ??
    mentioningSteps[0] ??
    actions.findLast((step) => isSmall || step.atMs === about.atMs);
  if (failingStep === undefined) return [];

  // What a node does after a breach of safety cannot have caused it.
  const lastPosition = isLiveness ? Infinity : failingStep.position;
  const nodeSteps = steps.filter(
    ({ node, position }) => node === failingStep.node && position <= lastPosition,
  );
  const crashPosition = nodeSteps.findLastIndex(({ cause }) => cause.kind === 'crash');
  const lastChangesIn = (list: readonly NodeStep[]) => list.filter(hasChangedSomething).reverse();
  const otherNodes = about.nodes.filter((node) => node !== failingStep.node);
  const ranking = takeTurns([
    originsOf(failingStep, steps),
    mentioningSteps.filter(hasChangedSomething),
    lastChangesIn(nodeSteps),
    otherNodes.flatMap((node) => lastChangesIn(ownSteps.filter((s) => s.node === node))[0] ?? []),
    lastChangesIn(nodeSteps.slice(0, crashPosition + 1)),
    mentioningSteps,
  ]);
  const otherActions = nodeSteps.filter((step) => hasActed(step) && !isBetweenWrites(step));
  return [...new Set([failingStep, ...ranking, ...otherActions.reverse()])];
}

function takeTurns(lists: readonly (readonly NodeStep[])[]): NodeStep[] {
  const ranking = new Set<NodeStep>();
  const longest = Math.max(...lists.map(({ length }) => length));
  for (let i = 0; i < longest; i += STEPS_PER_TURN)
    for (const list of lists)
      for (const step of list.slice(i, i + STEPS_PER_TURN)) ranking.add(step);
  return [...ranking];
}

const hasActed = ({ effects }: NodeStep) => effects.length > 0;

const isBetweenWrites = ({ cause, effects }: NodeStep) =>
  cause.kind === 'disk' && effects.every(({ kind }) => kind === 'disk');

/** A step that only sends, or that only goes from one disk operation to the next, changes nothing. */
function hasChangedSomething(step: NodeStep): boolean {
  const { kind, error } = step.cause.details;
  if (isInterruption(step) || (kind === 'call' && hasActed(step)) || error) return true;
  return step.effects.some((effect) => effect.kind !== 'send' && effect.kind !== kind);
}

/** Follows causes backwards, past disk operations, to the steps in which something was decided. */
function originsOf(last: NodeStep, steps: readonly NodeStep[]): NodeStep[] {
  const origins: NodeStep[] = [];
  let step = requestAnsweredBy(last, steps) ?? last.origin;
  while (step !== undefined && origins.length < ORIGINS_MAX) {
    if (!isBetweenWrites(step)) origins.push(step);
    step = requestAnsweredBy(step, steps) ?? step.origin;
  }
  return origins;
}

/** The earlier step that got the request to which this one replies last. */
function requestAnsweredBy(step: NodeStep, steps: readonly NodeStep[]): NodeStep | undefined {
  const reply = step.effects.findLast(({ details }) => details.wire?.kind === 'reply')?.details
    .wire;
  if (reply === undefined) return undefined;
  const request = steps.findLast(
    ({ position, cause: { kind, details } }) =>
      kind === 'deliver' &&
      details.wire?.kind === 'request' &&
      details.wire.rpc === reply.rpc &&
      position <= step.position,
  );
  return request === step ? undefined : request;
}

/**
 * The steps whose message, call or output mentions a key of the finding. If it has none, those
 * values count that the workload has passed in and the evidence names, the rarest first.
 */
function stepsAboutSubject({ finding, about }: FailedRun, steps: readonly NodeStep[]): NodeStep[] {
  const subjects = about.keys.length > 0 ? about.keys : valuesNamedIn(finding.evidence, steps);
  if (subjects.length === 0) return [];
  const payloads = steps.map(payloadOf);
  const matches = subjects
    .map(patternOf)
    .map((pattern) => steps.filter((_, i) => pattern.test(payloads[i] ?? '')))
    .filter(({ length }) => length > 0)
    .sort((a, b) => a.length - b.length);
  return [...new Set(matches.slice(0, SUBJECTS_MAX).flat())].sort(
    (a, b) => a.position - b.position,
  );
}

function valuesNamedIn(evidence: string, steps: readonly NodeStep[]): string[] {
  const nodes = new Set(steps.map(({ node }) => node));
  const values = new Set(steps.flatMap(({ cause }) => stringsIn(cause.details.called?.args)));
  return [...values].filter(
    (value) => value.length < evidence.length && !nodes.has(value) && mentions(evidence, value),
  );
}

function stringsIn(value: unknown): string[] {
  if (typeof value === 'string') return value === '' ? [] : [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : [];
}

/** The JSON of all that a step has received, sent, emitted and returned. */
const payloadOf = ({ cause, effects }: NodeStep): string =>
  JSON.stringify(
    [cause, ...effects].map(({ details: { wire, called, emitted, answered } }) => [
      wire?.kind === 'reply' ? wire.args : undefined,
      wire?.body ?? called?.args ?? emitted?.value ?? answered?.value,
    ]),
  );

/**
 * Whether the JSON of a value contains this whole word: `domi3` does not mention `domi`. The word
 * may be escaped twice, as in a command that is JSON itself. An empty word matches only `""`.
 */
export const mentions = (value: unknown, word: string): boolean =>
  patternOf(word).test(JSON.stringify(value) ?? '');

function patternOf(word: string): RegExp {
  if (word === '') return /(?<!\\)""|\\"\\"/;
  const spellings = new Set([word, escapeAsJson(word), escapeAsJson(escapeAsJson(word))]);
  const pattern = [...spellings].map(RegExp.escape).join('|');
  return new RegExp(`(?<!\\w)(${pattern})${/\w$/.test(word) ? '(?!\\w)' : ''}`);
}

const escapeAsJson = (text: string) => JSON.stringify(text).slice(1, -1);
