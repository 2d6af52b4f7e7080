/**
 * For systems on the JVM: their jars with a Java that runs them, on this machine or in an image.
 * A system is written once against {@link Jvm}, and so has both backends.
 */
import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { ToolResult } from '../../common.ts';
import { InfrastructureError } from '../../wait.ts';
import { openImage } from '../containers/image-backend.ts';
import type { ImageChoice } from '../containers/images.ts';
import { type DistributionSearch, findDistribution, type JvmDistribution } from './distribution.ts';
import { runCommand } from './exec.ts';
import { type Installation, parseVersion } from './installation.ts';
import { findJava, isSuitable, type Java, type JavaSearch, parseJava } from './java.ts';
import { localBackend } from './local.ts';
import type { MachineBackend } from './machine.ts';
import { asServerUser } from './server-user.ts';

const STEP_TIMEOUT_MS = 300_000;

export interface Jvm extends JvmDistribution {
  readonly java: Java;
  /** Changes whenever Java would ignore a class archive that was made before. */
  readonly identity: unknown;
  /** `templateFolder` has the files that the command lines name beside the jars. */
  backendOf(installation: Installation, templateFolder?: string): MachineBackend;
  /** Runs Java as the user of the servers, who must be able to write to `folder`. */
  runJava(args: readonly string[], folder: string): Promise<ToolResult>;
}

export interface JvmSearch extends DistributionSearch {
  readonly java: JavaSearch;
  readonly image: ImageChoice;
  /** Where the image has the distribution, by its Dockerfile. It may be a pattern. */
  readonly homeInImage: string;
}

/** @throws {Error} that says what is missing and what to install */
export async function findLocalJvm(search: JvmSearch, env = process.env): Promise<Jvm> {
  const distribution = findDistribution(search, env);
  const { home, jars, version } = distribution;
  const java = await findJava(search.java, env);
  const run = (program: string, args: readonly string[], cwd: string) =>
    runCommand(asServerUser(program, args), { cwd, withinMs: STEP_TIMEOUT_MS });
  return {
    ...distribution,
    java,
    identity: [java, jars.map((jar) => [jar, statSync(jar).mtimeMs])],
    backendOf: (installation) => ({
      ...localBackend(installation),
      description: `${installation.title} ${version} in ${home}, on Java ${java.major}`,
    }),
    async runJava(args, folder) {
      if ((await run('ls', jars, folder)).exitCode !== 0)
        throw new InfrastructureError(
          `root runs servers as another user, who cannot read ${home}: move it to /opt`,
        );
      return run(java.program, args, folder);
    },
  };
}

/** The image needs `bash`, as the official ones have it. @throws {Error} that says what is missing */
export async function findJvmInImage(search: JvmSearch): Promise<Jvm> {
  const { homeInImage, jarDir, mainJar, versionMin } = search;
  const image = await openImage(search.image);
  const installHint = `set ${search.image.variable}`;
  const script = `command -v java; java -version 2>&1; printf '%s\\n' ${join(homeInImage, jarDir)}/*.jar`;
  const { output } = await image.run('bash', ['-c', script]);
  const lines = output.split(/\r?\n/);
  const java = parseJava(lines[0] ?? '', output);
  const jars = lines.filter((line) => line.endsWith('.jar')).sort();
  const version = jars.map((jar) => mainJar.exec(basename(jar))?.[1]).find(Boolean);
  if (java === undefined || version === undefined)
    throw new Error(
      `${image.name} lacks bash, java or the server in ${join(homeInImage, jarDir)}: ${installHint}`,
    );
  parseVersion(version, { programName: image.name, versionMin, installHint });
  if (!isSuitable(java, search.java))
    throw new Error(
      `${image.name} has Java ${java.major}, on which the labs do not run: ${installHint}`,
    );
  await image.requireNetwork('the servers', (port) => [
    'bash',
    '-c',
    `: </dev/tcp/127.0.0.1/${port}`,
  ]);
  return {
    home: dirname(dirname(jars[0] ?? '')),
    version,
    jars,
    java,
    identity: image.id,
    backendOf: image.backendOf,
    runJava: (args, folder) => image.run(java.program, args, { folder, withinMs: STEP_TIMEOUT_MS }),
  };
}

/** Both backends of a system, given how it makes one. */
export const jvmBackends = (search: JvmSearch, create: (jvm: Jvm) => Promise<MachineBackend>) => ({
  local: async () => create(await findLocalJvm(search)),
  containers: async () => create(await findJvmInImage(search)),
});
