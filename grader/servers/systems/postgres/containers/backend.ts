/**
 * PostgreSQL in containers, one for each machine. The network between them consists of the same
 * proxies as on every backend (links.ts).
 */
import { openEngine } from '../../../harness/containers/open-engine.ts';
import { requirePackage } from '../../../harness/containers/optional-package.ts';
import type { MachineBackend } from '../../../harness/machines/machine.ts';
import { inspectPostgresImage } from './image.ts';
import { createRestartableMachines } from './restartable.ts';

/** @throws {Error} that says whether a package, Docker, the image or a program in it is missing */
export async function containersBackend(): Promise<MachineBackend> {
  const engine = await openEngine();
  // A pod serves one run, so it has no use for a pool.
  const pool = engine.isPod ? undefined : await requirePackage(import('./snapshot-pool.ts'));
  const image = await inspectPostgresImage(engine);
  const backend: MachineBackend = {
    kind: 'containers',
    version: image.version,
    capabilities: new Set([...image.tools, 'disk-limit']),
    description: `PostgreSQL ${image.version}, containers of ${image.name}`,
    createMachines: (spec) => createRestartableMachines(image, spec),
  };
  if (pool === undefined) return backend;
  return {
    ...backend,
    pooled() {
      const sqlOnlyPool = new pool.SnapshotPool(image);
      return { ...backend, sqlOnlyPool, close: () => sqlOnlyPool.close() };
    },
  };
}
