/**
 * The course as students get it: the command, the grader and the labs that were chosen, without
 * solutions, planted bugs, hidden parts and the grader's own tests. It works on its own.
 */
import { type Dirent, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { homeOf, labFolder, ROOT, solutionFolder, testsTheGrader } from '../os/paths.ts';

export interface StudentsOptions {
  /** Labs to hand out. */
  readonly labs: readonly string[];
  /** Labs whose solution is included, so that `--with-reference` works: those of an earlier term, say. */
  readonly references: readonly string[];
}

/** Path below the new folder → contents. */
export function studentFiles({ labs, references }: StudentsOptions): ReadonlyMap<string, Buffer> {
  const files = new Map<string, Buffer>();
  const put = (name: string, text: string) => files.set(name, Buffer.from(text));
  const copy = (name: string, from = ROOT) => {
    for (const file of filesBelow(from, name)) files.set(file, readFileSync(join(from, file)));
  };
  for (const name of WHOLE) copy(name);
  // Where npm has installed the course, the lock is with what was compiled: npm publishes no other.
  if (!files.has(LOCK)) files.set(LOCK, read(join('dist', LOCK)));
  for (const slug of labs) {
    for (const base of ['labs', 'outages']) {
      copy(join(base, slug), homeOf(slug));
      // Parts of a lab that students do not see are in a file of their own.
      const hidden = join(base, slug, 'hidden.ts');
      if (files.has(hidden)) put(hidden, HIDDEN);
      for (const file of files.keys()) {
        if (file.startsWith(join(base, slug, 'hidden/'))) files.delete(file);
      }
    }
  }
  for (const slug of references) {
    const folder = solutionFolder(slug);
    for (const file of filesBelow(homeOf(slug), join('solutions', slug))) {
      if (!testsTheGrader(relative(folder, join(homeOf(slug), file)))) copy(file, homeOf(slug));
    }
  }
  put('package.json', packageOf(JSON.parse(textOf('package.json'))));
  put('README.md', readme(labs));
  put('.gitignore', 'node_modules/\ndist/\n.lab/\n*.log\n');
  put('.github/workflows/grade.yml', read('docs/templates/github-grade.yml').toString());
  return files;
}

const LOCK = 'package-lock.json';
const WHOLE = [
  'bin',
  'cli',
  'grader',
  'labs/syllabus.json',
  'labs/hints.md',
  'labs/kit',
  'scripts/build.mjs',
  'tsconfig.json',
  'vitest.config.ts',
  LOCK,
  'LICENSE',
];
const LEFT = /\.test\.ts$|\/(__snapshots__|testdata)\/|^grader\/testing\//;
const KEPT_TESTS = /^labs\/[^/]+\/[^/]+\.test\.ts$/;

const HIDDEN = `/** Parts that a course keeps to itself; none here. */
import type { Part } from 'faultlab';

const parts: readonly Part[] = [];
export default parts;
`;

const read = (name: string) => readFileSync(join(ROOT, name));
const textOf = (name: string) => read(name).toString();

/** Paths below `from` of this file, or of what is in this folder. */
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
    .filter((file) => KEPT_TESTS.test(file) || !LEFT.test(file));
}

function packageOf(own: Record<string, unknown>): string {
  const scripts = { prepare: 'node scripts/build.mjs', test: 'vitest run labs' };
  return `${JSON.stringify({ ...own, scripts }, null, 2)}\n`;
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

${labs.map((slug) => `- [${slug}](${relative(homeOf(slug), labFolder(slug))}/README.md)`).join('\n')}
`;
