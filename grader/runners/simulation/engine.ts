/**
 * What a session needs from the JavaScript engine beyond the language. `node-engine.ts` provides it
 * in Node; in a Web Worker it is `realm/scope/`. Everything else runs unchanged in both.
 */

import type { LoadedBundle } from '../../bundler/loaded-bundle.ts';
import type { Realms } from '../../realm/realms.ts';
import type { SamplingWindow } from '../../realm/stack-sampler.ts';

export interface Engine {
  createRealms(bundle: LoadedBundle, options: RealmsOptions): Realms;
  /** Absent if the realms cut off an endless event themselves. Runs then have no time limit. */
  readonly interrupter?: Interrupter;
  /** Finds the source location of a stack in a program that has no source map. */
  readonly locate?: (stack: string) => string | undefined;
}

export interface RealmsOptions {
  readonly bootCode: string;
  /** The folder of the submission, if a debugger is attached. */
  readonly debugging: string | undefined;
}

/** Stops and examines code that does not return. */
export interface Interrupter {
  /** @throws {Error} with the code `ERR_SCRIPT_EXECUTION_TIMEOUT` */
  runWithTimeout(script: () => void, timeoutMs: number): void;
  /** The CPU time of this process so far: user time, and user plus system time. */
  cpuTime(): { readonly userMs: number; readonly cpuMs: number };
  /** The stacks that were sampled while `script` ran, latest first; '' if that is not allowed. */
  sampleStacks(script: () => void, window: SamplingWindow): Promise<string>;
}
