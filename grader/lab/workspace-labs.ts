/**
 * Loads the labs that a workspace adds to the course. Each time such a lab is loaded, it is
 * compiled into a single file in `.lab/labs/`, which is the only one that workers read. The file
 * includes everything except the grader, which it shares with the process that loads it.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { BuildFailure, Plugin } from 'esbuild';
import { BUNDLE_NAME, makeLocator } from '../bundler/loaded-bundle.ts';
import { writeAtomically } from '../os/files.ts';
import { customLabFile } from '../os/paths.ts';
import { ROOT } from '../os/root.ts';
import { isSystemName } from '../servers/systems.ts';
import { withCurrentNames } from './deprecated.ts';
import { LabLoadError } from './load-error.ts';
import { shapeProblemsOf } from './schema.ts';

export interface WorkspaceModule {
  readonly workspace: string;
  readonly slug: string;
  /** `mutants` and `variants` are in the folder of the solution. */
  readonly name: 'lab' | 'mutants' | 'variants';
}

/**
 * Compiles and imports a module of a lab, and returns its default export.
 * @throws {LabLoadError}
 */
export async function loadWorkspaceModule(module: WorkspaceModule): Promise<unknown> {
  const { workspace, slug, name } = module;
  const folder = name === 'lab' ? 'labs' : 'solutions';
  const source = join(folder, slug, `${name}.ts`);
  if (name !== 'lab' && !existsSync(join(workspace, source))) return [];
  const compiled = await compile(workspace, source);
  const file = customLabFile(workspace, slug, name);
  const isUnchanged = existsSync(file) && readFileSync(file, 'utf8') === compiled.code;
  if (!isUnchanged) writeAtomically(file, compiled.code);
  const { href } = pathToFileURL(file);
  const loaded = await import(href).catch((error: Error) => {
    const stack = String(error?.stack).replaceAll(href, BUNDLE_NAME);
    const location = makeLocator({ code: '', hash: '', map: compiled.map })(stack) ?? source;
    throw new LabLoadError(`${location}: ${error?.message ?? error}`);
  });
  const value = withCurrentNames((loaded as { default?: unknown }).default);
  if (value === undefined) throw new LabLoadError(`${source} has no default export`);
  if (name !== 'lab') return value;
  const problems = shapeProblemsOf(value).map(({ where, unknown, text }) => {
    const location =
      unknown === undefined ? source : locateMember(workspace, compiled.sources, unknown);
    return `${location ?? source}: ${where || 'the lab'} ${text}`;
  });
  if (problems.length > 0) throw new LabLoadError(problems.join('\n'));
  const declaredSlug = (value as { slug: string }).slug;
  if (declaredSlug === slug) return value;
  throw new LabLoadError(
    `${source}: its slug is "${declaredSlug}", its folder ${slug}: both must be the same`,
  );
}

interface CompiledModule {
  readonly code: string;
  readonly map: string;
  /** Paths relative to the workspace. */
  readonly sources: readonly string[];
}

async function compile(workspace: string, source: string): Promise<CompiledModule> {
  const { build } = await import('esbuild');
  try {
    const result = await build({
      absWorkingDir: workspace,
      entryPoints: [source],
      // With the output at the workspace root, the source map has paths relative to it.
      outfile: 'lab.mjs',
      bundle: true,
      write: false,
      metafile: true,
      format: 'esm',
      platform: 'node',
      target: 'node20',
      sourcemap: 'external',
      logLevel: 'silent',
      plugins: [sharedGrader],
    });
    const text = (extension: string) =>
      result.outputFiles.find(({ path }) => path.endsWith(extension))?.text ?? '';
    const sources = Object.keys(result.metafile.inputs);
    return { code: text('.mjs'), map: text('.map'), sources };
  } catch (error) {
    const { errors } = error as BuildFailure;
    if (!Array.isArray(errors)) throw error;
    const lines = errors.map(({ text, location }) => {
      const at =
        location === null ? source : `${location.file}:${location.line}:${location.column + 1}`;
      return `${at}: ${text}`;
    });
    throw new LabLoadError(lines.join('\n'));
  }
}

/** Resolves `faultlab` to the running grader, wherever it is installed. */
const sharedGrader: Plugin = {
  name: 'shared-grader',
  setup(plugin) {
    plugin.onResolve({ filter: /^faultlab(\/|$)/ }, ({ path }) => {
      const { exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
      const name = path.slice('faultlab/'.length);
      const systemFile = isSystemName(name) ? exports['./*'].default.replace('*', name) : undefined;
      const file = exports[path.replace(/^faultlab/, '.')]?.default ?? systemFile;
      if (file === undefined) return { errors: [{ text: `there is no module ${path}` }] };
      return { path: pathToFileURL(join(ROOT, file)).href, external: true };
    });
  },
};

/** Guesses where a member is defined: the first line that has its name before `:`, `(` or `,`. */
function locateMember(
  workspace: string,
  sources: readonly string[],
  name: string,
): string | undefined {
  for (const source of sources) {
    const lines = readFileSync(join(workspace, source), 'utf8').split('\n');
    const line = lines.findIndex((text) => new RegExp(`(^|\\W)${name}\\b\\W?\\s*[:(,]`).test(text));
    if (line >= 0) return `${source}:${line + 1}`;
  }
  return undefined;
}
