/** The diagnosis of a failed run: the steps that led to a replica's wrong value, with a hint. */
import type { Diagnosis, FailedRun, NodeId } from 'faultlab';
import {
  eventEntry,
  exchangeEntry,
  exchangesOf,
  mentions,
  mergeRepeats,
  type Trace,
} from '../../kit/exchanges.ts';
import { quoteIfNeeded } from '../checks/format.ts';
import { NEW_HISTORY_NOTE } from '../checks/steps.ts';

/** A history with no more steps than this is shown whole. */
const SHORT_HISTORY_STEPS = 14;
const RECENT_STEPS_MAX = 8;

const REUSED_IDS_HINT =
  'under which names and numbers does a new life go on, and what do the others know of these?';

export function diagnose({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  switch (finding.ruleId) {
    case 'sum':
    case 'back':
    case 'lost':
      return diagnoseLastSteps(trace, about.nodes);
    case 'choice':
    case 'owner':
    case 'not-told':
    case 'told-wrongly':
      return stepsDiagnosis(stepsOf(trace, about.nodes));
    case 'too-early':
      return diagnoseEarlyDelivery(trace, about.nodes, about.keys);
    case 'sets-differ':
    case 'sets-stalled':
    case 'element-back':
      return diagnoseDivergedElement(trace, about.nodes, about.keys[0] ?? '');
    default:
      return undefined;
  }
}

/** Any text but a plain word must occur as a whole string, or `""` would match every message. */
const containsText = (value: unknown, text: string) =>
  quoteIfNeeded(text) === text
    ? mentions(value, text)
    : (JSON.stringify(value) ?? '').includes(JSON.stringify(text));

const hasRestarted = (trace: Trace, node: NodeId | undefined) =>
  trace.some((record) => record.node === node && record.kind === 'restart');

const crdtTypeOf = (record: Trace[number] | undefined) =>
  (record?.details.emitted?.value as { type?: string } | undefined)?.type;

/** The current history's steps on the failing CRDT. A long history is filtered to `nodes`. */
function stepsOf(trace: Trace, nodes: readonly NodeId[]): Trace {
  const history = trace.slice(
    trace.findLastIndex(({ details }) => details.words === NEW_HISTORY_NOTE) + 1,
  );
  const type = history.map(crdtTypeOf).findLast((each) => each !== undefined);
  const steps = history.filter(
    (record) =>
      record.kind === 'restart' ||
      (record.kind === 'emit' && (crdtTypeOf(record) ?? type) === type),
  );
  return steps.length <= SHORT_HISTORY_STEPS
    ? steps
    : steps.filter(({ node = '' }) => nodes.includes(node));
}

const stepsDiagnosis = (steps: Trace): Diagnosis => ({
  title: 'The last steps of these replicas',
  moments: (steps.length <= SHORT_HISTORY_STEPS ? steps : steps.slice(-RECENT_STEPS_MAX)).map(
    eventEntry,
  ),
});

function diagnoseLastSteps(trace: Trace, nodes: readonly NodeId[]): Diagnosis {
  const steps = stepsOf(trace, nodes);
  const last = steps.at(-1);
  const restartedNode = nodes.find(
    (node) =>
      steps.findLastIndex(
        (record) => record.node === node && record.details.emitted?.name === 'did',
      ) > steps.findIndex((record) => record.node === node && record.kind === 'restart') &&
      hasRestarted(steps, node),
  );
  const ownOperationHint =
    last?.details.emitted?.name === 'did'
      ? 'it is wrong right after an operation of its own: what does that method change?'
      : undefined;
  return {
    ...stepsDiagnosis(steps),
    hint:
      ownOperationHint ??
      (restartedNode && `${restartedNode} has written since a restart: ${REUSED_IDS_HINT}`),
  };
}

/** Diagnoses a `node` that delivered `operation` before its `dependency`. */
function diagnoseEarlyDelivery(
  trace: Trace,
  [node, publisher]: readonly NodeId[],
  [operation = '', dependency = '']: readonly string[],
): Diagnosis {
  const nodeEvents = trace.filter((record) => record.node === node);
  const delivery = nodeEvents.findLast(
    ({ kind, details }) => kind === 'deliver' && containsText(details.wire?.body, operation),
  );
  const wire = delivery?.details.wire;
  const matchingExchanges = exchangesOf(trace).filter(({ rpc }) => rpc === wire?.rpc);
  const restart = nodeEvents.findLast(({ kind }) => kind === 'restart');
  const timeline = [
    ...matchingExchanges.slice(-1).map((record) => exchangeEntry(record)),
    ...(restart ? [eventEntry(restart)] : []),
  ];
  const title = `The message that brought ${quoteIfNeeded(operation)}`;
  if (containsText(wire?.body, dependency))
    return {
      title,
      moments: timeline,
      hint: `${quoteIfNeeded(dependency)} came in the same message: in which order does the sender list operations, and does the receiver rely on it?`,
    };
  if (restart !== undefined && node !== publisher)
    return {
      title,
      moments: timeline,
      hint: `${node} has restarted: does the sender go by what an earlier life of it had?`,
    };
  if (hasRestarted(trace, publisher))
    return { title, moments: timeline, hint: `${publisher} has restarted: ${REUSED_IDS_HINT}` };
  return {
    title,
    moments: timeline,
    hint: `${quoteIfNeeded(dependency)} was not in it: if it should have been, why did ${wire?.from} leave it out, and if not, what holds ${quoteIfNeeded(operation)} back?`,
  };
}

function diagnoseDivergedElement(
  trace: Trace,
  nodes: readonly NodeId[],
  element: string,
): Diagnosis {
  const exchanges = exchangesOf(trace).filter(
    ({ from, to, args, reply }) =>
      (nodes.includes(from) || nodes.includes(to)) && containsText([args, reply?.body], element),
  );
  return {
    title: `The last messages of ${nodes.join(' and ')} that name ${quoteIfNeeded(element)}`,
    moments: mergeRepeats(exchanges.map((record) => exchangeEntry(record))).slice(-4),
  };
}
