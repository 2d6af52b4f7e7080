/**
 * The cluster's side of {@link ProcessEnvironment}. It forwards the messages of processes, records
 * their events, and passes these to the invariants and listeners of the run. A failure that those
 * raise is deferred until the submission's code has returned.
 */
import type { NodeId } from '../node.ts';
import type { Failure } from '../results/failure.ts';
import type { DiskRequest } from '../sim/disk-request.ts';
import { peersOf } from '../sim/names.ts';
import type { Simulation } from '../sim/simulation.ts';
import { truncate } from '../text/truncate.ts';
import type { TraceEvent } from '../trace/event.ts';
import type { HashedEvent } from '../trace/hash.ts';
import { type Path, pathOf, type Site } from '../trace/path.ts';
import type { Aside } from '../trace/trace.ts';
import type { Delivery } from './delivery.ts';
import { type LabNodeConfig, methodsFor } from './node-config.ts';
import type { SimProcess } from './process.ts';
import type {
  NodeCalls,
  ProcessEnvironment,
  RpcCall,
  StepListener,
} from './process-environment.ts';
import type { RunRecorder } from './recorder.ts';
import type { RunHooks } from './run-hooks.ts';
import type { StruckLimit } from './struck-limit.ts';

const ERROR_CHARS_MAX = 320;

/** Set if the nodes run a bundle with probes. The trace gets the paths of the events that keep stacks. */
export interface PathRecording {
  readonly sites: readonly Site[];
  readonly onPath?: ((path: Path, node: NodeId, atMs: number) => void) | undefined;
}

export interface ClusterEnvironmentOptions {
  readonly simulation: Simulation;
  readonly recorder: RunRecorder;
  readonly hooks: RunHooks;
  readonly delivery: Delivery;
  readonly names: readonly NodeId[];
  readonly lab: LabNodeConfig;
  readonly keepsStacks: boolean;
  readonly stackedEvents: readonly [first: number, last: number];
  readonly keepsOrigins: boolean;
  readonly nodeCalls: NodeCalls;
  readonly beforeStep: StepListener | undefined;
  readonly paths: PathRecording | undefined;
  /** Maps a stack trace from a realm to a source location: `raft.ts:41:7`. */
  readonly locate: (stack: string) => string | undefined;
  readonly fail: (failure: Failure) => never;
}

export class ClusterEnvironment implements ProcessEnvironment<SimProcess> {
  readonly simulation: Simulation;
  readonly randomizesUptime: boolean;
  readonly keepsTrace: boolean;
  readonly keepsStacks: boolean;
  readonly stackedEvents: readonly [first: number, last: number];
  readonly keepsOrigins: boolean;
  readonly beforeStep: StepListener | undefined;
  /** A node has thrown an error whose stack has no line of the program. */
  hasErrorWithoutLine = false;
  readonly nodeCalls: NodeCalls;
  readonly #options: ClusterEnvironmentOptions;
  readonly #peers = new Map<NodeId, string>();
  /** For each node index, whether the node's state is inspected after each of its events. */
  readonly #isObserved: readonly boolean[];
  /**
   * A node is being inspected only for the trace. Errors are ignored then, because a run without a
   * trace would not see them.
   */
  #isInspectingForTrace = false;

