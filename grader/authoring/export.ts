/**
 * The self-contained copy of the course that students get: the command, the grader and the chosen
 * labs. It has no mutants, alternatives, hidden parts or tests of the grader, and only the
 * reference solutions that were asked for. Of the manual it has the pages that students need.
 */
import { type Dirent, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { baseFolderOf, isGraderFixture, labFolder, ROOT, solutionFolder } from '../os/paths.ts';
import { existsAmong, withoutDeadLinks } from './links.ts';

export interface CourseExportOptions {
  /** Labs to hand out. */
  readonly labs: readonly string[];
  /**
   * Labs whose solution is included, so that `--with-reference` works: those of an earlier term,
   * say.
   */
  readonly references: readonly string[];
}

/** Returns the contents of each exported file, by its path relative to the new folder. */
export function studentFiles({
  labs,
  references,
}: CourseExportOptions): ReadonlyMap<string, Buffer> {
  const files = new Map<string, Buffer>();
  const put = (name: string, text: string) => files.set(name, Buffer.from(text));
  const copy = (name: string, from = ROOT) => {
    for (const file of filesBelow(from, name)) files.set(file, readFileSync(join(from, file)));
  };
  for (const name of ALWAYS_COPIED) copy(name);
  // npm does not publish a top-level lockfile, so an installed package has a copy in `dist/`.
  if (!files.has(LOCKFILE)) files.set(LOCKFILE, read(join('dist', LOCKFILE)));
  for (const slug of labs) {
    for (const base of ['labs', 'outages']) {
      copy(join(base, slug), baseFolderOf(slug));
      // Hidden parts live in `hidden.ts` and `hidden/`. Students get an empty list instead.
      const hidden = join(base, slug, 'hidden.ts');
      if (files.has(hidden)) put(hidden, EMPTY_HIDDEN_PARTS);
      for (const file of files.keys()) {
        if (file.startsWith(join(base, slug, 'hidden/'))) files.delete(file);
      }
    }
  }
  for (const slug of references) {
    const folder = solutionFolder(slug);
    for (const file of filesBelow(baseFolderOf(slug), join('solutions', slug))) {
      if (!isGraderFixture(relative(folder, join(baseFolderOf(slug), file))))
        copy(file, baseFolderOf(slug));
    }
  }
  put('package.json', packageJsonOf(JSON.parse(textOf('package.json'))));
  put('README.md', readme(labs));
  put('.gitignore', 'node_modules/\ndist/\n.lab/\n*.log\n');
  put('.github/workflows/grade.yml', read('docs/templates/github-grade.yml').toString());
  // Pages also link to labs that are not handed out, and to the pages for authors.
  const exists = existsAmong(files.keys());
  for (const [name, contents] of files) {
    if (name.endsWith('.md')) put(name, withoutDeadLinks(name, contents.toString(), exists));
  }
  return files;
}

const LOCKFILE = 'package-lock.json';
const ALWAYS_COPIED = [
  'bin',
  'cli',
  'docs/students',
  'docs/tools',
  'docs/reference',
  'docs/images',
  'docs/report.schema.json',
  'grader',
  'labs/syllabus.json',
  'labs/hints.md',
  'labs/kit',
  'scripts/build.mjs',
  'tsconfig.json',
  'vitest.config.ts',
  LOCKFILE,
  'LICENSE',
];
const EXCLUDED = /\.test\.ts$|\/(__snapshots__|testdata)\/|^grader\/testing\//;
const EDITOR_TESTS = /^(labs|outages)\/[^/]+\/[^/]+\.test\.ts$/;

const EMPTY_HIDDEN_PARTS = `/** Parts that a course keeps to itself; none here. */
import type { Part } from 'faultlab';

const parts: readonly Part[] = [];
export default parts;
`;

const read = (name: string) => readFileSync(join(ROOT, name));
const textOf = (name: string) => read(name).toString();

/** The file `name`, or all files in that folder, as paths relative to `from`. */
function filesBelow(from: string, name: string): string[] {
  let entries: Dirent[];
  try {
    entries = readdirSync(join(from, name), { withFileTypes: true });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOTDIR') return [name];
    if (code === 'ENOENT') return [];
    throw error;
  }
  return entries
    .filter((entry) => !entry.name.startsWith('.') && entry.name !== 'node_modules')
    .flatMap((entry) => filesBelow(from, `${name}/${entry.name}`))
    .filter((file) => EDITOR_TESTS.test(file) || !EXCLUDED.test(file));
}

function packageJsonOf(manifest: Record<string, unknown>): string {
  const scripts = { prepare: 'node scripts/build.mjs', test: 'vitest run labs outages' };
  return `${JSON.stringify({ ...manifest, scripts }, null, 2)}\n`;
}

const readme = (labs: readonly string[]) => `# Distributed systems, learned by building

\`\`\`sh
npm ci                       # Node 22.8 or newer, or 20.19 and later versions of 20
npx lab                      # the syllabus, with your progress
npx lab start ${(labs[0] ?? '').padEnd(14)} # puts a skeleton into work/${labs[0]}/; read labs/${labs[0]}/README.md
npx lab test ${`${labs[0]} --watch`.padEnd(15)} # tests on every save, the failing scenario first
npx lab hint                 # when you are stuck
\`\`\`

Your work is what is in \`work/\`: commit it. Everything else is replaced when it is graded.

The manual: [getting started](docs/students/getting-started.md), [debugging a failure](docs/students/debugging.md),
[concepts](docs/students/concepts.md), [the API of a node](docs/reference/node-api.md) and
[all commands](docs/reference/commands.md). The labs:

${labs.map((slug) => `- [${slug}](${relative(baseFolderOf(slug), labFolder(slug))}/README.md)`).join('\n')}
`;
