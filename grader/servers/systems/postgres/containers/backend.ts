/**
 * PostgreSQL in containers, one for each machine. The network between them consists of the same
 * proxies as on every backend (links.ts).
 */
import type { MachineBackend } from '../../../harness/machines/machine.ts';
import { inspectPostgresImage } from './image.ts';
import { createRestartableMachines } from './restartable.ts';
import { SnapshotPool } from './snapshot-pool.ts';

/** @throws {Error} that says whether Docker, the image or a program in it is missing */
export async function containersBackend(): Promise<MachineBackend> {
  const image = await inspectPostgresImage();
  const backend: MachineBackend = {
    kind: 'containers',
    version: image.version,
    capabilities: new Set([...image.tools, 'disk-limit']),
    description: `PostgreSQL ${image.version}, containers of ${image.name}`,
    createMachines: (spec) => createRestartableMachines(image, spec),
    pooled() {
      const sqlOnlyPool = new SnapshotPool(image);
      return { ...backend, sqlOnlyPool, close: () => sqlOnlyPool.close() };
    },
  };
  return backend;
}
