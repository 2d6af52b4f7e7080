/**
 * The cluster's side of {@link ProcessEnvironment}. It forwards the messages of processes, records
 * their events, and passes these to the invariants and listeners of the run. A failure that those
 * raise is deferred until the submission's code has returned.
 */
import type { NodeId } from '../node.ts';
import type { Failure } from '../results/report.ts';
import type { DiskRequest } from '../sim/disk-request.ts';
import { kindOf, peersOf } from '../sim/names.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { TraceEvent } from '../trace/event.ts';
import type { HashedEvent } from '../trace/hash.ts';
import type { Delivery } from './delivery.ts';
import type { NodeRules } from './node-rules.ts';
import type { Process } from './process.ts';
import type { Recorder } from './recorder.ts';
import type { Origin, Surroundings } from './surroundings.ts';
import type { Watchers } from './watchers.ts';

export interface ObserverOptions {
  readonly simulation: Simulation;
  readonly recorder: Recorder;
  readonly watchers: Watchers;
  readonly delivery: Delivery;
  readonly names: readonly NodeId[];
  readonly lab: NodeRules;
  readonly keepsStacks: boolean;
  /** Maps a stack trace from a realm to a source location: `raft.ts:41:7`. */
  readonly locate: (stack: string) => string | undefined;
  readonly fail: (failure: Failure) => never;
}

export class Observer implements Surroundings<Process> {
  readonly simulation: Simulation;
  readonly uptimesVary: boolean;
  readonly keepsTrace: boolean;
  readonly keepsStacks: boolean;
  readonly entries = { underWay: 0, haveNested: false };
  readonly #given: ObserverOptions;
  readonly #peers = new Map<NodeId, string>();
  /** For each node index, whether the node's state is inspected after each of its events. */
  readonly #observed: readonly boolean[];
  /**
   * A node is being inspected only for the trace. Errors are ignored then, because a run without a
   * trace would not see them.
   */
  #isLooking = false;

  constructor(given: ObserverOptions) {
    const { simulation, recorder, watchers, names, lab, keepsStacks } = given;
    this.#given = given;
    this.simulation = simulation;
    this.uptimesVary = lab.randomize !== undefined;
    this.keepsTrace = recorder.trace.keeping;
    this.keepsStacks = keepsStacks;
    // If the lab requires `inspect`, it has no side effects and may be called just for the trace.
    const tells = (id: NodeId) => methodsFor(lab.methods, id).includes('inspect');
    this.#observed = names.map((id) => watchers.seeStates || (this.keepsTrace && tells(id)));
  }

  get recorded(): number {
    return this.#given.recorder.trace.length;
  }

  methodsOf(node: NodeId): string {
    return methodsFor(this.#given.lab.methods, node).join(' ');
  }

  peersOf(node: NodeId): string {
    const { names, lab } = this.#given;
    const peers = this.#peers.get(node) ?? peersOf(node, names, lab.peers).join(' ');
    this.#peers.set(node, peers);
    return peers;
  }

  sendRequest(
    from: Process,
    to: NodeId,
    method: string,
    args: unknown,
    callId: number,
    timeoutMs: number,
  ): string {
    return this.#given.delivery.request(from, to, method, args, callId, timeoutMs);
  }

  sendReply(from: Process, origin: Origin<Process>, value: unknown): string {
    return this.#given.delivery.reply(from, origin, value);
  }

  mark(event: HashedEvent, process: Process, detail: number): void {
    this.#given.recorder.mark(event, process, detail);
  }

  tell(event: TraceEvent, process: Process): void {
    this.#given.recorder.tell(event, process);
  }

  emitted(from: Process, name: string, value: unknown): void {
    const { recorder, watchers } = this.#given;
    recorder.emitted(from, name, value, from.realm.api.meter.hash);
    watchers.emitted(from.id, name, value);
  }

  usedDisk(process: Process, request: DiskRequest, error: string, cause: number | undefined): void {
    this.#given.recorder.usedDisk(process, request, error, cause);
  }

  fsync({ id }: Process, phase: 'begin' | 'done' | 'failed'): void {
    this.#given.watchers.notify((invariant, watch) => {
      if (phase === 'failed') invariant.onFsyncFailed?.(id, watch);
      else invariant.onFsync?.(id, phase, watch);
    });
  }

  crashed({ id }: Process): void {
    const { recorder, watchers } = this.#given;
    recorder.hit('crash');
    watchers.notify((invariant, watch) => invariant.onCrash?.(id, watch));
  }

  booted(process: Process): void {
    const { recorder, watchers } = this.#given;
    recorder.booted(process);
    watchers.notify((invariant, watch) => invariant.onBoot?.(process.id, watch));
    watchers.observe(() => {
      for (const listener of watchers.boots) listener(process.id);
    });
  }

  stepped(process: Process): void {
    const { recorder, watchers } = this.#given;
    const isObserved = process.up && this.#observed[process.index] === true;
    // The trace should show what the event that ended the run has done to its node.
    if (watchers.pending && isObserved && this.keepsTrace)
      recorder.changes(process, this.#look(process));
    watchers.check();
    if (!isObserved) return;
    const state = this.#look(process);
    watchers.check();
    recorder.state(process, state);
    watchers.state(process.id, state);
    watchers.check();
  }

  #look(process: Process): unknown {
    this.#isLooking = !this.#given.watchers.seeStates;
    // An invariant may mutate the state that it is given, so it gets a new copy each time.
    const state = process.inspect(this.#isLooking);
    this.#isLooking = false;
    return state;
  }

  programFailed(
    process: Process,
    kind: 'crash' | 'contract',
    doing: string,
    text: string,
    stack: string,
  ): void {
    if (this.#isLooking) return;
    const rule =
      kind === 'crash'
        ? 'A node must not throw: an uncaught error ends the process'
        : 'A node must keep to the contract';
    const { watchers, fail } = this.#given;
    watchers.observe(() =>
      fail({
        kind,
        ruleId: kind === 'crash' ? 'node-threw' : 'contract',
        rule,
        evidence: `${process.id}, in ${doing}: ${text}${this.placeOf(stack)}`,
        ...questionAbout(text),
      }),
    );
  }

  placeOf(stack: string): string {
    const where = this.#given.locate(stack);
    return where === undefined ? '' : ` at ${where}`;
  }
}

/**
 * Chooses the hint for an uncaught error. The scenario's own hint rarely helps with an RPC timeout
 * or a built-in error, but may help with an error that the program throws on purpose.
 */
function questionAbout(error: string): { lookAt?: string } {
  if (error.startsWith('RpcError'))
    return { lookAt: 'any call may time out: what catches the rejection?' };
  return /^(Type|Reference|Range)Error\b/.test(error)
    ? { lookAt: 'what does this line take for granted, and when does it not hold?' }
    : {};
}

const isList = (methods: NodeRules['methods']): methods is readonly string[] =>
  Array.isArray(methods);

function methodsFor(methods: NodeRules['methods'], node: NodeId): readonly string[] {
  return (isList(methods) ? methods : methods[kindOf(node)]) ?? [];
}
