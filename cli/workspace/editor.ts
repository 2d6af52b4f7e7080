/** What makes an editor understand a workspace: types, and a debugger. Settings that somebody has stay. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative, sep } from 'node:path';
import { writeWhole } from '../../grader/os/files.ts';
import { installedIn, isPackage, ROOT } from '../../grader/os/root.ts';

const isInstalled = installedIn(ROOT) !== undefined;

/**
 * Settings of the compiler for code that imports `faultlab`, in any folder: those of the course, and where
 * that module and the types of Node are.
 */
export function typeSettings(): { extends: string; compilerOptions: Record<string, unknown> } {
  const { exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const paths = Object.entries(exports as Record<string, Record<string, string>>).map(
    ([name, forms]) => {
      const form = forms[isInstalled ? 'types' : '@faultlab/source'] as string;
      return [`faultlab${name.slice(1)}`, [join(ROOT, form)]];
    },
  );
  const ofNode = createRequire(join(ROOT, 'package.json')).resolve('@types/node/package.json');
  return {
    extends: join(ROOT, 'tsconfig.json'),
    compilerOptions: {
      // All code is modules, whatever the package.json above it says.
      module: 'esnext',
      moduleResolution: 'bundler',
      paths: Object.fromEntries(paths),
      typeRoots: [dirname(dirname(ofNode))],
    },
  };
}

/**
 * Lets editors read these folders of a workspace as the course is read. What depends on this machine is in
 * `.lab/`, and written again each time.
 */
export function writeTypeSettings(root: string, folders: readonly string[]): void {
  const isCheckout = isPackage(root) && existsSync(join(root, 'tsconfig.json'));
  if (!isCheckout) writeJson(join(root, '.lab', 'tsconfig.json'), typeSettings());
  for (const folder of folders) {
    const file = join(root, folder, 'tsconfig.json');
    if (existsSync(file)) continue;
    const base = isCheckout ? '../tsconfig.json' : '../.lab/tsconfig.json';
    writeJson(file, { extends: base, include: ['.'], exclude: [] });
  }
}

/** Breakpoints for VS Code, unless there is a launch file already. */
export function writeLaunchFile(root: string): boolean {
  const file = join(root, '.vscode', 'launch.json');
  const text = launchFile(root, ROOT);
  // Written by an earlier version, which named a file that is not there.
  const isBroken = isInstalled && textOf(file) === launchFile(root, root);
  if (existsSync(file) && !isBroken) return false;
  writeWhole(file, text);
  return true;
}

function launchFile(root: string, course: string): string {
  const below = relative(root, course).split(sep).join('/');
  // biome-ignore-start lint/suspicious/noTemplateCurlyInString: variables of VS Code
  const folder = '${workspaceFolder}';
  const skipped = '<node_internals>/**';
  // biome-ignore-end lint/suspicious/noTemplateCurlyInString: variables of VS Code
  const at = below.startsWith('..') ? course : [folder, below].filter(Boolean).join('/');
  const configuration = {
    name: 'lab: debug the last failing run',
    type: 'node',
    request: 'launch',
    program: `${at}/bin/lab.mjs`,
    args: ['test', '--inspect'],
    cwd: folder,
    console: 'integratedTerminal',
    skipFiles: [skipped, `${at}/dist/**`],
  };
  return json({ version: '0.2.0', configurations: [configuration] });
}

const textOf = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8') : undefined);
const json = (value: unknown) => `${JSON.stringify(value, null, 2)}\n`;
const writeJson = (file: string, value: unknown) => writeWhole(file, json(value));
