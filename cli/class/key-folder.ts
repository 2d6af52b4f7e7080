/** The folder of an exam or a quiz: what it was made with, and a key for each student. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { z } from 'zod';
import { readText, writeAtomically } from '../../grader/os/files.ts';
import { UsageError } from '../terminal/errors.ts';
import { displayPath } from '../workspace/workspace.ts';

export const writeJsonFile = (file: string, value: unknown): void =>
  writeAtomically(file, `${JSON.stringify(value, null, 2)}\n`);

/** Undefined if there is no such file. @throws {UsageError} if it is damaged */
export function readKeyFile<T>(
  file: string,
  schema: z.ZodType<T>,
  advice = 'restore it, or remove it and make it again with the same secret and submissions',
): T | undefined {
  if (!existsSync(file)) return undefined;
  try {
    return schema.parse(JSON.parse(readText(file)));
  } catch {
    throw new UsageError({
      problem: `${displayPath(resolve(file))} is damaged, or from a later version`,
      advice,
    });
  }
}

/**
 * Writes the settings into a new folder, or checks that an existing one was made with them.
 * @throws {UsageError} if the folder holds anything else
 */
export function claimFolder<T>(file: string, schema: z.ZodType<T>, settings: T): void {
  const folder = dirname(file);
  const name = JSON.stringify(displayPath(resolve(folder)));
  const advice = 'give another folder, or move this one away';
  if (statSync(folder, { throwIfNoEntry: false })?.isFile())
    throw new UsageError({ problem: `${name} is a file`, advice });
  const stored = readKeyFile(file, schema);
  if (isDeepStrictEqual(stored, settings)) return;
  if (stored !== undefined) {
    const problem = `${name} was made with another secret or other options, and may have been handed out`;
    throw new UsageError({ problem, advice });
  }
  if (existsSync(folder) && readdirSync(folder).some((entry) => !entry.startsWith('.')))
    throw new UsageError({
      problem: `${name} holds other files, and no ${basename(file)}`,
      advice,
    });
  // The keys must not reach the students with a repository of the course.
  writeAtomically(join(folder, '.gitignore'), '*\n');
  writeJsonFile(file, settings);
}
