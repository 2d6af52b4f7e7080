/**
 * One incarnation of a node as a process that speaks the line protocol. It has all the rights of
 * the user, so this is for self-study only.
 */
import { createHash } from 'node:crypto';
import {
  type BundleResult,
  foreignBundle,
  type ProcessProgram,
} from '../../bundler/loaded-bundle.ts';
import { LanguageUnavailableError } from '../../lab/language.ts';
import { NodeProcessError } from '../../realm/node-process-error.ts';
import { Watchdog } from '../../realm/watchdog.ts';
import {
  type Clocks,
  type Effect,
  type ForeignNode,
  type NodeEvent,
  NodeFailure,
} from '../protocol.ts';
import { SyncChildProcess } from './child.ts';
import { EffectReader, formatEvent } from './lines.ts';

const LIMITS = { callMs: 5000, realTimeMs: 15_000, rssBytes: 1024 * 2 ** 20 };

/** All nodes share one watchdog, as only one of them runs at a time. */
let watchdog: Watchdog | undefined;

export class ProcessNode implements ForeignNode {
  readonly #child: SyncChildProcess;
  readonly #reader = new EffectReader(() => this.#readOutput());
  /** The ids of outstanding calls, used to drop duplicate and late replies. */
  readonly #pendingCallIds = new Set<number>();
  /** The ids of running timers, used to drop one that was cleared after it fell due in a pause. */
  readonly #pendingTimerIds = new Set<number>();

  constructor(program: ProcessProgram) {
    this.#child = new SyncChildProcess(program);
  }

  handle(event: NodeEvent, clocks: Clocks, effects: Effect[]): void {
    if (
      (event.type === 'reply' || event.type === 'timeout') &&
      !this.#pendingCallIds.delete(event.id)
    )
      return;
    if (event.type === 'timer' && !this.#pendingTimerIds.delete(event.id)) return;
    watchdog ??= new Watchdog(LIMITS);
    watchdog.begin(this.#child.pid ?? 0);
    try {
      this.#child.write(formatEvent(event, clocks));
      for (const effect of this.#reader.readAnswer()) {
        if (effect.type === 'call') this.#pendingCallIds.add(effect.id);
        if (effect.type === 'clearTimer') this.#pendingTimerIds.delete(effect.id);
        if (effect.type === 'setTimer') {
          this.#pendingTimerIds.add(effect.id);
          effects.push({ type: 'clearTimer', id: effect.id });
        }
        effects.push(effect);
      }
    } finally {
      watchdog.end();
    }
  }

  stop(): void {
    this.#child.kill();
  }

  #readOutput(): Buffer {
    const chunk = this.#child.read();
    if (chunk.length > 0) return chunk;
    const tail = this.#child.stderrTail();
    throw (
      watchdog?.killReason() ?? new NodeFailure('crash', `its process ended${tail && `: ${tail}`}`)
    );
  }
}

/** Boots the program once, so that a bad command is reported once and not for each scenario. */
export function loadProgram(command: string): BundleResult {
  if (process.platform === 'win32')
    throw new LanguageUnavailableError('--program needs FIFOs, which Windows lacks', 'use WSL 2');
  const program = {
    type: 'process',
    command,
    cwd: process.cwd(),
    env: { ...process.env },
  } as const;
  const text = bootProblemOf(program);
  if (text === undefined)
    return { loaded: foreignBundle(program, createHash('sha256').update(command).digest('hex')) };
  const advice = 'lab read line-protocol says what a program reads and prints.';
  return { problems: [{ where: command, text, advice }] };
}

function bootProblemOf(program: ProcessProgram): string | undefined {
  const node = new ProcessNode(program);
  const effects: Effect[] = [];
  try {
    const boot = { type: 'boot', node: 'n1', peers: ['n2', 'n3'], seed: 1 } as const;
    node.handle(boot, { monotonicMs: 0, wallMs: 0 }, effects);
    return effects.some(({ type }) => type === 'state')
      ? undefined
      : 'it printed no "state" at its boot';
  } catch (error) {
    if (error instanceof NodeProcessError && error.reason === 'hangs')
      return 'it did not answer its boot with {"type":"done"}: does it flush its output?';
    if (error instanceof NodeFailure || error instanceof NodeProcessError) return error.message;
    throw error;
  } finally {
    node.stop();
  }
}
