/**
 * The main program of a process that hosts a node of an untrusted submission. It has ordinary realms,
 * and talks to the simulation over pipes instead of sharing memory with it. `remote.ts` is the other
 * end, and explains how a node runs ahead of the simulation or in lockstep with it.
 */

import { encode, FrameChannel, type Message, NOT_PLAIN } from './frame-channel.ts';
import type { HostFunctions } from './protocol.ts';
import { type HostedNode, Realm } from './realm.ts';
import { RejectionLog, StepMark } from './rejection-log.ts';
import { RealmSource } from './vm-context.ts';

const channel = new FrameChannel(3, 4);
const [bootCode, code] = channel.receive() as [string, string];
const source = new RealmSource({ bootCode, code });
const realms = new Map<unknown, Realm>();
let realm: Realm;
let isInLockstep = false;
let wallMs = 0;
let monotonicMs = 0;
/** Whether the current call has had no effect and has read no clock. */
let isRepeatable = true;
/** Whether the current call repeats one whose result the simulation has used again. */
let isRepetition = false;

/** Passes an effect to the simulation, and returns why that has refused it, or ''. */
function perform(...effect: unknown[]): string {
  isRepeatable = false;
  if (isRepetition) channel.send('diverged');
  else channel.send(...effect);
  if (!isInLockstep) return '';
  for (;;) {
    const message = channel.receive();
    if (message[0] === 'resume') {
      [, , wallMs, monotonicMs] = message as [string, string, number, number];
      return message[1] as string;
    }
    serveCall(message, true);
  }
}

function plainCopyOf(value: unknown): unknown {
  const plainCopy = realm.api.copy(value);
  return realm.api.copyStats.sizeBytes === -1 ? NOT_PLAIN : plainCopy;
}

function readClock(ms: number): number {
  isRepeatable = false;
  return ms;
}

const host: HostFunctions = {
  wallMs: () => readClock(wallMs),
  monotonicMs: () => readClock(monotonicMs),
  setTimer: (id, delayMs) => void perform('setTimer', id, delayMs),
  clearTimer: (id) => void perform('clearTimer', id),
  send: (peer, method, args, callId, timeoutMs) =>
    perform('send', String(peer), String(method), plainCopyOf(args), callId, timeoutMs),
  reply: (token, value) => perform('reply', token, plainCopyOf(value)),
  useDisk: (...args) => void perform('useDisk', ...args),
  work: (operation, costMs) => void perform('work', operation, costMs),
  emit: (name, value) => void perform('emit', name, value),
  answer: (token, ok, value, stack) => void perform('answer', token, ok, stack, value),
  log: (text) => void perform('log', text),
  serving: () => {}, // The grader cannot see this process's stack, so it has no use for this.
  refused: (text, stack) => void perform('refused', text, stack),
  failed: (...args) => void perform('failed', ...args),
};

/** The nodes of this process: one, or all nodes of a large cluster. */
const nodes: (HostedNode & { lastResult?: unknown })[] = [];

type Call = readonly [name: string, slot: number, wallMs: number, monotonicMs: number];
const CALL_LENGTH = 4;

/** `isNested` marks a call that the simulation makes while a node is in the middle of an event. */
function serveCall(message: Message, isNested: boolean): void {
  if (message[0] === 'mark') return void Promise.reject(new StepMark(message[1] as number));
  const { 0: name, 1: slot } = message as Call;
  ({ 2: wallMs, 3: monotonicMs } = message as Call);
  nodes[slot] ??= { host, slot };
  const node = nodes[slot];
  const outerNode = realm.attach(node);
  isRepeatable = true;
  isRepetition = name === 'inspectAgain';
  const call = realm.api[isRepetition ? 'inspect' : (name as 'invoke')] as CallableFunction;
  const args: unknown[] = [];
  for (let i = CALL_LENGTH; i < message.length; i++) {
    // The channel makes objects of the host, which must not reach the submission.
    const arg = message[i];
    args.push(typeof arg === 'object' ? realm.api.copy(arg) : arg);
  }
  const value = call(...args);
  // Reading a state must not run the microtasks of the interrupted event.
  if (!isNested || name !== 'inspect') realm.drain();
  if (isNested && outerNode !== undefined) realm.attach(outerNode);
  if (!isRepetition) channel.send('return', isRepeatable, value);
  else if (encode(value) !== encode(node.lastResult)) channel.send('diverged');
  node.lastResult = value;
}

const rejections = new RejectionLog();
process.on('unhandledRejection', rejections.add);

/** Node reports rejections only between turns of its event loop. */
async function takeUnhandledRejection(): Promise<
  [text: string, stack: string, step: number] | null
> {
  await new Promise((resolve) => setImmediate(resolve));
  const rejection = rejections.take();
  if (rejection === undefined) return null;
  const { text, stack } = JSON.parse(realm.api.describe(rejection.reason));
  return [text, stack, rejection.step];
}

function serveUntilEndOfRun(): void {
  for (;;) {
    const message = channel.receive();
    const name = message[0];
    if (name === 'endRun') return;
    if (name === 'dropRealm') realms.delete(message[1]);
    else if (name === 'beginRun') {
      realm = realms.get(message[1]) ?? new Realm(source.createContext('node'));
      realms.set(message[1], realm);
      isInLockstep = message[2] === true;
    } else serveCall(message, false);
  }
}

channel.send('ready');
for (;;) {
  serveUntilEndOfRun();
  channel.send('return', false, await takeUnhandledRejection());
}
