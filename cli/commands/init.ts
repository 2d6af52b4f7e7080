/**
 * `lab init [folder]`: creates a workspace that can be kept in git. Run from a newer version,
 * it updates the course there. It never overwrites a file of the student's.
 */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { readTemplate } from '../../grader/authoring/export-sources.ts';
import { makeFolders, readExactText, writeAtomically } from '../../grader/os/files.ts';
import { replaceFiles } from '../../grader/os/replace-files.ts';
import { isFaultlabRoot } from '../../grader/os/root.ts';
import { stateFile } from '../../grader/os/workspace.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import { formatLabelledRow } from '../terminal/ui.ts';
import { writePortableTsconfig } from '../workspace/editor.ts';
import { requireInstructorCopy } from '../workspace/root.ts';
import { updateState } from '../workspace/state.ts';
import { courseSourceOf, hasPortableInstall, installCourse } from '../workspace/vendor.ts';
import { displayPath, findWorkspace } from '../workspace/workspace.ts';

/** Progress and saved failures are committed. The rest of `.lab/` is regenerated on demand. */
const GITIGNORE_PATTERNS = ['node_modules/', '.lab/*', '!.lab/state.json', '!.lab/failures/'];

const README = `# My work on distributed systems

These are my solutions to the labs of Faultlab, whose grader loses messages, crashes nodes and sets clocks wrong.
My code is in \`work/\`. \`notes/\` and \`postmortems/\` explain what went wrong on the way, and why.

\`\`\`sh
npm ci                 # needs Node 26 or newer
npx lab                # where I am, and what comes next
npx lab test payments  # grades one lab
npx lab publish        # writes my notes and fresh results as a site, into published/
\`\`\`

The workflow "publish" puts that site on GitHub Pages. \`npx lab read publishing\` says how.
`;

const formatJson = (value: unknown) => `${JSON.stringify(value, null, 2)}\n`;

const workspaceFiles = () => ({
  'README.md': README,
  'package.json': formatJson({ private: true, type: 'module' }),
  '.gitattributes': '* text=auto eol=lf\n',
  '.vscode/settings.json': formatJson({ 'search.exclude': { '.lab': true, vendor: true } }),
  '.devcontainer/devcontainer.json': formatJson({
    name: 'Faultlab',
    image: 'mcr.microsoft.com/devcontainers/typescript-node:26',
    postCreateCommand: 'npm ci',
    postAttachCommand: 'npx lab',
  }),
  '.github/workflows/grade.yml': readTemplate('github-grade.yml'),
  '.github/workflows/publish.yml': readTemplate('github-publish.yml'),
});

export const command = defineCommand({
  summary: 'make a folder of your own for the course, or update the course in it',
  arguments: { folder: { type: 'optional', help: 'default: the current folder' } },
  async run(ui, { folder = '.' }) {
    requireInstructorCopy('lab init');
    const previousRoot = findWorkspace();
    const root = createRoot(resolve(folder));
    const createdFiles = Object.entries(workspaceFiles()).flatMap(([name, text]) => {
      if (existsSync(join(root, name))) return [];
      writeAtomically(join(root, name), text);
      return name;
    });
    if (updateGitignore(root)) createdFiles.push('.gitignore');
    const hasCopiedWork = isFaultlabRoot(previousRoot) && (await copyWork(previousRoot, root));
    // The state file also marks the folder as a workspace, for commands that run below it.
    updateState(root, () => {});
    if (writePortableTsconfig(root, 'work')) createdFiles.push('work/tsconfig.json');
    if (createdFiles.length > 0) ui.out(...formatLabelledRow('new', createdFiles.join(', ')));
    if (hasCopiedWork)
      ui.out(...formatLabelledRow('copied', `your work and progress from ${previousRoot}`));
    if (!hasPortableInstall(root)) {
      ui.err('lab: installing the course …');
      const previousSource = courseSourceOf(root);
      ui.out(...formatLabelledRow('course', await installCourse(root)));
      if (previousSource !== undefined && previousSource !== courseSourceOf(root))
        ui.out(...formatLabelledRow('read', 'npx lab read changelog, on upgrading'));
    }
    const cdPrefix = root === process.cwd() ? '' : `cd ${displayPath(root)} && `;
    ui.out(
      '',
      'The course comes with its reference solutions, for self-study. For a class,',
      'hand out what lab export writes, which has none.',
      '',
      'Commit everything here. In a clone, npm ci brings the course back.',
      `Next: ${cdPrefix}npx lab`,
    );
    return 0;
  },
});

/**
 * Creates the folder and returns its real path.
 * @throws {UsageError} for a file, or a folder inside a checkout
 */
function createRoot(folder: string): string {
  for (let ancestor = folder; ancestor !== dirname(ancestor); ancestor = dirname(ancestor)) {
    const isFile = existsSync(ancestor) && !statSync(ancestor).isDirectory();
    if (!isFile && !isFaultlabRoot(ancestor)) continue;
    const problem = isFile
      ? `${ancestor} is a file`
      : `${ancestor} is the course itself, whose work/ git ignores`;
    throw new UsageError({ problem, advice: 'give another folder: lab init ../my-labs' });
  }
  makeFolders(folder);
  return realpathSync(folder);
}

/** Adds the missing lines to `.gitignore`. Returns whether there were any. */
function updateGitignore(root: string): boolean {
  const file = join(root, '.gitignore');
  const lines = existsSync(file) ? readExactText(file).trimEnd().split('\n') : [];
  const missingLines = GITIGNORE_PATTERNS.filter((line) => !lines.includes(line));
  if (missingLines.length > 0) writeAtomically(file, `${[...lines, ...missingLines].join('\n')}\n`);
  return missingLines.length > 0;
}

/** Copies work and progress from a checkout, unless the workspace already has a state file. */
async function copyWork(checkout: string, root: string): Promise<boolean> {
  if (!existsSync(join(checkout, 'work')) || existsSync(stateFile(root))) return false;
  const below = (folder: string) =>
    existsSync(join(checkout, folder))
      ? readdirSync(join(checkout, folder), { recursive: true, encoding: 'utf8' }).map((name) =>
          join(folder, name),
        )
      : [];
  // The state file comes last, so that a copy that was cut short is taken up again.
  const names = [...below('work'), ...below(join('.lab', 'failures')), join('.lab', 'state.json')];
  const changes = names.flatMap((name) => {
    const stats = statSync(join(checkout, name), { throwIfNoEntry: false });
    if (!stats?.isFile() || name === join('work', 'tsconfig.json') || existsSync(join(root, name)))
      return [];
    return { name, contents: readFileSync(join(checkout, name)), mode: stats.mode };
  });
  await replaceFiles(root, changes);
  return true;
}
