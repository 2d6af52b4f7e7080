/**
 * Defines every fault that a scenario can inject: its arguments, its effect and its description in
 * the trace. `cluster.crash(n)` and the plan step `{ do: 'crash', node: n }` share one definition.
 *
 * Unknown, missing or invalid arguments are rejected, because a fault that silently did nothing
 * would let a wrong program pass.
 */
import type { NodeId } from '../node.ts';
import {
  DISABLED_NOISE_LABELS,
  type LinkMessageId,
  type NetworkProfile,
  type Noise,
  type SimNetwork,
} from '../sim/network.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { TraceEvent } from '../trace/event.ts';
import { describeGroup, type NodeGroup } from '../trace/format.ts';
import {
  argumentProblemOf,
  type InferArguments,
  listOf,
  node,
  nodes,
  number,
  objectOf,
  oneOf,
  optional,
  partialOf,
  type Schemas,
  schema,
  string,
} from './arguments.ts';
import { describeProfile, formatMessageCount } from './format.ts';
import type { SimProcess } from './process.ts';
import type { RunRecorder } from './recorder.ts';

/** The parts of a cluster that faults act on. */
export interface FaultTarget {
  readonly processes: readonly SimProcess[];
  /** @throws {Error} when there is no such node */
  readonly process: (node: NodeId) => SimProcess;
  /** Like `process`, but boots the cluster first if that has not happened yet. */
  readonly bootedProcess: (node: NodeId) => SimProcess;
  readonly network: SimNetwork;
  readonly recorder: RunRecorder;
  readonly simulation: Simulation;
  /** Delivers the next `messages` messages one at a time. */
  readonly reorder: (messages: number, picks: readonly number[]) => void;
}

/** The target of a fault, and a function that records the fault in the trace. */
interface FaultContext extends FaultTarget {
  readonly recordFault: (
    text: string,
    details?: Partial<Pick<TraceEvent, 'cuts' | 'clock'>>,
  ) => void;
}

interface Fault<K extends Schemas> {
  readonly schemas: K;
  readonly inject: (target: FaultContext, args: InferArguments<K>) => void;
}

const fault = <K extends Schemas>(schemas: K, inject: Fault<K>['inject']): Fault<K> => ({
  schemas,
  inject,
});

const ms = number(0);
const probability = number(0, 1);
const anyNumber = number(Number.NEGATIVE_INFINITY);
const boundary = oneOf('fsync', 'write', 'send');
const crashMode = oneOf('seeded', 'lose', 'keep', 'torn');

const networkProfile = partialOf<NetworkProfile>({
  minMs: ms,
  typicalMs: ms,
  tailChance: probability,
  tailMs: ms,
  dropChance: probability,
  duplicateChance: probability,
});

