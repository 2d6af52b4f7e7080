/**
 * Templates are files that are slow to build and the same for every cluster, such as an
 * initialised data directory. Each is built once and cached in the state folder.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createClusterFolder, removeCluster, stateFolder } from './registry.ts';

type Build = (emptyFolder: string) => Promise<void>;

/** Builds in progress, by the folder of their template. */
const builds = new Map<string, Promise<void>>();

/** The folder of a template, which may not exist yet. `inputs` form the cache key. */
export function templateFolderOf(name: string, inputs: readonly unknown[]): string {
  const key = createHash('sha256').update(JSON.stringify(inputs)).digest('hex').slice(0, 12);
  return join(stateFolder(), 'templates', `${name}-${key}`);
}

/** Builds a template unless it is cached. Concurrent callers share one build. */
export async function ensureTemplate(folder: string, build: Build): Promise<void> {
  if (existsSync(folder)) return;
  const pending = builds.getOrInsertComputed(folder, () =>
    buildAtomically(folder, build).finally(() => builds.delete(folder)),
  );
  await pending;
}

/** Builds in a cluster folder, which the reaper removes after Ctrl-C, and renames the result. */
async function buildAtomically(target: string, build: Build): Promise<void> {
  const buildFolder = createClusterFolder();
  const staging = join(buildFolder, 'template');
  try {
    mkdirSync(staging, { mode: 0o711 });
    await build(staging);
    mkdirSync(dirname(target), { recursive: true, mode: 0o711 });
    renameSync(staging, target);
  } catch (error) {
    // Another process may have finished the same template first.
    if (!existsSync(target)) throw error;
  } finally {
    removeCluster(buildFolder);
  }
}
