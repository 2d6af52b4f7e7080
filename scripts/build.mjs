/**
 * Compiles the command, the workers, the labs and the public API to `dist/`. JavaScript starts five
 * times faster than TypeScript that is translated at each start, and Node runs nothing else below
 * node_modules. `npm ci` (prepare) runs this and also emits the types; `bin/lab.mjs` runs it when a
 * source is newer than the last build.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build as bundle } from 'esbuild';
import { isStale } from '../bin/stale.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const out = join(root, 'dist');
const EXECA = join(out, 'vendor', 'execa.js');

/** The public entry points. `exports` in package.json names the compiled form of each. */
const API = [
  'grader/index.ts',
  'grader/node.ts',
  ...entries('grader/servers/systems', 'api.ts').filter((path) => existsSync(join(root, path))),
  'grader/vitest.ts',
  'grader/tla/index.ts',
];

/** `file` in each folder below `folder`, as entry points. */
function entries(folder, file) {
  const base = join(root, folder);
  if (!existsSync(base)) return [];
  return readdirSync(base).map((slug) => join(folder, slug, file));
}

/** Writes atomically, because a concurrent command must never read a partial file. */
function put(path, contents) {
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
    target: 'node20',
    packages: 'external',
    alias: { faultlab: './grader/index.ts', 'faultlab/node': './grader/node.ts', execa: '#execa' },
    external: ['#execa'],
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
        'cli/tla/thread.ts',
        'grader/tla/workers/helper.ts',
        'grader/runners/simulation/worker.ts',
        'grader/bundler/main.ts',
        'grader/authoring/bulk-worker.ts',
        'grader/servers/harness/machines/reaper.ts',
        ...entries('grader/servers/systems', 'child.ts'),
        'grader/servers/harness/live/main.ts',
        'grader/runners/servers/daemon.ts',
        'grader/runners/specification/thread.ts',
        ...entries('labs', 'lab.ts'),
        ...entries('outages', 'lab.ts'),
        ...entries('solutions', 'mutants.ts'),
        ...entries('solutions', 'variants.ts'),
      ].filter((path) => existsSync(join(root, path))),
      splitting: true,
      // Minifying keeps the package small. Lines stay short for stack traces, and a checkout has
      // source maps.
      minify: true,
      lineLimit: 1000,
      sourcemap: 'linked',
    }),
    // This is passed as a string to a process that may read no files, so it must be self-contained.
    bundle({ ...common, entryPoints: ['grader/realm/node-main.ts'], minify: true }),
  ]);
  const outputFiles = built.flatMap((result) => result.outputFiles);
  for (const { path, contents } of outputFiles) put(path, Buffer.from(contents));
  await bundleExeca();
  const kept = new Set([EXECA, ...outputFiles.map(({ path }) => path)]);
  for (const entry of readdirSync(out, { withFileTypes: true, recursive: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isFile() && /\.js(\.map)?$/.test(path) && !kept.has(path)) rmSync(path);
  }
  // The hash identifies this grader with these labs, which the cached results of a batch depend on.
  const code = outputFiles.filter(({ path }) => path.endsWith('.js'));
  const hash = createHash('sha256');
  for (const { path, contents } of code.sort((a, b) => (a.path < b.path ? -1 : 1)))
    hash.update(`${relative(out, path)}\0`).update(contents);
  const version = hash.digest('hex');
  put(join(out, '.hash'), Buffer.from(version));
  await describeCommands(version);
  // The stamp has the start time, so a source that changed during the build counts as newer.
  const stamp = join(out, '.stamp');
  put(stamp, Buffer.from(`${startedAt.toISOString()}\n`));
  utimesSync(stamp, startedAt, startedAt);
}

/**
 * Bundles execa, with the licences of all that it contains: as a dependency it would add 23
 * packages to each installation. A checkout without development packages keeps the last bundle, or
 * gets one that says what is missing.
 */
