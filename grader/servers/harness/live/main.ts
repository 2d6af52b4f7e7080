/**
 * The process of one member of the store. It runs a server and a client that were written for the
 * simulation on real sockets, files and clocks. The bundle is the same as in the simulation. Only
 * the `NodeContext` differs.
 */

import { Script } from 'node:vm';
import { BUNDLE_NAME } from '../../../bundler/loaded-bundle.ts';
import { DiskError, type NodeContext, RpcError, sleep } from '../../../node.ts';
import { clampDelay } from '../../../os/limits.ts';
import { FolderDisk } from './disk.ts';
import type { FromMember, StoreOp, ToMember } from './protocol.ts';
import { RpcTransport } from './transport.ts';

type Context = NodeContext<Record<string, (args: never) => unknown>, Record<string, unknown>>;
type StoreClient = Record<StoreOp, (...args: readonly string[]) => Promise<unknown>>;
type Programs = {
  readonly n: new (context: Context) => { start?(): unknown };
  readonly c: new (context: Context) => StoreClient;
};

/** The original timer, which `slowDown` does not affect. */
const { setTimeout: setRealTimeout } = globalThis;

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
  const start = { wallMs: Date.now(), ms: performance.now() };
  const now = performance.now.bind(performance);
  const elapsedMs = () => (now() - start.ms) / slowdown;
  Object.defineProperty(performance, 'now', { value: () => start.ms + elapsedMs() });
  Date.now = () => Math.round(start.wallMs + elapsedMs());
}

const send = (message: FromMember) => process.send?.(message, () => {});

let self = '';
let transport: RpcTransport;
let programs: Programs;
let disk: FolderDisk;
let peers: readonly string[] = [];

function crash(error: unknown): void {
  const { name = 'Error', message = String(error), stack = '' } = (error ?? {}) as Error;
  const report: FromMember = { type: 'crashed', text: `${name}: ${message}`, stack };
  process.send?.(report, () => process.exit(1));
}

/** A `NodeContext` that is backed by real I/O. */
function contextOf(id: string, others: readonly string[], isOpen: () => boolean): Context {
  return {
    id,
    peers: others,
    disk,
    async call(peer, method, args, { timeoutMs = 1000 } = {}) {
      // An abandoned client must not send or receive again, so its calls never settle.
      if (!isOpen()) return new Promise<never>(() => {});
      const value = await transport.call(peer, { from: id, method, args, timeoutMs });
      return isOpen() ? (value as never) : new Promise<never>(() => {});
    },
    serve: (method, handler) => transport.serve(method, handler as never),
    work: sleep,
    emit() {},
    log() {},
  };
}

async function boot({
  code,
  folder,
  addresses,
}: Extract<ToMember, { type: 'boot' }>): Promise<void> {
  disk = new FolderDisk(folder);
  transport.addresses = addresses;
  peers = Object.keys(addresses);
  const factory = new Script(code, { filename: BUNDLE_NAME }).runInThisContext();
  const module = { exports: {} as { default?: Programs } };
  factory(() => ({ RpcError, DiskError, sleep }), module, module.exports);
  programs = module.exports.default as Programs;
  const others = peers.filter((peer) => peer !== self);
  const server = new programs.n(contextOf(self, others, () => true));
  // As in the simulation, `start` may run for ever.
  Promise.resolve(server.start?.()).catch(crash);
  send({ type: 'booted' });
}

/** The current client. One that times out is abandoned and replaced. */
let client: { readonly instance: StoreClient; readonly abandon: () => void } | undefined;
let clientCount = 0;

function newClient() {
  let isOpen = true;
  clientCount += 1;
  // Servers deduplicate requests by client id, so ids must never repeat.
  const id = `c-${self}-${process.pid}-${clientCount}`;
  const instance = new programs.c(contextOf(id, peers, () => isOpen));
  return {
    instance,
    abandon() {
      isOpen = false;
    },
  };
}

/** Serialises the operations, because a client has one request in flight at a time. */
let queue: Promise<unknown> = Promise.resolve();

async function perform({ id, op, args, withinMs }: Extract<ToMember, { type: 'do' }>) {
  client ??= newClient();
  const { instance, abandon } = client;
  const timedOut = Symbol('late');
  const result = await Promise.race([
    instance[op](...args).then((value) => ({ value })),
    new Promise((resolve) => setRealTimeout(() => resolve(timedOut), clampDelay(withinMs))),
  ]);
  if (result === timedOut) {
    abandon();
    client = undefined;
    send({ type: 'done', id });
  } else send({ type: 'done', id, value: (result as { value: unknown }).value ?? '' });
}

process.on('message', (message: ToMember) => {
  if (message.type === 'listen') {
    self = message.id;
    slowDown(message.slowdown);
    transport = new RpcTransport(crash);
    // A taken port is not a crash of the store. The grader sees the exit and leaves the run
    // undecided.
    transport.listen(message.port).then(
      () => send({ type: 'listening' }),
      () => process.exit(),
    );
  } else if (message.type === 'boot') boot(message).catch(crash);
  else {
    queue = queue.then(() => perform(message)).catch(crash);
  }
});
process.on('disconnect', () => process.exit());
process.on('uncaughtException', crash);
process.on('unhandledRejection', crash);
