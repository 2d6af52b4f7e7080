/**
 * Tracks the clusters on this machine and ensures that none outlives its owner. Each cluster is a
 * folder that names the process that owns it. A reaper process, started with the first cluster,
 * cleans up when the owner exits, however that happens. If the reaper was killed too, the next
 * process that starts a cluster cleans up.
 */

import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, delimiter, join } from 'node:path';
import { ROOT } from '../../../os/paths.ts';
import { InfrastructureError } from '../../wait.ts';
import { removeDisks } from './disks.ts';
import { runUtilitySync, spawnWatchdog } from './exec.ts';
import {
  hasDisplay,
  listProcesses,
  ownProcessGroup,
  processTreeOf,
  signal,
  startTimeOf,
} from './process-tree.ts';
import { removeSegmentsOf } from './shared-memory.ts';

const REAPER_FILE = join(ROOT, 'dist', 'grader', 'servers', 'harness', 'machines', 'reaper.js');
const OWNER_FILE = 'owner.json';
const CLUSTER_PREFIX = 'c-';
/** A marker file in the folder of a cluster that has containers. */
const CONTAINERS_FILE = 'containers';
/** The Docker label whose value is the name of the cluster's folder. */
export const CLUSTER_LABEL = 'org.faultlab.cluster';
/** The mount point, in each container, of the folder that a cluster's machines share. */
export const SHARED_FOLDER = '/faultlab-shared';
/** The state folder is kept in memory, which is faster, if there is enough room. */
const RAM_DISK = '/dev/shm';
const FREE_BYTES_MIN = 1024 ** 3;
/** The RAM disk's minimum size. A grading runs up to 18 etcd members, each with a 128 MB log. */
const SIZE_BYTES_MIN = 3.5 * 1024 ** 3;

export interface Owner {
  readonly pid: number;
  readonly startedAt: string;
  /** Its process group, which its tools and submissions share. */
  readonly group?: number | undefined;
}

export const thisProcess = (): Owner => ({
  pid: process.pid,
  startedAt: startTimeOf(process.pid) ?? '',
  group: ownProcessGroup(),
});

/** Chosen once, because free space changes while clusters run. */
let defaultBase: string | undefined;

function stateBase(): string {
  defaultBase ??= hasRamDisk() ? RAM_DISK : tmpdir();
  return process.env.FAULTLAB_STATE ?? defaultBase;
}

let sandboxState: string | undefined;
let onlyCluster: string | undefined;

/**
 * Uses a state folder whose clusters vanish with this process's sandbox or pod, and so need no reaper.
 * A pod has only one `cluster`, whose folder is a mount point, so that no server can replace it.
 */
export function useStateOfSandbox(folder: string, cluster?: string): void {
  sandboxState = folder;
  onlyCluster = cluster;
}

/** The folder of all clusters and templates of this user. `FAULTLAB_STATE` moves it. */
export function stateFolder(): string {
  if (sandboxState !== undefined) return sandboxState;
  const user = process.getuid?.() ?? 0;
  const folder = join(stateBase(), `faultlab-${user}`);
  mkdirSync(folder, { recursive: true });
  const { uid } = lstatSync(folder);
  if (process.getuid !== undefined && uid !== user) {
    throw new InfrastructureError(
      `${folder} belongs to another user (${uid}): set FAULTLAB_STATE to a folder of your own`,
    );
  }
  // The server user must be able to traverse it, but nobody else needs to list it.
  chmodSync(folder, 0o711);
  return folder;
}

function hasRamDisk(): boolean {
  try {
    const { bavail, blocks, bsize } = statfsSync(RAM_DISK);
    return bavail * bsize > FREE_BYTES_MIN && blocks * bsize > SIZE_BYTES_MIN;
  } catch {
    return false;
  }
}

/** Creates a folder for a cluster. The reaper removes it if this process does not. */
export function createClusterFolder(): string {
  if (onlyCluster !== undefined) return onlyCluster;
  if (sandboxState === undefined) {
    reapOrphans();
    startReaper();
  }
  const folder = mkdtempSync(join(stateFolder(), CLUSTER_PREFIX));
  chmodSync(folder, 0o711);
  writeFileSync(join(folder, OWNER_FILE), JSON.stringify(thisProcess()));
  return folder;
}

/** Makes {@link removeCluster} also remove the containers with the labels of this folder. */
export function markHasContainers(folder: string): void {
  writeFileSync(join(folder, CONTAINERS_FILE), '');
}

/** Spares {@link removeCluster} the search for containers, which takes a while. */
export function markContainersGone(folder: string): void {
  rmSync(join(folder, CONTAINERS_FILE));
}

export const clusterLabelsOf = (folder: string) => ({ [CLUSTER_LABEL]: basename(folder) });

