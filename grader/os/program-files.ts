/**
 * The files that a program needs in a sandbox, if it is not one of the system's. It may lie in a
 * home, beside private files, so never is the whole folder that holds it named.
 */
import { closeSync, existsSync, openSync, readdirSync, readSync, realpathSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { ROOT } from './root.ts';

/** The absolute path of a program on the PATH. */
export const findProgram = (name: string): string | undefined =>
  (process.env.PATH ?? '')
    .split(delimiter)
    .map((folder) => resolve(folder, name))
    .find((path) => existsSync(path));

/** The folder above the `bin` in which a program really lies. */
export const prefixOf = (program: string): string => dirname(dirname(realpathSync(program)));

const LIBRARY_NAME = /\.so(\.|$)|^(python[\d.]+|postgresql)$/;

const hasLibraries = (folder: string) =>
  existsSync(folder) && readdirSync(folder).some((name) => LIBRARY_NAME.test(name));

/** A program, the libraries of its installation, and the Python that runs it. */
export function programFiles(program: string): string[] {
  if (!existsSync(program)) return [];
  const prefix = prefixOf(program);
  // conda keeps some programs, such as Java, deeper inside an environment than their libraries.
  const environments = ancestorsOf(prefix).filter((path) => existsSync(join(path, 'conda-meta')));
  const libraries = [prefix, ...environments]
    .flatMap((folder) => [join(folder, 'lib'), join(folder, 'lib64')])
    .filter(hasLibraries);
  const python = /^#![^\0]*?(\/[^\s"']*python[\d.]*)[\s"']/.exec(headOf(program))?.[1];
  const interpreter = python ? [join(prefix, 'pyvenv.cfg'), ...programFiles(python)] : [];
  return [program, ...libraries, ...interpreter];
}

function headOf(file: string): string {
  const bytes = Buffer.alloc(1024);
  const fd = openSync(file, 'r');
  try {
    return bytes.toString('utf8', 0, readSync(fd, bytes));
  } finally {
    closeSync(fd);
  }
}

const ancestorsOf = (path: string): string[] =>
  dirname(path) === path ? [path] : [path, ...ancestorsOf(dirname(path))];

/** What Node needs to run one of our programs that imports nothing. */
export const nodeFiles = (): string[] => [
  ...programFiles(process.execPath),
  join(ROOT, 'package.json'),
];

/** Where Node looks for our dependencies, also if they are links into a shared store. */
function packageFolders(): string[] {
  const bundler = join(ROOT, 'node_modules', 'esbuild');
  const starts = existsSync(bundler) ? [ROOT, dirname(dirname(realpathSync(bundler)))] : [ROOT];
  return [...new Set(starts.flatMap(ancestorsOf))].map((folder) => join(folder, 'node_modules'));
}

/** The folders in which Node may find a package, with the targets of those that are links. */
export const foldersOfPackage = (name: string): string[] =>
  packageFolders()
    .map((folder) => join(folder, name))
    .filter((folder) => existsSync(folder))
    .flatMap((folder) => [folder, realpathSync(folder)]);

/** What the other programs of `dist/` may see. A container has a Node of its own. */
export const graderFiles = ({ hasNode = false } = {}) => ({
  readable: [
    ...(hasNode ? [] : programFiles(process.execPath)),
    join(ROOT, 'package.json'),
    join(ROOT, 'dist'),
    ...packageFolders(),
  ],
  hidden: [join(ROOT, 'dist', 'solutions')],
});
