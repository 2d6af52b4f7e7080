/**
 * Compiles the command, the workers, the labs and the public API to `dist/`. JavaScript starts five
 * times faster than TypeScript that is translated at each start, and Node runs nothing else below
 * node_modules. `npm ci` (prepare) runs this and also emits the types; `bin/lab.mjs` runs it when a
 * source is newer than the last build.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build as bundle } from 'esbuild';
import { isStale } from '../bin/stale.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const out = join(root, 'dist');

/**
 * These are compiled into the code that uses them, and stay dependencies for their licences and
 * for the site. A worker with restricted permissions needs the first two, and may not read the packages
 * beside this one. The others have a hundred files, whose loading would slow down every command.
 */
const INLINED = Object.fromEntries(
  ['@jridgewell/sourcemap-codec', 'acorn', 'commander', 'zod', 'jsonc-parser/lib/esm/main.js'].map(
    (module) => [module.replace(/\/lib\/.*/, ''), fileURLToPath(import.meta.resolve(module))],
  ),
);

/** The public entry points. `exports` in package.json names the compiled form of each. */
const API = [
  'grader/index.ts',
  'grader/node.ts',
  ...entries('grader/servers/systems', 'api.ts').filter((path) => existsSync(join(root, path))),
  'grader/vitest.ts',
  'labs/kit/index.ts',
  'grader/store-testing/index.ts',
  'grader/tla/index.ts',
];

/** `file` in each folder below `folder`, as entry points. */
function entries(folder, file) {
  const base = join(root, folder);
  if (!existsSync(base)) return [];
  return readdirSync(base).map((slug) => join(folder, slug, file));
}

/**
 * An import of a lab's `hidden.ts` gives an empty list, because the loader adds those parts. So their
 * code is in no file that the rest of the course needs.
 */
const hiddenPartsPlugin = {
  name: 'hidden-parts',
  setup(plugin) {
    plugin.onResolve({ filter: /\/[Hh]idden(\.[tj]s)?$/ }, ({ path, resolveDir, kind }) => {
      const isOfLab = /^(labs|outages)[\\/][^\\/]+$/.test(
        relative(root, join(resolveDir, path, '..')),
      );
      if (isOfLab && kind !== 'entry-point') return { path: 'hidden.ts', namespace: 'empty' };
    });
    plugin.onLoad({ filter: /./, namespace: 'empty' }, () => ({ contents: 'export default [];' }));
  },
};

/** Writes atomically, because a concurrent command must never read a partial file. */
function writeAtomically(path, contents) {
  if (existsSync(path) && readFileSync(path).equals(contents)) return;
  mkdirSync(dirname(path), { recursive: true });
  const part = `${path}.${process.pid}`;
  writeFileSync(part, contents);
  renameSync(part, path);
}

/** @throws {Error} when a source does not compile; `dist/` is then as it was */
export async function build() {
  const startedAt = new Date();
  const common = {
    absWorkingDir: root,
    outbase: '.',
    outdir: 'dist',
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    packages: 'external',
    alias: {
      faultlab: './grader/index.ts',
      'faultlab/node': './grader/node.ts',
      'faultlab/kit': './labs/kit/index.ts',
      ...INLINED,
    },
    write: false,
    logLevel: 'silent',
  };
  const built = await Promise.all([
    bundle({
      ...common,
      entryPoints: [
        ...API,
        'cli/main.ts',
        'cli/histories/thread.ts',
        'cli/open/replayer.ts',
        'cli/tla/thread.ts',
        'grader/tla/workers/helper.ts',
        'grader/runners/simulation/worker.ts',
        'grader/bundler/main.ts',
        'grader/authoring/bulk-worker.ts',
        'grader/authoring/package-lists.ts',
        'grader/progress/load.ts',
        'grader/servers/harness/machines/reaper.ts',
        'grader/runners/servers/worker.ts',
        'grader/runners/servers/pod-worker.ts',
        'grader/runners/servers/daemon.ts',
        'grader/runners/specification/thread.ts',
        ...entries('labs', 'lab.ts'),
        ...entries('outages', 'lab.ts'),
        ...entries('labs', 'hidden.ts'),
        ...entries('outages', 'hidden.ts'),
        ...entries('solutions', 'mutants.ts'),
        ...entries('solutions', 'variants.ts'),
      ].filter((path) => existsSync(join(root, path))),
      plugins: [hiddenPartsPlugin],
      metafile: true,
      splitting: true,
      // Minifying keeps the package small. Lines stay short for stack traces, and a checkout has
      // source maps.
      minify: true,
      lineLimit: 1000,
      sourcemap: 'linked',
    }),
    // These run a submission, and may read nothing else of dist/, so each is self-contained.
    bundle({
      ...common,
      entryPoints: [
        'grader/realm/node-main.ts',
        ...entries('grader/servers/systems', 'child.ts'),
        'grader/servers/harness/live/main.ts',
        'grader/servers/harness/containers/launcher.ts',
      ].filter((path) => existsSync(join(root, path))),
      minify: true,
      lineLimit: 1000,
    }),
    // Each realm evaluates this script first. Its value is the function `install`.
    bundle({
      ...common,
      entryPoints: ['grader/realm/boot.ts'],
      format: 'iife',
      globalName: 'faultlabRealm',
      platform: 'neutral',
      target: 'es2025',
      charset: 'utf8',
      banner: { js: '(function () {' },
      footer: { js: 'return faultlabRealm.install;})()' },
    }),
  ]);
  const outputFiles = built.flatMap((result) => result.outputFiles);
  for (const { path, contents } of outputFiles) writeAtomically(path, Buffer.from(contents));
  writeAtomically(join(out, '.npmignore'), Buffer.from(hiddenOutputs(built[0].metafile)));
  const kept = new Set(outputFiles.map(({ path }) => path));
  for (const entry of readdirSync(out, { withFileTypes: true, recursive: true })) {
    const path = join(entry.parentPath, entry.name);
    // A concurrent build may remove the file first.
    if (entry.isFile() && /\.js(\.map)?$/.test(path) && !kept.has(path))
      rmSync(path, { force: true });
  }
  // The hash identifies this grader with these labs, which the cached results of a batch depend on.
  const code = outputFiles.filter(({ path }) => path.endsWith('.js'));
  const hash = createHash('sha256');
  for (const { path, contents } of code.sort((a, b) => (a.path < b.path ? -1 : 1)))
    hash.update(`${relative(out, path)}\0`).update(contents);
  const version = hash.digest('hex');
  writeAtomically(join(out, '.hash'), Buffer.from(version));
  await writeDeclarations(version);
  const outlines = await import(
    `${pathToFileURL(join(out, 'grader/progress/load.js'))}?${version}`
  );
  writeAtomically(outlines.OUTLINES_FILE, Buffer.from(await outlines.formatOutlines()));
  // The stamp has the start time, so a source that changed during the build counts as newer.
  const stamp = join(out, '.stamp');
  writeAtomically(stamp, Buffer.from(`${startedAt.toISOString()}\n`));
  utimesSync(stamp, startedAt, startedAt);
}

