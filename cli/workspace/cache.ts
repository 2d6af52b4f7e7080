/**
 * The shelves of a memory as files in one folder. Each value is appended as a line with a checksum, so
 * an interrupted test keeps what it has done, and several commands can write at once. Whatever goes
 * wrong with a file only makes a value unknown.
 */
import {
  appendFileSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { Shelf } from '../../grader/grading/memory.ts';
import { makeFolders } from '../../grader/os/files.ts';

/** A full shelf takes no more values. The test of a large lab fills a twentieth of one. */
const SHELF_BYTES_MAX = 8 * 1024 * 1024;
/** Beyond these, the shelves that were used least recently are removed. */
const FOLDER_BYTES_MAX = 32 * 1024 * 1024;
const SHELVES_MAX = 200;
const EXTENSION = '.shelf';

export function openShelf(folder: string, name: string): Shelf {
  const file = join(folder, name + EXTENSION);
  const text = attempt(() => read(file)) ?? '';
  let bytes = Buffer.byteLength(text);
  const texts = new Map<string, string>();
  for (const line of text.split('\n')) {
    const [checksum, key = '', json = ''] = line.split('\t');
    if (checksum === checksumOf(key, json)) texts.set(key, json);
  }
  return {
    get(key) {
      const json = texts.get(JSON.stringify(key));
      return json && attempt(() => JSON.parse(json));
    },
    set(plainKey, value) {
      const [key, json] = [JSON.stringify(plainKey), JSON.stringify(value)];
      // The line begins with a break, in case the one before it was cut off.
      const line = `\n${checksumOf(key, json)}\t${key}\t${json}`;
      if (bytes === 0) attempt(() => makeRoom(folder));
      bytes += Buffer.byteLength(line);
      if (bytes > SHELF_BYTES_MAX) return;
      texts.set(key, json);
      attempt(() => appendFileSync(file, line));
    },
  };
}

const checksumOf = (key: string, json: string) => String(crc32(`${key}\t${json}`));

function read(file: string): string | undefined {
  const stats = statSync(file);
  if (!stats.isFile() || stats.size > 2 * SHELF_BYTES_MAX) return void rmSync(file);
  const now = new Date();
  attempt(() => utimesSync(file, now, now));
  return readFileSync(file, 'utf8');
}

function makeRoom(folder: string): void {
  makeFolders(folder);
  writeFileSync(join(folder, '.gitignore'), '*\n');
  const shelves = readdirSync(folder)
    .filter((name) => name.endsWith(EXTENSION))
    .map((name) => ({ file: join(folder, name), stats: statSync(join(folder, name)) }))
    .sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs);
  let bytes = 0;
  for (const [i, { file, stats }] of shelves.entries()) {
    bytes += stats.size;
    if (i + 1 >= SHELVES_MAX || bytes > FOLDER_BYTES_MAX) rmSync(file, { force: true });
  }
}

function attempt<Value>(action: () => Value): Value | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
