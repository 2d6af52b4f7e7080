/** The checks of a Docker engine. Skipped without one that has PostgreSQL's image. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../../os/root.ts';
import { askDocker, requireLimits, requireSameUsers } from './docker.ts';

const succeeds = async (file: string, ...args: string[]) =>
  !(await execa(file, args, { reject: false })).failed;

const image = process.env.FAULTLAB_PG_IMAGE;
const hasImage = image !== undefined && (await succeeds('docker', 'image', 'inspect', image));
if (!hasImage) console.warn('skipped: Docker has no image FAULTLAB_PG_IMAGE');

/** What `lab doctor` says of a lab in containers. `prefix` is a command that starts it. */
async function doctor(prefix: readonly string[], env: Record<string, string>): Promise<string> {
  const [file = '', ...args] = [...prefix, process.execPath, join(ROOT, 'bin', 'lab.mjs')];
  const { stdout, exitCode } = await execa(file, [...args, 'doctor', 'postgres-lag'], {
    env: { FAULTLAB_BACKEND: 'containers', ...env },
    reject: false,
  });
  expect(exitCode).toBe(3);
  return stdout.replaceAll(/\s+/g, ' ');
}

test.each(['name=rootless', 'name=userns'])(
  'an engine with %s is refused, with the reason',
  async (option) => {
    const engineWith = (...SecurityOptions: string[]) => ({
      info: async () => ({ SecurityOptions }),
    });
    await requireSameUsers(engineWith('name=seccomp,profile=builtin'));
    await expect(requireSameUsers(engineWith('name=cgroupns', option))).rejects.toThrow(
      'cannot write to the files of a cluster',
    );
  },
);

test('an engine that would ignore the limits is refused', async () => {
  const info = async () => ({ MemoryLimit: false, PidsLimit: true });
  await expect(requireLimits({ info })).rejects.toThrow('cannot limit memory and processes');
});

test('a request that the engine does not answer ends as a fault of the machine', async () => {
  await expect(askDocker('thaw a container', new Promise(() => {}), 100)).rejects.toMatchObject({
    name: 'InfrastructureError',
    message: expect.stringContaining('waited 0.1 s for Docker to thaw a container'),
  });
});

describe.skipIf(!hasImage)('containers are refused', { tags: ['long'] }, async () => {
  const canMount = hasImage && (await succeeds('unshare', '--mount', 'true'));

  test.skipIf(!canMount)('if they do not see the folder of the clusters', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'faultlab-unshared-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    // A mount in another namespace is invisible to Docker, like a host folder that its VM does not
    // share.
    const script = 'mount -t tmpfs none "$0" && exec "$@"';
    const prefix = ['unshare', '--mount', 'sh', '-c', script, folder];
    expect(await doctor(prefix, { FAULTLAB_STATE: folder })).toContain(
      'set FAULTLAB_STATE to a folder that Docker shares',
    );
  });

  test('if no command could remove them', async () => {
    expect(await doctor([], { PATH: '' })).toContain('neither docker nor podman is on the PATH');
  });
});
