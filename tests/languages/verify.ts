/**
 * The checks that span all labs in other languages, those of further Rafts, and the lint:
 * `npm run ts -- tests/languages/verify.ts <check>`. They need Go, Python, ruff and mypy.
 * `try.ts` checks one lab in one language.
 */

import { join } from 'node:path';
import { execa } from 'execa';
import { referenceFolder, skeletonFolder } from '../../grader/lab/language.ts';
import { loadLab } from '../../grader/lab/load.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { type GoModule, runGo, writeModule } from '../../grader/languages/go/build.ts';
import { loadProgram } from '../../grader/languages/process/node.ts';
import { ROOT } from '../../grader/os/paths.ts';
import { buildModule, readModule } from '../../grader/submission/foreign.ts';
import { withTempFolder } from '../../grader/submission/temp-folder.ts';
import { firstScenarioOfEachPart } from '../../grader/testing/first-scenarios.ts';
import { breaksRule, gradeAndExpect, report } from './expectations.ts';
import { expectReferencePasses, labOf } from './port-checks.ts';
import { PORTS, type Port, referencesOf } from './ports.ts';
import {
  etcdRaft,
  etcdRaftWithMembership,
  MIT_MUTANTS,
  mitExample,
  UNSAFE_ETCD_SETTINGS,
} from './programs.ts';

const loadGoModule = async (files: GoModule | Promise<GoModule>) => buildModule('go', await files);

async function expectKilled(
  moduleOf: (edits: Mutant['edit']) => GoModule | Promise<GoModule>,
  mutants: readonly Mutant[],
) {
  for (const { name, edit, killedBy } of mutants)
    await gradeAndExpect(name, await loadGoModule(moduleOf(edit)), {
      ids: killedBy,
      isExpected: breaksRule,
    });
}

/** The skeleton and the reference of a port, each with its folder and the files of its module. */
async function modulesOf({ slug, language }: Port, uses: Readonly<Record<string, string>> = {}) {
  const lab = await loadLab(slug);
  return Promise.all(
    [skeletonFolder(slug, language), referenceFolder(slug, language)].map(
      async (folder) => [folder, await readModule(language, lab, { folder, uses })] as const,
    ),
  );
}

const inFolderWith = <T>(files: GoModule, run: (folder: string) => Promise<T>) =>
  withTempFolder((folder) => {
    writeModule(files, folder);
    return run(folder);
  });

async function expectSilence(name: string, command: string, cwd = ROOT): Promise<void> {
  const { failed, all } = await execa(command, { cwd, shell: true, all: true, reject: false });
  report(!failed && all === '', `${name} ${all}`);
}

const MYPY = `mypy --strict --no-error-summary --python-version 3.14 --cache-dir '${join(ROOT, '.lab', 'mypy')}' .`;
const PYTHON_EXAMPLE = 'solutions/raft/line-protocol/election.py';

const CHECKS: Readonly<Record<string, () => Promise<void>>> = {
  /** The gate has time for the first scenario of each part. */
  async references() {
    for (const port of PORTS) {
      const { parts } = await labOf(port);
      const ids = firstScenarioOfEachPart(parts)
        .map(({ id }) => id)
        .join('|');
      await expectReferencePasses(port, { ids, seeds: { count: 1 } });
    }
  },
  async mit() {
    await gradeAndExpect('6.5840', await loadGoModule(mitExample()), {
      ids: '[A-D].*',
      seeds: { count: 4 },
    });
    await expectKilled(mitExample, MIT_MUTANTS);
  },
  async 'line-protocol'() {
    await gradeAndExpect('Python', loadProgram(`python3 ${PYTHON_EXAMPLE}`), {
      ids: 'A.*',
      seeds: { count: 2 },
    });
  },
  async etcd() {
    await gradeAndExpect('etcd/raft', await loadGoModule(etcdRaft()), {
      ids: '.*',
      seeds: { count: 1 },
    });
    await expectKilled(etcdRaft, UNSAFE_ETCD_SETTINGS);
  },
  async 'etcd-membership'() {
    const buildResult = await loadGoModule(etcdRaftWithMembership());
    await gradeAndExpect('etcd/raft', buildResult, {
      slug: 'raft-membership',
      ids: '.*',
      seeds: { count: 4 },
    });
  },
  async vet() {
    const modules: (readonly [string, GoModule])[] = [
      ['6.5840', mitExample()],
      ['etcd/raft', await etcdRaft()],
    ];
    for (const port of PORTS.filter(({ language }) => language === 'go'))
      modules.push(...(await modulesOf(port, await referencesOf(port))));
    for (const [name, files] of modules) {
      const { failed, stderr } = await inFolderWith(files, (folder) =>
        runGo(['vet', './...'], folder),
      );
      report(!failed, `go vet ${name} ${stderr}`);
    }
  },
  async lint() {
    // The template for Classroom 50 runs on the Python of that platform.
    const ruffArguments = [
      "--target-version py314 $(git ls-files '*.py' ':!docs/templates')",
      "$(git ls-files 'docs/templates/*.py')",
    ].map((files) => `--quiet --no-cache --line-length 100 ${files}`);
    for (const command of [
      "gofmt -l $(git ls-files '*.go')",
      ...ruffArguments.flatMap((ruff) => [`ruff check ${ruff}`, `ruff format --diff ${ruff}`]),
    ])
      await expectSilence(command, command);
    // As in a student's editor, the labs underneath are not there.
    for (const port of PORTS.filter(({ language }) => language === 'python'))
      for (const [name, files] of await modulesOf(port))
        await inFolderWith(files, async (folder) => {
          await expectSilence(`mypy ${name}`, MYPY, folder);
          if (name === skeletonFolder(port.slug, 'python'))
            await expectSilence(`ruff ${name}`, 'ruff check --quiet --no-cache', folder);
        });
  },
};

const check = CHECKS[process.argv[2] ?? ''];
if (check === undefined) report(false, `name one of: ${Object.keys(CHECKS).join(', ')}`);
else await check();
