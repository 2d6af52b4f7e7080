/** What-if questions, which the grader answers by rerunning the same seed with one change. */
import type { QuestionGenerator, RunEvent, RunRecord, WhatIfChange } from '../lab/question.ts';
import { seconds } from '../results/text.ts';
import { causalChainOf } from './code-questions.ts';
import { citeEvent, describeEvent, formatBody, formatList } from './format.ts';
import { question } from './question.ts';

/** An event that can be recognized in another run: the n-th with the same kind, node and text. */
export interface EventMatcher {
  readonly event: RunEvent;
  /** Finds the corresponding event in another run, or undefined if it does not happen there. */
  find(run: RunRecord): RunEvent | undefined;
}

/** Identifies an event so that it can be found again in a what-if rerun. */
export function eventMatcherFor(run: RunRecord, event: RunEvent): EventMatcher {
  const isSame = ({ kind, node, text }: RunEvent) =>
    kind === event.kind && node === event.node && text === event.text;
  const occurrenceIndex = run.events.filter((e) => e.number < event.number && isSame(e)).length;
  return { event, find: (rerun) => rerun.events.filter(isSame)[occurrenceIndex] };
}

export interface WhatIfOptions {
  /** Selects the outputs or results to ask about. @default all outputs */
  readonly pick?: (event: RunEvent, run: RunRecord) => boolean;
  /** Selects the messages that may be dropped. @default all */
  readonly messages?: (send: RunEvent, run: RunRecord) => boolean;
}

const TARGET_EVENTS_MAX = 6;
const DROP_CANDIDATES_MAX = 10;
/** An event that moves by less than this counts as unchanged. */
const UNCHANGED_WITHIN_MS = 3;

/**
 * Asks when an output would have occurred if one earlier message had been lost. The wrong options
 * are the outcomes of losing other messages.
 */
export function whatIfLost(options: WhatIfOptions = {}): QuestionGenerator {
  const { pick = (e) => e.kind === 'emit', messages = () => true } = options;
  return question('lost', async (run) => {
    const targetEvents = run.rng('lost').shuffle(run.events.filter((event) => pick(event, run)));
    for (const targetEvent of targetEvents.slice(0, TARGET_EVENTS_MAX)) {
      const target = eventMatcherFor(run, targetEvent);
      const sends = sendsBefore(run, targetEvent).filter(
        (send) => run.arrival(send) !== undefined && messages(send, run),
      );
      const outcomes: Outcome[] = [];
      for (const send of sends.slice(-DROP_CANDIDATES_MAX)) {
        const rerun = await run.rerun({ drop: [send.details.message ?? 0] });
        const counterpart = target.find(rerun);
        const root = counterpart && causalChainOf(rerun, counterpart)[0];
        outcomes.push({
          send,
          counterpart,
          root,
          text: describeOutcome(targetEvent, counterpart, root),
        });
      }
      const [chosenOutcome] = outcomes.filter(
        ({ text }) => text !== describeUnchanged(targetEvent),
      );
      if (chosenOutcome === undefined) continue;
      // A wrong option that is nearly correct would be unfair.
      const distinctOutcomes = [chosenOutcome];
      for (const outcome of outcomes)
        if (
          distinctOutcomes.every(({ counterpart }) =>
            areDistinguishable(counterpart, outcome.counterpart),
          )
        )
          distinctOutcomes.push(outcome);
      const outcomeTexts = distinctOutcomes.map(({ text }) => text);
      const wrongOptions = [describeUnchanged(targetEvent), ...outcomeTexts, NEVER_OCCURS_TEXT];
      const afterTimeout = { atMs: targetEvent.atMs + ASSUMED_TIMEOUT_MS };
      if (
        distinctOutcomes.every(({ counterpart }) => areDistinguishable(counterpart, afterTimeout))
      )
        wrongOptions.push(describeTimeout(afterTimeout, chosenOutcome.send));
      return {
        text: `${citeEvent(chosenOutcome.send)}: ${formatBody(chosenOutcome.send)}. If the network had lost it, when would "${describeEvent(targetEvent)}" have come?`,
        fact: `Run again without #${chosenOutcome.send.number}: ${chosenOutcome.text}.`,
        about: [chosenOutcome.send, targetEvent],
        answer: {
          choice: chosenOutcome.text,
          wrong: wrongOptions,
          spare: withOtherTimeouts(chosenOutcome),
        },
      };
    }
    return undefined;
  });
}

