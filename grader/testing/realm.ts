/** A realm with one booted node and a minimal host, to compare its globals with Node's. */
import vm from 'node:vm';
import type { install } from '../realm/boot.ts';
import type { HostFunctions } from '../realm/protocol.ts';
import { bootScript } from '../runners/simulation/open.ts';
import { bundleFiles, nodeSource } from './run.ts';

export interface TestRealm {
  /** Compiles a function in the realm. It may use only globals and its arguments. */
  compile<F>(source: F): F;
  /** The clocks that the node sees. */
  readonly clock: { wallMs: number; monotonicMs: number };
  /** The delay of each waiting timer, by its id. */
  readonly timers: ReadonlyMap<number, number>;
  /** Fires the timers that are waiting now, shortest delay first. */
  fireTimers(): void;
  /** What the node has logged. */
  readonly lines: string[];
}

export async function openTestRealm(): Promise<TestRealm> {
  const bundled = await bundleFiles(nodeSource(''));
  if ('problems' in bundled) throw new Error(JSON.stringify(bundled.problems));
  const clock = { wallMs: 1_704_067_200_000, monotonicMs: 250 };
  const timers = new Map<number, number>();
  const lines: string[] = [];
  const failures: string[] = [];
  const throwUnsupported = () => {
    throw new Error('a test of globals needs no network, disk or CPU');
  };
  const host: HostFunctions = {
    wallMs: () => clock.wallMs,
    monotonicMs: () => clock.monotonicMs,
    setTimer: (id, delayMs) => void timers.set(id, delayMs),
    clearTimer: (id) => void timers.delete(id),
    log: (text) => void lines.push(text),
    failed: (_kind, activity, text) => void failures.push(`${activity}: ${text}`),
    send: throwUnsupported,
    reply: throwUnsupported,
    useDisk: throwUnsupported,
    work: throwUnsupported,
    emit: throwUnsupported,
    serving: () => {},
    refused: () => {},
    answer: throwUnsupported,
  };
  const context = createBareContext();
  const installRealm: typeof install = vm.runInContext(bootScript(), context);
  const api = installRealm(host, vm.runInContext(bundled.loaded.code, context));
  api.boot('n1', '', '', 1, false);
  return {
    compile: (source) => vm.runInContext(`'use strict'; (${source})`, context),
    clock,
    timers,
    lines,
    fireTimers() {
      for (const [id] of [...timers].sort(([, a], [, b]) => a - b))
        if (timers.delete(id)) api.fireTimer(id);
      if (failures.length > 0) throw new Error(failures.splice(0).join('; '));
    },
  };
}

/** A context with the built-ins of V8 and nothing else. */
export const createBareContext = () => vm.createContext(vm.constants.DONT_CONTEXTIFY);
