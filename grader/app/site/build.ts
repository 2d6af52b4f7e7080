/**
 * Builds the course as static files. Everything about a lab, even its list of scenarios, is taken
 * from the copy that `lab export` gives to students. So a site has no hidden part and no solution.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { studentFiles } from '../../authoring/export.ts';
import { build } from '../../bundler/esbuild.ts';
import { compileModule, importCompiled } from '../../lab/compile-module.ts';
import { parseCourse } from '../../lab/course-parser.ts';
import type { CourseFile } from '../../lab/course-schema.ts';
import { isServerLab, isSimulated, isSpecification, type Lab, scenariosOf } from '../../lab/lab.ts';
import { LabLoadError } from '../../lab/load-error.ts';
import { decodeText, makeFolders, writeAtomically } from '../../os/files.ts';
import { ROOT } from '../../os/root.ts';
import { COURSE_FILE } from '../../os/workspace.ts';
import { outlineCourse, outlineLab } from '../../progress/outline.ts';
import type { LabLayout } from '../../submission/simulated.ts';
import { withPlaybacks } from '../../viewer/figure/playback.ts';
import { bundleApp } from '../bundle.ts';
import { bundleGrader } from '../bundle-grader.ts';
import { buildContentFiles } from '../content.ts';
import { bundleSources } from './bundle-sources.ts';
import { withButtons } from './buttons.ts';
import { SITE_PATHS, type SiteLab, type TextFiles } from './data.ts';
import { licenceText } from './packages.ts';
import { buildToolFiles } from './tools.ts';

type Files = ReadonlyMap<string, Buffer>;

export interface SiteOptions {
  /** The labs, including their dependencies. Without assignments, the first is the front page. */
  readonly slugs: readonly string[];
  /** The labs are compiled below this folder, so that they find the packages of their workspace. */
  readonly scratchFolder: string;
  readonly onStep?: (description: string) => void;
}

const ENTRY = join(ROOT, 'grader', 'app', 'browser', 'site', 'main.tsx');

/**
 * Returns the contents of each file, by its path.
 * @throws {LabLoadError} if a lab does not work as students get it, or not in a browser
 */
export async function buildSite({ slugs, scratchFolder, onStep }: SiteOptions): Promise<Files> {
  const exportedFiles = await studentFiles({ labs: slugs, references: [], isBundled: true });
  onStep?.('compiling the labs');
  const { labs, course, grader } = await compileLabs(exportedFiles, { slugs, scratchFolder });
  const outline = outlineCourse(labs.map(outlineLab), course, labs);
  const site = new Map(grader).set(SITE_PATHS.outline, encodeJson(outline));
  const addFiles = (files: Files) => {
    for (const [path, contents] of files) site.set(path, contents);
  };
  for (const lab of labs.filter((each) => !isServerLab(each)))
    addFiles(await buildLabFiles(siteLabOf(lab, exportedFiles)));
  onStep?.('rendering the handouts and the manual');
  const serverFolders = labs.filter(isServerLab).map(({ slug }) => folderOf(slug, exportedFiles));
  const rewrite = (path: string, text: string) =>
    ['docs', ...serverFolders].some((folder) => path.startsWith(`${folder}/`))
      ? text
      : withButtons(text);
  addFiles(await buildContentFiles({ labs, files: await withPlaybacks(exportedFiles), rewrite }));
  onStep?.('bundling the editor and the compilers');
  addFiles(await bundleApp({ entry: ENTRY }));
  addFiles(await buildToolFiles());
  // `.nojekyll` stops GitHub Pages from processing the site with Jekyll.
  return site.set('.nojekyll', Buffer.alloc(0)).set('LICENSES.txt', Buffer.from(licenceText()));
}

const encodeJson = (value: unknown) => Buffer.from(JSON.stringify(value));

const folderOf = (slug: string, exportedFiles: Files) =>
  exportedFiles.has(`outages/${slug}/lab.ts`) ? `outages/${slug}` : `labs/${slug}`;

