/** Chooses a system's backend: the one that the user named, or the first that suits the lab. */

import { MissingImageError } from './harness/containers/images.ts';
import type { Capability, MachineBackend } from './harness/machines/machine.ts';
import { loadSystem, type SystemName } from './systems.ts';
import { InfrastructureError } from './wait.ts';

/** Why no backend can work on this operating system; undefined if one can. */
export const whyPlatformUnsupported = (): string | undefined =>
  process.platform === 'win32'
    ? 'labs on real servers need WSL 2 on Windows: run wsl --install, and work with the course in there'
    : undefined;

/** Opens a backend of the given kind. @throws {Error} that says what is missing and what to do */
export async function openBackend(system: SystemName, kind: string): Promise<MachineBackend> {
  const reason = whyPlatformUnsupported();
  if (reason !== undefined) throw new Error(reason);
  const { title, backends } = await loadSystem(system);
  const [, open] = Object.entries(backends).find(([name]) => name === kind) ?? [];
  if (open) return open();
  const kinds = Object.keys(backends).join(', ');
  throw new Error(`${title} has no such backend: --backend and FAULTLAB_BACKEND can be ${kinds}`);
}

const cache = new Map<string, Promise<MachineBackend>>();
const provided = new Map<string, Promise<MachineBackend>>();
const keyOf = (system: SystemName, requires: readonly Capability[]) =>
  [system, ...requires].join(' ');

/**
 * The backend named by `FAULTLAB_BACKEND`, else the first with every required capability, else the
 * first that works. The choice is cached for this process. @throws {InfrastructureError}
 */
export function findBackend(
  system: SystemName,
  requires: readonly Capability[] = [],
): Promise<MachineBackend> {
  const key = keyOf(system, requires);
  return cache.getOrInsertComputed(key, () => findUncached(system, requires));
}

/**
 * Like {@link findBackend}, but if only its default image keeps a system from running, fetches that
 * first. `onFetch` gets the command, which takes minutes. @throws {InfrastructureError}
 */
export function provideBackend(
  system: SystemName,
  requires: readonly Capability[] = [],
  onFetch: (command: string) => void,
): Promise<MachineBackend> {
  const key = keyOf(system, requires);
  const backend =
    provided.get(key) ??
    findBackend(system, requires).catch(async (error: Error) => {
      const command = error.cause instanceof MissingImageError && error.cause.fetchCommand;
      if (!command) throw error;
      await fetchImage(command, onFetch);
      cache.delete(key);
      return findBackend(system, requires);
    });
  provided.set(key, backend);
  return backend;
}

const FETCH_TIMEOUT_MS = 30 * 60_000;

/** @throws {InfrastructureError} */
export async function fetchImage(
  [file, ...args]: readonly [string, ...string[]],
  onFetch: (command: string) => void,
): Promise<void> {
  const command = [file, ...args].join(' ');
  onFetch(command);
  const { execa } = await import('execa');
  const options = { stdin: 'ignore', reject: false, timeout: FETCH_TIMEOUT_MS } as const;
  const { failed, timedOut, stderr } = await execa(file, args, options);
  const reason = timedOut ? 'it took more than half an hour' : stderr.split('\n').at(-1);
  if (failed) throw new InfrastructureError(`${command} failed: ${reason}`);
}

async function findUncached(
  system: SystemName,
  requires: readonly Capability[],
): Promise<MachineBackend> {
  const reason = whyPlatformUnsupported();
  if (reason !== undefined) throw new InfrastructureError(reason);
  const requested = process.env.FAULTLAB_BACKEND;
  if (requested) return openBackend(system, requested).catch(rethrowAsInfrastructure);
  return chooseBackend(await loadSystem(system), requires);
}

/** Like {@link findBackend}, among the backends whose programs can run in a sandbox. */
export async function findInstalledBackend(system: SystemName): Promise<MachineBackend> {
  if (process.env.FAULTLAB_BACKEND) return findBackend(system);
  const { title, backends } = await loadSystem(system);
  const { containers: _, ...installed } = backends;
  return chooseBackend({ title, backends: installed }, []);
}

/** @throws {InfrastructureError} with the problem of each backend, if none works */
export async function chooseBackend<B extends Pick<MachineBackend, 'capabilities'>>(
  system: { readonly title: string; readonly backends: Readonly<Record<string, () => Promise<B>>> },
  requires: readonly Capability[],
): Promise<B> {
  const problems: string[] = [];
  let fallback: B | undefined;
  let cause: unknown;
  for (const [kind, open] of Object.entries(system.backends)) {
    try {
      const backend = await open();
      if (missingCapabilities(backend, requires).length === 0) return backend;
      fallback ??= backend;
    } catch (error) {
      problems.push(`${kind}: ${(error as Error).message}`);
      if (error instanceof MissingImageError) cause = error;
    }
  }
  if (fallback !== undefined) return fallback;
  throw new InfrastructureError(`no ${system.title} to run this lab on. ${problems.join('; ')}`, {
    cause,
  });
}

export const missingCapabilities = (
  { capabilities }: Pick<MachineBackend, 'capabilities'>,
  requires: readonly Capability[],
): Capability[] => requires.filter((name) => !capabilities.has(name));

/** The union of the capabilities that these scenarios require. */
export const requirementsOf = (
  scenarios: readonly { readonly requires?: readonly Capability[] }[],
): Capability[] => [...new Set(scenarios.flatMap(({ requires = [] }) => requires))];

function rethrowAsInfrastructure(error: Error): never {
  throw new InfrastructureError(`${process.env.FAULTLAB_BACKEND}: ${error.message}`, {
    cause: error,
  });
}
