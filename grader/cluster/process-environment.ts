/**
 * The interface between a process and its cluster. `Process` is a type parameter, because
 * `process.ts` imports this file.
 */
import type { NodeId } from '../node.ts';
import type { HostFunctions } from '../realm/protocol.ts';
import type { DiskRequest } from '../sim/disk-request.ts';
import type { SimEvent } from '../sim/queue.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { CallStack, TraceEvent } from '../trace/event.ts';
import type { HashedEvent } from '../trace/hash.ts';
import type { Aside } from '../trace/trace.ts';
import type { StruckLimit } from './struck-limit.ts';

/** Is called before each step: each call of a node's code. They are numbered from 1. */
export type StepListener = (step: number, node: Pick<HostFunctions, 'failed'>) => void;

/** The calls into the code of nodes. They nest if a listener calls one node while another runs. */
export interface NodeCalls {
  count: number;
  depth: number;
  haveNested: boolean;
}

/** An RPC in flight, with what is needed to route its reply. */
export interface RpcCall<Process> {
  readonly caller: Process;
  readonly callerIncarnation: number;
  readonly callId: number;
  /** The number of the request among the messages of the run. */
  readonly rpc: number;
  readonly callee: NodeId;
  readonly method: string;
  /** The event at which the call times out. */
  timeout: SimEvent | undefined;
  /**
   * A copy of the arguments for invariants, faults and the trace; undefined if nothing observes
   * them.
   */
  args: unknown;
  /** Where the program made the call, if stacks are recorded. */
  readonly stack: CallStack | undefined;
}

/** What a process needs from the cluster. */
export interface ProcessEnvironment<Process> {
  readonly simulation: Simulation;
  readonly nodeCalls: NodeCalls;
  readonly beforeStep: StepListener | undefined;
  /** Whether the errors of calls and disk operations are reported with the line that began those. */
  readonly keepsOrigins: boolean;
  /** Whether the monotonic clock of each incarnation starts at a random value. */
  readonly randomizesUptime: boolean;
  /** The methods that this node must have, separated by spaces. */
  methodsOf(node: NodeId): string;
  peersOf(node: NodeId): string;
  sendRequest(
    from: Process,
    to: NodeId,
    method: string,
    args: unknown,
    callId: number,
    timeoutMs: number,
  ): string;
  sendReply(from: Process, call: RpcCall<Process>, value: unknown): string;
  onEmit(from: Process, name: string, value: unknown): void;
  /** Called when a disk operation begins; `onDiskOperation` when it has completed. */
  onDiskCall(process: Process, request: DiskRequest): void;
  onDiskOperation(
    process: Process,
    request: DiskRequest,
    error: string,
    cause: number | undefined,
  ): void;
  /** Call it only if `keepsTrace`. */
  onAside(aside: Aside): void;
  onFsync(process: Process, phase: 'begin' | 'done' | 'failed'): void;
  onWork(process: Process, costMs: number, askedMs: number): void;
  /** Takes the path that the code of a node has just taken, if the run records paths. */
  takePath(process: Process): void;
  /** Called each time the submission's code has run and its microtasks are done. */
  afterStep(process: Process): void;
  /** For whom `afterStep` inspects the process, if it does. */
  inspectionAfterStep(process: Process): 'invariants' | 'trace' | undefined;
  /** The source location of a stack, as a suffix for an error: ` at raft.ts:41:7`, or ''. */
  formatLocation(stack: string): string;
  /** Notes that a limit has struck. `describe` is called only for the first. */
  onLimit(limit: StruckLimit['limit'], process: Process, describe: () => string): void;
  onProgramFailure(
    process: Process,
    kind: 'crash' | 'contract',
    activity: string,
    text: string,
    stack: string,
  ): void;
  /** Adds an event to the hash and to the trace, if any. `detail` is derived from its content. */
  record(event: HashedEvent, process: Process, detail: number): void;
  /** Adds an event to the trace without hashing it, such as a call of the workload. */
  recordUnhashed(event: TraceEvent, process: Process): void;
  /** Whether a trace is kept. */
  readonly keepsTrace: boolean;
  /** Whether the trace records where the program sent, wrote or emitted something. */
  readonly keepsStacks: boolean;
  readonly stackedEvents: readonly [first: number, last: number];
  /** The length of the trace, which is the index of the next event. */
  readonly traceLength: number;
  onCrash(process: Process): void;
  onBoot(process: Process): void;
}

export interface CrashPoint {
  readonly boundary: 'fsync' | 'write' | 'send';
  remaining: number;
  readonly method: string | undefined;
}
