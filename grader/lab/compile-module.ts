/**
 * Compiles a TypeScript module of a workspace, such as a lab or a student's scenarios, into one
 * file. The file includes everything except the grader, which it shares with the process that loads
 * it.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { BuildFailure, Plugin } from 'esbuild';
import { BUNDLE_NAME, createSourceLocator } from '../bundler/loaded-bundle.ts';
import { writeAtomically } from '../os/files.ts';
import { ROOT } from '../os/root.ts';
import { COURSE_FILE } from '../os/workspace.ts';
import { isSystemName } from '../servers/systems.ts';
import { isHiddenList, isHiddenPath } from './hidden.ts';
import { LabLoadError } from './load-error.ts';

export interface CompiledModule {
  /** The entry point, relative to the workspace. */
  readonly source: string;
  readonly code: string;
  readonly map: string;
  /** Paths relative to the workspace. */
  readonly sources: readonly string[];
}

/**
 * Compiles `source`, or else `entryText`, which imports it by its path in the workspace.
 * @throws {LabLoadError} with file and line
 */
export async function compileModule(
  workspace: string,
  source: string,
  entryText?: string,
): Promise<CompiledModule> {
  const { build } = await import('../bundler/esbuild.ts');
  try {
    const result = await build({
      absWorkingDir: workspace,
      ...(entryText === undefined
        ? { entryPoints: [source] }
        : { stdin: { contents: entryText, resolveDir: workspace } }),
      // With the output at the workspace root, the source map has paths relative to it.
      outfile: 'lab.mjs',
      bundle: true,
      write: false,
      metafile: true,
      format: 'esm',
      platform: 'node',
      target: 'node26',
      sourcemap: 'external',
      logLevel: 'silent',
      plugins: [sharedGraderPlugin(source === COURSE_FILE), hiddenPartsPlugin],
    });
    const outputTextOf = (extension: string) =>
      result.outputFiles.find(({ path }) => path.endsWith(extension))?.text ?? '';
    const sources = Object.keys(result.metafile.inputs).filter((name) =>
      existsSync(resolve(workspace, name)),
    );
    return { source, code: outputTextOf('.mjs'), map: outputTextOf('.map'), sources };
  } catch (error) {
    const { errors } = error as BuildFailure;
    if (!Array.isArray(errors)) throw error;
    const lines = errors.map(({ text, location }) => {
      const position =
        location === null ? source : `${location.file}:${location.line}:${location.column + 1}`;
      const isNamedImport = text.includes('"empty:hidden.ts"');
      return `${position}: ${isNamedImport ? 'remove this import: the default export of hidden.ts joins the lab by itself' : text}`;
    });
    throw new LabLoadError(lines.join('\n'));
  }
}

/** Resolves `faultlab` to the running grader, wherever it is installed. */
const sharedGraderPlugin = (hasShippedLab: boolean): Plugin => ({
  name: 'shared-grader',
  setup(plugin) {
    plugin.onResolve({ filter: /^faultlab(\/|$)/ }, ({ path }) => {
      // The sources of shipped labs are compiled along, and so is the kit that they share.
      const source = path.replace(/^faultlab\/kit$/, 'faultlab/labs/kit/index.ts');
      if (source !== path ? hasShippedLab : /^faultlab\/(labs|outages)\//.test(path)) {
        const file = join(ROOT, source.slice('faultlab/'.length));
        return existsSync(file)
          ? { path: file }
          : { errors: [{ text: `there is no file ${path}` }] };
      }
      const { exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
      const name = path.slice('faultlab/'.length);
      const systemFile = isSystemName(name) ? exports['./*'].default.replace('*', name) : undefined;
      const file = exports[path.replace(/^faultlab/, '.')]?.default ?? systemFile;
      if (file === undefined) return { errors: [{ text: `there is no module ${path}` }] };
      return { path: pathToFileURL(join(ROOT, file)).href, external: true };
    });
  },
});

/** Keeps hidden files from all others, as `scripts/build.mjs` does for the labs of the course. */
const hiddenPartsPlugin: Plugin = {
  name: 'hidden-parts',
  setup(plugin) {
    plugin.onResolve({ filter: /^\..*[Hh]idden/ }, ({ path, importer, resolveDir, namespace }) => {
      const target = resolve(resolveDir, path);
      if (namespace !== 'file' || isHiddenPath(importer) || !isHiddenPath(target)) return undefined;
      if (isHiddenList(target)) return { path: 'hidden.ts', namespace: 'empty' };
      return { errors: [{ text: `students do not get ${path}: import it only in hidden.ts` }] };
    });
    plugin.onLoad({ filter: /./, namespace: 'empty' }, () => ({ contents: 'export default [];' }));
  },
};

/**
 * Writes the module to `file`, and returns its default export.
 * @throws {LabLoadError} if its top level throws
 */
export async function importCompiled(compiled: CompiledModule, file: string): Promise<unknown> {
  const isUnchanged = existsSync(file) && readFileSync(file, 'utf8') === compiled.code;
  if (!isUnchanged) writeAtomically(file, compiled.code);
  const moduleExports = await import(pathToFileURL(file).href).catch((error: Error) => {
    const location = locateError(error, { file, map: compiled.map }) ?? compiled.source;
    throw new LabLoadError(`${location}: ${error?.message ?? error}`);
  });
  return (moduleExports as { default?: unknown }).default;
}

/** The line of the source at which a compiled module threw. */
export function locateError(error: unknown, { file, map }: { file: string; map: string }) {
  const stack = String((error as Error | undefined)?.stack);
  const locate = createSourceLocator({ map });
  return locate(stack.replaceAll(pathToFileURL(file).href, BUNDLE_NAME));
}
