/**
 * Temporary folders, mainly for copies of submissions. Each is removed even if a signal ends the
 * process. What a killed process leaves behind is removed by a later one.
 */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withCleanup } from '../os/signals.ts';

const PREFIX = 'faultlab-copy-';
/** No grading takes this long, so the process that created an older folder is gone. */
const STALE_MS = 24 * 3600 * 1000;

/** Calls `callback` with a new folder, and removes it whatever happens. */
export async function withTempFolder<T>(callback: (folder: string) => Promise<T>): Promise<T> {
  removeStale();
  let folder: string | undefined;
  return withCleanup(
    () => folder !== undefined && remove(folder),
    async () => {
      folder = mkdtempSync(join(tmpdir(), PREFIX));
      return callback(folder);
    },
  );
}

function removeStale(): void {
  for (const name of readdirSync(tmpdir()).filter((entry) => entry.startsWith(PREFIX))) {
    const folder = join(tmpdir(), name);
    const { mtimeMs = Number.POSITIVE_INFINITY } =
      statSync(folder, { throwIfNoEntry: false }) ?? {};
    if (Date.now() - mtimeMs > STALE_MS) remove(folder);
  }
}

/** Ignores errors, because the folder may belong to another user. */
function remove(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true });
  } catch {}
}
