/**
 * Runs the commands of the templates for CI platforms, in the copies of the course that they are
 * for. The platforms themselves are not used. `image.test.ts` has the templates that need Docker.
 */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { delimiter, join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { ROOT } from '../../grader/os/root.ts';
import { pointsIn, SUBMISSIONS, writeClass, writeFile, writeWorkspace } from './parrot.ts';
import { DEEP, LONG, lab, run, temporaryFolder } from './shell.ts';

const TEMPLATES = join(ROOT, 'docs', 'templates');

/** The runner of Classroom 50 sets these. */
const CLASSROOM_ENV = Object.fromEntries(
  'CLASSROOM ASSIGNMENT ASSIGNMENT_TYPE OWNER SUBMISSION_TAG COMMIT_URL RELEASE_URL'
    .split(' ')
    .map((name) => [name, 'individual']),
);

const tempFolder = temporaryFolder();
const tempPath = (...names: string[]) => join(tempFolder(), ...names);
const read = (...names: string[]) => readFileSync(join(...names), 'utf8');

function isInstalled(program: string): boolean {
  const isFound = spawnSync(program, ['--version']).status === 0;
  if (!isFound) console.warn(`skipped: there is no ${program}`);
  return isFound;
}

test('each template is run by one of these tests', () => {
  const tests = ['templates', 'image', 'gradescope', 'term'].map((name) =>
    read(import.meta.dirname, `${name}.test.ts`),
  );
  const untestedTemplates = readdirSync(TEMPLATES).filter((name) => !tests.join().includes(name));
  expect(untestedTemplates).toEqual([]);
});

interface Step {
  readonly run?: string;
  readonly env?: Readonly<Record<string, string>>;
}

interface Workflow {
  readonly env?: Step['env'];
  readonly jobs: Record<string, { steps: Step[]; strategy: { matrix: Record<string, unknown[]> } }>;
}

/** Stubs `npm`, `npx` and `sudo`. `export.test.ts` covers the real `npm ci`. */
function platformEnv() {
  const commands = {
    npm: 'test "$1" = ci && test -f package-lock.json',
    sudo: 'exec "$@"',
    npx: 'test "$1" != --no-install || shift; test "$1" = lab && shift && exec node bin/lab.mjs "$@"',
  };
  for (const [name, body] of Object.entries(commands)) {
    writeFile(tempPath('bin', name), `#!/bin/sh\n${body}\n`);
    chmodSync(tempPath('bin', name), 0o755);
  }
  return {
    PATH: `${tempPath('bin')}${delimiter}${process.env.PATH}`,
    GITHUB_STEP_SUMMARY: tempPath('step-summary.md'),
  };
}

/** Runs the commands of a job as GitHub does, with these values of its matrix. All must succeed. */
async function runJob(
  { env, jobs }: Workflow,
  name: string,
  {
    cwd,
    matrix = {},
    input = '',
  }: { cwd: string; matrix?: Record<string, unknown>; input?: string },
): Promise<void> {
  const expand = (text: string) =>
    text
      .replaceAll(/\$\{\{ matrix\.(\w+) \}\}/g, (_, key) => String(matrix[key]))
      .replaceAll(/\$\{\{ inputs\.\w+ \}\}/g, input);
  const steps = jobs[name]?.steps.filter((step) => step.run !== undefined) ?? [];
  expect(steps).not.toEqual([]);
  for (const step of steps) {
    const variables = Object.entries({ ...env, ...step.env }).map(([key, value]) => [
      key,
      expand(value),
    ]);
    await run('bash', ['-eo', 'pipefail', '-c', expand(step.run ?? '')], {
      cwd,
      env: { ...platformEnv(), ...Object.fromEntries(variables) },
    });
  }
}

describe('the templates', LONG, () => {
  const studentsFolder = () => tempPath('students');
  const graderFolder = () => tempPath('faultlab');

  beforeAll(async () => {
    const cwd = writeWorkspace(tempPath('instructor'));
    await lab('export ../students --labs parrot', { cwd });
    await lab('export ../faultlab --labs parrot --for-grading', { cwd });
    for (const copy of [studentsFolder(), graderFolder()])
      symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'));
    writeFile(join(studentsFolder(), 'work', 'parrot', 'parrot.ts'), SUBMISSIONS.hardCoded);
  });

  test.skipIf(!isInstalled('actionlint'))('actionlint finds nothing in the workflows', async () => {
    const workflows = readdirSync(TEMPLATES).filter((name) => name.startsWith('github-'));
    const files = workflows.map((name) => join(TEMPLATES, name));
    const ownFolder = join(ROOT, '.github', 'workflows');
    const ownFiles = readdirSync(ownFolder).map((name) => join(ownFolder, name));
    await run('actionlint', [...files, ...ownFiles], {
      cwd: ROOT,
    });
  });

  test('github-grade.yml grades the open part of a student’s work', async () => {
    const workflow = parse(read(studentsFolder(), '.github', 'workflows', 'grade.yml'));
    await runJob(workflow, 'grade', { cwd: studentsFolder() });
    expect(JSON.parse(read(studentsFolder(), 'report.json'))).toMatchObject({
      earned: 60,
      points: 60,
    });
    expect(read(tempPath('step-summary.md'))).toContain('60/60 points');
  });

  test.each([
    ['postgres-lag', true],
    ['payments', false],
  ])('github-grade.yml installs Testcontainers for %s: %s', async (slug, isInstalled) => {
    const { steps } = (parse(read(TEMPLATES, 'github-grade.yml')) as Workflow).jobs.grade ?? {};
    const step = steps?.find((candidate) => candidate.run?.includes('testcontainers'));
    const cwd = writeWorkspace(tempPath(slug));
    symlinkSync(join(ROOT, 'bin'), join(cwd, 'bin'));
    await lab(`start ${slug}`, { cwd });
    const script = `npm() { echo "npm $*"; }\n${step?.run}`;
    const output = await run('bash', ['-eo', 'pipefail', '-c', script], {
      cwd,
      env: platformEnv(),
    });
    expect(output.includes('npm install --no-save testcontainers')).toBe(isInstalled);
  });

  test('github-pages.yml builds the site where its next step uploads it from', async () => {
    const workflow: Workflow = parse(read(TEMPLATES, 'github-pages.yml'));
    const env = { ...workflow.env, LABS: 'parrot', RUNNER_TEMP: tempPath('runner') };
    // The instructor's repository has a lockfile, and the command from its installation.
    const cwd = writeWorkspace(tempPath('published'));
    writeFile(join(cwd, 'package-lock.json'), '{}');
    symlinkSync(join(ROOT, 'bin'), join(cwd, 'bin'));
    await runJob({ ...workflow, env }, 'build', { cwd });
    expect(read(tempPath('runner', 'site', 'index.html'))).toContain('<script');
  });

  test('github-publish.yml writes the site where its next step uploads it from', async () => {
    const workflow: Workflow = parse(read(TEMPLATES, 'github-publish.yml'));
    const env = { RUNNER_TEMP: tempPath('learner') };
    await runJob({ ...workflow, env }, 'publish', { cwd: studentsFolder() });
    expect(read(tempPath('learner', 'site', 'index.html'))).toContain('✓ 1 of 1 scenarios');
  });

  test('gitlab-ci.yml writes its artifacts', async () => {
    const { script, artifacts } = parse(read(TEMPLATES, 'gitlab-ci.yml')).grade;
    await run('bash', ['-ec', script.join('\n')], { cwd: studentsFolder(), env: platformEnv() });
    for (const file of [...artifacts.paths, artifacts.reports.junit])
      expect(read(studentsFolder(), file)).toContain('a text comes back');
  });

  test('github-class.yml grades a class in shards, with the hidden part', DEEP, async () => {
    const workflow: Workflow = parse(read(graderFolder(), '.github', 'workflows', 'class.yml'));
    writeClass(join(graderFolder(), 'submissions'));
    for (const shard of workflow.jobs.part?.strategy.matrix.shard ?? []) {
      await runJob(workflow, 'part', { cwd: graderFolder(), matrix: { shard } });
      // The artifact of this shard.
      await run('sh', ['-c', `mkdir -p parts && mv grades parts/grades-${shard}`], {
        cwd: graderFolder(),
      });
    }
    await runJob(workflow, 'merge', { cwd: graderFolder() });
    expect(pointsIn(join(graderFolder(), 'grades'))).toEqual({ ada: 100, bob: 60 });
  });

  test(
    'github-class.yml hands the late days on from one fresh runner to the next',
    DEEP,
    async () => {
      const cwd = writeWorkspace(tempPath('term'));
      const assignments = ['one', 'two'].map(
        (name, i) => `{ name: ${name}, lab: parrot, due: 2020-03-0${i + 1} }`,
      );
      writeFile(
        join(cwd, 'course.yml'),
        `timezone: UTC\nlate: { days: 2 }\nassignments: [${assignments}]`,
      );
      writeFile(join(cwd, 'extensions.csv'), 'student,assignment,days\nada,one,1\n');
      await lab('export ../term-grader --for-grading', { cwd });
      const git = (folder: string, script: string) => {
        const dates = {
          GIT_AUTHOR_DATE: '2020-03-04T12:00Z',
          GIT_COMMITTER_DATE: '2020-03-04T12:00Z',
        };
        const commit =
          'git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm work';
        return run('sh', ['-ec', `${commit}; ${script}`], { cwd: folder, env: dates });
      };
      await git(tempPath('term-grader'), 'git clone -q --bare . ../origin');
      const workflow: Workflow = parse(
        read(tempPath('term-grader', '.github', 'workflows', 'class.yml')),
      );
      const checkOut = async (name: string) => {
        await run('git', ['clone', '-q', 'origin', name], { cwd: tempPath() });
        symlinkSync(join(ROOT, 'node_modules'), tempPath(name, 'node_modules'));
        writeClass(tempPath(name, 'submissions'));
        rmSync(tempPath(name, 'submissions', 'bob'), { recursive: true });
        await git(tempPath(name, 'submissions', 'ada'), 'true');
        return tempPath(name);
      };
      for (const input of ['one', 'two']) {
        const runner = await checkOut(`runner-${input}`);
        await runJob(workflow, 'part', { cwd: runner, matrix: { shard: 1 }, input });
        await run('sh', ['-c', 'mkdir parts && mv grades parts/1 && git checkout -q .'], {
          cwd: runner,
        });
        await runJob(workflow, 'merge', { cwd: runner, input });
      }
      // Both are two days late, one of them after its extension, and the budget pays for one.
      const totals = await run('git', ['show', 'HEAD:grades/totals.csv'], {
        cwd: tempPath('origin'),
      });
      expect(totals).toContain('ada,,100,80,180,200,2,0');
    },
  );

  test('github-tla.yml checks a specification', async () => {
    const module = [
      '---- MODULE Spec ----',
      'VARIABLE x',
      'Init == x = TRUE',
      "Next == x' = ~x",
      '====',
    ];
    writeFile(join(studentsFolder(), 'specs', 'Spec.tla'), module.join('\n'));
    writeFile(join(studentsFolder(), 'specs', 'Spec.cfg'), 'INIT Init\nNEXT Next\n');
    const workflow = parse(read(TEMPLATES, 'github-tla.yml'));
    await runJob(workflow, 'check', { cwd: studentsFolder(), matrix: { spec: 'Spec' } });
    expect(read(tempPath('step-summary.md'))).toMatch(/\b2 (distinct )?states/);
  });

  test.skipIf(!isInstalled('python3'))(
    'classroom50-autograder.py uses the grader beside it, unless that has hidden parts',
    async () => {
      const options = { cwd: studentsFolder(), env: { ...platformEnv(), ...CLASSROOM_ENV } };
      for (const folder of [tempPath(), tempPath('bundle')])
        cpSync(join(TEMPLATES, 'classroom50-autograder.py'), join(folder, 'autograder.py'));
      expect(
        await run('python3', [tempPath('autograder.py')], { ...options, exitCode: 1 }),
      ).toContain('has hidden parts');
      symlinkSync(studentsFolder(), tempPath('bundle', 'faultlab'));
      await run('python3', [tempPath('bundle', 'autograder.py')], options);
      expect(JSON.parse(read(studentsFolder(), 'result.json'))).toMatchObject({
        score: 60,
        'max-score': 60,
      });
      expect(existsSync(join(studentsFolder(), 'release-body.md'))).toBe(true);
    },
  );

  test.skipIf(!isInstalled('python3'))(
    'classroom50-autograder.py replaces an old Node',
    async () => {
      const commands = {
        node: 'echo v24.24.0',
        npx: `test "$*" = '--yes n@10 26' && mkdir "$N_PREFIX/bin" && ln -s '${process.execPath}' "$N_PREFIX/bin"`,
      };
      for (const [name, body] of Object.entries(commands)) {
        writeFile(tempPath('old', name), `#!/bin/sh\n${body}\n`);
        chmodSync(tempPath('old', name), 0o755);
      }
      const PATH = `${tempPath('old')}${delimiter}${platformEnv().PATH}`;
      const env = { ...CLASSROOM_ENV, PATH, TMPDIR: tempPath('old') };
      await run('python3', [tempPath('bundle', 'autograder.py')], { cwd: studentsFolder(), env });
      expect(JSON.parse(read(studentsFolder(), 'result.json'))).toMatchObject({ score: 60 });
    },
  );
});
