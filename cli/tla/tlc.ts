/**
 * `--engine tlc` hands a model to TLC. `--tlc-output` reads what TLC has printed somewhere else.
 */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { readExactText } from '../../grader/os/files.ts';
import { startTimeout } from '../../grader/os/limits.ts';
import { withCleanup } from '../../grader/os/signals.ts';
import {
  asTlaError,
  CODES,
  MessageReader,
  parseMessages,
  requireCurrentTranslations,
  samplingNotes,
  summaryOf,
  type TlcMessage,
} from '../../grader/tla/exports/checking.ts';
import {
  type CheckSummary,
  explainError,
  loadModel,
  type ModelSources,
  TlaError,
} from '../../grader/tla/index.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { type JobOutput, limitOutput, type TlaJob } from './job.ts';
import { outputOf } from './output.ts';
import { isFile, readSources, type TlaSources } from './sources.ts';

export function readTlcOutput(job: TlaJob, file: string): JobOutput {
  withSources(job, requireCurrentTranslations);
  const output = isFile(file) ? outputOfTlc(job, parseMessages(readExactText(file))) : undefined;
  if (output !== undefined) return output;
  throw new UsageError({
    problem: isFile(file)
      ? `${JSON.stringify(file)} has no verdict of TLC`
      : `there is no file ${JSON.stringify(file)}`,
    advice: 'run TLC with -tool to its end, and save all that it prints',
  });
}

export async function runTlc(ui: Ui, job: TlaJob): Promise<JobOutput> {
  withSources(job, requireCurrentTranslations);
  const jars = classPath();
  const { JAVA_HOME } = process.env;
  const java = JAVA_HOME ? join(JAVA_HOME, 'bin', 'java') : 'java';
  let folder: string | undefined;
  let child: TlcProcess | undefined;
  const cleanup = () => {
    child?.kill('SIGKILL');
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  };
  return withCleanup(cleanup, async () => {
    folder = mkdtempSync(join(tmpdir(), 'faultlab-tlc-'));
    child = spawn(java, ['-cp', jars, ...buildJavaArguments(job, folder)], {
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    return waitForVerdict(ui, job, child);
  });
}

type TlcProcess = ChildProcessByStdio<null, Readable, Readable>;

async function waitForVerdict(ui: Ui, job: TlaJob, child: TlcProcess): Promise<JobOutput> {
  const { timeout: timeoutSeconds } = job.options;
  const timer = startTimeout(timeoutSeconds && timeoutSeconds * 1000, () => child.kill('SIGKILL'));
  const reader = new MessageReader();
  const messages: TlcMessage[] = [];
  createInterface(child.stderr).on('line', (line) => ui.err(line));
  createInterface(child.stdout).on('line', (line) => {
    const message = reader.read(line);
    if (message?.kind === 'printed') ui[job.options.json ? 'err' : 'out'](message.text);
    else if (message !== undefined) messages.push(message);
    if (message?.code === CODES.progress) ui.err(message.text);
  });
  try {
    await once(child, 'close');
  } catch {
    throw new UsageError({
      problem: `TLC needs Java, and ${JSON.stringify(child.spawnfile)} cannot be started`,
      advice: 'install Java 11 or later, or set JAVA_HOME; or leave out --engine tlc',
    });
  } finally {
    clearTimeout(timer);
  }
  if (child.killed) return limitOutput(job, 'time');
  const output = outputOfTlc(job, messages);
  if (output !== undefined) return output;
  ui.err(...messages.slice(-3).map(({ text }) => text));
  throw new Error(
    `TLC has ended without a verdict (${child.signalCode ?? `exit code ${child.exitCode}`})`,
  );
}

function classPath(): string {
  const jars = process.env.TLA2TOOLS_JAR ?? '';
  const entries = jars.split(delimiter);
  // Besides the jar, the class path may list folders with modules.
  const missing = entries.some(isFile) ? entries.find((entry) => !existsSync(entry)) : entries[0];
  if (missing === undefined) return jars;
  throw new UsageError({
    problem:
      jars === ''
        ? '--engine tlc needs TLA2TOOLS_JAR, which is not set'
        : `TLA2TOOLS_JAR names ${JSON.stringify(missing)}, which is no file`,
    advice: 'set it to the path of tla2tools.jar, from github.com/tlaplus/tlaplus',
  });
}

/** @param folder receives all files that TLC writes */
function buildJavaArguments(job: TlaJob, folder: string): string[] {
  const { file, options, memoryMb } = job;
  // TLC reads a module's embedded configuration only if given a bare file name, so extract it.
  const config = job.config.endsWith('.tla') ? join(folder, 'Embedded.cfg') : job.config;
  if (config !== job.config) writeFileSync(config, readSources(job).config.text);
  return [
    '-XX:+UseParallelGC',
    `-Xmx${memoryMb}m`,
    `-Djava.io.tmpdir=${folder}`,
    '-Duser.language=en',
    'tlc2.TLC',
    '-tool',
    '-noGenerateSpecTE',
    // TLC's random values depend on its seed and on the fingerprints of states.
    '-seed',
    `${options.seed}`,
    '-fp',
    '0',
    '-metadir',
    join(folder, 'states'),
    '-workers',
    `${options.workers ?? 'auto'}`,
    ...(options.deadlock ? [] : ['-deadlock']),
    '-config',
    resolve(config),
    resolve(file),
  ];
}

function outputOfTlc(job: TlaJob, messages: readonly TlcMessage[]): JobOutput | undefined {
  return withSources(job, (sources) => {
    const summary = summaryOf(messages, sources);
    return summary && outputOf(withSampling(summary, sources), job, sources);
  });
}

/** @throws {UsageError} for a mistake in the specification */
function withSources<T>(job: TlaJob, use: (sources: TlaSources) => T): T {
  const sources = readSources(job);
  try {
    return use(sources);
  } catch (error) {
    throw new UsageError(explainError(asTlaError(error)).join('\n'));
  }
}

/** TLC does not say that it has sampled. A model that only TLC can load gets no such note. */
function withSampling(summary: CheckSummary, sources: ModelSources): CheckSummary {
  try {
    const notes = samplingNotes(loadModel(sources));
    return { ...summary, isSampled: notes.length > 0, notes: [...summary.notes, ...notes] };
  } catch (error) {
    if (error instanceof TlaError) return summary;
    throw error;
  }
}
