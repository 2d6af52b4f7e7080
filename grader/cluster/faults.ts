/**
 * Defines every fault that a scenario can inject: its arguments, its effect and its description in
 * the trace. `cluster.crash(n)` and the plan step `{ do: 'crash', node: n }` share one definition.
 *
 * Unknown, missing or invalid arguments are rejected, because a fault that silently did nothing
 * would let a wrong program pass.
 */
import type { NodeId } from '../node.ts';
import {
  CALMED,
  type LinkMessage,
  type Network,
  type NetworkProfile,
  type Noise,
} from '../sim/network.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { TraceEvent } from '../trace/event.ts';
import { describeGroup, type Some } from '../trace/words.ts';
import {
  type Arguments,
  type Kinds,
  kind,
  listOf,
  node,
  nodes,
  number,
  objectOf,
  oneOf,
  optional,
  problemWith,
  someOf,
  text,
} from './arguments.ts';
import type { Process } from './process.ts';
import type { Recorder } from './recorder.ts';
import { describeProfile, plural } from './words.ts';

/** The parts of a cluster that faults act on. */
export interface Scene {
  readonly processes: readonly Process[];
  /** @throws {Error} when there is no such node */
  readonly process: (node: NodeId) => Process;
  /** Like `process`, but boots the cluster first if that has not happened yet. */
  readonly live: (node: NodeId) => Process;
  readonly network: Network;
  readonly recorder: Recorder;
  readonly simulation: Simulation;
  /** Delivers the next `messages` messages one at a time. */
  readonly reorder: (messages: number, picks: readonly number[]) => void;
}

/** The target of a fault, and a function with which it describes itself in the trace. */
interface Telling extends Scene {
  readonly tell: (words: string, more?: Partial<Pick<TraceEvent, 'cuts' | 'clock'>>) => void;
}

interface Fault<K extends Kinds> {
  readonly takes: K;
  readonly strike: (scene: Telling, given: Arguments<K>) => void;
}

const fault = <K extends Kinds>(takes: K, strike: Fault<K>['strike']): Fault<K> => ({
  takes,
  strike,
});

const ms = number(0);
const share = number(0, 1);
const anyNumber = number(Number.NEGATIVE_INFINITY);
const boundary = oneOf('fsync', 'write', 'send');

const networkProfile = someOf<NetworkProfile>({
  minMs: ms,
  typicalMs: ms,
  tailChance: share,
  tailMs: ms,
  dropChance: share,
  duplicateChance: share,
});

