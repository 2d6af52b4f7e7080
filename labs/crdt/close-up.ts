/** The steps up to the one after which a replica was wrong, and the question that this last step raises. */
import type { Diagnosis, FailedRun, NodeId } from 'faultlab';
import {
  exchangesOf,
  mentions,
  type Trace,
  toldEvent,
  toldExchange,
  withoutRepeats,
} from '../kit/exchanges.ts';

const NAMES_AGAIN =
  'under which names and numbers does a new life go on, and what do the others know of these?';

export function closeUp({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  switch (finding.ruleId) {
    case 'sum':
    case 'back':
    case 'lost':
      return lastSteps(trace, about.nodes);
    case 'too-early':
      return tooEarly(trace, about.nodes as NodeId[], about.keys);
    case 'sets-differ':
      return withElement(trace, about.nodes, about.keys[0] as string);
    default:
      return undefined;
  }
}

const hasRestarted = (trace: Trace, node: NodeId | undefined) =>
  trace.some((one) => one.node === node && one.kind === 'restart');

function lastSteps(trace: Trace, nodes: readonly NodeId[]): Diagnosis {
  const typeOf = (one: Trace[number] | undefined) =>
    (one?.facts.emitted?.value as { type?: string } | undefined)?.type;
  const last = trace.findLast(({ kind }) => kind === 'emit');
  const steps = trace.filter(
    (one) =>
      nodes.includes(one.node ?? '') && (typeOf(one) === typeOf(last) || one.kind === 'restart'),
  );
  const reborn = nodes.find(
    (node) =>
      steps.findLastIndex((one) => one.node === node && one.facts.emitted?.name === 'did') >
        steps.findIndex((one) => one.node === node && one.kind === 'restart') &&
      hasRestarted(steps, node),
  );
  const afterOwn =
    last?.facts.emitted?.name === 'did'
      ? 'it is wrong right after an operation of its own: what does that method change?'
      : undefined;
  return {
    title: 'The last steps of these replicas',
    moments: steps.slice(-8).map(toldEvent),
    lookAt: afterOwn ?? (reborn && `${reborn} has written since a restart: ${NAMES_AGAIN}`),
  };
}

/** `node` has delivered `operation` without `missing`. */
function tooEarly(
  trace: Trace,
  [node, publisher]: NodeId[],
  [operation = '', missing = '']: readonly string[],
): Diagnosis {
  const own = trace.filter((one) => one.node === node);
  const bringing = own.findLast(
    ({ kind, facts }) => kind === 'deliver' && mentions(facts.wire?.body, operation),
  );
  const wire = bringing?.facts.wire;
  const exchange = exchangesOf(trace, () => true).filter(({ args }) => args === wire?.args);
  const restart = own.findLast(({ kind }) => kind === 'restart');
  const moments = [
    ...exchange.slice(-1).map((one) => toldExchange(one)),
    ...(restart ? [toldEvent(restart)] : []),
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
    return { title, moments, lookAt: `${publisher} has restarted: ${NAMES_AGAIN}` };
  return {
    title,
    moments,
    lookAt: `${missing} was not in it: if it should have been, why did ${wire?.from} leave it out, and if not, what holds ${operation} back?`,
  };
}

function withElement(trace: Trace, nodes: readonly NodeId[], element: string): Diagnosis {
  const exchanges = exchangesOf(trace, () => true).filter(
    ({ from, to, args, reply }) =>
      (nodes.includes(from) || nodes.includes(to)) && mentions([args, reply?.body], element),
  );
  return {
    title: `The last messages of ${nodes.join(' and ')} that name ${element}`,
    moments: withoutRepeats(exchanges.map((one) => toldExchange(one))).slice(-4),
  };
}
