/** For systems on the JVM: finds the jars of a distribution. */
import { join, relative, resolve } from 'node:path';
import { ROOT } from '../../../os/paths.ts';
import { HOMEBREW_ROOTS, localPackageManager } from './install-advice.ts';
import { listFolder } from './java.ts';

export interface DistributionSearch {
  /** The environment variable with the distribution's folder, such as `KAFKA_HOME`. */
  readonly variable: string;
  /** The folders to try if that is not set. */
  readonly defaultHomes: readonly string[];
  /** The subfolder with the jars in the upstream download, such as `libs`. */
  readonly jarDir: string;
  /** Matches the name of the server's own jar. The first group is the version. */
  readonly mainJar: RegExp;
  readonly versionMin: string;
  /** How to get the distribution. */
  readonly installHint: string;
}

export interface JvmDistribution {
  readonly home: string;
  readonly version: string;
  /** Absolute paths, sorted. */
  readonly jars: readonly string[];
}

/** Where Homebrew and `lab doctor --install-script` put a system. */
export const defaultHomesOf = (system: string): string[] =>
  [...HOMEBREW_ROOTS, '/opt'].map((root) => join(root, system));

/** Adds an alternative to the download instructions: Homebrew on macOS, else the Maven script. */
export function installHintFor(download: string, system: string): string {
  if (localPackageManager() === 'brew') return `brew install ${system}; or ${download}`;
  const script = relative('.', join(ROOT, 'scripts', 'setup', `${system}-home.sh`));
  return `${download}; or let Maven fetch it: sh ${script} DIR`;
}

/** @throws {Error} that says what is missing and how to get it */
export function findDistribution(
  search: DistributionSearch,
  env: NodeJS.ProcessEnv = process.env,
): JvmDistribution {
  const { variable, defaultHomes, jarDir, versionMin, installHint } = search;
  const configured = env[variable];
  const found = (configured ? [configured] : defaultHomes)
    .map((home) => distributionIn(resolve(home), search))
    .find(Boolean);
  if (found === undefined)
    throw new Error(
      configured
        ? `${variable} is ${configured}, which has no jar of the server in ${jarDir}/: ${installHint}`
        : `${variable} is not set: ${installHint}`,
    );
  if (found.version.localeCompare(versionMin, 'en', { numeric: true }) >= 0) return found;
  throw new Error(
    `${found.home} has version ${found.version}; the labs need ${versionMin} or newer: ${installHint}`,
  );
}

function distributionIn(
  home: string,
  { jarDir, mainJar }: DistributionSearch,
): JvmDistribution | undefined {
  // Homebrew keeps a distribution in `libexec/`, and Cassandra's jars directly in that folder.
  for (const subfolder of [jarDir, join('libexec', jarDir), 'libexec', '.']) {
    const folder = join(home, subfolder);
    const names = listFolder(folder).filter((name) => name.endsWith('.jar'));
    const version = names.map((name) => mainJar.exec(name)?.[1]).find(Boolean);
    if (version !== undefined)
      return { home, version, jars: names.map((name) => join(folder, name)) };
  }
  return undefined;
}
