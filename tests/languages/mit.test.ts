/** A Raft in the shapes of MIT's 6.5840 runs on the package `faultlab/mit`. verify.ts has all scenarios. */
import { beforeAll, expect, test } from 'vitest';
import { asSimulated, runnableScenariosOf } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import type { GoModule } from '../../grader/languages/go/build.ts';
import { openBundle } from '../../grader/runners/simulation/open.ts';
import { buildModule } from '../../grader/submission/foreign.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { describeWithGo } from '../../grader/testing/go.ts';
import { mitExample } from './programs.ts';

const lab = asSimulated(await loadLab('raft'));

/** Returns a function that runs one seed of a scenario. */
async function runnerOf(files: GoModule) {
  const built = await buildModule('go', files);
  if ('problems' in built) throw new SubmissionBuildError(built.problems);
  const session = await openBundle(lab, built.loaded);
  return async (id: string) => {
    const scenario = runnableScenariosOf(lab).find((other) => other.id === id);
    if (scenario === undefined) throw new Error(`raft has no scenario ${id}`);
    return (await session.run(scenario, 1)).result;
  };
}

describeWithGo('a Raft of 6.5840', () => {
  let run: Awaited<ReturnType<typeof runnerOf>>;
  beforeAll(async () => {
    run = await runnerOf(mitExample());
  }, 600_000);

  test.each([
    ['sends a command once, not in both forms of a message', 'B9'],
    ['confirms nothing before the disk has it', 'C11'],
    ['reads its state back from a torn file', 'C6'],
    ['falls silent after a failed fsync', 'C7'],
    ['applies nothing before the disk has it, when it is alone', 'C24'],
    ['gets its snapshot back after a restart', 'D3'],
    ['sends its snapshot to a follower', 'D10'],
  ])('%s', async (_, id) => {
    expect(await run(id)).toMatchObject({ verdict: 'passed' });
  });

  test.each([
    ['a field', 'A1', 'PaperVoteGranted', 'Granted', 'RequestVoteReply) PaperVoteGranted() bool'],
    ['an index', 'B1', 'rf.lastIndex()', 'len(rf.Log)', 'LastLogIndex in translation.go is 2'],
  ])('is told that its translation of %s is wrong', async (_, id, find, replace, advice) => {
    const runEdited = await runnerOf(mitExample([{ file: 'raft/translation.go', find, replace }]));
    expect((await runEdited(id)).finding?.evidence).toContain(advice);
  });
});
