/**
 * Histories that other projects recorded, for tests and benchmarks. They have licences of their
 * own and are not part of this repository. FAULTLAB_HISTORIES names a folder that holds them:
 *
 * - `porcupine/`: `test_data` of anishathalye/porcupine at 55508eb (etcd logs 000 to 059, and kv)
 * - `knossos/`: `data` of jepsen-io/knossos at 9b2c79e
 * - `elle/`: `histories` of jepsen-io/elle at ccdee6f
 * - `elle-cli/`: `histories` of ligurio/elle-cli at 0e3fd6e
 * - `awdit/`: `histories/tests` of lassemoldrup/AWDIT at cde5da5
 *
 * A file may be compressed, as `<name>.zst`. Reading it then needs the program `zstd`.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';

const FOLDER = process.env.FAULTLAB_HISTORIES ?? '';

/** Why no recorded history can be read; undefined if they can. */
export const WHY_NO_RECORDINGS = FOLDER === '' ? 'FAULTLAB_HISTORIES is not set' : undefined;

const isCompressed = (path: string) => existsSync(join(FOLDER, `${path}.zst`));

/** Why this recording cannot be read on this machine; undefined if it can. */
export function whyUnreadable(path: string): string | undefined {
  if (WHY_NO_RECORDINGS) return WHY_NO_RECORDINGS;
  const lacksZstd = isCompressed(path) && spawnSync('zstd', ['--version']).error !== undefined;
  return lacksZstd ? `${path}.zst needs the program zstd` : undefined;
}

/** @param path relative to the folder, without `.zst` */
export function readRecordedHistory(path: string): string {
  const file = join(FOLDER, path);
  if (!isCompressed(path)) return readFileSync(file, 'utf8');
  return execFileSync('zstd', ['-dc', `${file}.zst`], { encoding: 'utf8', maxBuffer: Infinity });
}

/** The readable recordings below `subfolder`, by path; empty without FAULTLAB_HISTORIES. */
export function readRecordedHistories(subfolder: string): ReadonlyMap<string, string> {
  if (WHY_NO_RECORDINGS) return new Map();
  const paths = readdirSync(join(FOLDER, subfolder), { recursive: true, encoding: 'utf8' })
    .filter((name) => statSync(join(FOLDER, subfolder, name)).isFile())
    .map((name) => `${subfolder}/${name.replaceAll(sep, '/').replace(/\.zst$/, '')}`)
    .filter((path) => whyUnreadable(path) === undefined);
  return new Map(paths.sort().map((path) => [path, readRecordedHistory(path)]));
}