  constructor(options: ClusterEnvironmentOptions) {
    const { simulation, recorder, hooks, names, lab, keepsStacks } = options;
    this.#options = options;
    this.simulation = simulation;
    this.randomizesUptime = lab.randomize !== undefined;
    this.keepsTrace = recorder.trace.isRecording;
    this.keepsStacks = keepsStacks;
    this.stackedEvents = options.stackedEvents;
    this.keepsOrigins = options.keepsOrigins;
    this.beforeStep = options.beforeStep;
    this.nodeCalls = options.nodeCalls;
    // If the lab requires `inspect`, it has no side effects and may be called just for the trace.
    // A run for a reader also tries it where it is optional. No points depend on such a run.
    const hasInspect = (id: NodeId) =>
      keepsStacks || methodsFor(lab.methods, id).includes('inspect');
    this.#isObserved = names.map(
      (id) => hooks.observesStates || (this.keepsTrace && hasInspect(id)),
    );
  }

  get traceLength(): number {
    return this.#options.recorder.trace.length;
  }

  methodsOf(node: NodeId): string {
    return methodsFor(this.#options.lab.methods, node).join(' ');
  }

  peersOf(node: NodeId): string {
    const { names, lab } = this.#options;
    const peers = this.#peers.get(node) ?? peersOf(node, names, lab.peers).join(' ');
    this.#peers.set(node, peers);
    return peers;
  }

  sendRequest(
    from: SimProcess,
    to: NodeId,
    method: string,
    args: unknown,
    callId: number,
    timeoutMs: number,
  ): string {
    return this.#options.delivery.request(from, to, method, args, callId, timeoutMs);
  }

  sendReply(from: SimProcess, call: RpcCall<SimProcess>, value: unknown): string {
    return this.#options.delivery.reply(from, call, value);
  }

  record(event: HashedEvent, process: SimProcess, detail: number): void {
    this.#options.recorder.record(event, process, detail);
  }

  recordUnhashed(event: TraceEvent, process: SimProcess): void {
    this.#options.recorder.recordUnhashed(event, process);
  }

  onEmit(from: SimProcess, name: string, value: unknown): void {
    const { recorder, hooks } = this.#options;
    recorder.recordEmit(from, name, value, from.realm.api.copyStats.hash);
    hooks.notifyEmit(from.id, name, value);
  }

  onDiskOperation(
    process: SimProcess,
    request: DiskRequest,
    error: string,
    cause: number | undefined,
  ): void {
    this.#options.recorder.recordDiskOperation(process, request, error, cause);
    for (const listener of this.#options.hooks.diskListeners) listener(process.id, request);
  }

  onAside(aside: Aside): void {
    this.#options.recorder.trace.addAside(aside);
  }

  onDiskCall({ id }: SimProcess, { kind, file }: DiskRequest): void {
    const { hooks } = this.#options;
    for (const listener of hooks.diskCallListeners)
      hooks.runDeferringErrors(() => listener(id, kind, file));
  }

  onFsync({ id }: SimProcess, phase: 'begin' | 'done' | 'failed'): void {
    const { hooks } = this.#options;
    if (phase !== 'failed') hooks.notifyFsync(id, phase);
    else hooks.notify((invariant, context) => invariant.onFsyncFailed?.(id, context));
  }

  onWork({ id }: SimProcess, costMs: number, askedMs: number): void {
    this.#options.hooks.notify((invariant, context) =>
      invariant.onWork?.(id, costMs, askedMs, context),
    );
  }

  onCrash({ id }: SimProcess): void {
    const { recorder, hooks } = this.#options;
    recorder.countFault('crash');
    recorder.noteDisturbance();
    hooks.notify((invariant, context) => invariant.onCrash?.(id, context));
    hooks.runDeferringErrors(() => {
      for (const listener of hooks.crashListeners) listener(id);
    });
  }

  onBoot(process: SimProcess): void {
    const { recorder, hooks } = this.#options;
    recorder.resetState(process);
    hooks.notify((invariant, context) => invariant.onBoot?.(process.id, context));
    hooks.runDeferringErrors(() => {
      for (const listener of hooks.bootListeners) listener(process.id);
    });
  }

  takePath({ id, realm, cause }: SimProcess): void {
    const { paths, recorder } = this.#options;
    const json = paths && realm.api.takePath?.();
    if (paths === undefined || json === undefined || json === '[]') return;
    const read = () => pathOf(JSON.parse(json), paths.sites);
    paths.onPath?.(read(), id, this.simulation.nowMs);
    const [first, last] = this.stackedEvents;
    const isKept =
      this.keepsTrace && first <= this.simulation.events && this.simulation.events <= last;
    if (isKept && cause !== undefined) recorder.trace.addPath(cause, read);
  }

  afterStep(process: SimProcess): void {
    const { recorder, hooks } = this.#options;
    const isObserved = process.isUp && this.#isObserved[process.index] === true;
    // Trace the state changes made by the event that ended the run.
    if (hooks.pendingFinding && isObserved && this.keepsTrace)
      recorder.recordChanges(process, this.#inspect(process));
    hooks.throwIfFailed();
    if (!isObserved) return;
    const state = this.#inspect(process);
    hooks.throwIfFailed();
    recorder.recordState(process, state);
    hooks.notifyState(process.id, state);
    hooks.throwIfFailed();
  }

  inspectionAfterStep({ index }: SimProcess): 'invariants' | 'trace' | undefined {
    if (!this.#isObserved[index]) return undefined;
    return this.#options.hooks.observesStates ? 'invariants' : 'trace';
  }

  #inspect(process: SimProcess): unknown {
    this.#isInspectingForTrace = !this.#options.hooks.observesStates;
    // An invariant may mutate the state that it is given, so it gets a new copy each time.
    const state = process.inspect(this.#isInspectingForTrace);
    this.#isInspectingForTrace = false;
    return state;
  }

  onLimit(limit: StruckLimit['limit'], process: SimProcess, describe: () => string): void {
    if (!this.#isInspectingForTrace) this.#options.recorder.recordLimit(limit, process, describe);
  }

  onProgramFailure(
    process: SimProcess,
    kind: 'crash' | 'contract',
    activity: string,
    text: string,
    stack: string,
  ): void {
    if (this.#isInspectingForTrace) return;
    const rule =
      kind === 'crash'
        ? 'A node must not throw: an uncaught error ends the process'
        : 'A node must keep to the contract';
    // A long message must not push its line out of a report.
    const message = truncate(text.replaceAll(/\s*\n\s*/g, ' '), ERROR_CHARS_MAX);
    const { hooks, fail } = this.#options;
    hooks.runDeferringErrors(() =>
      fail({
        kind,
        ruleId: kind === 'crash' ? 'node-threw' : 'contract',
        rule,
        evidence: `${process.id}, in ${activity}: ${message}${this.formatLocation(stack)}`,
        ...hintForError(text),
      }),
    );
  }

  formatLocation(stack: string): string {
    const location = stack === '' ? undefined : this.#options.locate(stack);
    this.hasErrorWithoutLine ||= stack !== '' && location === undefined;
    return location === undefined ? '' : ` at ${location}`;
  }
}

/**
 * Chooses the hint for an uncaught error. A general question rarely helps with an RPC timeout
 * or a built-in error, but may help with an error that the program throws on purpose.
 */
function hintForError(error: string): { hint?: string } {
  if (error.startsWith('RpcError'))
    return { hint: 'any call may time out: what catches the rejection?' };
  if (error.includes('must return at once, but is blocked'))
    return { hint: 'what does it wait for, and who holds the mutex meanwhile?' };
  return /^((Type|Reference|Range)Error|panic: runtime error)\b/.test(error)
    ? { hint: 'what does this line take for granted, and when does it not hold?' }
    : {};
}
