/**
 * The local ZooKeeper backend. It caches a class data sharing archive (its template), so that
 * servers start quickly.
 */
import { renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { localBackend } from '../../harness/machines/local.ts';
import type { MachineBackend } from '../../harness/machines/machine.ts';
import { ensureTemplate, templateFolderOf } from '../../harness/machines/template-cache.ts';
import { waitFor } from '../../wait.ts';
import { ZooKeeperServers } from './cluster.ts';
import { findZooKeeper, installationOf, type ZooKeeperPrograms } from './installation.ts';
import { STARTUP_WAIT } from './server.ts';

const CLASS_ARCHIVE = 'classes.jsa';

/** @throws {Error} that says what is missing and what to install */
export async function createLocalBackend(): Promise<MachineBackend> {
  const programs = await findZooKeeper();
  const { java, jars, version, home } = programs;
  const inputs = [programs, jars.map((jar) => statSync(jar).mtimeMs)];
  const folder = templateFolderOf(`zookeeper-${version}`, inputs);
  const classArchiveFlag = `-XX:SharedArchiveFile=${join(folder, CLASS_ARCHIVE)}`;
  const backend = localBackend(installationOf(programs, classArchiveFlag));
  return {
    ...backend,
    description: `ZooKeeper ${version} in ${home}, on Java ${java.major}`,
    async createMachines(spec) {
      await ensureTemplate(folder, (staging) => build(programs, staging));
      return backend.createMachines(spec);
    },
  };
}

async function build(programs: ZooKeeperPrograms, folder: string): Promise<void> {
  const installation = installationOf(programs, `-XX:ArchiveClassesAtExit=${CLASS_ARCHIVE}`);
  const cluster = await ZooKeeperServers.create(localBackend(installation), { nodes: 1 });
  try {
    const node = cluster.node('n1');
    await cluster.writes.prepare?.(node.name);
    await cluster.writes.read(node.name);
    // Writing the archive can take longer than the time limit of `stop`.
    await node.stop().catch(() => {});
    await waitFor('a first server to stop', async () => !(await node.isRunning()), STARTUP_WAIT);
    renameSync(join(node.dataDir, '..', CLASS_ARCHIVE), join(folder, CLASS_ARCHIVE));
  } finally {
    await cluster.destroy();
  }
}
