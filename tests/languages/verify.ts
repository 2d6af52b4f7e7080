/**
 * The deep checks of programs in other languages, and the lint of their sources:
 * `npm run ts -- tests/languages/verify.ts <check>`. They need Go, Python and ruff.
 */
import { execa } from 'execa';
import { loadLab } from '../../grader/lab/load.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { type GoModule, runGo, writeModule } from '../../grader/languages/go/build.ts';
import { referenceFolder, skeletonFolder } from '../../grader/languages/language.ts';
import { loadProgram } from '../../grader/languages/process/node.ts';
import { buildModule, readModule } from '../../grader/submission/foreign.ts';
import { withTempFolder } from '../../grader/submission/temp-folder.ts';
import goMutants from '../../solutions/raft/go/mutants.ts';
import { breaksRule, gradeAndExpect, report } from './expectations.ts';
import {
  etcdRaft,
  etcdRaftWithMembership,
  MIT_MUTANTS,
  mitExample,
  UNSAFE_ETCD_SETTINGS,
} from './programs.ts';

const RAFT = await loadLab('raft');
const loadGoModule = async (files: GoModule | Promise<GoModule>) => buildModule('go', await files);
const goReference = (edits: Mutant['edit'] = []) =>
  readModule('go', RAFT, { folder: referenceFolder('raft', 'go'), edits });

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

const skeleton = () => readModule('go', RAFT, { folder: skeletonFolder('raft', 'go') });
const PYTHON_EXAMPLE = 'solutions/raft/line-protocol/election.py';

const CHECKS: Readonly<Record<string, () => Promise<void>>> = {
  async go() {
    await gradeAndExpect('reference', await loadGoModule(goReference()), { ids: '[A-E].*' });
  },
  async 'go-mutants'() {
    // Without a point in part A, the other parts are blocked.
    await gradeAndExpect('skeleton', await loadGoModule(skeleton()), {
      ids: 'A.*',
      seeds: { count: 1 },
      isExpected: breaksRule,
    });
    await expectKilled(goReference, goMutants);
  },
  async mit() {
    await gradeAndExpect('6.5840', await loadGoModule(mitExample()), {
      ids: '[A-D].*',
      seeds: { count: 4 },
    });
    await expectKilled(mitExample, MIT_MUTANTS);
  },
  async python() {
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
    for (const moduleOf of [skeleton, goReference, mitExample, etcdRaft]) {
      const { failed, stderr } = await withTempFolder(async (folder) => {
        writeModule(await moduleOf(), folder);
        return runGo(['vet', './...'], folder);
      });
      report(!failed, `go vet ${moduleOf.name} ${stderr}`);
    }
  },
  async lint() {
    // The template for Classroom 50 runs on the Python of that platform.
    const ruffArguments = [
      "--target-version py315 $(git ls-files '*.py' ':!docs/templates')",
      "$(git ls-files 'docs/templates/*.py')",
    ].map((files) => `--quiet --no-cache --line-length 100 ${files}`);
    for (const command of [
      "gofmt -l $(git ls-files '*.go')",
      ...ruffArguments.flatMap((ruff) => [`ruff check ${ruff}`, `ruff format --diff ${ruff}`]),
    ]) {
      const { failed, all } = await execa(command, { shell: true, all: true, reject: false });
      report(!failed && all === '', `${command} ${all}`);
    }
  },
};

const check = CHECKS[process.argv[2] ?? ''];
if (check === undefined) report(false, `name one of: ${Object.keys(CHECKS).join(', ')}`);
else await check();
