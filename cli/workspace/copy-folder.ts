/** Copies a folder without breaking its symlinks. */
import { cpSync, lstatSync, readlinkSync, realpathSync, symlinkSync } from 'node:fs';
import { dirname, relative, resolve, sep } from 'node:path';

/**
 * Symlinks that point inside `folder` are retargeted to the copy; others keep their target.
 * `folder` itself may be a symlink.
 */
export function copyFolder(folder: string, copy: string): void {
  const source = realpathSync(folder);
  const links: string[] = [];
  const filter = (path: string) => {
    const isLink = lstatSync(path).isSymbolicLink();
    if (isLink) links.push(path);
    return !isLink;
  };
  cpSync(source, copy, { recursive: true, filter });
  for (const link of links) {
    const target = resolve(dirname(link), readlinkSync(link));
    const isInside = (target + sep).startsWith(source + sep);
    const newTarget = isInside ? relative(dirname(link), target) || '.' : target;
    symlinkSync(newTarget, resolve(copy, relative(source, link)));
  }
}
