/** The container engine of this process. */
import type { Engine } from './engine.ts';
import { requirePackage } from './optional-package.ts';

let podEngine: Engine | undefined;

export function usePodEngine(engine: Engine): void {
  podEngine = engine;
}

/** @throws {Error} with the command that installs Testcontainers */
export const openEngine = async (): Promise<Engine> =>
  podEngine ?? (await requirePackage(import('./docker-engine.ts'))).dockerEngine;
