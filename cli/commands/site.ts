/** `lab site <folder>`: builds the course as a static site that needs only a browser. */
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { missingPackages } from '../../grader/app/site/packages.ts';
import { course } from '../../grader/lab/catalog.ts';
import { isSimulated } from '../../grader/lab/lab.ts';
import { makeFolders } from '../../grader/os/files.ts';
import { plural } from '../../grader/results/text.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import { StatusLine } from '../terminal/progress.ts';
import { formatLabelledRow } from '../terminal/ui.ts';
import { loadLabsToExport } from '../workspace/export-labs.ts';
import { requireInstructorCopy } from '../workspace/root.ts';
import { splitList } from '../workspace/select.ts';
import { displayPath, findWorkspace } from '../workspace/workspace.ts';

/** Marks a folder as a site, whose files the next build may replace. */
const MARKER_FILE = '.faultlab-site';

export const command = defineCommand({
  summary: 'write the course as a static site, with an editor and the grader',
  arguments: { folder: { type: 'required', help: 'a new folder, or an earlier site' } },
  options: { labs: { type: 'text', value: 'labs', help: 'the labs to include (default: all)' } },
  async run(ui, { folder, ...options }) {
    requireInstructorCopy('lab site');
    requireSiteFolder(folder);
    const allSlugs = course.map(({ slug }) => slug);
    const labs = await loadLabsToExport(
      options.labs === undefined ? allSlugs : splitList(options.labs),
    );
    requirePackages();
    createFolder(folder);

    const { buildSite } = await import('../../grader/app/site/build.ts');
    const status = new StatusLine();
    const files = await buildSite({
      slugs: allSlugs.filter((slug) => labs.some((lab) => lab.slug === slug)),
      scratchFolder: join(findWorkspace(), '.lab'),
      onStep: (step) => status.show(() => step, { immediate: true }),
    }).finally(() => status.clear());
    writeSite(resolve(folder), files);

    const megabytes = [...files.values()].reduce((sum, { length }) => sum + length, 0) / 1e6;
    const handoutCount = labs.filter((lab) => !isSimulated(lab)).length;
    const note = `only the handout of ${plural(handoutCount, 'lab')} on servers or about TLA+`;
    ui.out(
      `${plural(labs.length, 'lab')}, ${files.size} files, ${megabytes.toFixed(0)} MB: ${displayPath(resolve(folder))}`,
      ...(handoutCount > 0 ? formatLabelledRow('note', note) : []),
      ...formatLabelledRow('then', 'put the folder on any static host; to try it here, run in it:'),
      ...formatLabelledRow('', 'python3 -m http.server --bind 127.0.0.1'),
    );
    return 0;
  },
});

function requireSiteFolder(folder: string): void {
  if (!existsSync(resolve(folder))) return;
  const advice = 'give a new folder, or that of an earlier site';
  const name = JSON.stringify(folder);
  if (!statSync(resolve(folder)).isDirectory())
    throw new UsageError({ problem: `${name} is a file`, advice });
  const entries = readdirSync(resolve(folder));
  if (entries.includes(MARKER_FILE) || entries.every((entry) => entry === '.git')) return;
  throw new UsageError({ problem: `${name} is not empty, and holds no site`, advice });
}

function requirePackages(): void {
  const missing = missingPackages();
  if (missing.length === 0) return;
  throw new UsageError({
    problem: 'a site needs an editor and compilers, which are not installed',
    advice: `npm install --save-dev --save-exact ${missing.join(' ')}`,
  });
}

/** Runs before the build, to fail fast on an unwritable folder. */
function createFolder(folder: string): void {
  try {
    makeFolders(resolve(folder));
    writeFileSync(resolve(folder, MARKER_FILE), 'lab site has written this folder.\n');
  } catch (error) {
    const problem = `${JSON.stringify(folder)} cannot be written (${(error as NodeJS.ErrnoException).code})`;
    throw new UsageError({ problem, advice: 'give a folder that you may write to' });
  }
}

/** Replaces the site's own files and folders, and keeps others such as `CNAME`. */
function writeSite(folder: string, files: ReadonlyMap<string, Buffer>): void {
  for (const entry of new Set([...files.keys()].map((name) => name.replace(/\/.*/, ''))))
    rmSync(join(folder, entry), { recursive: true, force: true });
  for (const [name, contents] of files) {
    makeFolders(dirname(join(folder, name)));
    writeFileSync(join(folder, name), contents);
  }
}
