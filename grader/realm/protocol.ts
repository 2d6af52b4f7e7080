/** What a realm and the host call of each other. */
import type { NodeId } from '../node.ts';

/** What the host offers to the realm. Primitives only, except `args` and `value`: read, not kept. */
export interface HostFunctions {
  wallMs(): number;
  monotonicMs(): number;
  setTimer(id: number, delayMs: number): void;
  clearTimer(id: number): void;
  /** '' or what is wrong. */
  send(peer: NodeId, method: string, args: unknown, callId: number, timeoutMs: number): string;
  /** '' or what is wrong. */
  reply(token: number, value: unknown): string;
  useDisk(operation: number, kind: string, file: string, data: string, size: number): void;
  /** Keeps a CPU of the node busy; `workDone` follows. */
  work(operation: number, costMs: number): void;
  emit(name: string, value: unknown): void;
  /** `stack` of the error that `value` tells; '' when there is none. */
  answer(token: number, ok: boolean, value: unknown, stack: string): void;
  log(text: string): void;
  /** The program of this node threw an error, or broke the rules of the API. */
  failed(kind: 'crash' | 'contract', doing: string, text: string, stack: string): void;
}

/** What the host can call. */
export interface RealmApi {
  readonly meter: { readonly sizeBytes: number; readonly hash: number };
  copy(value: unknown): unknown;
  /** Before a run: whether its lives share classes and functions, see `bundler/kept-code.ts`. */
  keepCode(isKept: boolean): void;
  /** In a realm of several nodes: the life that all later calls concern. The others are untouched. */
  select(slot: number): void;
  /** Begins a new life: module state, node object. False when the submission failed to load. */
  boot(id: NodeId, peers: string, methods: string, randomSeed: number): boolean;
  fireTimer(id: number): void;
  deliver(from: NodeId, method: string, args: unknown, token: number): boolean;
  settle(callId: number, value: unknown): void;
  timeOut(callId: number): void;
  diskDone(operation: number, error: string, data: string | undefined): void;
  workDone(operation: number): void;
  invoke(method: string, argsJson: string): unknown;
  request(method: string, argsJson: string, token: number): void;
  /** `mayRepeat`: if nothing has changed, the last such copy will do. */
  inspect(mayRepeat: boolean): unknown;
  /** JSON of { text, stack, own }; `own` when the error was made in this realm. */
  describe(error: unknown): string;
}
