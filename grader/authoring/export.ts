/**
 * The self-contained copies of the course: one for students, and one that grades. Both have the
 * command, the grader, the chosen labs and the students' part of the manual. Neither has mutants,
 * alternatives or tests of the grader, or a reference solution that was not asked for.
 */
import { basename, dirname } from 'node:path';
import { courseRootOf, isGraderFixture, labFolder } from '../os/paths.ts';
import type { SystemName } from '../servers/systems.ts';
import { manifestFiles } from './export-manifest.ts';
import { type Files, readSources, readTemplate } from './export-sources.ts';
import { makeExistsPredicate, withoutDeadLinks } from './links.ts';

export interface CourseExportOptions {
  /** Labs to hand out. */
  readonly labs: readonly string[];
  /**
   * Labs whose solution is included, so that `--with-reference` works: those of an earlier term,
   * say.
   */
  readonly references: readonly string[];
  /** The system of each of these labs that runs on real servers, by slug. @default none */
  readonly systems?: Readonly<Record<string, SystemName>>;
}

/** The copy for students. A lab's `hidden.ts` is an empty list there, and `hidden/` is left out. */
export function studentFiles(options: CourseExportOptions): Files {
  const files = commonFiles(options);
  for (const name of files.keys()) {
    const [hiddenSuffix] = HIDDEN_PATH_PATTERN.exec(name)?.slice(1) ?? [];
    if (hiddenSuffix === '/') files.delete(name);
    else if (hiddenSuffix !== undefined) files.set(name, Buffer.from(EMPTY_HIDDEN_PARTS));
  }
  return finalizeExport(files, {
    'README.md': studentReadme(options.labs),
    '.github/workflows/grade.yml': readTemplate('github-grade.yml'),
  });
}

/** The copy that grades. It has the hidden parts, and the templates that run a class. */
export function graderFiles(options: CourseExportOptions): Files {
  const labsOnServers = Object.keys(options.systems ?? {}).join(' ');
  const renderTemplate = (template: string) =>
    readTemplate(template).replace(/(?<=\bLABS[=:] ?")(?=")/, labsOnServers);
  return finalizeExport(commonFiles(options), {
    'README.md': graderReadme(options.labs),
    Dockerfile: renderTemplate('Dockerfile'),
    '.dockerignore': readTemplate('dockerignore'),
    '.github/workflows/class.yml': renderTemplate('github-class.yml'),
  });
}

/** Windows and macOS resolve an import of `./hidden.ts` to `Hidden.ts`, too. */
const HIDDEN_PATH_PATTERN = /^(?:labs|outages)\/[^/]+\/hidden(\.ts$|\/)/i;

const EMPTY_HIDDEN_PARTS = `/** Parts that a course keeps to itself; none here. */
import type { Part } from 'faultlab';

const parts: readonly Part[] = [];
export default parts;
`;

const COMMON_PATHS = [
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
  'scripts/setup/cassandra-home.sh',
  'scripts/setup/kafka-home.sh',
  'scripts/setup/patroni-image.sh',
  'scripts/setup/patroni-venv.sh',
  'tsconfig.json',
  'vitest.config.ts',
  'LICENSE',
];

/** `labs/raft` or `outages/github-2018`. */
const folderOf = (slug: string) => `${basename(dirname(labFolder(slug)))}/${slug}`;

function commonFiles({ labs, references, systems = {} }: CourseExportOptions) {
  const files = new Map([
    ...COMMON_PATHS.flatMap((name) => [...readSources(name)]),
    ...labs.flatMap((slug) => [...readSources(folderOf(slug), courseRootOf(slug))]),
    ...references.flatMap(referenceFiles),
  ]);
  const hasEditorTests = [...files.keys()].some((name) => name.endsWith('.test.ts'));
  const generatedFiles = {
    ...manifestFiles({ systems: Object.values(systems), hasEditorTests }),
    '.gitignore': 'node_modules/\ndist/\n.lab/\n*.log\n',
    '.gitattributes': '* text=auto eol=lf\n',
  };
  for (const [name, text] of Object.entries(generatedFiles)) files.set(name, Buffer.from(text));
  return files;
}

function referenceFiles(slug: string) {
  const folder = `solutions/${slug}`;
  return [...readSources(folder, courseRootOf(slug))].filter(
    ([name]) => !isGraderFixture(name.slice(folder.length + 1)),
  );
}

/**
 * Adds `extraFiles`, and removes links to pages that are not exported, such as other labs and the
 * authors' manual.
 */
function finalizeExport(
  files: Map<string, Buffer>,
  extraFiles: Readonly<Record<string, string>>,
): Files {
  for (const [name, text] of Object.entries(extraFiles)) files.set(name, Buffer.from(text));
  const exists = makeExistsPredicate(files.keys());
  for (const [name, contents] of files) {
    if (name.endsWith('.md'))
      files.set(name, Buffer.from(withoutDeadLinks(name, contents.toString(), exists)));
  }
  return files;
}

const formatLabLinks = (labs: readonly string[]) =>
  labs.map((slug) => `- [${slug}](${folderOf(slug)}/README.md)`).join('\n');

const studentReadme = (labs: readonly string[]) => `# Distributed systems, learned by building

\`\`\`sh
npm ci                       # Node 22.8 or newer, or 20.19 and later versions of 20
npx lab                      # the syllabus, with your progress
npx lab start ${(labs[0] ?? '').padEnd(14)} # puts a skeleton into work/${labs[0]}/, and names the handout
npx lab test ${`${labs[0]} --watch`.padEnd(15)} # tests on every save, the failing scenario first
npx lab hint                 # when you are stuck
\`\`\`

Your work is what is in \`work/\`: commit it. Everything else is replaced when it is graded.

The manual: [getting started](docs/students/getting-started.md), [debugging a failure](docs/students/debugging.md),
[concepts](docs/students/concepts.md), [the API of a node](docs/reference/node-api.md) and
[all commands](docs/reference/commands.md). The labs:

${formatLabLinks(labs)}
`;

const graderReadme = (labs: readonly string[]) => `# The grader of a course

This copy has the hidden parts of its labs. Do not hand it out.

\`\`\`sh
npm ci --omit=dev && npx lab batch submissions    # grades a class on this machine
docker build -t faultlab .                        # or makes an image that does
\`\`\`

${formatLabLinks(labs)}
`;