const FAULTS = {
  crash: fault({ node }, ({ live }, given) => live(given.node).crash()),
  restart: fault({ node }, ({ live }, given) => live(given.node).boot()),
  crashAt: fault(
    { node, boundary, after: number(1), method: optional(text) },
    ({ process, tell }, given) => {
      const { after: remaining, method } = given;
      process(given.node).crashPoint = { boundary: given.boundary, remaining, method };
      tell(`${given.node} will crash at its ${given.boundary} number ${remaining} from now`);
    },
  ),
  onCrash: fault(
    { node, unsynced: oneOf('seeded', 'lose', 'keep', 'torn') },
    ({ process }, given) => {
      process(given.node).crashMode = given.unsynced;
    },
  ),
  /** Replaces the disk with an empty one, as when a machine is replaced. */
  wipe: fault({ node }, ({ live, recorder, tell }, given) => {
    live(given.node).wipe();
    recorder.hit('wipe');
    tell(`${given.node} gets an empty disk`);
  }),
  pause: fault({ node }, ({ live, recorder }, given) => {
    recorder.hit('pause');
    live(given.node).pause();
  }),
  resume: fault({ node }, ({ process }, given) => process(given.node).resume()),

  partition: fault({ groups: listOf(listOf(node)) }, (scene, { groups }) => {
    const { processes, network } = scene;
    const groupOf = new Map<NodeId, number>();
    groups.forEach((group, g) => {
      for (const member of group) groupOf.set(scene.process(member).id, g);
    });
    for (const a of processes)
      for (const b of processes) {
        const together = groupOf.has(a.id) && groupOf.get(a.id) === groupOf.get(b.id);
        network.setCut(a.index, b.index, !together && a !== b);
      }
    scene.recorder.hit('partition');
    const sides = groups.map((group) => `{${group.join(',')}}`).join(' | ');
    tellLinks(scene, `partition ${sides === '' ? 'of every node from all others' : sides}`);
  }),
  isolate: fault({ node }, (scene, given) => {
    const { index } = scene.process(given.node);
    for (const other of scene.processes) {
      if (other.index === index) continue;
      scene.network.setCut(index, other.index, true);
      scene.network.setCut(other.index, index, true);
    }
    scene.recorder.hit('isolate');
    tellLinks(scene, `isolate ${given.node}`);
  }),
  cut: fault({ from: nodes, to: nodes }, (scene, { from, to }) => {
    setCut(scene, [from, to], true);
    scene.recorder.hit('cut');
    tellLinks(scene, `cut ${describeGroup(from)} → ${describeGroup(to)}`);
  }),
  mend: fault({ from: nodes, to: nodes }, (scene, { from, to }) => {
    setCut(scene, [from, to], false);
    tellLinks(scene, `mend ${describeGroup(from)} → ${describeGroup(to)}`);
  }),
  heal: fault({}, (scene) => {
    scene.network.healAll();
    tellLinks(scene, 'heal the network');
  }),
  network: fault(
    { profile: networkProfile, link: optional(objectOf({ from: node, to: node })) },
    ({ process, network, tell }, { profile, link }) => {
      const indexes = link && { from: process(link.from).index, to: process(link.to).index };
      network.profile(profile, indexes);
      const where = link ? `${link.from} → ${link.to}` : 'all links';
      tell(`${where}: ${describeProfile(profile)}`);
    },
  ),
  reorder: fault(
    { messages: number(1), picks: optional(listOf(number(0))) },
    ({ reorder, tell }, { messages, picks = [] }) => {
      reorder(messages, picks);
      const order = picks.some((pick) => pick > 0) ? `: ${picks.join(' ')}, then` : ',';
      tell(`${messages} messages arrive one at a time${order} the oldest first`);
    },
  ),

  disk: fault(
    { node, profile: someOf({ writeMs: ms, fsyncMs: ms }) },
    ({ process, tell }, given) => {
      const { diskQueue } = process(given.node);
      diskQueue.profile = { ...diskQueue.profile, ...given.profile };
      tell(`disk of ${given.node}: ${describeProfile(given.profile)}`);
    },
  ),
  failNextFsync: fault({ node }, ({ process, tell }, given) => {
    process(given.node).disk.failNextFsync = true;
    tell(`the next fsync of ${given.node} will fail`);
  }),
  failFsyncs: fault({ node, forMs: ms }, ({ process, tell, simulation }, given) => {
    const { disk } = process(given.node);
    disk.failsFsyncs = true;
    tell(`the fsyncs of ${given.node} fail for ${given.forMs} ms`);
    simulation.schedule(given.forMs * 1000, () => {
      disk.failsFsyncs = false;
    });
  }),
  limitDisk: fault({ node, sizeBytes: number(0) }, ({ process, tell }, given) => {
    process(given.node).disk.limitBytes = given.sizeBytes;
    tell(`the disk of ${given.node} holds at most ${given.sizeBytes} B`);
  }),
  flipBit: fault(
    { node, atByte: number(0), bit: number(0, 7) },
    ({ process, recorder, tell }, given) => {
      const where = process(given.node).disk.flipBit(given.atByte, given.bit);
      if (where === undefined) return;
      recorder.hit('rot');
      tell(`${where} on ${given.node} rots`);
    },
  ),

  jumpClock: fault({ node, ms: anyNumber }, ({ process, recorder, tell }, given) => {
    process(given.node).clock.jump(given.ms);
    recorder.hit('clock');
    const by = Number(given.ms.toFixed(3));
    tell(`the wall clock of ${given.node} jumps by ${by} ms`, {
      clock: { node: given.node, jumpMs: given.ms },
    });
  }),
  clockRate: fault({ node, rate: number(0.01, 100) }, (scene, { node, rate }) => {
    const { recorder, tell, simulation } = scene;
    scene.process(node).clock.setRate(rate, simulation.nowUs);
    recorder.hit('clock');
    const speed = rate === 1 ? 'normal' : `${rate} ×`;
    tell(`the clocks of ${node} run at ${speed} speed`, { clock: { node, rate } });
  }),
  cpu: fault(
    { node, workers: optional(number(1)), speed: optional(number(0.001, 100)) },
    (scene, { node, workers, speed }) => {
      const { tell, simulation } = scene;
      scene.process(node).cpu.resize({
        ...(workers === undefined ? {} : { workers }),
        ...(speed === undefined ? {} : { speed }),
      });
      if (workers !== undefined && simulation.nowUs > 0)
        tell(`${node} now has ${workers} CPU${workers === 1 ? '' : 's'}`);
      if (speed !== undefined) tell(`the CPU of ${node} runs at ${speed} × speed`);
    },
  ),

  /** A node that joins later: `restart` switches it on. */
  absent: fault({ node }, ({ process, tell }, given) => {
    const one = process(given.node);
    if (one.life > 0)
      throw new Error(`absent: ${one.id} has been there; say so before time passes`);
    one.isAbsent = true;
    tell(`${one.id} is not there yet`);
  }),
  /** Used by shrinking: the node never boots. */
  off: fault({ node }, ({ process, recorder }, given) => {
    process(given.node).off = true;
    recorder.calm(`${given.node} stays off`);
  }),
  /** Used by shrinking: disables one kind of network noise, except for the listed messages. */
  calm: fault(
    {
      what: oneOf<Noise>('drop', 'duplicate', 'late', 'jitter'),
      except: listOf(kind<LinkMessage>('[from, to, ordinal]', Array.isArray)),
    },
    ({ network, recorder }, { what, except }) => {
      network.calm(what, except);
      const { none, some } = CALMED[what];
      recorder.calm(except.length === 0 ? none : `only ${plural(except.length)} ${some}`);
    },
  ),
};