/** What becomes of an event when the message of `send` is lost. */
interface Outcome {
  readonly send: RunEvent;
  readonly counterpart: RunEvent | undefined;
  /** What sets the counterpart off. */
  readonly root: RunEvent | undefined;
  readonly text: string;
}

const TIMEOUT_FACTORS = [1 / 8, 1 / 4, 1 / 2, 2, 3, 4];

/** An outcome that follows a timeout, as it would be if the program waited for another time. */
function withOtherTimeouts({ send, counterpart, root }: Outcome): string[] {
  if (counterpart === undefined || root?.kind !== 'timeout') return [];
  return TIMEOUT_FACTORS.map((factor) => (factor - 1) * (root.atMs - send.atMs))
    .filter((shiftMs) => Math.abs(shiftMs) > OUTCOME_GAP_MS)
    .map((shiftMs) => describeDelayed(counterpart, root, shiftMs));
}

type Moment = Pick<RunEvent, 'atMs'>;

/** Whether two outcomes are far enough apart to be distinguished by reasoning. */
const areDistinguishable = (a: Moment | undefined, b: Moment | undefined) =>
  a === undefined || b === undefined || Math.abs(a.atMs - b.atMs) > OUTCOME_GAP_MS;
const OUTCOME_GAP_MS = 20;

/** All sends that happened before an event. */
function sendsBefore(run: RunRecord, targetEvent: RunEvent): RunEvent[] {
  return run.all('send').filter((send) => run.order(send, targetEvent) === 'before');
}

const NEVER_OCCURS_TEXT = 'not at all in this run';
const describeUnchanged = (targetEvent: RunEvent) =>
  `as it did, at ${seconds(targetEvent.atMs)}: the other messages were enough`;
const ASSUMED_TIMEOUT_MS = 1000;
const describeTimeout = ({ atMs }: Moment, { details: { wire } }: RunEvent) =>
  `at ${seconds(atMs)}, set off by this: ${wire?.method} to ${wire?.kind === 'reply' ? wire.from : wire?.to} times out`;

function describeOutcome(
  targetEvent: RunEvent,
  counterpart: RunEvent | undefined,
  root: RunEvent | undefined,
): string {
  if (counterpart === undefined || root === undefined) return NEVER_OCCURS_TEXT;
  if (Math.abs(counterpart.atMs - targetEvent.atMs) < UNCHANGED_WITHIN_MS)
    return describeUnchanged(targetEvent);
  return describeDelayed(counterpart, root, 0);
}

const describeDelayed = ({ atMs }: Moment, root: RunEvent, shiftMs: number) =>
  `at ${seconds(atMs + shiftMs)}, set off by this: ${describeEvent(root)} at ${seconds(root.atMs + shiftMs)}`;

export interface LostRpcOptions {
  readonly id: string;
  /** Which message of the RPC is lost: the request, so that nothing happens, or the reply. */
  readonly messageToDrop: 'request' | 'reply';
  /** Selects the `return` events to ask about. */
  readonly pick: (returnEvent: RunEvent, run: RunRecord) => boolean;
  /** Plausible wrong answers, formatted as `formatResult` would. */
  readonly distractors: readonly string[];
  /** Formats the result of a call. @default the value as JSON */
  readonly formatResult?: (value: unknown) => string;
}

