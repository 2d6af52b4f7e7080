/**
 * The connection to Docker that the containers of all systems share. Import it lazily, through
 * `requirePackage`. Testcontainers stays at version 11: 12 needs Node 22.22, and the labs run on
 * 20.19.
 */
import { getContainerRuntimeClient } from 'testcontainers';

/** @throws {Error} when Docker is not running */
export async function connectToDocker() {
  // Ryuk, the cleanup container of Testcontainers, would need a registry. The reaper does its job.
  process.env.TESTCONTAINERS_RYUK_DISABLED ??= 'true';
  const client = await getContainerRuntimeClient().catch(() => {
    throw new Error('Docker does not answer: start it, or install it');
  });
  return client.container.dockerode;
}

/**
 * The id of an image on this machine. Images are never pulled implicitly.
 * @throws {Error} that names the `variable` by which another image is chosen
 */
export async function requireImage(image: string, variable: string): Promise<string> {
  const docker = await connectToDocker();
  try {
    return (await docker.getImage(image).inspect()).Id;
  } catch {
    throw new Error(`there is no image ${image}: docker pull ${image}, or set ${variable}`);
  }
}
