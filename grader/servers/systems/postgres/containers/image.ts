/** Checks that the PostgreSQL image has the programs that the labs need, and can reach the proxies. */
import { type Engine, runTool } from '../../../harness/containers/engine.ts';
import { IMAGES, imageNameOf } from '../../../harness/containers/images.ts';
import {
  createClusterFolder,
  markHasContainers,
  removeCluster,
} from '../../../harness/machines/registry.ts';
import { checkVersion, TOOL_CAPABILITIES } from '../binaries.ts';
import { findHostRoute, type HostRoute } from './host-route.ts';
import { LOOPBACK } from './machine.ts';

export interface PostgresImage {
  readonly engine: Engine;
  readonly name: string;
  readonly id: string;
  readonly version: string;
  /** The optional tools that it has. */
  readonly tools: readonly string[];
  readonly hostRoute: HostRoute;
}

/** @throws {Error} that names what is missing: Docker, image, mount, program or host route */
export async function inspectPostgresImage(engine: Engine): Promise<PostgresImage> {
  const name = imageNameOf(IMAGES.postgres);
  const id = await engine.imageId(IMAGES.postgres);
  const script = `postgres --version; for tool in initdb ${TOOL_CAPABILITIES.join(' ')}; do command -v $tool; done`;
  const { output } = await engine.query(name, 'sh', ['-c', script]);
  const version = /\(PostgreSQL\) (\d+(\.\d+)?)/.exec(output)?.[1];
  if (version === undefined || !output.includes('/initdb')) {
    throw new Error(`${name} has no postgres and initdb on its PATH: set FAULTLAB_PG_IMAGE`);
  }
  checkVersion(version, name, 'set FAULTLAB_PG_IMAGE');
  const tools = TOOL_CAPABILITIES.filter((tool) => output.includes(`/${tool}`));
  const hostRoute = engine.isPod
    ? { proxyHost: LOOPBACK, proxyAddress: LOOPBACK }
    : await requireHostRoute(engine, name);
  return { engine, name, id, version, tools, hostRoute };
}

/** Outside a pod, containers share a folder with this machine, and connect to it. */
async function requireHostRoute(engine: Engine, image: string): Promise<HostRoute> {
  const { askDocker, connectToDocker, requireBindMounts } = await import(
    '../../../harness/containers/docker.ts'
  );
  await requireBindMounts(image);
  const bridge = await askDocker(
    'describe its bridge',
    (await connectToDocker()).getNetwork('bridge').inspect(),
  );
  const { probe, ...hostRoute } = await findHostRoute(bridge.IPAM?.Config?.[0]);
  const clusterFolder = createClusterFolder();
  try {
    markHasContainers(clusterFolder);
    const args = ['-t', '3', '-h', hostRoute.proxyAddress, '-p', String(probe.port)];
    await runTool(engine, {
      image,
      program: 'pg_isready',
      args,
      user: 'postgres',
      clusterFolder,
      network: 'bridge',
    });
  } finally {
    probe.close();
    removeCluster(clusterFolder);
  }
  if (probe.wasReached()) return hostRoute;
  throw new Error(
    `containers do not reach this machine at ${hostRoute.proxyAddress}, which the labs need for the network between servers: install PostgreSQL on it instead, or let Docker's containers connect to it`,
  );
}
