/**
 * The process in which a runbook lives. It holds no connection to any server: each call travels to
 * the grader, which carries it out and writes it down. Ends with its parent.
 */

import { inspect } from 'node:util';
import { Script } from 'node:vm';
import { BUNDLE_NAME } from '../../../bundler/load.ts';
import { named } from '../cluster/named.ts';
import { type ClientErrorClass, errorOf, type HandleData, type Reply } from './requests.ts';

export type ToChild =
  | {
      type: 'open';
      code: string;
      facts: unknown;
      /** The machine on which a controller runs; absent for a runbook, which is beside all servers. */
      machine?: MachineFacts;
    }
  | { type: 'call'; id: number; name: string; args: readonly unknown[] }
  | { type: 'reply'; id: number; reply: Reply };

export interface MachineFacts {
  readonly node: string;
  readonly leaseMs: number;
}

export type FromChild =
  | { type: 'opened'; exports: readonly string[] }
  | { type: 'request'; id: number; node: string; op: string; args: readonly unknown[] }
  | { type: 'result'; id: number; value: unknown }
  | { type: 'thrown'; id: number; name: string; message: string; stack: string }
  | { type: 'log'; text: string };

/** A system as a submission sees it. */
export interface SubmissionSide<Facts> {
  /** The module that a submission imports. */
  readonly api: object;
  readonly ClientError: ClientErrorClass;
  /** The first argument of each call, made from what the cluster's `facts()` gave. */
  readonly world: (facts: Facts, machine: MachineFacts | undefined) => unknown;
}

let side: SubmissionSide<never>;

const send = (message: FromChild) => process.send?.(message);

const waiting = new Map<number, (reply: Reply) => void>();
let next = 1;

async function ask(node: string, op: string, ...args: unknown[]): Promise<unknown> {
  const id = next++;
  const reply = await new Promise<Reply>((resolve) => {
    waiting.set(id, resolve);
    send({ type: 'request', id, node, op, args });
  });
  if (reply.ok) return unpack(reply.value);
  throw errorOf(reply.fault, side.ClientError);
}

/** A value as it has arrived: a handle becomes an object whose methods ask the grader. */
function unpack(value: unknown): unknown {
  const { $handle, methods = [] } = (value ?? {}) as Partial<HandleData>;
  if ($handle === undefined) return value;
  return Object.fromEntries(
    methods.map((op) => [op, (...args: unknown[]) => ask($handle, op, ...args)]),
  );
}

/** A node whose methods ask the grader, except for what is `known` here. */
export function remoteNode<N>(known: { readonly name: string } & Partial<N>): N {
  return new Proxy(known, {
    get(target, key) {
      if (key in target || typeof key === 'symbol') return Reflect.get(target, key);
      // A node must not look like a promise when it is returned from an async function.
      return key === 'then' ? undefined : (...args: unknown[]) => ask(known.name, key, ...args);
    },
  }) as N;
}

function log(...values: readonly unknown[]): void {
  const words = values.map((v) => (typeof v === 'string' ? v : inspect(v, { breakLength: 100 })));
  send({ type: 'log', text: words.join(' ') });
}

let submission: Record<string, unknown> = {};
/** The first argument of each call. */
let world: unknown;

/** What the clusters of all systems have. */
export function remoteCluster<N extends { readonly name: string }>(nodes: readonly N[]) {
  return { nodes, log, node: (name: string) => named(nodes, name) };
}

function open(message: Extract<ToChild, { type: 'open' }>): void {
  const { code, facts, machine } = message;
  world = side.world(facts as never, machine);
  for (const method of ['log', 'info', 'warn', 'error', 'debug'] as const) console[method] = log;
  const factory = new Script(code, { filename: BUNDLE_NAME }).runInThisContext();
  const module = { exports: {} as Record<string, unknown> };
  factory(() => side.api, module, module.exports);
  submission = module.exports;
  send({ type: 'opened', exports: Object.keys(submission) });
}

async function call({ id, name, args }: Extract<ToChild, { type: 'call' }>): Promise<void> {
  const value = await (submission[name] as (...all: unknown[]) => unknown)(
    world,
    ...args.map(unpack),
  );
  send({ type: 'result', id, value });
}

function thrown(id: number, error: unknown): void {
  const { name = 'Error', message = inspect(error), stack = '' } = (error ?? {}) as Error;
  send({ type: 'thrown', id, name, message, stack });
}

function receive(message: ToChild): void {
  if (message.type === 'reply') {
    waiting.get(message.id)?.(message.reply);
    waiting.delete(message.id);
  } else if (message.type === 'open') {
    try {
      open(message);
    } catch (error) {
      thrown(0, error);
    }
  } else {
    call(message).catch((error: unknown) => thrown(message.id, error));
  }
}

/** Makes this process the home of a submission: all that the `child.ts` of a system does. */
export function host<Facts>(system: SubmissionSide<Facts>): void {
  side = system;
  process.on('message', receive);
  process.on('disconnect', () => process.exit());
  process.on('uncaughtException', (error) => thrown(0, error));
  process.on('unhandledRejection', (error) => thrown(0, error));
}