type Faults = typeof FAULTS;
export type FaultName = keyof Faults;
export type ArgumentsOf<N extends FaultName> =
  Faults[N] extends Fault<infer K> ? Arguments<K> : never;

/** A fault as a step of a plan. */
export type FaultStep = {
  readonly [N in FaultName]: { readonly atMs: number; readonly do: N } & ArgumentsOf<N>;
}[FaultName];

export const FAULT_NAMES: readonly string[] = Object.keys(FAULTS);

/**
 * Injects a fault.
 * @throws {Error} when the fault is unknown, or an argument is unknown, missing or invalid
 */
export function strike(scene: Scene, name: string, given: Readonly<Record<string, unknown>>): void {
  if (!FAULT_NAMES.includes(name))
    throw new Error(`there is no fault "${name}"; there are: ${FAULT_NAMES.join(', ')}`);
  const fault = FAULTS[name as FaultName] as unknown as Fault<Kinds>;
  const problem = problemWith(name, fault.takes, given);
  if (problem !== undefined) throw new Error(problem);
  const tell: Telling['tell'] = (words, more) =>
    scene.recorder.announce({ kind: 'fault', fault: { do: name, ...given }, words, ...more });
  fault.strike({ ...scene, tell }, given as Arguments<Kinds>);
}

function setCut({ process, network }: Scene, link: readonly [Some, Some], isCut: boolean): void {
  const [from, to] = link.map((some) => [some].flat().map((id) => process(id as NodeId).index));
  for (const a of from as number[]) for (const b of to as number[]) network.setCut(a, b, isCut);
}

/** Announces a change of connectivity. A trace also gets the list of all links that are now cut. */
function tellLinks({ processes, network, recorder, tell }: Telling, words: string): void {
  const cuts = () =>
    processes.flatMap((from) =>
      processes
        .filter((to) => network.isCut(from.index, to.index))
        .map((to) => `${from.id}>${to.id}`),
    );
  tell(words, recorder.trace.keeping ? { cuts: cuts() } : {});
}
