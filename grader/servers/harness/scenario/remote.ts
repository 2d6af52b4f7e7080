/**
 * The process in which a submission runs. It has no connection to any server: each call is sent to
 * the grader, which performs and records it. The process exits with its parent.
 */

import { inspect } from 'node:util';
import { Script } from 'node:vm';
import { BUNDLE_NAME } from '../../../bundler/loaded-bundle.ts';
import { findNode } from '../cluster/find-node.ts';
import { withClockSkew } from './clock.ts';
import { type ClientErrorClass, errorOf, type HandleData, type NodeReply } from './requests.ts';

export type ToChild =
  | {
      type: 'open';
      code: string;
      metadata: unknown;
      /** The machine of a controller. It is absent for a runbook, which reaches all servers. */
      machine?: MachineInfo;
    }
  | { type: 'call'; id: number; name: string; args: readonly unknown[]; clockSkewMs: number }
  | { type: 'reply'; id: number; reply: NodeReply };

export interface MachineInfo {
  readonly node: string;
  readonly leaseMs: number;
}

export type FromChild =
  | { type: 'opened'; exports: readonly string[] }
  | { type: 'request'; id: number; node: string; op: string; args: readonly unknown[] }
  | { type: 'result'; id: number; value: unknown }
  | { type: 'thrown'; id: number; name: string; message: string; stack: string }
  | { type: 'log'; text: string };

/** Binds a system to the submission's process. */
export interface SubmissionBinding<Metadata> {
  /** The module that a submission imports. */
  readonly api: object;
  readonly ClientError: ClientErrorClass;
  /** Builds the first argument of each call from the result of the cluster's `metadata()`. */
  readonly createCluster: (metadata: Metadata, machine: MachineInfo | undefined) => unknown;
}

let binding: SubmissionBinding<never>;

const send = (message: FromChild) => process.send?.(message);

const pending = new Map<number, (reply: NodeReply) => void>();
let nextId = 1;

async function request(node: string, op: string, ...args: unknown[]): Promise<unknown> {
  const id = nextId++;
  const reply = await new Promise<NodeReply>((resolve) => {
    pending.set(id, resolve);
    send({ type: 'request', id, node, op, args });
  });
  if (reply.ok) return unmarshal(reply.value);
  throw errorOf(reply.fault, binding.ClientError);
}

/** Turns a received handle into a stub that calls the grader. Other values pass unchanged. */
function unmarshal(value: unknown): unknown {
  const { $handle, methods = [] } = (value ?? {}) as Partial<HandleData>;
  if ($handle === undefined) return value;
  return Object.fromEntries(
    methods.map((op) => [op, (...args: unknown[]) => request($handle, op, ...args)]),
  );
}

/** A stub of a node. Everything but `localFields` is a method that calls the grader. */
export function remoteNode<N>(localFields: { readonly name: string } & Partial<N>): N {
  return new Proxy(localFields, {
    get(target, key) {
      if (key in target || typeof key === 'symbol') return Reflect.get(target, key);
      // A node must not look like a promise when it is returned from an async function.
      return key === 'then'
        ? undefined
        : (...args: unknown[]) => request(localFields.name, key, ...args);
    },
  }) as N;
}

function log(...values: readonly unknown[]): void {
  const parts = values.map((v) => (typeof v === 'string' ? v : inspect(v, { breakLength: 100 })));
  send({ type: 'log', text: parts.join(' ') });
}

let submission: Record<string, unknown> = {};
/** The first argument of each call. */
let cluster: unknown;

/** The properties common to every system's cluster stub. */
export function remoteCluster<N extends { readonly name: string }>(nodes: readonly N[]) {
  return { nodes, log, node: (name: string) => findNode(nodes, name) };
}

function open(message: Extract<ToChild, { type: 'open' }>): void {
  const { code, metadata, machine } = message;
  cluster = binding.createCluster(metadata as never, machine);
  for (const method of ['log', 'info', 'warn', 'error', 'debug'] as const) console[method] = log;
  const factory = new Script(code, { filename: BUNDLE_NAME }).runInThisContext();
  const module = { exports: {} as Record<string, unknown> };
  factory(() => binding.api, module, module.exports);
  submission = module.exports;
  send({ type: 'opened', exports: Object.keys(submission) });
}

async function call({ id, name, args }: Extract<ToChild, { type: 'call' }>): Promise<void> {
  const value = await (submission[name] as (...all: unknown[]) => unknown)(
    cluster,
    ...args.map(unmarshal),
  );
  send({ type: 'result', id, value });
}

function reportError(id: number, error: unknown): void {
  const { name = 'Error', message = inspect(error), stack = '' } = (error ?? {}) as Error;
  send({ type: 'thrown', id, name, message, stack });
}

function receive(message: ToChild): void {
  if (message.type === 'reply') {
    pending.get(message.id)?.(message.reply);
    pending.delete(message.id);
  } else if (message.type === 'open') {
    try {
      open(message);
    } catch (error) {
      reportError(0, error);
    }
  } else {
    withClockSkew(message.clockSkewMs, () => call(message)).catch((error: unknown) =>
      reportError(message.id, error),
    );
  }
}

/** Serves the grader's messages in this process. Each system's `child.ts` calls it. */
export function hostSubmission<Metadata>(system: SubmissionBinding<Metadata>): void {
  binding = system;
  process.on('message', receive);
  process.on('disconnect', () => process.exit());
  process.on('uncaughtException', (error) => reportError(0, error));
  process.on('unhandledRejection', (error) => reportError(0, error));
}