/** Loads each exported lab, and bundles the simulated ones with the grader. */
async function compileLabs(exportedFiles: Files, { slugs, scratchFolder }: SiteOptions) {
  makeFolders(scratchFolder);
  const root = mkdtempSync(join(scratchFolder, 'site-'));
  try {
    for (const [name, contents] of exportedFiles)
      if (!/^(cli|grader|docs)\/|^(package|tsconfig)\.json$/.test(name))
        writeAtomically(join(root, name), contents);
    const courseText = exportedFiles.get(COURSE_FILE);
    const course = courseText && parseCourse(String(courseText), root);
    const sourceOf = (slug: string) => `${slug}.site.ts`;
    for (const slug of slugs)
      writeAtomically(
        join(root, sourceOf(slug)),
        labModuleText(slug, folderOf(slug, exportedFiles), course),
      );
    const labs: Lab[] = [];
    for (const slug of slugs) {
      const compiled = await compileModule(root, sourceOf(slug));
      labs.push((await importCompiled(compiled, join(root, `${slug}.mjs`))) as Lab);
    }
    const simulatedSlugs = labs.filter(isSimulated).map(({ slug }) => slug);
    const grader = await bundleGrader(
      new Map(simulatedSlugs.map((slug) => [slug, join(root, sourceOf(slug))])),
      root,
    );
    return { labs, course, grader };
  } catch (error) {
    if (!(error instanceof LabLoadError)) throw error;
    const problems = error.message.replaceAll(/^\S*?\/site-\w+\//gm, '');
    throw new LabLoadError(`${problems}\n  do: correct the lab, or leave it out with --labs`);
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

/** A module that exports the lab as the course has it, as `loadLab` does outside a browser. */
function labModuleText(slug: string, folder: string, course: CourseFile | undefined): string {
  const assignments = course?.assignments.filter(({ lab }) => lab === slug) ?? [];
  if (assignments.length === 0) return `export { default } from './${folder}/lab.ts';`;
  const { waive = [], scenarios } = course?.labs[slug] ?? {};
  return `import { narrowLab, withScenarios } from ${JSON.stringify(join(ROOT, 'grader', 'lab', 'assignment.ts'))};
    import lab from './${folder}/lab.ts';
    ${scenarios ? `import added from ${JSON.stringify(`./${scenarios}`)};` : 'const added = [];'}
    const course = ${JSON.stringify({ labs: { [slug]: { waive } }, assignments, leads: course?.leads })};
    export default narrowLab(withScenarios(lab, added), course, course.assignments);`;
}

function siteLabOf(lab: Lab, exportedFiles: Files): SiteLab {
  const { slug, entry, given, uses = [] } = lab;
  const { program, sealed, shipped }: Partial<LabLayout> = lab;
  const textsBelow = (prefix: string): TextFiles =>
    Object.fromEntries(
      [...exportedFiles]
        .filter(([path]) => path.startsWith(prefix))
        .map(([path, bytes]) => [path.slice(prefix.length), decodeText(bytes)]),
    );
  const folder = folderOf(slug, exportedFiles);
  const skeleton = { ...textsBelow(`${folder}/skeleton/`) };
  // For a given file, the grader's own copy wins.
  for (const name of given) {
    const contents = exportedFiles.get(`${folder}/${name}`);
    if (contents !== undefined) skeleton[name] = decodeText(contents);
  }
  return {
    slug,
    layout: { entry, program, given, sealed, shipped },
    uses,
    scenarioIds: scenariosOf(lab).map(({ id }) => id),
    skeleton,
    ...(isSpecification(lab) && {
      specification: { lab, modules: textsBelow(`${folder}/modules/`) },
    }),
  };
}

async function buildLabFiles(lab: SiteLab): Promise<Files> {
  const files = new Map([[SITE_PATHS.lab(lab.slug), encodeJson(lab)]]);
  if (lab.uses.length > 0 || lab.specification) return files;
  const skeleton = await bundleSources({ lab, files: lab.skeleton, dependencies: [] }, build);
  return files.set(SITE_PATHS.skeleton(lab.slug), encodeJson(skeleton));
}
