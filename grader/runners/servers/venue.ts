/**
 * Decides where other people's submissions of a lab on servers run: on installed servers in a sandbox,
 * or else in containers. `lab grade`, `lab batch` and `lab doctor` all ask {@link findVenue}.
 */
import { type ServerLab, scenariosOf } from '../../lab/lab.ts';
import { IsolationUnavailableError } from '../../os/isolation.ts';
import { whyNoSandbox } from '../../os/sandbox.ts';
import {
  fetchImage,
  missingCapabilities,
  requirementsOf,
  whyPlatformUnsupported,
} from '../../servers/backend.ts';
import { IMAGES, type MissingImageError } from '../../servers/harness/containers/images.ts';
import { findMissingImages } from '../../servers/harness/containers/missing-images.ts';
import { requirePackage } from '../../servers/harness/containers/optional-package.ts';
import { loadSystem, type SystemName } from '../../servers/systems.ts';
import type { Venue } from './isolated-runs.ts';
import { prepareSandboxes } from './sandboxed-runs.ts';

type FetchCommand = NonNullable<MissingImageError['fetchCommand']>;
type OnFetch = (command: string) => void;

/** Neither a sandbox nor containers can run the lab. The message says what each of them lacks. */
export class NoVenueError extends Error {
  override readonly name = 'NoVenueError';
  /** Whether a sandbox would hold, so that only the servers are missing. */
  readonly hasSandbox: boolean;
  /** The commands that get the missing images. Undefined if containers are no way out here. */
  readonly fetchCommands: readonly FetchCommand[] | undefined;

  constructor(
    message: string,
    { hasSandbox, fetchCommands }: Pick<NoVenueError, 'hasSandbox' | 'fetchCommands'>,
  ) {
    super(message);
    this.hasSandbox = hasSandbox;
    this.fetchCommands = fetchCommands;
  }
}

/** Containers will work once some packages or images are here. */
class IncompleteError extends Error {
  readonly fetchCommands: readonly FetchCommand[];

  constructor(message: string, fetchCommands: readonly FetchCommand[]) {
    super(message);
    this.fetchCommands = fetchCommands;
  }
}

/** Each is tried once in a process, as that starts servers. */
const attempts = new Map<string, Promise<Venue>>();

/**
 * The first venue that has all that the lab requires, else the first that works. `FAULTLAB_BACKEND`
 * leaves only one. With `onFetch`, missing default images are fetched. @throws {NoVenueError}
 */
export async function findVenue(lab: ServerLab, onFetch?: OnFetch): Promise<Venue> {
  const unsupported = whyPlatformUnsupported();
  if (unsupported)
    throw new NoVenueError(unsupported, { hasSandbox: false, fetchCommands: undefined });
  const requested = process.env.FAULTLAB_BACKEND;
  const places = [
    ...(requested === 'containers' ? [] : [['On this machine', openSandboxes] as const]),
    ...(requested && requested !== 'containers' ? [] : [['In containers', openPods] as const]),
  ];
  const problems: string[] = [];
  let fallback: Venue | undefined;
  let fetchCommands: readonly FetchCommand[] | undefined;
  for (const [place, open] of places) {
    const key = [place, lab.on, requested, onFetch !== undefined].join();
    const attempt = attempts.getOrInsertComputed(key, () => open(lab.on, onFetch));
    try {
      const venue = await attempt;
      if (missingCapabilities(venue, requirementsOf(scenariosOf(lab))).length === 0) return venue;
      fallback ??= venue;
    } catch (error) {
      problems.push(`${place}: ${(error as Error).message}`);
      if (error instanceof IncompleteError) fetchCommands = error.fetchCommands;
    }
  }
  if (fallback) return fallback;
  const hasSandbox = requested !== 'containers' && whyNoSandbox(true) === undefined;
  throw new NoVenueError(`${lab.slug} cannot be graded here. ${problems.join('. ')}`, {
    hasSandbox,
    fetchCommands,
  });
}

/**
 * Refuses a lab before anything is graded, if nothing here could confine its servers. Where only the
 * servers are missing, its runs are undecided, and other labs are still graded.
 * @throws {IsolationUnavailableError}
 */
export async function requireConfinement(lab: ServerLab): Promise<Venue | undefined> {
  return findVenue(lab, announceFetch).catch((error: NoVenueError) => {
    if (error.hasSandbox) return undefined;
    throw new IsolationUnavailableError(
      `${error.message}. Grade with Docker, or on Linux with bubblewrap (lab read isolation). For code that you trust, give --isolation home`,
    );
  });
}

export function announceFetch(command: string): void {
  process.stderr.write(`\nlab: fetching an image, once, which can take minutes: ${command}\n`);
}

async function openSandboxes(system: SystemName): Promise<Venue> {
  const gap = whyNoSandbox(true);
  if (gap) throw new Error(gap);
  return prepareSandboxes(system);
}

async function openPods(system: SystemName, onFetch: OnFetch | undefined): Promise<Venue> {
  const missing = await findMissingImages([IMAGES.node, (await loadSystem(system)).image]);
  const named = missing.find(({ fetchCommand }) => fetchCommand === undefined);
  if (named) throw named;
  const commands = missing.map(({ fetchCommand }) => fetchCommand as FetchCommand);
  const incomplete = ({ message }: Error, stillMissing: readonly FetchCommand[]) =>
    Promise.reject(new IncompleteError(message, stillMissing));
  const { preparePods, UnsuitableEngineError } = await requirePackage(
    import('./pod-runs.ts'),
  ).catch((error) => incomplete(error, commands));
  if (onFetch) for (const command of commands) await fetchImage(command, onFetch);
  else if (missing[0]) return incomplete(missing[0], commands);
  return preparePods(system).catch((error: Error) =>
    error instanceof UnsuitableEngineError ? Promise.reject(error) : incomplete(error, []),
  );
}
