/** For systems on the JVM: finds Java and a distribution, and tunes the JVM for a fast start. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { ROOT } from '../../../os/paths.ts';
import { runUtility } from './exec.ts';

export interface Java {
  /** The absolute path of `java`. */
  readonly program: string;
  /** `17.0.15` */
  readonly version: string;
  readonly major: number;
}

const INSTALL_HINT = 'apt-get install openjdk-17-jre-headless, brew install openjdk@17';

/**
 * Looks in `JAVA_HOME`, or else on the PATH.
 * @throws {Error} that says what is missing and what to install
 */
export async function findJava(
  { majorMin, majorMax }: { readonly majorMin: number; readonly majorMax?: number },
  env: NodeJS.ProcessEnv = process.env,
): Promise<Java> {
  const home = env.JAVA_HOME;
  const folders = home ? [join(home, 'bin')] : (env.PATH ?? '').split(delimiter);
  const program = folders.map((folder) => resolve(folder, 'java')).find(existsSync);
  if (program === undefined) {
    throw new Error(
      home
        ? `JAVA_HOME is ${home}, which has no bin/java in it`
        : `no java on this machine: ${INSTALL_HINT}`,
    );
  }
  const { stderr } = await runUtility(program, ['-version']);
  const version = /version "([^"]+)"/.exec(stderr)?.[1];
  if (version === undefined) throw new Error(`${program} -version does not work: ${INSTALL_HINT}`);
  // Java 8 calls itself 1.8.
  const major = Number.parseInt(version.replace(/^1\./, ''), 10);
  if (major >= majorMin && major <= (majorMax ?? major)) return { program, version, major };
  const upTo = majorMax === undefined ? ' or newer' : ` to ${majorMax}`;
  throw new Error(
    `${program} is Java ${major}; the labs need ${majorMin}${majorMax === majorMin ? '' : upTo}: ${INSTALL_HINT}, and set JAVA_HOME`,
  );
}

export interface DistributionSearch {
  /** The environment variable with the distribution's folder, such as `KAFKA_HOME`. */
  readonly variable: string;
  /** The subfolder with the jars, such as `libs`. */
  readonly jarsIn: string;
  /** Matches the name of the server's own jar. The first group is the version. */
  readonly mainJar: RegExp;
  readonly versionMin: string;
  /** How to get the distribution. */
  readonly installHint: string;
}

export interface Distribution {
  readonly home: string;
  readonly version: string;
  /** Absolute paths, sorted. */
  readonly jars: readonly string[];
}

/** Adds to an install hint the script that fetches a system's jars. Only a checkout has it. */
export function withSetupScript(installHint: string, system: string): string {
  const script = `scripts/setup/${system}-home.sh`;
  if (!existsSync(join(ROOT, script))) return installHint;
  return `${installHint}; or let Maven fetch it: sh ${script} DIR`;
}

/** @throws {Error} that says what is missing and how to get it */
export function findDistribution(
  { variable, jarsIn, mainJar, versionMin, installHint }: DistributionSearch,
  env: NodeJS.ProcessEnv = process.env,
): Distribution {
  const configured = env[variable];
  if (!configured) throw new Error(`${variable} is not set: ${installHint}`);
  const folder = resolve(configured, jarsIn);
  const names = existsSync(folder) ? readdirSync(folder).sort() : [];
  const version = names.map((name) => mainJar.exec(name)?.[1]).find(Boolean);
  if (version === undefined)
    throw new Error(
      `${variable} is ${configured}, which has no jar of the server in ${jarsIn}/: ${installHint}`,
    );
  if (version.localeCompare(versionMin, 'en', { numeric: true }) < 0)
    throw new Error(
      `${variable} has version ${version}; the labs need ${versionMin} or newer: ${installHint}`,
    );
  const jars = names.filter((name) => name.endsWith('.jar')).map((name) => join(folder, name));
  return { home: resolve(configured), version, jars };
}

export interface JvmOptions {
  readonly heapMb: number;
  /** A class archive from `-XX:ArchiveClassesAtExit`. The JVM ignores one that does not match. */
  readonly classArchive?: string | undefined;
}

const HUGE_PAGES = '/sys/kernel/mm/transparent_hugepage/enabled';

/** Without kernel support, a JVM rejects the huge pages option or warns about it. */
const hasHugePages = () =>
  existsSync(HUGE_PAGES) && !readFileSync(HUGE_PAGES, 'utf8').includes('[never]');

/**
 * Lab servers live for seconds and share the host, so startup time matters more than peak speed.
 */
export function quickJvmFlags({ heapMb, classArchive }: JvmOptions): string[] {
  return [
    `-Xms${heapMb}m`,
    `-Xmx${heapMb}m`,
    '-XX:+UseSerialGC',
    '-XX:TieredStopAtLevel=1',
    // JIT compilation takes a quarter of the time. Less inlining reduces that.
    '-XX:C1MaxInlineSize=10',
    '-XX:C1MaxInlineLevel=2',
    // Mapped at its preferred address, the class archive is shared by all JVMs without relocation.
    '-XX:+UnlockDiagnosticVMOptions',
    '-XX:ArchiveRelocationMode=0',
    ...(hasHugePages() ? ['-XX:+UseTransparentHugePages'] : []),
    // The performance data is a file in /tmp, which a killed JVM would leave behind.
    '-XX:-UsePerfData',
    '-Djava.net.preferIPv4Stack=true',
    '-Djava.awt.headless=true',
    ...(classArchive ? [`-XX:SharedArchiveFile=${classArchive}`] : []),
  ];
}
