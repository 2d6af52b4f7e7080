/** For systems on the JVM: finds Java and an unpacked distribution, and makes a JVM small and quick to start. */
import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { promisify } from 'node:util';

export interface Java {
  /** A full path. */
  readonly program: string;
  /** `17.0.15` */
  readonly version: string;
  readonly major: number;
}

const ADVICE = 'apt-get install openjdk-17-jre-headless, brew install openjdk@17';

/** In `JAVA_HOME`, or else on the PATH. @throws {Error} that says what is missing and what to install */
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
        : `no java on this machine: ${ADVICE}`,
    );
  }
  const { stderr } = await promisify(execFile)(program, ['-version']).catch(() => ({ stderr: '' }));
  const version = /version "([^"]+)"/.exec(stderr)?.[1];
  if (version === undefined) throw new Error(`${program} -version does not work: ${ADVICE}`);
  // Java 8 calls itself 1.8.
  const major = Number.parseInt(version.replace(/^1\./, ''), 10);
  if (major >= majorMin && major <= (majorMax ?? major)) return { program, version, major };
  const upTo = majorMax === undefined ? ' or newer' : ` to ${majorMax}`;
  throw new Error(
    `${program} is Java ${major}; the labs need ${majorMin}${majorMax === majorMin ? '' : upTo}: ${ADVICE}, and set JAVA_HOME`,
  );
}

export interface DistributionSearch {
  /** Names its folder: `KAFKA_HOME`. */
  readonly variable: string;
  /** The folder of its jars, in that one: `libs`. */
  readonly jarsIn: string;
  /** The name of the server's own jar; the first group is the version. */
  readonly mainJar: RegExp;
  readonly versionMin: string;
  /** How to get one. */
  readonly advice: string;
}

export interface Distribution {
  readonly home: string;
  readonly version: string;
  /** Full paths, sorted. */
  readonly jars: readonly string[];
}

/** @throws {Error} that says what is missing and how to get it */
export function findDistribution(
  { variable, jarsIn, mainJar, versionMin, advice }: DistributionSearch,
  env: NodeJS.ProcessEnv = process.env,
): Distribution {
  const asked = env[variable];
  if (!asked) throw new Error(`${variable} is not set: ${advice}`);
  const folder = resolve(asked, jarsIn);
  const names = existsSync(folder) ? readdirSync(folder).sort() : [];
  const version = names.map((name) => mainJar.exec(name)?.[1]).find(Boolean);
  if (version === undefined)
    throw new Error(
      `${variable} is ${asked}, which has no jar of the server in ${jarsIn}/: ${advice}`,
    );
  if (version.localeCompare(versionMin, 'en', { numeric: true }) < 0)
    throw new Error(
      `${variable} has version ${version}; the labs need ${versionMin} or newer: ${advice}`,
    );
  const jars = names.filter((name) => name.endsWith('.jar')).map((name) => join(folder, name));
  return { home: resolve(asked), version, jars };
}

export interface JvmOptions {
  readonly heapMb: number;
  /** Classes that an earlier run has saved with `-XX:ArchiveClassesAtExit`. A file that does not fit is ignored. */
  readonly classArchive?: string | undefined;
}

const HUGE_PAGES = '/sys/kernel/mm/transparent_hugepage/enabled';

/** Elsewhere a JVM refuses their option, or warns of it. */
const hasHugePages = () =>
  existsSync(HUGE_PAGES) && !readFileSync(HUGE_PAGES, 'utf8').includes('[never]');

/** A server of a lab lives for seconds, beside others: its start counts, and its top speed does not. */
export function quickJvmFlags({ heapMb, classArchive }: JvmOptions): string[] {
  return [
    `-Xms${heapMb}m`,
    `-Xmx${heapMb}m`,
    '-XX:+UseSerialGC',
    '-XX:TieredStopAtLevel=1',
    // Compiling takes a quarter of the time, and less with little inlining.
    '-XX:C1MaxInlineSize=10',
    '-XX:C1MaxInlineLevel=2',
    // At its own address the archive of classes is shared by all JVMs, instead of copied and patched by each.
    '-XX:+UnlockDiagnosticVMOptions',
    '-XX:ArchiveRelocationMode=0',
    ...(hasHugePages() ? ['-XX:+UseTransparentHugePages'] : []),
    // It would be a file in /tmp, which a killed JVM leaves behind.
    '-XX:-UsePerfData',
    '-Djava.net.preferIPv4Stack=true',
    '-Djava.awt.headless=true',
    ...(classArchive ? [`-XX:SharedArchiveFile=${classArchive}`] : []),
  ];
}
