/**
 * The main program of a process that hosts a node of an untrusted submission. It has an ordinary
 * realm, and talks to the simulation over pipes instead of sharing memory with it.
 *
 * The node's effects are buffered, and sent in order when its event ends or when it needs an
 * answer. No virtual time passes meanwhile, so runs are identical to those in a single process.
 */
import type { HostFunctions } from './protocol.ts';
import { Realm, RealmSource, type Tenant } from './realm.ts';
import { Wire } from './wire.ts';

type Clocks = readonly [wallMs: number, monotonicMs: number];
type Call = readonly [name: string, args: readonly unknown[], clocks: Clocks, slot: number];

const wire = new Wire(3, 4);
let clocks: Clocks = [0, 0];
let effects: unknown[] = [];
const does =
  (name: string) =>
  (...args: readonly unknown[]) =>
    void effects.push([name, args]);

/** Calls the simulation and waits for its answer. All buffered effects are sent first. */
function ask(name: string, args: readonly unknown[]): string {
  wire.send({ effects, ask: [name, args] });
  effects = [];
  for (;;) {
    const frame = wire.receive();
    if (!Array.isArray(frame)) return String((frame as { answer: unknown }).answer);
    // The grader is inspecting a state while this node is in the middle of an event.
    const [called, calledArgs, , slot] = frame as unknown as Call;
    const before = realm.attach(tenantAt(slot));
    wire.send({ effects: [], value: perform(called, calledArgs) });
    if (before !== undefined) realm.attach(before);
  }
}

const [bootCode, code] = wire.receive() as [string, string];
const realm = new Realm(new RealmSource({ bootCode, code }), 'node');
const plain = (value: unknown) => {
  const copied = realm.api.copy(value);
  // Substitute a function, which the channel encodes as "not plain data".
  return realm.api.meter.sizeBytes === -1 ? does : copied;
};
const host: HostFunctions = {
  wallMs: () => clocks[0],
  monotonicMs: () => clocks[1],
  setTimer: does('setTimer'),
  clearTimer: does('clearTimer'),
  send: (peer, method, args, callId, timeoutMs) =>
    ask('send', [peer, method, plain(args), callId, timeoutMs]),
  reply: (token, value) => ask('reply', [token, plain(value)]),
  useDisk: does('useDisk'),
  work: does('work'),
  emit: does('emit'),
  answer: does('answer'),
  log: does('log'),
  failed: does('failed'),
};

/** The nodes of this process: one, or all nodes of a large cluster. */
const tenants = new Map<number, Tenant>();
function tenantAt(slot: number): Tenant {
  const tenant = tenants.get(slot) ?? { host, slot };
  tenants.set(slot, tenant);
  return tenant;
}

function perform(name: string, args: readonly unknown[]): unknown {
  const call = realm.api[name as 'invoke'] as (...args: unknown[]) => unknown;
  return call(...args);
}

let rejection: unknown;
let isRejected = false;
process.on('unhandledRejection', (reason) => {
  if (!isRejected) rejection = reason;
  isRejected = true;
});

/** Node reports rejections only between turns of its event loop. */
async function uncaught(): Promise<unknown> {
  await new Promise((resolve) => setImmediate(resolve));
  const described = isRejected ? JSON.parse(realm.api.describe(rejection)) : undefined;
  isRejected = false;
  return described;
}

wire.send('ready');
for (;;) {
  const [name, args, now, slot] = wire.receive() as Call;
  if (name === 'uncaught') {
    wire.send({ effects: [], value: await uncaught() });
    continue;
  }
  clocks = now;
  realm.attach(tenantAt(slot));
  const value = perform(name, args);
  realm.drain();
  wire.send({ effects, value });
  effects = [];
}
