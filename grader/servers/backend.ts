/** Chooses the backend of a system: the one that the user named, or the first that works. */

import type { Backend } from './harness/machines/machine.ts';
import { loadSystem, type SystemName } from './systems.ts';
import { InfrastructureError } from './wait.ts';

/** Opens a backend of the given kind. @throws {Error} that says what is missing and what to do */
export async function openBackend(system: SystemName, kind: string): Promise<Backend> {
  const { title, backends } = await loadSystem(system);
  const [, open] = Object.entries(backends).find(([name]) => name === kind) ?? [];
  if (open) return open();
  const kinds = Object.keys(backends).join(', ');
  throw new Error(`${title} has no such backend: FAULTLAB_BACKEND can be ${kinds}`);
}

const cache: Partial<Record<SystemName, Promise<Backend>>> = {};

/** `FAULTLAB_BACKEND`, or the first backend that works. The choice is cached for this process. */
export function findBackend(system: SystemName): Promise<Backend> {
  cache[system] ??= chooseBackend(system);
  return cache[system];
}

async function chooseBackend(system: SystemName): Promise<Backend> {
  const requested = process.env.FAULTLAB_BACKEND;
  if (requested) return openBackend(system, requested).catch(rethrowAsInfrastructure);
  const { title, backends } = await loadSystem(system);
  const problems: string[] = [];
  for (const [kind, open] of Object.entries(backends)) {
    try {
      return await open();
    } catch (error) {
      problems.push(`${kind}: ${(error as Error).message}`);
    }
  }
  throw new InfrastructureError(`no ${title} to run this lab on. ${problems.join('; ')}`);
}

function rethrowAsInfrastructure(error: Error): never {
  throw new InfrastructureError(`${process.env.FAULTLAB_BACKEND}: ${error.message}`);
}
