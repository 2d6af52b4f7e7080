/** Draws the nodes and the arguments of one fault, within the limits of an envelope. */
import type { FaultKind, FaultLimits } from '../lab/envelope.ts';
import type { NodeId } from '../node.ts';
import { isClient, kindOf } from '../sim/names.ts';
import type { Rng } from '../sim/prng.ts';
import { drawSubset, drawUpTo } from './sampling.ts';
import type { MessageFilter, SwarmFault } from './steps.ts';

const NETWORK_FAULTS: readonly FaultKind[] = [
  'partition',
  'oneWayCut',
  'loss',
  'duplication',
  'delay',
];

/** Filters `nodes` to those that this kind of fault may target under the envelope. */
export function eligibleNodes(
  faults: Partial<FaultLimits>,
  kind: FaultKind,
  nodes: readonly NodeId[],
): NodeId[] {
  const limits = faults[kind];
  const kinds = limits !== undefined && 'nodeKinds' in limits ? limits.nodeKinds : undefined;
  if (kinds !== undefined) return nodes.filter((node) => kinds.includes(kindOf(node)));
  return nodes.filter((node) => NETWORK_FAULTS.includes(kind) || !isClient(node));
}

interface FaultContext<Kind extends FaultKind> {
  readonly rng: Rng;
  readonly limits: FaultLimits[Kind];
  readonly allNodes: readonly NodeId[];
  readonly candidates: readonly NodeId[];
}

/** Without `nodes`, the fault hits one random eligible node. */
type DrawnFault = SwarmFault & { readonly nodes?: readonly NodeId[] };

const GENERATORS: { readonly [Kind in FaultKind]: (context: FaultContext<Kind>) => DrawnFault } = {
  crash({ rng }) {
    if (rng.chance(0.7)) return { fault: 'crash' };
    const boundary = rng.pick(['fsync', 'write', 'send'] as const);
    return { fault: 'crash', at: { boundary, after: rng.int(1, 4) } };
  },
  powerFailure: ({ rng, candidates }) => ({
    fault: 'powerFailure',
    nodes: rng.chance(0.5) ? candidates : drawSubset(rng, candidates),
  }),
  wipe: () => ({ fault: 'wipe' }),
  pause: () => ({ fault: 'pause' }),
  partition: ({ rng, allNodes, candidates }) => ({
    fault: 'partition',
    ...(rng.chance(0.4) ? { nodes: drawSubset(rng, candidates, 0.4) } : {}),
    others: drawOtherSide(rng, allNodes),
  }),
  oneWayCut: ({ rng, allNodes }) => ({
    fault: 'oneWayCut',
    others: drawOtherSide(rng, allNodes),
    direction: rng.pick(['inbound', 'outbound'] as const),
  }),
  loss: ({ rng }) => ({ fault: 'loss', messages: drawMessageFilter(rng, [0.05, 0.3, 0.7]) }),
  duplication: ({ rng, limits }) => ({
    fault: 'duplication',
    messages: drawMessageFilter(rng, [0.2, 1]),
    delayMs: Math.max(1, drawUpTo(rng, limits.maxMs)),
  }),
  delay: ({ rng, limits }) => ({
    fault: 'delay',
    messages: drawMessageFilter(rng, [0.1, 0.5, 1]),
    delayMs: Math.max(Math.min(20, limits.maxMs), drawUpTo(rng, limits.maxMs)),
  }),
  slowDisk: ({ rng, limits }) => ({
    fault: 'slowDisk',
    fsyncMs: Math.max(Math.min(5, limits.maxMs), drawUpTo(rng, limits.maxMs)),
  }),
  fullDisk: () => ({ fault: 'fullDisk' }),
  failedFsync: () => ({ fault: 'failedFsync' }),
  slowCpu: ({ rng, limits: { minSpeed } }) => ({
    fault: 'slowCpu',
    speed: rng.pick([minSpeed, Math.sqrt(minSpeed)]),
  }),
  clockDrift: ({ rng, limits: { minRate, maxRate } }) => ({
    fault: 'clockDrift',
    rate: rng.pick([minRate, (minRate + 1) / 2, (maxRate + 1) / 2, maxRate]),
  }),
  clockJump: ({ rng, limits }) => ({
    fault: 'clockJump',
    jumpMs: rng.pick([-1, 1]) * Math.max(1, drawUpTo(rng, limits.maxMs)),
  }),
};

export function drawFault<Kind extends FaultKind>(
  rng: Rng,
  faults: Partial<FaultLimits>,
  kind: Kind,
  allNodes: readonly NodeId[],
): SwarmFault & { readonly nodes: readonly NodeId[] } {
  const candidates = eligibleNodes(faults, kind, allNodes);
  const limits = faults[kind] as FaultLimits[Kind];
  const fault = GENERATORS[kind]({ rng, limits, allNodes, candidates });
  return { ...fault, nodes: fault.nodes ?? [rng.pick(candidates)] };
}

/** The far side of a cut: everybody, the nodes of one kind, or any subset. */
function drawOtherSide(rng: Rng, allNodes: readonly NodeId[]): readonly NodeId[] {
  if (rng.chance(0.5)) return allNodes;
  const kind = kindOf(rng.pick(allNodes));
  const nodesOfKind = allNodes.filter((node) => kindOf(node) === kind);
  return nodesOfKind.length < allNodes.length && rng.chance(0.5)
    ? nodesOfKind
    : drawSubset(rng, allNodes, 0.6);
}

/** A share of all messages, or all messages of one type or node, or the first few of those. */
function drawMessageFilter(rng: Rng, chances: readonly number[]): MessageFilter {
  if (rng.chance(0.4)) return { type: 'any', side: 'any', chance: rng.pick(chances) };
  const type = rng.chance(0.8) ? 'some' : 'any';
  const side = rng.pick(type === 'any' ? SIDES.slice(0, 2) : SIDES);
  return { type, side, chance: 1, ...(rng.chance(0.3) ? { count: rng.int(1, 3) } : {}) };
}

const SIDES = ['from', 'to', 'any'] as const;