/** Asks what a call would have resolved to if its request or its reply had been lost. */
export function whatResultIfLost(options: LostRpcOptions): QuestionGenerator {
  const {
    id,
    messageToDrop,
    pick,
    distractors,
    formatResult = (value) => String(JSON.stringify(value)),
  } = options;
  return question(id, async (run) => {
    const returnEvents = run.rng(id).shuffle(run.all('return').filter((event) => pick(event, run)));
    for (const returnEvent of returnEvents.slice(0, TARGET_EVENTS_MAX)) {
      const call = callOf(run, returnEvent);
      const [request, reply] = messagesOf(run, call, returnEvent);
      const droppedSend = messageToDrop === 'request' ? request : reply;
      if (call === undefined || droppedSend === undefined) continue;
      const rerun = await run.rerun({ drop: [droppedSend.details.message ?? 0] });
      const counterpart = rerun
        .all('return', returnEvent.node)
        .find(({ details }) => details.call === returnEvent.details.call);
      const describeResult = (event: RunEvent | undefined) =>
        event === undefined
          ? 'nothing, for as long as this run lasts'
          : formatResult(event.details.answered?.value);
      return {
        text: `${citeEvent(call)}; it resolves to ${describeResult(returnEvent)} at ${seconds(returnEvent.atMs)}. What would it resolve to if this message were lost: ${citeEvent(droppedSend)}?`,
        fact: `Run again without #${droppedSend.number}: it resolves to ${describeResult(counterpart)}${counterpart === undefined ? '' : ` at ${seconds(counterpart.atMs)}`}.`,
        about: [call, returnEvent],
        answer: {
          choice: describeResult(counterpart),
          wrong: [describeResult(returnEvent), describeResult(undefined), ...distractors],
        },
      };
    }
    return undefined;
  });
}

/** Returns the `call` event that belongs to a `return` event. */
export function callOf<C>(run: RunRecord<C>, returnEvent: RunEvent): RunEvent<C> | undefined {
  return run
    .all('call', returnEvent.node)
    .findLast(
      (event) =>
        event.details.call === returnEvent.details.call && event.number < returnEvent.number,
    );
}

/** The request and the reply of a call that took exactly one RPC; otherwise an empty list. */
function messagesOf(run: RunRecord, call: RunEvent | undefined, returnEvent: RunEvent): RunEvent[] {
  if (call === undefined) return [];
  const sendsDuringCall = run
    .all('send')
    .filter((e) => e.number > call.number && e.number < returnEvent.number);
  const cause = run.causeOf(returnEvent);
  const reply = cause?.kind === 'deliver' ? run.sendOf(cause.details.message ?? -1) : undefined;
  const callerSends = sendsDuringCall.filter((e) => e.node === returnEvent.node);
  const requests = callerSends.filter((e) => e.details.method === reply?.details.method);
  const [request] = requests;
  if (request === undefined || requests.length !== 1 || reply === undefined) return [];
  const arrival = run.arrival(request);
  const isAnswered = arrival && run.order(arrival, reply) === 'before';
  return isAnswered && run.causeOf(request) === call ? [request, reply] : [];
}

/**
 * Asks which nodes were indispensable for an output. Each other node in turn is crashed `leadMs`
 * before the output's causal chain begins.
 */
