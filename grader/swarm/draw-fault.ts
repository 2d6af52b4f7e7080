/** Draws the nodes and the arguments of one fault, within the limits of an envelope. */
import type { FaultKind, FaultLimits } from '../lab/envelope.ts';
import type { NodeId } from '../node.ts';
import { isClient, kindOf } from '../sim/names.ts';
import type { Draw } from '../sim/prng.ts';
import { drawSubset, drawUpTo } from './sampling.ts';
import type { MessageSelector, SwarmFault } from './steps.ts';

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
  readonly draw: Draw;
  readonly limits: FaultLimits[Kind];
  readonly allNodes: readonly NodeId[];
  readonly candidates: readonly NodeId[];
}

/** Without `nodes`, the fault hits one random eligible node. */
type DrawnFault = SwarmFault & { readonly nodes?: readonly NodeId[] };

const GENERATORS: { readonly [Kind in FaultKind]: (context: FaultContext<Kind>) => DrawnFault } = {
  crash({ draw }) {
    if (draw.chance(0.7)) return { fault: 'crash' };
    const boundary = draw.pick(['fsync', 'write', 'send'] as const);
    return { fault: 'crash', at: { boundary, after: draw.int(1, 4) } };
  },
  powerFailure: ({ draw, candidates }) => ({
    fault: 'powerFailure',
    nodes: draw.chance(0.5) ? candidates : drawSubset(draw, candidates),
  }),
  wipe: () => ({ fault: 'wipe' }),
  pause: () => ({ fault: 'pause' }),
  partition: ({ draw, allNodes, candidates }) => ({
    fault: 'partition',
    ...(draw.chance(0.4) ? { nodes: drawSubset(draw, candidates, 0.4) } : {}),
    others: drawOtherSide(draw, allNodes),
  }),
  oneWayCut: ({ draw, allNodes }) => ({
    fault: 'oneWayCut',
    others: drawOtherSide(draw, allNodes),
    direction: draw.pick(['inbound', 'outbound'] as const),
  }),
  loss: ({ draw }) => ({ fault: 'loss', messages: drawSelector(draw, [0.05, 0.3, 0.7]) }),
  duplication: ({ draw, limits }) => ({
    fault: 'duplication',
    messages: drawSelector(draw, [0.2, 1]),
    delayMs: Math.max(1, drawUpTo(draw, limits.maxMs)),
  }),
  delay: ({ draw, limits }) => ({
    fault: 'delay',
    messages: drawSelector(draw, [0.1, 0.5, 1]),
    delayMs: Math.max(Math.min(20, limits.maxMs), drawUpTo(draw, limits.maxMs)),
  }),
  slowDisk: ({ draw, limits }) => ({
    fault: 'slowDisk',
    fsyncMs: Math.max(Math.min(5, limits.maxMs), drawUpTo(draw, limits.maxMs)),
  }),
  fullDisk: () => ({ fault: 'fullDisk' }),
  failedFsync: () => ({ fault: 'failedFsync' }),
  slowCpu: ({ draw, limits: { minSpeed } }) => ({
    fault: 'slowCpu',
    speed: draw.pick([minSpeed, Math.sqrt(minSpeed)]),
  }),
  clockDrift: ({ draw, limits: { minRate, maxRate } }) => ({
    fault: 'clockDrift',
    rate: draw.pick([minRate, (minRate + 1) / 2, (maxRate + 1) / 2, maxRate]),
  }),
  clockJump: ({ draw, limits }) => ({
    fault: 'clockJump',
    jumpMs: draw.pick([-1, 1]) * Math.max(1, drawUpTo(draw, limits.maxMs)),
  }),
};

export function drawFault<Kind extends FaultKind>(
  draw: Draw,
  faults: Partial<FaultLimits>,
  kind: Kind,
  allNodes: readonly NodeId[],
): SwarmFault & { readonly nodes: readonly NodeId[] } {
  const candidates = eligibleNodes(faults, kind, allNodes);
  const limits = faults[kind] as FaultLimits[Kind];
  const fault = GENERATORS[kind]({ draw, limits, allNodes, candidates });
  return { ...fault, nodes: fault.nodes ?? [draw.pick(candidates)] };
}

/** The far side of a cut: everybody, the nodes of one kind, or any subset. */
function drawOtherSide(draw: Draw, allNodes: readonly NodeId[]): readonly NodeId[] {
  if (draw.chance(0.5)) return allNodes;
  const kind = kindOf(draw.pick(allNodes));
  const nodesOfKind = allNodes.filter((node) => kindOf(node) === kind);
  return nodesOfKind.length < allNodes.length && draw.chance(0.5)
    ? nodesOfKind
    : drawSubset(draw, allNodes, 0.6);
}

/** A share of all messages, or all messages of one type or node, or the first few of those. */
function drawSelector(draw: Draw, chances: readonly number[]): MessageSelector {
  if (draw.chance(0.4)) return { type: 'any', side: 'any', chance: draw.pick(chances) };
  const type = draw.chance(0.8) ? 'some' : 'any';
  const side = draw.pick(type === 'any' ? SIDES.slice(0, 2) : SIDES);
  return { type, side, chance: 1, ...(draw.chance(0.3) ? { count: draw.int(1, 3) } : {}) };
}

const SIDES = ['from', 'to', 'any'] as const;
