/**
 * Warnings for files that are corrupt, locked or unwritable, where the command can still continue.
 */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { writeAtomically } from '../../grader/os/files.ts';
import { displayPath } from './workspace.ts';

const ERRORS_SHOWN_MAX = 5;

/** A command may read a file several times, but warns about it only once. */
const reportedFiles = new Set<string>();

interface CorruptionAdvice {
  /** How the command treats the corrupt file. */
  readonly effect?: string;
  readonly advice: string;
}

/** Warns on stderr, because stdout may be piped. */
export function warnOfCorruption(
  file: string,
  parseErrors: readonly string[],
  { effect = 'what is whole in it counts', advice }: CorruptionAdvice,
): void {
  if (parseErrors.length === 0 || reportedFiles.has(file)) return;
  reportedFiles.add(file);
  const omittedCount = parseErrors.length - ERRORS_SHOWN_MAX;
  warn(
    `${displayPath(file)} is damaged; ${effect}`,
    ...parseErrors.slice(0, ERRORS_SHOWN_MAX),
    ...(omittedCount > 0 ? [`and ${omittedCount} more`] : []),
    `do: ${advice}`,
  );
}

/** Copies a corrupt file before it is overwritten. */
export function backUpCorruptFile(file: string): void {
  const time = new Date().toISOString().slice(0, 23).replaceAll(/[:.]/g, '-');
  const backupFile = `${file}.damaged-${time}`;
  writeAtomically(backupFile, readFileSync(file));
  warn(`${basename(file)} is written anew; the damaged file is ${displayPath(backupFile)}`);
}

/**
 * Runs `write`. On a file system error it warns and returns undefined, so the command still prints
 * its results.
 */
export function trySave<T>(subject: string, write: () => T): T | undefined {
  try {
    return write();
  } catch (error) {
    // File system errors have a code. An atomic write wraps them, so the cause is checked too.
    const { code, cause, message } = error as NodeJS.ErrnoException;
    if ((code ?? (cause as NodeJS.ErrnoException | undefined)?.code) === undefined) throw error;
    warn(`${subject} is not kept: ${message}`);
    return undefined;
  }
}

export function warn(headline: string, ...details: readonly string[]): void {
  process.stderr.write([`lab: ${headline}`, ...details.map((line) => `  ${line}`), ''].join('\n'));
}
