/**
 * The main loop of a helper thread: it compiles the model, and expands the slices that it claims.
 */
import { loadModel, type ModelSources } from '../model.ts';
import { Evaluator } from '../search/evaluator.ts';
import { Expander } from '../search/expander.ts';
import type { SharedValues } from '../search/interner.ts';
import { StateSpace, type StateSpaceMemory } from '../search/state-space.ts';
import type { SearchOptions } from '../search/stats.ts';
import type { Source } from '../source.ts';
import { type SpeculationResult, Speculator } from './speculation.ts';
import { WorkQueue } from './work-queue.ts';

/** The sources of a model, as plain data. */
export interface SerializableSources extends Omit<ModelSources, 'read'> {
  readonly modules: ReadonlyMap<string, Source | undefined>;
}

/** The data with which a helper thread is started. */
export interface HelperSetup extends Pick<SearchOptions, 'seed' | 'environment' | 'caches'> {
  readonly sources: SerializableSources;
  readonly isTemporal: boolean;
  readonly workers: number;
  readonly queue: Int32Array;
  readonly values: SharedValues | undefined;
  readonly stateSpace: StateSpaceMemory;
}

export function createSpeculator({
  sources,
  stateSpace: memory,
  ...options
}: HelperSetup): Speculator {
  const model = loadModel({ ...sources, read: (module) => sources.modules.get(module) });
  const evaluator = new Evaluator(model, options);
  const stateSpace = new StateSpace(evaluator, memory);
  return new Speculator(new Expander(evaluator, stateSpace), stateSpace);
}

/** Runs until a speculation is aborted or the thread is terminated. */
export function runHelper(setup: HelperSetup, send: (result: SpeculationResult) => void): void {
  const queue = new WorkQueue(setup.workers, setup.queue);
  const speculator = createSpeculator(setup);
  queue.registerHelper();
  for (;;) {
    queue.awaitWork();
    const slice = queue.claim(speculator.sizer.statesMax);
    if (slice === undefined) continue;
    const result = speculator.speculate(slice);
    send(result);
    queue.notifySent();
    if (result.kind === 'aborted') return;
  }
}
