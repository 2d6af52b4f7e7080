/**
 * Gives each scenario of a lab a hash of all that the instructor has written and its runs can depend
 * on. A regrade keeps the result of a scenario for as long as its hash stays.
 */
import { createHash, hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { loadCourse } from '../../grader/lab/course-file.ts';
import { isDue } from '../../grader/lab/due-clauses.ts';
import { isSimulated, type Lab, scenariosOf } from '../../grader/lab/lab.ts';
import { loadDefinition } from '../../grader/lab/load.ts';
import { labFolder, solutionFolder, workspaceOf } from '../../grader/os/paths.ts';
import { listFiles } from '../workspace/workspace.ts';

/** `build` identifies the grader and the labs that come with it. */
export async function scenarioHashesOf(lab: Lab, build = ''): Promise<Record<string, string>> {
  // Workers run a scenario in the whole lab, whatever an assignment counts.
  const wholeLab = await loadDefinition(lab.slug, lab.compiledFile);
  const { code, sources } = await ownCodeOf(lab, wholeLab);
  const files = hashOfOtherFiles(lab, sources);
  return Object.fromEntries(
    scenariosOf(lab).map(({ id, hidden }) => {
      const inputs = [build, files, code.get(id) ?? '', hidden, dueRulesOf(wholeLab, id)];
      return [id, hash('sha256', JSON.stringify(inputs)).slice(0, 16)];
    }),
  );
}

/** A scenario's place among the parts and steps decides which rules watch its runs. */
function dueRulesOf(lab: Lab, id: string): boolean[] {
  if (!isSimulated(lab)) return [];
  const monitored = lab.clauses?.filter(({ monitor }) => monitor) ?? [];
  const probes = lab.shadowProbes?.map((probe) => ({ id: 'a probe', ...probe })) ?? [];
  return [...monitored, ...probes].map((rule) => isDue(lab, rule, { id }));
}

/** Bundles the instructor's own lab and further scenarios, without anything that Faultlab ships. */
async function ownCodeOf({ slug, addedIds, compiledFile }: Lab, wholeLab: Lab) {
  if (compiledFile === undefined) return { code: new Map<string, string>(), sources: [] };
  const course = addedIds && (await loadCourse());
  const { scenarios, hidden } = course?.labs[slug] ?? {};
  const entries = [
    ...(workspaceOf(slug) ? ['lab.ts', 'hidden.ts'] : []).map((name) =>
      join(labFolder(slug), name),
    ),
    ...[scenarios, hidden].flatMap((name) => (course && name ? join(course.folder, name) : [])),
  ].filter((file) => existsSync(file));
  const [{ build }, { codeByScenario }] = await Promise.all([
    import('../../grader/bundler/esbuild.ts'),
    import('../../grader/course/scenario-code.ts'),
  ]);
  const folder = course?.folder ?? labFolder(slug);
  const contents = entries
    .map((file, i) => `export { default as list${i} } from ${JSON.stringify(file)};`)
    .join('\n');
  const { outputFiles, metafile } = await build({
    absWorkingDir: folder,
    stdin: { contents, resolveDir: folder },
    bundle: true,
    external: ['faultlab', 'faultlab/*'],
    write: false,
    metafile: true,
    format: 'esm',
    platform: 'node',
    logLevel: 'silent',
  });
  const ids = scenariosOf(wholeLab).map(({ id }) => id);
  return {
    code: codeByScenario(outputFiles[0]?.text ?? '', ids),
    sources: Object.keys(metafile.inputs).map((name) => resolve(folder, name)),
  };
}

/** Of the instructor's own labs: skeletons, given files, modules, and the labs underneath. */
function hashOfOtherFiles({ slug, uses = [], given }: Lab, sources: readonly string[]): string {
  const isOwn = (name: string) => workspaceOf(name) !== undefined;
  const folders = [
    ...[slug, ...uses].filter(isOwn).map(labFolder),
    ...uses.filter(isOwn).map(solutionFolder),
  ];
  const digest = createHash('sha256');
  for (const folder of folders)
    for (const name of listFiles(folder)) {
      const file = join(folder, name);
      const isBundled = folder === labFolder(slug) && sources.includes(file);
      const isInSubmissions = given.includes(name) || name.startsWith('skeleton/');
      if (isInSubmissions || !(isBundled || name.endsWith('.md')))
        digest.update(`${name}\0`).update(readFileSync(file));
    }
  return digest.digest('hex');
}