/** Removes a cluster's folder, with its processes, shared memory, disks, containers and volumes. */
export function removeCluster(folder: string): void {
  if (folder === onlyCluster) return;
  const killed: number[] = [];
  // Repeat, because a server may have forked just before it was killed.
  for (let round = 0; round < 5; round++) {
    const found = processesUsing(folder);
    if (found.length === 0) break;
    for (const pid of found) signal(pid, 'SIGKILL');
    killed.push(...found);
  }
  removeSegmentsOf(killed);
  removeDisks(folder);
  if (existsSync(join(folder, CONTAINERS_FILE)))
    for (const command of containerCommands()) removeContainers(command, folder);
  rmSync(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 20 });
}

/** The programs on the PATH that can remove containers. Either may be the engine in use. */
export const containerCommands = (): string[] =>
  ['docker', 'podman'].filter((name) =>
    (process.env.PATH ?? '').split(delimiter).some((folder) => existsSync(join(folder, name))),
  );

/** Uses the CLI and not the asynchronous API, because this may run at process exit. */
function removeContainers(command: string, folder: string): void {
  const filter = `label=${CLUSTER_LABEL}=${basename(folder)}`;
  const list = (...args: string[]) =>
    runUtilitySync(command, [...args, '--filter', filter])
      .stdout.split('\n')
      .filter(Boolean);
  const ids = list('ps', '-aq');
  // Files of the image's server user can only be removed from inside a container.
  const clearArgs = ['-u', 'postgres', ids[0] ?? '', 'sh', '-c', `rm -rf ${SHARED_FOLDER}/*`];
  if (ids.length > 0 && existsSync(join(folder, 'shared')))
    runUtilitySync(command, ['exec', ...clearArgs]);
  if (ids.length > 0) runUtilitySync(command, ['rm', '-f', '-v', ...ids]);
  const volumes = list('volume', 'ls', '-q');
  if (volumes.length > 0) runUtilitySync(command, ['volume', 'rm', ...volumes]);
}

/**
 * Processes with this folder in their command line or working directory, and their descendants.
 * Servers have no terminal or display. A process that has one, such as a shell or an editor,
 * belongs to the user and is skipped, unless it is in the owner's process group.
 */
export function processesUsing(folder: string, all = listProcesses()): number[] {
  const ownerGroup = ownerOf(folder)?.group;
  const roots = all
    .filter(({ command, cwd }) => cwd.startsWith(`${folder}/`) || command.includes(`${folder}/`))
    .filter(
      ({ pid, group, hasTerminal }) => group === ownerGroup || !(hasTerminal || hasDisplay(pid)),
    )
    .filter(({ pid }) => pid !== process.pid);
  return processTreeOf(
    roots.map(({ pid }) => pid),
    all,
  );
}

/** The folders of all clusters, and whether each has lost its owner. */
export function clusterFolders(): {
  folder: string;
  owner: Owner | undefined;
  isOrphan: boolean;
}[] {
  const base = stateFolder();
  return readdirSync(base)
    .filter((name) => name.startsWith(CLUSTER_PREFIX))
    .flatMap((name) => {
      const folder = join(base, name);
      // Another process may have just removed it.
      const stats = lstatSync(folder, { throwIfNoEntry: false });
      if (stats === undefined) return [];
      const owner = ownerOf(folder);
      const isNew = owner === undefined && Date.now() - stats.ctimeMs < 5000;
      const isOrphan =
        !isNew && (owner === undefined || startTimeOf(owner.pid) !== owner.startedAt);
      return [{ folder, owner, isOrphan }];
    });
}

function ownerOf(folder: string): Owner | undefined {
  try {
    return JSON.parse(readFileSync(join(folder, OWNER_FILE), 'utf8')) as Owner;
  } catch {
    return undefined;
  }
}

/** Removes the clusters whose owner is gone. */
function reapOrphans(): void {
  for (const { folder, isOrphan } of clusterFolders()) if (isOrphan) removeCluster(folder);
}

/** Removes the clusters of one process. Call it only after that process has exited. */
export function reapClustersOf(owner: Owner): void {
  for (const { folder, owner: found } of clusterFolders()) {
    if (found?.pid === owner.pid && found.startedAt === owner.startedAt) removeCluster(folder);
  }
}

let hasReaper = false;

/** Starts the reaper of this process, unless it is running already. */
function startReaper(): void {
  if (hasReaper) return;
  if (!existsSync(REAPER_FILE)) {
    throw new InfrastructureError(`${REAPER_FILE} is missing: npm run prepare`);
  }
  spawnWatchdog(process.execPath, [REAPER_FILE, JSON.stringify(thisProcess())], {
    FAULTLAB_STATE: stateBase(),
  });
  hasReaper = true;
}
