/** Loads a TLA+ submission. Its files are read as they are, since there is nothing to bundle. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { applyEdit, type LoadedBundle, type LoadOptions } from '../bundler/loaded-bundle.ts';
import { decodeText } from '../os/files.ts';

/** The extensions that are read. TLA+ modules have no subfolders, so only the top level counts. */
const EXTENSIONS = new Set(['.tla', '.cfg']);

export function readSpecification(
  folder: string,
  given: LoadOptions['given'],
  edits: NonNullable<LoadOptions['edits']>,
): LoadedBundle {
  const submittedFiles = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && EXTENSIONS.has(extname(entry.name)))
    .map(({ name }) => [name, join(folder, name)] as const);
  const files = Object.entries({ ...Object.fromEntries(submittedFiles), ...given }).sort();
  const hash = createHash('sha256');
  const texts = files.map(([name, path]) => {
    const text = edits
      .filter(({ file }) => file === name)
      .reduce(applyEdit, decodeText(readFileSync(path)));
    hash.update(`${name}\0${text.length}\0${text}`);
    return [name, text] as const;
  });
  return {
    code: '',
    map: '',
    hash: hash.digest('hex').slice(0, 16),
    specificationFiles: Object.fromEntries(texts),
  };
}
