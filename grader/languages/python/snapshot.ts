/**
 * The memory of a Python that has loaded asyncio and our runtime, and no student's code. Making it
 * takes seconds, so it is kept in the user's cache folder, if that can be written.
 */
import { createHash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { readText, writeAtomically } from '../../os/files.ts';
import { ROOT } from '../../os/paths.ts';
import { type Files, Interpreter } from './interpreter.ts';
import { pyodideVersion } from './pyodide.ts';

const FOLDER = join(ROOT, 'grader', 'languages', 'python');

function readFiles(patterns: string[]): [path: string, text: string][] {
  const paths = globSync(patterns, { cwd: FOLDER }).map((path) => path.replaceAll('\\', '/'));
  return paths.sort().map((path) => [path, readText(join(FOLDER, path)).replaceAll('\r\n', '\n')]);
}

/** Returns the snapshot, compressed and with a checksum. */
function makeSnapshot(): Buffer {
  const sources: Files = new Map(
    readFiles(['faultlab/*.py', 'runtime/*.py']).map(([path, text]) => [
      path.replace('runtime/', ''),
      text,
    ]),
  );
  const start = (files: Files) => {
    const python = new Interpreter();
    python.files = files;
    python.instance.initialize(sources.get('_importer.py') ?? '');
    return { python, compiled: python.call('_events.set_up', null) as Record<string, string> };
  };
  // The compiler leaves megabytes of holes in the heap, so a second Python loads what it has made.
  const { compiled } = start(sources);
  const { python } = start(new Map(Object.entries(compiled)));
  const params = { [constants.ZSTD_c_checksumFlag]: 1 };
  return zstdCompressSync(python.instance.save(), { params });
}

function cacheFile(): string {
  const { XDG_CACHE_HOME = '', LOCALAPPDATA = '' } = process.env;
  const folder = [XDG_CACHE_HOME, LOCALAPPDATA].find(isAbsolute) ?? join(homedir(), '.cache');
  const inputs = readFiles(['{faultlab,runtime}/*.py', '{interpreter,pyodide,snapshot,values}.ts']);
  const hash = createHash('sha256').update(JSON.stringify([pyodideVersion(), inputs]));
  return join(folder, 'faultlab', `python-${hash.digest('hex').slice(0, 16)}.zst`);
}

interface Snapshot {
  readonly compressed: Buffer;
  readonly image: Buffer;
}

function unpack(compressed: Buffer): Snapshot {
  const image = zstdDecompressSync(compressed);
  if (image.length === 0) throw new Error('the snapshot is empty');
  return { compressed, image };
}

/** Reads the snapshot from `file`, or makes it. @throws {LanguageUnavailableError} */
export function loadSnapshot(file = cacheFile()): Snapshot {
  try {
    return unpack(readFileSync(file));
  } catch {
    // It is missing or damaged.
  }
  if (process.stderr.isTTY) process.stderr.write('Preparing Python for its first use…\n');
  const compressed = makeSnapshot();
  try {
    writeAtomically(file, compressed);
  } catch {
    // Without a cache, each command makes its own.
  }
  return unpack(compressed);
}
