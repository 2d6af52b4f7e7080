/**
 * Builds the Dockerfile, and grades in containers as kubernetes-job.yml and Gradescope do. The base
 * image is made of this machine's Node and a cache of npm, so no container needs a network.
 */
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { chmodSync, cpSync, mkdirSync, readFileSync, realpathSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { unzipSync } from 'fflate';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { ROOT } from '../../grader/os/root.ts';
import { pointsIn, SUBMISSIONS, writeClass, writeFile, writeWorkspace } from './parrot.ts';
import { DEEP, lab, run, temporaryFolder } from './shell.ts';

const TEMPLATES = join(ROOT, 'docs', 'templates');
const PROGRAMS = ['sh', 'bash', 'env', 'chmod', 'find', 'grep', 'mkdir', 'tee', 'timeout'];

const hasDocker = process.platform === 'linux' && spawnSync('docker', ['info']).status === 0;
if (!hasDocker) console.warn('skipped: Docker does not run');

const tempFolder = temporaryFolder();
const tempPath = (...names: string[]) => join(tempFolder(), ...names);
const sh = (script: string, cwd = tempFolder()) => run('sh', ['-ec', script], { cwd });
const docker = (...args: string[]) => run('docker', args, { cwd: tempFolder() });

const suffix = randomUUID().slice(0, 8);
const IMAGES = {
  base: `faultlab-test-base:${suffix}`,
  grader: `faultlab-test-grader:${suffix}`,
  checkout: `faultlab-test-checkout:${suffix}`,
  gradescope: `faultlab-test-gradescope:${suffix}`,
};

const build = (image: string, ...args: string[]) =>
  docker(
    'build',
    '--network=none',
    '--force-rm',
    '--build-arg',
    `BASE=${IMAGES.base}`,
    '-t',
    image,
    ...args,
  );

/** A stand-in for `node:26-slim`, whose npm has the packages of these projects in its cache. */
async function buildBaseImage(projects: readonly string[]): Promise<void> {
  const root = tempPath('base', 'root');
  const copy = (from: string, to = from) =>
    cpSync(realpathSync(from), join(root, to), { recursive: true });
  const pathOf = async (name: string) => (await run('which', [name], { cwd: tempFolder() })).trim();
  const programs = {
    node: process.execPath,
    ...Object.fromEntries(
      await Promise.all(PROGRAMS.map(async (name) => [name, await pathOf(name)])),
    ),
  };
  for (const [name, path] of Object.entries<string>(programs)) copy(path, `/usr/bin/${name}`);
  const libraries = await run('ldd', Object.values(programs), { cwd: tempFolder() });
  for (const library of new Set(libraries.match(/\/\S+(?= \()/g))) copy(library);
  // Only through its cache does the loader find libraries outside its default folders.
  copy('/etc/ld.so.cache');
  copy(dirname(dirname(realpathSync(await pathOf('npm')))), '/usr/npm');
  symlinkSync('/usr/npm/bin/npm-cli.js', join(root, 'usr', 'bin', 'npm'));
  symlinkSync('usr/bin', join(root, 'bin'));
  writeFile(
    join(root, 'etc', 'passwd'),
    'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/tmp:/bin/sh\n',
  );
  mkdirSync(join(root, 'tmp'));
  for (const project of projects) {
    for (const name of ['package.json', 'package-lock.json'])
      cpSync(join(project, name), tempPath('project', name));
    await sh(
      `npm ci --omit=dev --ignore-scripts --no-audit --cache '${root}/root/.npm'`,
      tempPath('project'),
    );
  }
  const registry = await sh('npm config get registry');
  const settings = `npm_config_offline=true npm_config_audit=false npm_config_registry=${registry}`;
  writeFile(
    tempPath('base', 'Dockerfile'),
    `FROM scratch\nCOPY root /\nENV HOME=/root ${settings}\nRUN chmod 1777 /tmp\n`,
  );
  await docker('build', '-t', IMAGES.base, 'base');
}

/** A folder in which the users of containers can write. */
function createSharedFolder(...names: string[]): string {
  mkdirSync(tempPath(...names), { recursive: true });
  chmodSync(tempPath(...names), 0o777);
  return tempPath(...names);
}

describe.skipIf(!hasDocker)('in Docker', DEEP, () => {
  const instructorFolder = () => tempPath('instructor');

  beforeAll(async () => {
    await lab('export ../grader --labs parrot --for-grading', {
      cwd: writeWorkspace(instructorFolder()),
    });
    writeFile(tempPath('grader', 'seeds.json'), 'a secret that lies beside the course');
    await buildBaseImage([tempPath('grader'), ROOT]);
    await build(IMAGES.grader, 'grader');
  }, DEEP.timeout);

  afterAll(async () => {
    // What the containers have written belongs to their users.
    spawnSync('docker', [
      'run',
      '--rm',
      '-v',
      `${tempFolder()}:/base`,
      IMAGES.base,
      'chmod',
      '-R',
      'a+rwX',
      '/base',
    ]);
    spawnSync('docker', ['rmi', '--force', ...Object.values(IMAGES)]);
  });

  test('the dockerignore keeps what lies beside the course out of the image', async () => {
    const listing = await docker('run', '--rm', '--entrypoint=sh', IMAGES.grader, '-c', 'echo *');
    expect(listing.split(' ')).toContain('labs');
    expect(listing).not.toContain('seeds.json');
    const read = (file: string) => readFileSync(file, 'utf8');
    expect(read(join(ROOT, '.dockerignore'))).toBe(read(join(TEMPLATES, 'dockerignore')));
  });

  test('the command at the top of the Dockerfile grades a class', async () => {
    const comment = readFileSync(join(TEMPLATES, 'Dockerfile'), 'utf8').replaceAll(/^# */gm, '');
    const [command = ''] = /^mkdir .*docker run(.*\\\n)*.*/m.exec(comment) ?? [];
    writeClass(tempPath('one-machine', 'submissions'));
    await sh(command.replace(' faultlab ', ` ${IMAGES.grader} `), tempPath('one-machine'));
    expect(pointsIn(tempPath('one-machine', 'grades'))).toEqual({ ada: 100, bob: 60 });
  });

  test('the pod of kubernetes-job.yml grades a class', async () => {
    const manifest = readFileSync(join(TEMPLATES, 'kubernetes-job.yml'), 'utf8');
    const { template } = parse(manifest).spec;
    const { securityContext, containers, volumes } = template.spec;
    const [{ args, resources, volumeMounts, securityContext: containerSecurity }] = containers;
    const volume = createSharedFolder('class');
    writeClass(volume);
    writeFile(join(volume, 'roster.csv'), 'student\nada\nbob\n');
    const mountOf = ({ name, mountPath }: { name: string; mountPath: string }) =>
      volumes.find((other: { name: string }) => other.name === name).emptyDir
        ? `--tmpfs=${mountPath}`
        : `--volume=${volume}:${mountPath}`;
    const options = [
      `--user=${securityContext.runAsUser}:${securityContext.fsGroup}`,
      `--read-only=${containerSecurity.readOnlyRootFilesystem}`,
      `--cap-drop=${containerSecurity.capabilities.drop}`,
      `--memory=${resources.limits.memory.replace('Gi', 'g')}`,
      ...volumeMounts.map(mountOf),
    ];
    await docker('run', '--rm', '--network=none', ...options, IMAGES.grader, ...args);
    expect(pointsIn(join(volume, 'grades'))).toEqual({ ada: 100, bob: 60 });
  });

  test('the Dockerfile also builds in a checkout', async () => {
    await build(IMAGES.checkout, '-f', join(TEMPLATES, 'Dockerfile'), ROOT);
    const args = 'grade solutions/payments --lab payments --seeds 1'.split(' ');
    const output = await docker(
      'run',
      '--rm',
      '--read-only',
      '--tmpfs=/tmp',
      IMAGES.checkout,
      ...args,
    );
    expect(output).toContain('100/100');
  });

  describe('gradescope-setup.sh and gradescope-run.sh, with the default limits of the platform', () => {
    beforeAll(async () => {
      await lab('pack gradescope parrot --out pack.zip', { cwd: instructorFolder() });
      for (const [name, contents] of Object.entries(
        unzipSync(readFileSync(join(instructorFolder(), 'pack.zip'))),
      ))
        writeFile(tempPath('gradescope', 'source', name), contents);
      const steps = [
        'ARG BASE',
        'FROM $BASE',
        'COPY source /autograder/source',
        'RUN bash /autograder/source/setup.sh',
      ];
      writeFile(tempPath('gradescope', 'Dockerfile'), steps.join('\n'));
      await build(IMAGES.gradescope, 'gradescope');
    }, DEEP.timeout);

    test.each([
      ['solved', 100],
      ['hardCoded', 60],
      ['memoryHog', 40],
    ] as const)('give the submission %s %i points', async (name, score) => {
      writeFile(tempPath(name, 'submission', 'parrot.ts'), SUBMISSIONS[name]);
      const mounts = ['submission', 'results'].map(
        (folder) => `--volume=${createSharedFolder(name, folder)}:/autograder/${folder}`,
      );
      const limits = ['--memory=768m', '--memory-swap=768m', '--cpus=0.5', '--network=none'];
      await docker(
        'run',
        '--rm',
        ...limits,
        ...mounts,
        IMAGES.gradescope,
        'bash',
        '/autograder/source/run_autograder',
      );
      const results = readFileSync(tempPath(name, 'results', 'results.json'), 'utf8');
      expect(JSON.parse(results)).toMatchObject({ score });
    });
  });
});
