/**
 * Tells a student that a failing run used code which is still the skeleton's. Without this, the
 * rule and the hints of a scenario send them to the file that they have already written.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type OpenOptions, replay } from '../../grader/grading/replay.ts';
import { isOnServers, isSimulated, type Lab, scenariosOf } from '../../grader/lab/lab.ts';
import { readText } from '../../grader/os/files.ts';
import { instrument, probesIn } from '../../grader/submission/probes.ts';
import { type Stub, stubsIn } from '../../grader/submission/stubs.ts';
import { skeletonFolder } from '../workspace/root.ts';
import { readState } from '../workspace/state.ts';
import { editableFilesIn } from '../workspace/todos.ts';

const STUBS_SHOWN = 2;

export interface FailingRun extends Pick<OpenOptions, 'submission' | 'uses' | 'ownScenarios'> {
  readonly scenario: string;
  readonly seed: number;
}

interface LocatedStub extends Stub {
  readonly file: string;
  readonly source: string;
}

/** Describes the stubs that the run needed, one on each line; undefined if there are none. */
export async function describeStubs(
  root: string,
  lab: Lab,
  run: FailingRun,
): Promise<string | undefined> {
  const due = dueStubs(root, lab, run);
  const needed = due.length > 0 && isSimulated(lab) ? await thoseThatRan(due, lab, run) : due;
  if (needed.length === 0) return undefined;
  const lines = needed.slice(0, STUBS_SHOWN).map(({ file, line, name, todos: [todo] }) => {
    const what = name === undefined ? `${todo?.line}: the file` : `${line}: ${name}`;
    return `${file}:${what} is still the skeleton's (TODO(${todo?.target}))`;
  });
  const more = needed.length - lines.length;
  return [...lines, ...(more > 0 ? [`and ${more} more`] : [])].join('\n');
}

/**
 * The stubs with a TODO for this scenario, or for an earlier one that has never passed. The TODOs of
 * a passed scenario are done, wherever the code went.
 */
function dueStubs(root: string, lab: Lab, { submission, scenario }: FailingRun): LocatedStub[] {
  const earned = readState(root).labs[lab.slug]?.best.scenarios ?? {};
  const ids = scenariosOf(lab).map(({ id }) => id);
  // On servers no probe tells which function ran, so earlier scenarios are left out.
  const earlier = isOnServers(lab) ? [] : ids.slice(0, Math.max(0, ids.indexOf(scenario)));
  const open = [...earlier.filter((id) => !earned[id]), scenario];
  const rankOf = (target = '') => open.findIndex((id) => id === target || id[0] === target);
  const skeletonRoot = skeletonFolder(lab.slug);
  return editableFilesIn(skeletonRoot, lab)
    .filter((file) => existsSync(join(submission, file)))
    .flatMap((file) => {
      const skeleton = readText(join(skeletonRoot, file));
      const source = readText(join(submission, file));
      const stubs = stubsIn({ skeleton, source }, { isTypeScript: file.endsWith('.ts') });
      return stubs.flatMap((stub) => {
        const todos = stub.todos.filter(({ target }) => rankOf(target) >= 0);
        return todos.length === 0 ? [] : { ...stub, todos, file, source };
      });
    })
    .sort((a, b) => rankOf(a.todos[0]?.target) - rankOf(b.todos[0]?.target));
}

/** Repeats the run with a probe in each stub. A stub that is a whole file always counts. */
async function thoseThatRan(
  stubs: readonly LocatedStub[],
  { slug }: Lab,
  { submission, uses, ownScenarios, scenario, seed }: FailingRun,
): Promise<readonly LocatedStub[]> {
  const sources = new Map(stubs.map(({ file, source }) => [file, source]));
  const edits = [...sources].map(([file, source]) => {
    const sites = stubs.map(({ file: other, bodyStart: start }) =>
      other === file && start !== undefined ? { start } : undefined,
    );
    return { file, find: '', replace: instrument(source, sites) };
  });
  const run = { lab: slug, submission, uses, ownScenarios, scenario, seed, edits };
  // The code may have been edited since the run failed, and may no longer build.
  const reached = await replay(run).then(
    ({ trace }) => probesIn(trace) ?? [],
    () => [],
  );
  const functions = [...new Set(reached)].flatMap((id) => stubs[id] ?? []);
  return [...functions, ...stubs.filter(({ name }) => name === undefined)];
}
