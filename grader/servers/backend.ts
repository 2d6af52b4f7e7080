/** Which backend runs a lab: what the user chose, or the first that works. */

import type { Backend } from './harness/machines/machine.ts';
import { loadSystem, type SystemName } from './systems.ts';
import { InfrastructureError } from './wait.ts';

/** One backend. @throws {Error} that says what is missing and what to do */
export async function openBackend(system: SystemName, kind: string): Promise<Backend> {
  const { title, backends } = await loadSystem(system);
  const [, open] = Object.entries(backends).find(([name]) => name === kind) ?? [];
  if (open) return open();
  const kinds = Object.keys(backends).join(', ');
  throw new Error(`${title} has no such backend: FAULTLAB_BACKEND can be ${kinds}`);
}

const chosen: Partial<Record<SystemName, Promise<Backend>>> = {};

/** The backend of this process for a system: `FAULTLAB_BACKEND`, or the first that works. */
export function findBackend(system: SystemName): Promise<Backend> {
  chosen[system] ??= choose(system);
  return chosen[system];
}

async function choose(system: SystemName): Promise<Backend> {
  const wanted = process.env.FAULTLAB_BACKEND;
  if (wanted) return openBackend(system, wanted).catch(complain);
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

function complain(error: Error): never {
  throw new InfrastructureError(`${process.env.FAULTLAB_BACKEND}: ${error.message}`);
}
