/**
 * Temporary folders for copies of submissions. A copy is removed even if a signal ends the process.
 * What a killed process leaves behind is removed by a later one.
 */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const PREFIX = 'faultlab-copy-';
/** No grading takes this long, so the process that created an older folder is gone. */
const STALE_MS = 24 * 3600 * 1000;
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

const folders = new Set<string>();

/** Calls `callback` with a new folder, and removes it whatever happens. */
export async function withTempFolder<T>(callback: (folder: string) => Promise<T>): Promise<T> {
  removeStale();
  const folder = mkdtempSync(join(tmpdir(), PREFIX));
  if (folders.size === 0) for (const name of SIGNALS) process.on(name, onSignal);
  folders.add(folder);
  try {
    return await callback(folder);
  } finally {
    folders.delete(folder);
    if (folders.size === 0) for (const name of SIGNALS) process.off(name, onSignal);
    remove(folder);
  }
}

/** Cleans up, then raises the signal again so that it has its usual effect. */
function onSignal(name: NodeJS.Signals): void {
  for (const folder of folders) remove(folder);
  for (const signal of SIGNALS) process.off(signal, onSignal);
  process.kill(process.pid, name);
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
