/** A service in Go runs on a Raft in Go, and its mistakes and those of that Raft are named. */
import { expect, test } from 'vitest';
import { readMitSolution } from '../../cli/workspace/mit-solution.ts';
import { asSimulated, runnableScenariosOf } from '../../grader/lab/lab.ts';
import { referenceFolder } from '../../grader/lab/language.ts';
import { loadLab } from '../../grader/lab/load.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { writeModule } from '../../grader/languages/go/build.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { openBundle } from '../../grader/runners/simulation/open.ts';
import { loadSubmission, SubmissionBuildError } from '../../grader/submission/load.ts';
import { withTempFolder } from '../../grader/submission/temp-folder.ts';
import { describeWithGo } from '../../grader/testing/go.ts';

const lab = asSimulated(await loadLab('kv-raft'));

/** Runs one seed of a scenario on the edited reference. */
async function run(id: string, edits: Mutant['edit'], raft = referenceFolder('raft', 'go')) {
  const built = await loadSubmission(lab, referenceFolder(lab.slug, 'go'), {
    edits,
    uses: { raft },
  });
  if ('problems' in built) throw new SubmissionBuildError(built.problems);
  const scenario = runnableScenariosOf(lab).find((other) => other.id === id);
  if (scenario === undefined) throw new Error(`${lab.slug} has no scenario ${id}`);
  return (await (await openBundle(lab, built.loaded)).run(scenario, 1)).result;
}

const runOnMitRaft = (id: string, edits: Mutant['edit']) =>
  withTempFolder((folder) => {
    writeModule(readMitSolution(`${solutionFolder('raft')}/mit`), folder);
    return run(id, edits, folder);
  });

describeWithGo('kv-raft in Go', () => {
  test('takes snapshots on a Raft of 6.5840', async () => {
    const getsThroughTheLog = [
      { file: 'server.go', find: 'args.Operation.Kind == KindGet', replace: 'false' },
      {
        file: 'store.go',
        find: 'case KindPut:',
        replace: 'case KindGet:\nresult.Value = value\ncase KindPut:',
      },
    ];
    expect(await runOnMitRaft('C4', getsThroughTheLog)).toMatchObject({ verdict: 'passed' });
  });

  test('is told that a Raft of 6.5840 lacks ReadIndex', async () => {
    expect((await runOnMitRaft('D1', [])).finding?.evidence).toMatch(
      /has no method ReadIndex.* at server\.go:\d+/,
    );
  });

  test('is told where it waits for an entry with its mutex locked', async () => {
    const replace = 'reply := s.propose(args)\ns.mu.Lock()\nreturn <-reply';
    const edits = [{ file: 'server.go', find: 'return <-s.propose(args)', replace }];
    expect((await run('A1', edits)).finding?.evidence).toMatch(
      /Apply must return at once, but is blocked at server\.go:\d+.* Goroutines wait for a channel at server\.go:\d+/,
    );
  });
});
