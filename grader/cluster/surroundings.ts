/**
 * What a process and the cluster around it know of each other. `Process` is a parameter, as process.ts is built
 * on this file.
 */
import type { NodeId } from '../node.ts';
import type { DiskRequest } from '../sim/disk-request.ts';
import type { SimEvent } from '../sim/queue.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { TraceEvent } from '../trace/event.ts';
import type { HashedEvent } from '../trace/hash.ts';

/** Who called, so that the reply finds its way back. */
export interface Origin<Process> {
  readonly caller: Process;
  readonly callerLife: number;
  readonly callId: number;
  readonly callee: NodeId;
  readonly method: string;
  /** When the caller gives up. */
  timeout: SimEvent | undefined;
  /** A copy for observers; undefined when nobody watches. */
  args: unknown;
}

/** What a process needs from the cluster. */
export interface Surroundings<Process> {
  readonly simulation: Simulation;
  /** Into the code of nodes. They nest when a listener of the scenario calls a node while another one runs. */
  readonly entries: { underWay: number; haveNested: boolean };
  /** Whether the monotonic clock of each life starts somewhere else. */
  readonly uptimesVary: boolean;
  /** Names of the methods that this node must have, with spaces between. */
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
  sendReply(from: Process, origin: Origin<Process>, value: unknown): string;
  emitted(from: Process, name: string, value: unknown): void;
  usedDisk(process: Process, request: DiskRequest, error: string, cause: number | undefined): void;
  fsync(process: Process, phase: 'begin' | 'done' | 'failed'): void;
  /** After every piece of the submission that has run. */
  stepped(process: Process): void;
  /** Where in the submission a stack leads, to stand behind an error: ` at raft.ts:41:7`, or ''. */
  placeOf(stack: string): string;
  programFailed(
    process: Process,
    kind: 'crash' | 'contract',
    doing: string,
    text: string,
    stack: string,
  ): void;
  /** An event: always hashed, with a number that depends on its content, and kept when there is a trace. */
  mark(event: HashedEvent, process: Process, detail: number): void;
  /** A call of the workload, say: for the trace only, not hashed. */
  tell(event: TraceEvent, process: Process): void;
  /** Whether there is a trace at all. */
  readonly keepsTrace: boolean;
  /** Whether the trace keeps which line of code sent what. */
  readonly keepsStacks: boolean;
  /** How many records the trace has: the place of the next one. */
  readonly recorded: number;
  crashed(process: Process): void;
  booted(process: Process): void;
}

export interface CrashPoint {
  readonly boundary: 'fsync' | 'write' | 'send';
  remaining: number;
  readonly method: string | undefined;
}
