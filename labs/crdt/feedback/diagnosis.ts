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

const REUSED_IDS_HINT =
  'under which names and numbers does a new life go on, and what do the others know of these?';

export function diagnose({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  switch (finding.ruleId) {
    case 'sum':
    case 'back':
    case 'lost':
      return diagnoseLastSteps(trace, about.nodes);
    case 'too-early':
      return diagnoseEarlyDelivery(trace, about.nodes as NodeId[], about.keys);
    case 'sets-differ':
      return diagnoseDivergedElement(trace, about.nodes, about.keys[0] as string);
    default:
      return undefined;
  }
}

const hasRestarted = (trace: Trace, node: NodeId | undefined) =>
  trace.some((record) => record.node === node && record.kind === 'restart');

function diagnoseLastSteps(trace: Trace, nodes: readonly NodeId[]): Diagnosis {
  const typeOf = (record: Trace[number] | undefined) =>
    (record?.facts.emitted?.value as { type?: string } | undefined)?.type;
  const last = trace.findLast(({ kind }) => kind === 'emit');
  const steps = trace.filter(
    (record) =>
      nodes.includes(record.node ?? '') &&
      (typeOf(record) === typeOf(last) || record.kind === 'restart'),
  );
  const restarted = nodes.find(
    (node) =>
      steps.findLastIndex(
        (record) => record.node === node && record.facts.emitted?.name === 'did',
      ) > steps.findIndex((record) => record.node === node && record.kind === 'restart') &&
      hasRestarted(steps, node),
  );
  const ownOperationHint =
    last?.facts.emitted?.name === 'did'
      ? 'it is wrong right after an operation of its own: what does that method change?'
      : undefined;
  return {
    title: 'The last steps of these replicas',
    moments: steps.slice(-8).map(eventEntry),
    lookAt:
      ownOperationHint ??
      (restarted && `${restarted} has written since a restart: ${REUSED_IDS_HINT}`),
  };
}

/** Diagnoses a `node` that delivered `operation` before its dependency `missing`. */
function diagnoseEarlyDelivery(
  trace: Trace,
  [node, publisher]: NodeId[],
  [operation = '', missing = '']: readonly string[],
): Diagnosis {
  const own = trace.filter((record) => record.node === node);
  const delivery = own.findLast(
    ({ kind, facts }) => kind === 'deliver' && mentions(facts.wire?.body, operation),
  );
  const wire = delivery?.facts.wire;
  const exchange = exchangesOf(trace, () => true).filter(({ args }) => args === wire?.args);
  const restart = own.findLast(({ kind }) => kind === 'restart');
  const moments = [
    ...exchange.slice(-1).map((record) => exchangeEntry(record)),
    ...(restart ? [eventEntry(restart)] : []),
  ];
  const title = `The message that brought ${operation}`;
  if (mentions(wire?.body, missing))
    return {
      title,
      moments,
      lookAt: `${missing} came in the same message: in which order does the sender list operations, and does the receiver rely on it?`,
    };
  if (restart !== undefined && node !== publisher)
    return {
      title,
      moments,
      lookAt: `${node} has restarted: does the sender go by what an earlier life of it had?`,
    };
  if (hasRestarted(trace, publisher))
    return { title, moments, lookAt: `${publisher} has restarted: ${REUSED_IDS_HINT}` };
  return {
    title,
    moments,
    lookAt: `${missing} was not in it: if it should have been, why did ${wire?.from} leave it out, and if not, what holds ${operation} back?`,
  };
}

function diagnoseDivergedElement(
  trace: Trace,
  nodes: readonly NodeId[],
  element: string,
): Diagnosis {
  const exchanges = exchangesOf(trace, () => true).filter(
    ({ from, to, args, reply }) =>
      (nodes.includes(from) || nodes.includes(to)) && mentions([args, reply?.body], element),
  );
  return {
    title: `The last messages of ${nodes.join(' and ')} that name ${element}`,
    moments: mergeRepeats(exchanges.map((record) => exchangeEntry(record))).slice(-4),
  };
}
