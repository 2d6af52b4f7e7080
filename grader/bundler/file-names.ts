/** The file names that a submission may use. Files with other names are ignored. */
const FILE_NAME = /^[A-Za-z0-9_][A-Za-z0-9._-]*$/;
export const NAME_CHARS_MAX = 100;

export const FILE_NAME_RULE = `Names have letters, digits, ".", "_" and "-", at most ${NAME_CHARS_MAX}, and do not begin with "." or "-".`;

export const isAllowedName = (name: string) =>
  FILE_NAME.test(name) && name.length <= NAME_CHARS_MAX;

/** Files of tools and operating systems. Nearly every folder has some, so they are not reported. */
const IGNORED_NAMES = new Set([
  'node_modules',
  'dist',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'go.mod',
  '__pycache__',
  'venv',
  'site-packages',
  '__MACOSX',
  'Thumbs.db',
  'desktop.ini',
]);
/** Whether a file is skipped silently, because nobody submits it on purpose. */
export const isIgnored = (name: string) => name.startsWith('.') || IGNORED_NAMES.has(name);

/** Says what to rename if grading leaves out this path, for its own name or that of a folder. */
export function adviceForSkippedPath(path: string): string | undefined {
  const name = path
    .split('/')
    .find((part) => part !== '..' && (isIgnored(part) || !isAllowedName(part)));
  if (name === undefined) return undefined;
  const rule = isAllowedName(name) ? 'That name is reserved for tools.' : FILE_NAME_RULE;
  return `Grading leaves out ${JSON.stringify(name)}: rename it. ${rule}`;
}
