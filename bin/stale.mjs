// Whether dist/ is older than what it is made from.
import { readdirSync, statSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const SOURCES = ['grader', 'cli', 'labs', 'solutions', 'outages'];

/** When a file was last changed; 0 if it does not exist. */
const mtimeMsOf = (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;

/**
 * True if a source below `folder` was changed after `sinceMs`. A removed file counts too.
 */
function isNewer(folder, sinceMs) {
  if (mtimeMsOf(folder) > sinceMs) return true;
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    // Not `join`, which would double the time that all this takes.
    const path = `${folder}/${entry.name}`;
    if (
      entry.isDirectory()
        ? isNewer(path, sinceMs)
        : isSource(entry.name) && mtimeMsOf(path) > sinceMs
    ) {
      return true;
    }
  }
  return false;
}

const isSource = (name) => name.endsWith('.ts') && !name.endsWith('.test.ts');

export function isStale() {
  // An installed package comes compiled, and is never rebuilt.
  if (root.includes(`${sep}node_modules${sep}`)) return false;
  const scriptMtimeMs = mtimeMsOf(join(root, 'scripts', 'build.mjs'));
  if (scriptMtimeMs === 0) return false;
  const builtAtMs = mtimeMsOf(join(root, 'dist', '.stamp'));
  if (scriptMtimeMs > builtAtMs) return true;
  return SOURCES.some(
    (name) => mtimeMsOf(join(root, name)) > 0 && isNewer(join(root, name), builtAtMs),
  );
}