async function bundleExeca() {
  const names = 'execa, execaSync';
  if (!existsSync(join(root, 'node_modules', 'execa'))) {
    const error =
      'labs on real servers need the development packages: run npm ci without --omit=dev';
    const stub = `const execa = () => { throw new Error('${error}'); }, execaSync = execa;`;
    if (!existsSync(EXECA)) put(EXECA, Buffer.from(`${stub}\nexport { ${names} };\n`));
    return;
  }
  const { outputFiles, metafile } = await bundle({
    absWorkingDir: root,
    stdin: { contents: `export { ${names} } from 'execa';`, resolveDir: root },
    // cross-spawn is CommonJS.
    banner: {
      js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);",
    },
    bundle: true,
    minify: true,
    lineLimit: 1000,
    format: 'esm',
    platform: 'node',
    metafile: true,
    write: false,
  });
  put(EXECA, Buffer.from(outputFiles[0].contents));
  const packages = Object.keys(metafile.inputs).flatMap(
    (path) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? [],
  );
  const licences = [...new Set(packages)].sort().map((folder) => {
    const file = readdirSync(join(root, folder)).find((name) => /^licen[cs]e/i.test(name));
    return `${folder.replace(/^.*node_modules\//, '')}\n\n${readFileSync(join(root, folder, file), 'utf8')}`;
  });
  put(join(out, 'vendor', 'LICENSES.txt'), Buffer.from(licences.join('\n\n')));
}

/** Stores the declarations and the help, so that `--help` and usage errors load no command. */
async function describeCommands(version) {
  const { collectDeclarations, main } = await import(
    `${pathToFileURL(join(out, 'cli', 'main.js'))}?${version}`
  );
  const declarations = JSON.stringify(await collectDeclarations());
  put(join(out, 'cli', 'declarations.json'), Buffer.from(declarations));
  let help = '';
  const add = (text) => {
    help += text;
  };
  await main(['--help'], { out: add, err: add });
  put(join(out, 'cli', 'help.txt'), Buffer.from(help));
}

/**
 * Adds what only an installed package needs: type declarations, and the lockfile for `lab export`.
 */
function equip() {
  const lock = join(root, 'package-lock.json');
  if (existsSync(lock)) copyFileSync(lock, join(out, 'package-lock.json'));
  const compiler = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  // Without the development packages, no types can be emitted.
  if (!existsSync(compiler)) return;
  const settings = join(out, 'tsconfig.json');
  const compilerOptions = {
    noEmit: false,
    declaration: true,
    emitDeclarationOnly: true,
    rootDir: '..',
    outDir: 'types',
  };
  const files = API.map((file) => `../${file}`);
  const text = { extends: '../tsconfig.json', compilerOptions, files, include: [] };
  writeFileSync(settings, JSON.stringify(text));
  const { status, stdout } = spawnSync(process.execPath, [compiler, '-p', settings], {
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(`the types cannot be written:\n${stdout}`);
  removeUnusedTypes(join(out, 'types'));
}

/**
 * The compiler emits declarations for every imported file, but the public types reach only half of
 * them.
 */
function removeUnusedTypes(folder) {
  const declarationOf = (path) => path.replace(/\.[tj]s$/, '.d.ts');
  const used = new Set(API.map((file) => declarationOf(join(folder, file))));
  for (const file of used) {
    for (const [, path] of readFileSync(file, 'utf8').matchAll(/['"](\.\.?\/[^'"]+\.[tj]s)['"]/g)) {
      const other = declarationOf(join(dirname(file), path));
      if (existsSync(other)) used.add(other);
    }
  }
  for (const name of readdirSync(folder, { recursive: true }))
    if (name.endsWith('.d.ts') && !used.has(join(folder, name))) rmSync(join(folder, name));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  if (!process.argv.includes('--if-stale') || isStale()) await build();
  if (process.argv.includes('--for-package')) equip();
}