const FAULTS = {
  crash: fault({ node, unsynced: optional(crashMode) }, ({ bootedProcess }, args) =>
    bootedProcess(args.node).crash(args.unsynced),
  ),
  restart: fault({ node }, ({ bootedProcess }, args) => bootedProcess(args.node).boot()),
  crashAt: fault(
    { node, boundary, after: number(1), method: optional(string) },
    ({ process, recordFault }, args) => {
      const { after: remaining, method } = args;
      process(args.node).crashPoint = { boundary: args.boundary, remaining, method };
      recordFault(`${args.node} will crash at its ${args.boundary} number ${remaining} from now`);
    },
  ),
  onCrash: fault({ node, unsynced: crashMode }, ({ process }, args) => {
    process(args.node).crashMode = args.unsynced;
  }),
  /** Replaces the disk with an empty one, as when a machine is replaced. */
  wipe: fault({ node }, ({ bootedProcess, recorder, recordFault }, args) => {
    bootedProcess(args.node).wipe();
    recorder.countFault('wipe');
    recordFault(`${args.node} gets an empty disk`);
  }),
  pause: fault({ node }, ({ bootedProcess, recorder }, args) => {
    recorder.countFault('pause');
    bootedProcess(args.node).pause();
  }),
  resume: fault({ node }, ({ process }, args) => process(args.node).resume()),

  partition: fault({ groups: listOf(listOf(node)) }, (target, { groups }) => {
    const { processes, network } = target;
    const groupOf = new Map<NodeId, number>();
    groups.forEach((group, g) => {
      for (const member of group) groupOf.set(target.process(member).id, g);
    });
    for (const a of processes)
      for (const b of processes) {
        const areInSameGroup = groupOf.has(a.id) && groupOf.get(a.id) === groupOf.get(b.id);
        network.setCut(a.index, b.index, !areInSameGroup && a !== b);
      }
    target.recorder.countFault('partition');
    const groupsText = groups.map((group) => `{${group.join(',')}}`).join(' | ');
    recordLinkChange(
      target,
      `partition ${groupsText === '' ? 'of every node from all others' : groupsText}`,
    );
  }),
  isolate: fault({ node }, (target, args) => {
    const { index } = target.process(args.node);
    for (const other of target.processes) {
      if (other.index === index) continue;
      target.network.setCut(index, other.index, true);
      target.network.setCut(other.index, index, true);
    }
    target.recorder.countFault('isolate');
    recordLinkChange(target, `isolate ${args.node}`);
  }),
  cut: fault({ from: nodes, to: nodes }, (target, { from, to }) => {
    setCut(target, [from, to], true);
    target.recorder.countFault('cut');
    recordLinkChange(target, `cut ${describeGroup(from)} → ${describeGroup(to)}`);
  }),
  mend: fault({ from: nodes, to: nodes }, (target, { from, to }) => {
    setCut(target, [from, to], false);
    recordLinkChange(target, `mend ${describeGroup(from)} → ${describeGroup(to)}`);
  }),
  heal: fault({}, (target) => {
    target.network.healAll();
    recordLinkChange(target, 'heal the network');
  }),
  network: fault(
    { profile: networkProfile, link: optional(objectOf({ from: node, to: node })) },
    ({ process, network, recordFault }, { profile, link }) => {
      const indexes = link && { from: process(link.from).index, to: process(link.to).index };
      network.updateProfile(profile, indexes);
      const linkText = link ? `${link.from} → ${link.to}` : 'all links';
      recordFault(`${linkText}: ${describeProfile(profile)}`);
    },
  ),
  reorder: fault(
    { messages: number(1), picks: optional(listOf(number(0))) },
    ({ reorder, recordFault }, { messages, picks = [] }) => {
      reorder(messages, picks);
      const order = picks.some((pick) => pick > 0) ? `: ${picks.join(' ')}, then` : ',';
      recordFault(`${messages} messages arrive one at a time${order} the oldest first`);
    },
  ),

  disk: fault(
    { node, profile: partialOf({ writeMs: ms, fsyncMs: ms }) },
    ({ process, recordFault }, args) => {
      const { diskQueue } = process(args.node);
      diskQueue.profile = { ...diskQueue.profile, ...args.profile };
      recordFault(`disk of ${args.node}: ${describeProfile(args.profile)}`);
    },
  ),
  failNextFsync: fault({ node, after: optional(number(1)) }, (target, { node, after = 1 }) => {
    const { disk } = target.process(node);
    disk.failingFsyncs = [...disk.failingFsyncs, after];
    const which = after === 1 ? 'the next fsync' : `fsync number ${after} from now`;
    target.recordFault(`${which} of ${node} will fail`);
  }),
  failFsyncs: fault({ node, forMs: ms }, ({ process, recorder, recordFault, simulation }, args) => {
    const { disk } = process(args.node);
    const window = Symbol();
    disk.fsyncFailureWindows.add(window);
    recordFault(`the fsyncs of ${args.node} fail for ${args.forMs} ms`);
    simulation.schedule(args.forMs * 1000, () => {
      if (disk.fsyncFailureWindows.delete(window)) recorder.noteDisturbance();
    });
  }),
  limitDisk: fault({ node, sizeBytes: number(0) }, ({ process, recordFault }, args) => {
    process(args.node).disk.limitBytes = args.sizeBytes;
    const limit = Number.isFinite(args.sizeBytes)
      ? `holds at most ${args.sizeBytes} B`
      : 'has room again';
    recordFault(`the disk of ${args.node} ${limit}`);
  }),
  flipBit: fault(
    { node, atByte: number(0), bit: number(0, 7) },
    ({ process, recorder, recordFault }, args) => {
      const bitLocation = process(args.node).disk.flipBit(args.atByte, args.bit);
      if (bitLocation === undefined) return;
      recorder.countFault('rot');
      recordFault(`${bitLocation} on ${args.node} rots`);
    },
  ),

  jumpClock: fault({ node, ms: anyNumber }, ({ process, recorder, recordFault }, args) => {
    process(args.node).clock.jump(args.ms);
    recorder.countFault('clock');
    const jumpMs = Number(args.ms.toFixed(3));
    recordFault(`the wall clock of ${args.node} jumps by ${jumpMs} ms`, {
      clock: { node: args.node, jumpMs: args.ms },
    });
  }),
  clockRate: fault({ node, rate: number(0.01, 100) }, (target, { node, rate }) => {
    const { recorder, recordFault } = target;
    const { clock, timeline } = target.process(node);
    clock.setRate(rate, timeline.nowUs);
    recorder.countFault('clock');
    const speed = rate === 1 ? 'normal' : `${rate} ×`;
    recordFault(`the clocks of ${node} run at ${speed} speed`, { clock: { node, rate } });
  }),
  cpu: fault(
    { node, workers: optional(number(1)), speed: optional(number(0.001, 100)) },
    (target, { node, workers, speed }) => {
      const { recordFault, simulation } = target;
      target.process(node).cpu.resize({
        ...(workers === undefined ? {} : { workers }),
        ...(speed === undefined ? {} : { speed }),
      });
      if (workers !== undefined && simulation.nowUs > 0)
        recordFault(`${node} now has ${workers} CPU${workers === 1 ? '' : 's'}`);
      if (speed !== undefined) recordFault(`the CPU of ${node} runs at ${speed} × speed`);
    },
  ),

  /** Keeps a node down at the start. `restart` lets it join. */
  absent: fault({ node }, ({ process, recordFault }, args) => {
    const absentProcess = process(args.node);
    if (absentProcess.incarnation > 0)
      throw new Error(`absent: ${absentProcess.id} has been there; say so before time passes`);
    absentProcess.isAbsent = true;
    recordFault(`${absentProcess.id} is not there yet`);
  }),
  /** Used by shrinking: the node never boots, as the failure of this rule does not need it. */
  off: fault({ node, ruleId: optional(string) }, ({ process, recorder }, args) => {
    process(args.node).isDisabled = true;
    recorder.recordDisabled(`${args.node} stays off`);
  }),
  /** Used by shrinking: disables one kind of network noise, except for the listed messages. */
  calm: fault(
    {
      what: oneOf<Noise>('drop', 'duplicate', 'late', 'jitter'),
      except: listOf(schema<LinkMessageId>('[from, to, ordinal]', Array.isArray)),
    },
    ({ network, recorder }, { what, except }) => {
      network.disableNoise(what, except);
      const { none, some } = DISABLED_NOISE_LABELS[what];
      recorder.recordDisabled(
        except.length === 0 ? none : `only ${formatMessageCount(except.length)} ${some}`,
      );
    },
  ),
};