export function whatIfCrashed(
  options: WhatIfOptions & { readonly leadMs?: number } = {},
): QuestionGenerator {
  const { pick = (e) => e.kind === 'emit', leadMs = 2 } = options;
  return question('crashed', async (run) => {
    const targetEvents = run.rng('crashed').shuffle(run.events.filter((event) => pick(event, run)));
    for (const targetEvent of targetEvents.slice(0, TARGET_EVENTS_MAX)) {
      const target = eventMatcherFor(run, targetEvent);
      const chainStart = causalChainOf(run, targetEvent)[0] as RunEvent;
      const atMs = Math.max(0, chainStart.atMs - leadMs);
      const otherNodes = run.nodes.filter((node) => node !== targetEvent.node);
      const requiredNodes: string[] = [];
      for (const node of otherNodes) {
        const rerun = await run.rerun({
          before: (cluster) => cluster.after(atMs, () => cluster.crash(node)),
        });
        if (target.find(rerun) === undefined) requiredNodes.push(node);
      }
      if (requiredNodes.length === 0 || requiredNodes.length === otherNodes.length) continue;
      const describeNodes = (nodes: readonly string[]) =>
        nodes.length === 0 ? 'none of them: the others were enough' : formatList(nodes);
      const wrongOptions = [
        ...otherNodes.map((node) => [node]),
        otherNodes,
        [],
        [...requiredNodes].slice(1),
      ]
        .map(describeNodes)
        .filter((text) => text !== describeNodes(requiredNodes));
      return {
        text: `Suppose that one more node had crashed at ${seconds(atMs)} and stayed down. With which one down would "${describeEvent(targetEvent)}" (${seconds(targetEvent.atMs)}) never have come?`,
        fact: `Run again with each of them down: only without ${describeNodes(requiredNodes)} does it never come.`,
        about: [chainStart, targetEvent],
        answer: { choice: describeNodes(requiredNodes), wrong: wrongOptions },
      };
    }
    return undefined;
  });
}

/** A measurement whose value after a what-if change the student must predict. */
export interface PredictedMetric {
  readonly id: string;
  /** Measures a run. It must return corresponding values in the same order for every run. */
  readonly measure: (run: RunRecord) => readonly Measurement[];
  /** States the measured value: "1.204 s passed from … to …". */
  readonly describeBaseline: (value: number, about: readonly RunEvent[]) => string;
  readonly change: WhatIfChange;
  /** The question: "How many ms would it be if every message took three times as long?" */
  readonly prompt: string;
  readonly unit: string;
  /** The relative error that is still accepted. @default 0.15 */
  readonly relativeTolerance?: number;
  /**
   * Whether `explanation` explains the change from `before` to `after`. The first value for which
   * this holds is asked about.
   * @default the value changes by more than the tolerance
   */
  readonly isExpectedChange?: (before: number, after: number) => boolean;
  /** The explanation that is shown with the correct answer. */
  readonly explanation: string;
}

/** One measured value, with the events that it was measured from. */
export interface Measurement {
  readonly value: number;
  readonly about: readonly RunEvent[];
}

/**
 * A predicate for `isExpectedChange`: the value grows by over 30 %, but at most by `factor`. It
 * suits a duration of which only a part is slowed down by that factor.
 */
export const growsUpTo = (factor: number) => (before: number, after: number) =>
  after > 1.3 * before && after <= factor * before;

/** Asks the student to predict a measurement after a what-if change. */
export function predictMetric(metric: PredictedMetric): QuestionGenerator {
  const { id, relativeTolerance = 0.15 } = metric;
  const toleranceOf = (value: number) =>
    Math.max(value < 10 ? 0 : 1, Math.round(value * relativeTolerance));
  const changesNoticeably = (before: number, after: number) =>
    Math.abs(after - before) > toleranceOf(after);
  const { isExpectedChange = changesNoticeably, explanation, unit } = metric;
  return question(id, async (run) => {
    const rerunMeasurements = metric.measure(await run.rerun(metric.change));
    const pairs = metric.measure(run).flatMap(({ value, about }, i) => {
      const counterpart = rerunMeasurements[i];
      if (counterpart === undefined) return [];
      return [{ about, before: Math.round(value), after: Math.round(counterpart.value) }];
    });
    const [pair] = run.sample(pairs.filter(({ before, after }) => isExpectedChange(before, after)));
    if (pair === undefined) return undefined;
    const { before, after, about } = pair;
    return {
      text: `${metric.describeBaseline(before, about)} ${metric.prompt}`,
      fact: `Run again: ${after} ${unit}, instead of ${before}. ${explanation}`,
      about,
      answer: { number: after, tolerance: toleranceOf(after), unit },
    };
  });
}
