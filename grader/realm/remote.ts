/**
 * The simulation's proxy for the realms of a separate process (`node-main.ts`). That process has no
 * files, no network and no privileges. It knows neither the seed nor the scenario nor the checkers,
 * and can do only what any node can: send messages, use its disk and so on.
 *
 * An event costs one exchange, because the node runs ahead: it finishes the event, and inspects its
 * state, before the simulation performs the effects. That assumes that every message is accepted, and
 * that no listener touches the node in the middle of its event. Likewise, a state that is asked for
 * again is assumed to be unchanged, which the node checks later. If an assumption fails, the run has
 * diverged. It must then be repeated in lockstep, where the node waits at each effect.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, readFileSync } from 'node:fs';
import { type Fifo, openFifos } from '../os/fifos.ts';
import { sandboxOptions } from '../os/isolation.ts';
import { NODE_MAIN_FILE } from '../os/paths.ts';
import { programFiles } from '../os/program-files.ts';
import { NOBODY, sandboxedPidOf, sandboxPrefix } from '../os/sandbox.ts';
import { copy, copyStats } from './copy.ts';
import { DisconnectedError, FrameChannel, type Message } from './frame-channel.ts';
import { NodeProcessError } from './node-process-error.ts';
import type { HostFunctions, RealmApi } from './protocol.ts';
import type { HostedNode, NodeRealm } from './realm.ts';
import type { UnhandledRejection } from './realms.ts';
import type { Watchdog } from './watchdog.ts';

export interface RemoteRun {
  /** The realm of the process in which the run takes place. It is created when first named. */
  readonly realmId: number;
  readonly isInLockstep: boolean;
  /** Set by the first process that diverges. The result of the run is then worthless. */
  hasDiverged: boolean;
}

export class RemoteRealm implements NodeRealm {
  readonly api: RealmApi;
  readonly #child: ChildProcess;
  readonly #channel: FrameChannel;
  readonly #watchdog: Watchdog;
  readonly #fds: readonly number[];
  #run!: RemoteRun;
  #node!: HostedNode;
  /** The process inside the sandbox, once it has started. */
  #pid: number | undefined;
  #isInCall = false;
  /** The node that has been inspected after its event, until the simulation asks for the state. */
  #inspectedAhead: HostedNode | undefined;
  /** For each slot, the result of the last call, if that was an `inspect` that can be repeated. */
  #states: unknown[] = [];

  /** Starts the process. `program` replaces its code, so that tests can play a compromised one. */
  constructor(watchdog: Watchdog, program?: string) {
    this.#watchdog = watchdog;
    const { child, channel, fds } = startNodeProcess(program);
    this.#child = child;
    this.#channel = channel;
    this.#fds = fds;
    const call =
      (name: string) =>
      (...args: readonly unknown[]) =>
        this.#withWatchdog(() => this.#call(name, args));
    this.api = {
      copyStats,
      copy,
      // The slot is sent with each call instead.
      select: () => {},
      boot: call('boot') as RealmApi['boot'],
      fireTimer: call('fireTimer'),
      deliver: call('deliver') as RealmApi['deliver'],
      resolveCall: call('resolveCall'),
      timeOut: call('timeOut'),
      diskDone: call('diskDone'),
      workDone: call('workDone'),
      invoke: call('invoke'),
      request: call('request'),
      inspect: (isForTrace) => this.#withWatchdog(() => this.#inspect(isForTrace)),
      describe: () => '{}',
    };
  }

