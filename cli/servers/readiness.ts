/** Which labs on real servers can run on this machine, and what the others lack. */
import { type ServerLab, scenariosOf } from '../../grader/lab/lab.ts';
import { findProgram } from '../../grader/os/program-files.ts';
import { findVenue, NoVenueError } from '../../grader/runners/servers/venue.ts';
import {
  findBackend,
  findInstalledBackend,
  missingCapabilities,
  requirementsOf,
} from '../../grader/servers/backend.ts';
import type { Capability, MachineBackend } from '../../grader/servers/harness/machines/machine.ts';
import type { Installable } from '../../grader/servers/install-script.ts';

const DISK_LIMIT = 'disk-limit';

export type Readiness<Place = MachineBackend> =
  | { readonly type: 'ready'; readonly backend: Place }
  | { readonly type: 'unsupported'; readonly missing: readonly Capability[] }
  | { readonly type: 'no backend'; readonly reason: string };

async function readinessIn<Place extends Pick<MachineBackend, 'capabilities'>>(
  lab: ServerLab,
  find: (requirements: readonly Capability[]) => Promise<Place>,
): Promise<Readiness<Place>> {
  const requirements = requirementsOf(scenariosOf(lab));
  try {
    const backend = await find(requirements);
    const missing = missingCapabilities(backend, requirements);
    return missing.length === 0 ? { type: 'ready', backend } : { type: 'unsupported', missing };
  } catch (error) {
    return { type: 'no backend', reason: (error as Error).message };
  }
}

/** Selects the backend that `lab test` would use. */
export const readinessOf = (lab: ServerLab) =>
  readinessIn(lab, (requirements) => findBackend(lab.on, requirements));

/** Selects the venue that `lab grade` would use, but fetches no image. */
export const gradingReadinessOf = (lab: ServerLab) => readinessIn(lab, () => findVenue(lab));

/** What `lab grade` lacks for a lab. Where Docker can grade it, that is no more than images. */
export async function missingDependenciesOf(
  lab: ServerLab,
): Promise<{ packages: Installable[]; pulls: string[] }> {
  const venue = await findVenue(lab).catch((error: NoVenueError) => error);
  if (!(venue instanceof NoVenueError) && venue.kind === 'containers')
    return { packages: [], pulls: [] };
  if (venue instanceof NoVenueError && venue.fetchCommands) {
    // An image that is built has an account for its builder, so `lab grade` builds it, and not root.
    const pulls = venue.fetchCommands.filter(([, verb]) => verb === 'pull');
    return { packages: [], pulls: pulls.map((command) => command.join(' ')) };
  }
  const readiness = await readinessIn(lab, () => findInstalledBackend(lab.on));
  const missing = readiness.type === 'unsupported' ? readiness.missing : [];
  const needsSystem =
    readiness.type === 'no backend' || missing.some((name) => name !== DISK_LIMIT);
  const packages: Installable[] = [
    ...(needsSystem ? [lab.on] : []),
    ...(missing.includes(DISK_LIMIT) ? (['postgres-image'] as const) : []),
    ...(findProgram('bwrap') === undefined ? (['sandbox'] as const) : []),
  ];
  return { packages, pulls: [] };
}