/** The compiled files that only hidden parts need, a line for each. npm leaves them out. */
function hiddenOutputs({ outputs }) {
  const paths = Object.keys(outputs).filter((path) => path.endsWith('.js'));
  const isOpenEntry = (path) => {
    const { entryPoint } = outputs[path];
    return entryPoint !== undefined && !/^(labs|outages)\/[^/]+\/hidden[./]/.test(entryPoint);
  };
  const open = new Set(paths.filter(isOpenEntry));
  for (const path of open) for (const other of outputs[path]?.imports ?? []) open.add(other.path);
  return paths
    .filter((path) => !open.has(path))
    .map((path) => `${path.slice('dist'.length)}\n`)
    .join('');
}

/** Stores the declarations of the commands, so that `--help` and usage errors load no command. */
async function writeDeclarations(version) {
  const { collectDeclarations } = await import(
    `${pathToFileURL(join(out, 'cli', 'main.js'))}?${version}`
  );
  const declarations = JSON.stringify(await collectDeclarations());
  writeAtomically(join(out, 'cli', 'declarations.json'), Buffer.from(declarations));
}

/**
 * Adds type declarations, and the lockfile for `lab export`. A checkout also works without them.
 */
function addPackageFiles() {
  const lock = join(root, 'package-lock.json');
  if (existsSync(lock)) writeAtomically(join(out, 'package-lock.json'), readFileSync(lock));
  const compiler = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  // Without the development packages, no types can be emitted.
  if (!existsSync(compiler)) return;
  const settings = join(out, 'tsconfig.json');
  const compilerOptions = {
    noEmit: false,
    declaration: true,
    emitDeclarationOnly: true,
    rootDir: '..',
  };
  const files = API.map((file) => `../${file}`);
  const text = { extends: '../tsconfig.json', compilerOptions, files, include: [] };
  writeAtomically(settings, Buffer.from(JSON.stringify(text)));
  // The compiler writes elsewhere, because a concurrent `npm pack` may be reading dist/types.
  const emitted = mkdtempSync(join(tmpdir(), 'faultlab-types-'));
  try {
    const args = [compiler, '-p', settings, '--outDir', emitted];
    const { status, stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    if (status !== 0) throw new Error(`the types cannot be written:\n${stdout}`);
    copyUsedTypes(emitted, join(out, 'types'));
  } finally {
    rmSync(emitted, { recursive: true });
  }
}

/**
 * The compiler emits declarations for every imported file, but the public types reach only half of
 * them.
 */
function copyUsedTypes(from, to) {
  const declarationOf = (path) => path.replace(/\.[tj]s$/, '.d.ts');
  const used = new Set(API.map((file) => declarationOf(join(file))));
  for (const name of used) {
    const contents = readFileSync(join(from, name));
    writeAtomically(join(to, name), contents);
    for (const [, path] of String(contents).matchAll(/['"](\.\.?\/[^'"]+\.[tj]s)['"]/g)) {
      const other = declarationOf(join(dirname(name), path));
      if (existsSync(join(from, other))) used.add(other);
    }
  }
  for (const name of readdirSync(to, { recursive: true }))
    if (name.endsWith('.d.ts') && !used.has(name)) rmSync(join(to, name), { force: true });
}

/** The folders from which npm packs only what their `.npmignore` lists. */
const LISTED_FOLDERS = ['labs', 'outages', 'solutions'].filter((name) =>
  existsSync(join(root, name)),
);

async function buildPackage() {
  // The first `npx lab` in a checkout runs this too, and an interruption would damage npx's cache.
  if (process.env.npm_command === 'exec' && !isStale()) return;
  // A list that was made after the build would make the build look stale.
  for (const file of LISTED_FOLDERS.map((name) => join(root, name, '.npmignore')))
    if (!existsSync(file)) writeFileSync(file, '*\n');
  await build();
  addPackageFiles();
  const lists = await import(pathToFileURL(join(out, 'grader', 'authoring', 'package-lists.js')));
  const problems = await lists.writePackageLists(LISTED_FOLDERS);
  if (problems.length === 0 || process.env.npm_command !== 'pack') return;
  process.stderr.write(`${problems.join('\n')}\n`);
  process.exitCode = 1;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  if (process.argv.includes('--for-package')) await buildPackage();
  else if (!process.argv.includes('--if-stale') || isStale()) await build();
}
