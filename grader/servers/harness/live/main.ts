/**
 * The process of one member of a store. It runs a node, and any number of clients, that were written
 * for the simulation on real sockets, files and clocks. The bundle is the same as in the simulation.
 * Only the `NodeContext` differs.
 */

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { format } from 'node:util';
import { Script } from 'node:vm';
import { BUNDLE_NAME, createSourceLocator } from '../../../bundler/loaded-bundle.ts';
import { DiskError, type NodeContext, type NodeId, RpcError, sleep } from '../../../node.ts';
import { clampDelay } from '../../../os/limits.ts';
import { isClient, kindOf } from '../../../sim/names.ts';
import { FolderDisk } from './disk.ts';
import { report } from './output.ts';
import { type Boot, type ControlRpcs, HALT_MARK } from './protocol.ts';
import { RpcCaller, RpcServer } from './transport.ts';

type Context = NodeContext<Record<string, (args: never) => unknown>, Record<string, unknown>>;
type Instance = Partial<Record<string, (...args: readonly unknown[]) => unknown>>;
type Program = new (context: Context) => Instance;

const ROLE_POLL_INTERVAL_MS = 50;
/** As in the simulation, `start` may run for ever. After this long, it is taken to do so. */
const START_MS_MAX = 500;

/**
 * Slows timers and clocks by the factor `slowdown`. Messages take longer on a busy machine, and
 * election timeouts must grow with them.
 */
function slowDown(slowdown: number): void {
  const { setTimeout: realSetTimeout, setInterval: realSetInterval } = globalThis;
  type Timer = (callback: () => void, ms?: number, ...rest: unknown[]) => NodeJS.Timeout;
  const slowedTimer = (realTimer: unknown) => {
    const timer: Timer = (callback, ms = 0, ...rest) =>
      (realTimer as Timer)(callback, clampDelay(ms * slowdown), ...rest);
    return timer as never;
  };
  globalThis.setTimeout = slowedTimer(realSetTimeout);
  globalThis.setInterval = slowedTimer(realSetInterval);
  if (slowdown === 1) return;
  const start = { wallMs: Date.now(), ms: performance.now() };
  const now = performance.now.bind(performance);
  const elapsedMs = () => (now() - start.ms) / slowdown;
  Object.defineProperty(performance, 'now', { value: () => start.ms + elapsedMs() });
  Date.now = () => Math.round(start.wallMs + elapsedMs());
}

process.on('disconnect', () => process.exit());
const boot: Boot = process.send
  ? (await once(process, 'message'))[0]
  : JSON.parse(readFileSync(process.argv[2] ?? '', 'utf8'));

function crash(error: unknown): void {
  const { name = 'Error', message = String(error), stack = '' } = (error ?? {}) as Error;
  const location = createSourceLocator(boot.bundle)(stack);
  const text = `${name}: ${message}${location === undefined ? '' : ` at ${location}`}`;
  report({ type: 'crashed', text }, () => process.exit(1));
}

/** This stays in memory, because the log may be on the disk that has failed. */
let halt: string | undefined;

function log(...values: unknown[]): void {
  if (boot.isQuiet) return;
  const text = format(...values);
  if (text.startsWith(HALT_MARK)) halt = text.slice(HALT_MARK.length);
  report({ type: 'log', text });
}

const server = new RpcServer();
const caller = new RpcCaller(boot.addresses);
const disk = new FolderDisk(boot.dataDir);

/** A `NodeContext` that is backed by real I/O. */
function contextOf(id: NodeId, peers: readonly NodeId[], isOpen = () => true): Context {
  const never = () => new Promise<never>(() => {});
  return {
    id,
    peers,
    disk,
    isLive: true,
    call(peer, method, args, { timeoutMs = 1000 } = {}) {
      // An abandoned client must not send or receive again, so its calls never settle.
      if (!isOpen()) return never();
      const reply = caller.call(peer, { from: id, method, args, timeoutMs });
      return reply.then((value) => (isOpen() ? (value as never) : never()));
    },
    // Nobody can call a client.
    serve: (method, handler) => (isClient(id) ? undefined : server.serve(method, handler as never)),
    work: sleep,
    emit() {},
    log,
  };
}

/** Evaluates the bundle, and returns a function that gives the class for a node's id. */
function loadPrograms(): (id: NodeId) => Program {
  const factory = new Script(boot.bundle.code, { filename: BUNDLE_NAME }).runInThisContext();
  const module = { exports: {} as { default?: Program | Partial<Record<string, Program>> } };
  factory(() => ({ RpcError, DiskError, sleep }), module, module.exports);
  const programs = module.exports.default;
  return (id) => {
    const program = typeof programs === 'function' ? programs : programs?.[kindOf(id)];
    if (program) return program;
    throw new TypeError(`the default export has no class for the kind "${kindOf(id)}"`);
  };
}

/** Most solutions log nothing, and a change of role is what a reader looks for. */
function logRoleChanges(node: Instance): void {
  let lastRole: unknown;
  const timer = setInterval(() => {
    const state = node.inspect?.() as { readonly role?: unknown } | undefined;
    if (state?.role === undefined) clearInterval(timer);
    else if (state.role !== lastRole) log('%j', state);
    lastRole = state?.role;
  }, ROLE_POLL_INTERVAL_MS);
}

function run(): void {
  const programOf = loadPrograms();
  const node = boot.node && new (programOf(boot.node.id))(contextOf(boot.node.id, boot.node.peers));
  const clients = new Map<NodeId, Instance>();
  const clientOf = ({ id, peers }: NonNullable<Boot['node']>) => {
    let client = clients.get(id);
    if (client !== undefined) return client;
    // As in the simulation, no two clients share the variables of a module.
    client = new (loadPrograms()(id))(contextOf(id, peers, () => !client || clients.has(id)));
    clients.set(id, client);
    void client.start?.();
    return client;
  };
  let isStarting = true;
  const control: ControlRpcs = {
    $call({ client, method, args }) {
      const target = client ? clientOf(client) : node;
      if (target?.[method]) return target[method](...args);
      throw new TypeError(`${client ? 'the client' : 'the node'} has no method ${method}`);
    },
    $abandon: (id) => void clients.delete(id),
    $inspect: () => ({
      pid: process.pid,
      state: node?.inspect?.() ?? {},
      isStarting,
      halt,
      diskFailure: disk.failure,
    }),
  };
  for (const [method, handler] of Object.entries(control)) server.serve(method, handler);
  const started = Promise.resolve(node?.start?.()).catch(crash);
  void Promise.race([started, sleep(START_MS_MAX)]).then(() => {
    isStarting = false;
  });
  if (node && !boot.isQuiet) logRoleChanges(node);
  log(`started, with pid ${process.pid}`);
  report({ type: 'booted' });
}

slowDown(boot.slowdown ?? 1);
for (const level of ['log', 'info', 'warn', 'error', 'debug'] as const) console[level] = log;
// A taken port is not a crash of the store. The grader sees the exit and leaves the run undecided.
await server.listen(boot.address).catch(({ message }: Error) => {
  log(message);
  process.exit();
});
process.on('uncaughtException', crash);
process.on('unhandledRejection', crash);
try {
  run();
} catch (error) {
  crash(error);
}
