/** Which labs on real servers can run on this machine, and what the others lack. */
import { type ServerLab, scenariosOf } from '../../grader/lab/lab.ts';
import { findBackend, missingCapabilities, requirementsOf } from '../../grader/servers/backend.ts';
import type { Capability, MachineBackend } from '../../grader/servers/harness/machines/machine.ts';
import type { Installable } from '../../grader/servers/install-script.ts';

const DISK_LIMIT = 'disk-limit';

export type Readiness =
  | { readonly type: 'ready'; readonly backend: MachineBackend }
  | { readonly type: 'unsupported'; readonly missing: readonly Capability[] }
  | { readonly type: 'no backend'; readonly reason: string };

/** Selects the same backend that grading would use. */
export async function readinessOf(lab: ServerLab): Promise<Readiness> {
  const requirements = requirementsOf(scenariosOf(lab));
  try {
    const backend = await findBackend(lab.on, requirements);
    const missing = missingCapabilities(backend, requirements);
    return missing.length === 0 ? { type: 'ready', backend } : { type: 'unsupported', missing };
  } catch (error) {
    return { type: 'no backend', reason: (error as Error).message };
  }
}

/** What must be installed so that this lab can run. */
export async function missingDependenciesOf(lab: ServerLab): Promise<Installable[]> {
  const readiness = await readinessOf(lab);
  if (readiness.type === 'ready') return [];
  const missing =
    readiness.type === 'unsupported' ? readiness.missing : requirementsOf(scenariosOf(lab));
  const needsSystem =
    readiness.type === 'no backend' || missing.some((name) => name !== DISK_LIMIT);
  return [
    ...(needsSystem ? [lab.on] : []),
    ...(missing.includes(DISK_LIMIT) ? (['postgres-image'] as const) : []),
  ];
}
