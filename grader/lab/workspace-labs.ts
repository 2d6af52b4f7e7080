/**
 * Loads the labs that a workspace adds to the course. Each time such a lab is loaded, it is
 * compiled into a single file in `.lab/labs/`. Workers read only that file.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { customLabFile } from '../os/paths.ts';
import { compileModule, importCompiled } from './compile-module.ts';
import { LabLoadError } from './load-error.ts';
import { validateLabSchema } from './schema.ts';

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
  const compiled = await compileModule(workspace, source);
  const value = await importCompiled(compiled, customLabFile(workspace, slug, name));
  if (value === undefined) throw new LabLoadError(`${source} has no default export`);
  if (name !== 'lab') return value;
  const problems = validateLabSchema(value).map(({ fieldPath, unknownField, text }) => {
    const location =
      unknownField === undefined ? source : locateMember(workspace, compiled.sources, unknownField);
    return `${location ?? source}: ${fieldPath || 'the lab'} ${text}`;
  });
  if (problems.length > 0) throw new LabLoadError(problems.join('\n'));
  const declaredSlug = (value as { slug: string }).slug;
  if (declaredSlug === slug) return value;
  throw new LabLoadError(
    `${source}: its slug is "${declaredSlug}", its folder ${slug}: both must be the same`,
  );
}

/** Guesses where a member is defined: the first line that has its name before `:`, `(` or `,`. */
function locateMember(
  workspace: string,
  sources: readonly string[],
  name: string,
): string | undefined {
  if (!/^[\w-]+$/.test(name)) return undefined;
  for (const source of sources) {
    const lines = readFileSync(join(workspace, source), 'utf8').split('\n');
    const line = lines.findIndex((text) => new RegExp(`(^|\\W)${name}\\b\\W?\\s*[:(,]`).test(text));
    if (line >= 0) return `${source}:${line + 1}`;
  }
  return undefined;
}