type Faults = typeof FAULTS;
export type SimFaultName = keyof Faults;
export type ArgumentsOf<N extends SimFaultName> =
  Faults[N] extends Fault<infer K> ? InferArguments<K> : never;

/** A fault as a step of a plan. */
export type FaultStep = {
  readonly [N in SimFaultName]: { readonly atMs: number; readonly do: N } & ArgumentsOf<N>;
}[SimFaultName];

export const FAULT_NAMES: readonly string[] = Object.keys(FAULTS);

/**
 * Injects a fault.
 * @throws {Error} when the fault is unknown, or an argument is unknown, missing or invalid
 */
export function inject(
  target: FaultTarget,
  name: string,
  args: Readonly<Record<string, unknown>>,
): void {
  if (!FAULT_NAMES.includes(name))
    throw new Error(`there is no fault "${name}"; there are: ${FAULT_NAMES.join(', ')}`);
  const fault = FAULTS[name as SimFaultName] as unknown as Fault<Schemas>;
  const problem = argumentProblemOf(name, fault.schemas, args);
  if (problem !== undefined) throw new Error(problem);
  const recordFault: FaultContext['recordFault'] = (text, details) =>
    target.recorder.recordClusterEvent({
      kind: 'fault',
      fault: { do: name, ...args },
      words: text,
      ...details,
    });
  fault.inject({ recordFault, ...target }, args as InferArguments<Schemas>);
}

function setCut(
  { process, network }: FaultTarget,
  link: readonly [NodeGroup, NodeGroup],
  isCut: boolean,
): void {
  const [from, to] = link.map((group) => [group].flat().map((id) => process(id as NodeId).index));
  for (const a of from as number[]) for (const b of to as number[]) network.setCut(a, b, isCut);
}

/** Records a change of connectivity. A trace also gets the list of all links that are now cut. */
function recordLinkChange(
  { processes, network, recorder, recordFault }: FaultContext,
  text: string,
): void {
  const cuts = () =>
    processes.flatMap((from) =>
      processes
        .filter((to) => network.isCut(from.index, to.index))
        .map((to) => `${from.id}>${to.id}`),
    );
  recordFault(text, recorder.trace.isRecording ? { cuts: cuts() } : {});
}
