/**
 * The Docker connection, shared by all systems. Import it lazily, through `requirePackage`.
 */
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { getContainerRuntimeClient } from 'testcontainers';
import { InfrastructureError, withDeadline } from '../../wait.ts';
import { ENGINE_TIMEOUT_MS } from '../machines/exec.ts';
import {
  clusterLabelsOf,
  containerCommands,
  createClusterFolder,
  markHasContainers,
  removeCluster,
} from '../machines/registry.ts';
import { type ImageChoice, imageNameOf, MissingImageError } from './images.ts';

export type Docker = Awaited<
  ReturnType<typeof getContainerRuntimeClient>
>['container']['dockerode'];

/** Awaits a request to Docker. @throws {InfrastructureError} if it gets no answer in time */
export async function askDocker<T>(
  purpose: string,
  request: Promise<T>,
  withinMs = ENGINE_TIMEOUT_MS,
): Promise<T> {
  const settled = Promise.allSettled([request]);
  await withDeadline(`Docker to ${purpose}`, withinMs, settled).catch(({ message }: Error) => {
    throw new InfrastructureError(`${message}: restart Docker if it stays silent`);
  });
  return request;
}

/** @throws {Error} when Docker is not running */
export async function connectToDocker(): Promise<Docker> {
  // Ryuk, the cleanup container of Testcontainers, would need a registry. The reaper does its job.
  process.env.TESTCONTAINERS_RYUK_DISABLED ??= 'true';
  // No address of Testcontainers is used. Inside a container, it would pull an image to find one.
  process.env.TESTCONTAINERS_HOST_OVERRIDE ??= '127.0.0.1';
  const client = await askDocker('answer', getContainerRuntimeClient()).catch(() => {
    throw new Error('Docker does not answer: start it, or install it');
  });
  if (containerCommands().length === 0)
    throw new Error('neither docker nor podman is on the PATH: one must remove the containers');
  return client.container.dockerode;
}

export const inspectImage = async (name: string) =>
  askDocker('find an image', (await connectToDocker()).getImage(name).inspect());

/** The id of an image on this machine. @throws {MissingImageError} */
export async function requireImage(choice: ImageChoice): Promise<string> {
  try {
    return (await inspectImage(imageNameOf(choice))).Id;
  } catch (error) {
    if ((error as { statusCode?: number }).statusCode === undefined) throw error;
    throw new MissingImageError(choice, containerCommands()[0] ?? 'docker');
  }
}

interface EngineInfo {
  readonly SecurityOptions?: readonly string[];
  readonly MemoryLimit?: boolean;
  readonly PidsLimit?: boolean;
}

type InfoSource = { info(): Promise<EngineInfo> };

const infoOf = async (engine: InfoSource | undefined): Promise<EngineInfo> =>
  askDocker('describe itself', (engine ?? (await connectToDocker())).info());

/** Without control groups, an engine ignores the limits of a container. @throws {Error} */
export async function requireLimits(engine?: InfoSource): Promise<void> {
  const { MemoryLimit, PidsLimit } = await infoOf(engine);
  if (MemoryLimit === false || PidsLimit === false)
    throw new Error(
      'this engine cannot limit memory and processes: give it cgroup v2, or run it as root',
    );
}

/**
 * Checks that a user in a container is the same user on this machine, and so may write to the
 * folders of a cluster. Rootless Docker and Podman, and `userns-remap`, map it to another.
 * @throws {Error} that says what to do instead
 */
export async function requireSameUsers(engine?: InfoSource): Promise<void> {
  const info = await infoOf(engine);
  if (!info.SecurityOptions?.some((option) => /^name=(rootless|userns)\b/.test(option))) return;
  throw new Error(
    'rootless containers run as another user, who cannot write to the files of a cluster: install the servers on this machine, or use an engine that runs as root without userns-remap',
  );
}

/**
 * Checks that cluster folders can be bind-mounted. Docker in a virtual machine shares only some
 * folders of this machine, and mounts an empty one in place of any other.
 * @throws {Error} that says how to move the clusters
 */
export async function requireBindMounts(image: string): Promise<void> {
  const docker = await connectToDocker();
  const folder = createClusterFolder();
  try {
    markHasContainers(folder);
    writeFileSync(join(folder, 'probe'), '');
    // The container is never started, so the image needs no particular program.
    const creating = docker.createContainer({
      Image: image,
      Entrypoint: ['none'],
      Labels: clusterLabelsOf(folder),
      HostConfig: { Binds: [`${folder}:/faultlab-probe`] },
    });
    const looking = creating.then((container) =>
      container.infoArchive({ path: '/faultlab-probe/probe' }),
    );
    const response = await askDocker('mount a folder', looking);
    response.resume?.();
  } catch (error) {
    if ((error as { statusCode?: number }).statusCode !== 404) throw error;
    throw new Error(
      `containers do not see ${dirname(folder)}: set FAULTLAB_STATE to a folder that Docker shares, such as one in your home folder`,
    );
  } finally {
    removeCluster(folder);
  }
}