  /** Waits until the process has started and has compiled the scripts of its realms. */
  load(bootCode: string, code: string): void {
    this.#withWatchdog(() => {
      this.#channel.send(bootCode, code);
      this.#channel.receive();
    });
  }

  beginRun(run: RemoteRun): void {
    this.#run = run;
    this.#states = [];
    this.#withWatchdog(() => this.#channel.send('beginRun', run.realmId, run.isInLockstep));
  }

  mark(step: number): void {
    this.#withWatchdog(() => this.#channel.send('mark', step));
  }

  /** Returns the unhandled rejection of the run, if there was one. */
  endRun(): UnhandledRejection | undefined {
    const rejection = this.#withWatchdog(() => {
      this.#skipInspection();
      this.#channel.send('endRun');
      return this.#receiveResult(undefined)[2];
    });
    if (!Array.isArray(rejection)) return undefined;
    return { text: String(rejection[0]), stack: String(rejection[1]), step: Number(rejection[2]) };
  }

  dropRealm(realmId: number): void {
    this.#withWatchdog(() => this.#channel.send('dropRealm', realmId));
  }

  attach(node: HostedNode): HostedNode | undefined {
    const previous = this.#node;
    this.#node = node;
    return previous;
  }

  /** The remote process drains its microtasks at the end of each call. */
  drain(): void {}

  close(): void {
    this.#child.kill('SIGKILL');
    for (const fd of this.#fds) closeSync(fd);
  }

  #call(name: string, args: readonly unknown[]): unknown {
    const node = this.#node;
    this.#states[node.slot] = undefined;
    this.#send(name, args);
    const { inspectionAfterStep } = node;
    if (inspectionAfterStep === undefined || this.#run.isInLockstep)
      return checkedCopy(this.#receiveResult(node.host)[2]);
    this.#send('inspect', [inspectionAfterStep === 'trace']);
    const [, , value] = this.#receiveResult(node.host);
    this.#inspectedAhead = node;
    return checkedCopy(value);
  }

  #inspect(isForTrace: boolean): unknown {
    const node = this.#node;
    const knownState = this.#states[node.slot];
    if (knownState !== undefined) {
      this.#send('inspectAgain', [isForTrace]);
      return copy(knownState);
    }
    if (this.#inspectedAhead === node) this.#inspectedAhead = undefined;
    else this.#send('inspect', [isForTrace]);
    const [, isRepeatable, state] = this.#receiveResult(node.host);
    if (isRepeatable === true && !this.#run.isInLockstep) this.#states[node.slot] = state;
    return checkedCopy(state);
  }

  #send(name: string, args: readonly unknown[]): void {
    if (this.#run.hasDiverged || (this.#isInCall && !this.#run.isInLockstep)) this.#diverge();
    this.#skipInspection();
    const { host, slot } = this.#node;
    this.#channel.send(name, slot, host.wallMs(), host.monotonicMs(), ...args);
  }

  /** Nobody asks for the state of a node that has crashed in its event, or has ended the run. */
  #skipInspection(): void {
    if (this.#inspectedAhead === undefined) return;
    this.#inspectedAhead = undefined;
    while (this.#channel.receive()[0] !== 'return');
  }

  /** Performs the effects of a call, and returns the message that ends it. */
  #receiveResult(host: HostFunctions | undefined): Message {
    const [wallMs, monotonicMs] = [host?.wallMs(), host?.monotonicMs()];
    const wasInCall = this.#isInCall;
    this.#isInCall = true;
    for (;;) {
      const message = this.#channel.receive();
      if (message[0] === 'return') {
        this.#isInCall = wasInCall;
        return message;
      }
      if (message[0] === 'diverged') this.#diverge();
      if (host === undefined) throw new DisconnectedError('an effect outside of any event');
      const problem = performEffect(host, message);
      if (this.#run.isInLockstep)
        this.#channel.send('resume', problem, host.wallMs(), host.monotonicMs());
      else if (problem !== '' || host.wallMs() !== wallMs || host.monotonicMs() !== monotonicMs)
        this.#diverge();
    }
  }

  #diverge(): never {
    this.#run.hasDiverged = !this.#run.isInLockstep;
    throw new DisconnectedError('it has run ahead of the simulation');
  }

  /** Runs a call under the watchdog, which kills the process if it does not return. */
  #withWatchdog<T>(run: () => T): T {
    this.#pid ??= sandboxedPidOf(this.#child.pid);
    this.#watchdog.begin(this.#pid ?? this.#child.pid ?? 0);
    try {
      return run();
    } catch (error) {
      if (!(error instanceof DisconnectedError)) throw error;
      throw (
        this.#watchdog.killReason() ??
        new NodeProcessError('ended', `the process of a node ended: ${error.message}`)
      );
    } finally {
      this.#watchdog.end();
    }
  }
}

/**
 * Performs an effect of a node, and returns why a message was refused, or ''. The node is untrusted, so
 * only these effects are allowed.
 */
function performEffect(host: HostFunctions, message: Message): string {
  const [effect, a, b, c, d, e] = message;
  if (effect === 'send')
    return host.send(checkedText(a), checkedText(b), c, checkedNumber(d), checkedTimeout(e));
  if (effect === 'reply') return host.reply(checkedNumber(a), b);
  if (effect === 'setTimer') host.setTimer(checkedNumber(a), checkedNumber(b));
  else if (effect === 'clearTimer') host.clearTimer(checkedNumber(a));
  else if (effect === 'useDisk')
    host.useDisk(
      checkedNumber(a),
      checkedText(b),
      checkedText(c),
      checkedText(d ?? ''),
      checkedNumber(e ?? 0),
    );
  else if (effect === 'work') host.work(checkedNumber(a), checkedNumber(b));
  // The copy also computes the hash of the value, which goes into the hash of the run.
  else if (effect === 'emit') host.emit(checkedText(a), checkedCopy(b));
  else if (effect === 'answer')
    host.answer(checkedNumber(a), b === true, checkedCopy(d), checkedText(c));
  else if (effect === 'log') host.log(checkedText(a));
  else if (effect === 'refused') host.refused(checkedText(a), checkedText(b));
  else if (effect === 'failed')
    host.failed(a === 'contract' ? a : 'crash', checkedText(b), checkedText(c), checkedText(d));
  else throw new DisconnectedError('an effect that no node has');
  return '';
}

/** Validates a result or an output. A realm lets only plain data out. */
function checkedCopy(value: unknown): unknown {
  const plainCopy = copy(value);
  if (copyStats.sizeBytes !== -1) return plainCopy;
  throw new DisconnectedError('a value that no node sends');
}

function checkedText(value: unknown): string {
  if (typeof value === 'string') return value;
  throw new DisconnectedError('a text that no node sends');
}

/** Validates a time, size or id. Our own program sends only finite, non-negative numbers. */
function checkedNumber(value: unknown): number {
  if (typeof value === 'number' && value >= 0 && Number.isFinite(value)) return value;
  throw new DisconnectedError('a number that no node sends');
}

/** Validates the timeout of a call, which may be infinite. */
const checkedTimeout = (value: unknown) => (value === Infinity ? value : checkedNumber(value));

/** Starts a node process, connected by two FIFOs that can be read synchronously. */
function startNodeProcess(program = readFileSync(NODE_MAIN_FILE, 'utf8')) {
  const [toChild, fromChild] = openFifos(2) as [Fifo, Fifo];
  const parentFds = [fromChild.readFd, toChild.writeFd] as const;
  const childFds = [toChild.readFd, fromChild.writeFd] as const;
  const nodeCommand = [
    process.execPath,
    ...sandboxOptions(),
    '--input-type=module',
    '--eval',
    program,
  ];
  const sandbox = { readable: programFiles(process.execPath), user: NOBODY };
  const [command, ...args] = [...sandboxPrefix(sandbox), ...nodeCommand];
  const child = spawn(command, args, {
    cwd: '/',
    env: { TZ: 'UTC', LC_ALL: 'C' },
    stdio: ['ignore', 'ignore', process.env.DEBUG ? 'inherit' : 'ignore', ...childFds],
    detached: true,
  });
  child.on('error', () => {});
  child.unref();
  for (const fd of childFds) closeSync(fd);
  return { child, channel: new FrameChannel(...parentFds), fds: parentFds };
}
