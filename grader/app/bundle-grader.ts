/**
 * Bundles the grader and some labs for a browser. The page's client, the Web Worker and each lab
 * are modules that share chunks, so the grader is downloaded once and a lab only when it is run.
 */
import { basename, join } from 'node:path';
import type { BuildFailure, Metafile, Plugin } from 'esbuild';
import { build } from '../bundler/esbuild.ts';
import { LabLoadError } from '../lab/load-error.ts';
import { ROOT } from '../os/root.ts';
import { bootScript } from '../runners/simulation/open.ts';
import { GRADER_FOLDER, labModuleOf } from './grader-files.ts';

const SOURCES = join(ROOT, 'grader', 'app', 'browser', 'grader');

/**
 * `labs` has the absolute path of each `lab.ts` by slug, and must include the labs that these use.
 * `labsRoot` is the folder that holds their `labs/`.
 * Returns the contents of each file, by its path beside `index.html`.
 *
 * @throws {LabLoadError} if a lab does not compile, or needs a module of Node
 */
export async function bundleGrader(
  labs: ReadonlyMap<string, string>,
  labsRoot = ROOT,
): Promise<Map<string, Buffer>> {
  const labEntries = [...labs].map(([slug, path]) => [labModuleOf(slug), path]);
  const { outputFiles, metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: {
      client: join(SOURCES, 'client.ts'),
      worker: join(SOURCES, 'worker.ts'),
      checker: join(SOURCES, 'checker-worker.ts'),
      ...Object.fromEntries(labEntries),
    },
    outdir: GRADER_FOLDER,
    bundle: true,
    splitting: true,
    format: 'esm',
    target: 'es2025',
    minify: true,
    define: { BOOT_SCRIPT: JSON.stringify(bootScript()) },
    alias: {
      faultlab: join(ROOT, 'grader', 'index.ts'),
      'faultlab/kit': join(labsRoot, 'labs', 'kit', 'index.ts'),
      'faultlab/labs': join(labsRoot, 'labs'),
      'faultlab/outages': join(labsRoot, 'outages'),
      'faultlab/node': join(ROOT, 'grader', 'node.ts'),
    },
    plugins: [externalizeNodeBuiltins],
    write: false,
    metafile: true,
    logLevel: 'silent',
  }).catch((error: BuildFailure) => {
    if (!Array.isArray(error.errors)) throw error;
    const lines = error.errors.map(({ text, location }) => `${location?.file ?? 'a lab'}: ${text}`);
    throw new LabLoadError(lines.join('\n'));
  });
  assertRunsInBrowser(metafile);
  return new Map(
    outputFiles.map(({ path, contents }) => [
      `${GRADER_FOLDER}/${basename(path)}`,
      Buffer.from(contents),
    ]),
  );
}

/**
 * The public API may import modules of Node for code that no lab calls. They are tree-shaken along
 * with that code.
 */
const externalizeNodeBuiltins: Plugin = {
  name: 'without-node',
  setup(plugin) {
    plugin.onResolve({ filter: /^node:/ }, ({ path }) => {
      return { path, external: true, sideEffects: false };
    });
  },
};

function assertRunsInBrowser({ inputs, outputs }: Metafile): void {
  const problems = Object.values(outputs).flatMap((output) => {
    const nodeImports = output.imports
      .map(({ path }) => path)
      .filter((path) => path.startsWith('node:'));
    return Object.keys(output.inputs).flatMap((file) =>
      (inputs[file]?.imports ?? [])
        .filter(({ path }) => nodeImports.includes(path))
        .map(({ path }) => `${file}: it imports ${path}, which does not exist in a browser`),
    );
  });
  if (problems.length > 0) throw new LabLoadError(problems.join('\n'));
}
