/**
 * Test fixtures: an instructor's lab `parrot`, and submissions to it. It has 60 public points and
 * 40 hidden ones.
 */
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const WORKSPACE = join(import.meta.dirname, 'testdata', 'workspace');

const read = (name: string) => readFileSync(join(WORKSPACE, name), 'utf8');

export const SUBMISSIONS = {
  solved: read('solutions/parrot/parrot.ts'),
  /** Passes only the open part. */
  hardCoded: read('labs/parrot/skeleton/parrot.ts'),
  /** Fills a gigabyte outside the heap, in the open part. */
  memoryHog: `export default class Parrot {
    repeat(text: string): string {
      const count = text === 'hello' ? 100 : 0;
      const arrays = Array.from({ length: count }, () => new Uint8Array(1e7).fill(1));
      return arrays.length === count ? text : '';
    }
  }`,
};

export function writeFile(path: string, contents: string | Uint8Array): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, contents);
}

export const filesBelow = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    statSync(join(folder, name)).isFile(),
  );

/** Makes `folder` a workspace with the lab. Its files have Windows line endings. */
export function writeWorkspace(folder: string): string {
  for (const name of filesBelow(WORKSPACE))
    writeFile(join(folder, name), read(name).replaceAll('\n', '\r\n'));
  // Without this, the checkout that runs the test would be the workspace.
  writeFile(join(folder, 'package.json'), '{"name": "faultlab"}');
  return folder;
}

/** Writes a folder for each of two students: ada earns 100 points, and bob 60. */
export function writeClass(folder: string): void {
  writeFile(join(folder, 'ada', 'parrot.ts'), SUBMISSIONS.solved);
  writeFile(join(folder, 'bob', 'parrot.ts'), SUBMISSIONS.hardCoded);
}

/** The points of each student in a folder of grades. */
export function pointsIn(grades: string): Record<string, number> {
  const students = readdirSync(join(grades, 'students'));
  const pointsOf = (student: string) =>
    JSON.parse(readFileSync(join(grades, 'students', student, 'parrot.json'), 'utf8')).earned;
  return Object.fromEntries(students.map((student) => [student, pointsOf(student)]));
}
