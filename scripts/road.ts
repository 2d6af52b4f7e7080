/**
 * `npm run road -- edit|save <lab>`: turns the patches of a lab's steps into a git repository with a
 * commit for each step, and back. Git's rebase then carries a change to one step into the later ones.
 */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { execaSync } from 'execa';
import { copySkeleton } from '../cli/workspace/workspace.ts';
import { course } from '../grader/lab/catalog.ts';
import { patchFolder, patchName, roadOf, stepsAlongRoad } from '../grader/lab/road.ts';
import { ROOT } from '../grader/os/root.ts';
import { exitWithUsage, parseArguments } from './options.ts';

const [action, slug] = parseArguments('road', {}, { allowPositionals: true }).positionals;
const slugs = course.map((entry) => entry.slug).join(', ');
const entry =
  course.find((candidate) => candidate.slug === slug) ??
  exitWithUsage('usage: npm run road -- edit|save <lab>', slugs);
const lab = await entry.load();
const folder = join(ROOT, '.lab', 'road', lab.slug);
const git = (...args: string[]) =>
  execaSync('git', args, { cwd: folder, stripFinalNewline: false });

if (action === 'edit') edit();
else if (action === 'save') save();
else exitWithUsage(`there is no action "${action}"`, 'edit, save');

function edit(): void {
  if (existsSync(folder)) fail(`${relative('.', folder)} exists: go on there, or delete it`);
  const stages = roadOf(lab).filter(({ hasCode }) => hasCode);
  copySkeleton(ROOT, lab, {}, folder);
  git('init');
  commit('The skeleton');
  for (const { step, after } of stages) {
    for (const [name, text] of after) writeFileSync(join(folder, name), text);
    commit(step.title);
  }
  console.log(`${relative('.', folder)} has the skeleton, and a commit for each step with code.`);
}

function commit(subject: string): void {
  git('add', '--all');
  git('-c', 'user.name=road', '-c', 'user.email=', 'commit', '--message', subject);
}

function save(): void {
  if (!existsSync(join(folder, '.git'))) fail(`first run: npm run road -- edit ${lab.slug}`);
  if (git('status', '--porcelain').stdout !== '' || git('branch', '--show-current').stdout === '')
    fail(`${relative('.', folder)} has changes or a rebase under way: finish them first`);
  const steps = stepsAlongRoad(lab);
  const [, ...commits] = git('log', '--reverse', '--format=%h %s').stdout.trimEnd().split('\n');
  let position = 0;
  const patches = commits.map((line) => {
    const [hash = '', ...words] = line.split(' ');
    const step = steps.slice(position).find(({ title }) => title === words.join(' '));
    if (step === undefined) {
      const titles = steps.slice(position).map(({ title }) => `"${title}"`);
      exitWithUsage(`the subject of ${line} is not the title of a later step`, titles.join(', '));
    }
    position = steps.indexOf(step) + 1;
    const options = ['--patience', '--no-ext-diff', '--no-color', '--src-prefix=a/'];
    const { stdout } = git('diff', ...options, '--dst-prefix=b/', `${hash}~`, hash);
    // The hashes of the files would change every later patch with each edit.
    return { name: patchName(position, step), text: stdout.replaceAll(/^index .*\n/gm, '') };
  });
  const target = patchFolder(lab.slug);
  rmSync(target, { recursive: true, force: true });
  mkdirSync(target, { recursive: true });
  for (const { name, text } of patches) writeFileSync(join(target, name), text);
  console.log(`${relative('.', target)} has a patch for each of these commits.`);
}

function fail(problem: string): never {
  console.error(problem);
  process.exit(2);
}
