/**
 * Tells a student that a failing run executed an unimplemented stub. Otherwise the scenario's rule
 * and hints would point them to a file that they have already written.
 */
import { instrument } from './probes.ts';
import { type Stub, stubsIn } from './stubs.ts';

const LISTED_STUBS_MAX = 2;

export interface StubSearchOptions {
  /** The id of the scenario that failed. */
  readonly scenario: string;
  /** Scenario ids in order. The TODOs of earlier scenarios without points count as open too. */
  readonly scenarioIds: readonly string[];
  readonly earnedByScenario: Readonly<Record<string, number>>;
  /** The files that the student may edit. */
  readonly files: readonly {
    readonly file: string;
    readonly skeleton: string;
    readonly source: string;
  }[];
  /**
   * Reruns with these sources, keyed by file name, and returns the ids of the probes it hit.
   * Without it, every required stub is reported.
   */
  readonly runProbed?:
    | ((texts: Readonly<Record<string, string>>) => Promise<readonly number[]>)
    | undefined;
}

interface LocatedStub extends Stub {
  readonly file: string;
  readonly source: string;
}

/** Describes the stubs that the run needed, one on each line; undefined if there are none. */
export async function describeNeededStubs(search: StubSearchOptions): Promise<string | undefined> {
  const requiredStubs = findRequiredStubs(search);
  const neededStubs =
    requiredStubs.length > 0 && search.runProbed
      ? await executedStubs(requiredStubs, search.runProbed)
      : requiredStubs;
  if (neededStubs.length === 0) return undefined;
  const lines = neededStubs
    .slice(0, LISTED_STUBS_MAX)
    .map(({ file, line, name, todos: [todo] }) => {
      const location = name === undefined ? `${todo?.line}: the file` : `${line}: ${name}`;
      return `${file}:${location} is still the skeleton's (TODO(${todo?.target}))`;
    });
  const omittedCount = neededStubs.length - lines.length;
  return [...lines, ...(omittedCount > 0 ? [`and ${omittedCount} more`] : [])].join('\n');
}

/**
 * The stubs with a TODO for this scenario, or for an earlier one that has never passed. The TODOs
 * of a passed scenario count as done, even if they were implemented elsewhere.
 */
function findRequiredStubs({
  scenario,
  scenarioIds,
  earnedByScenario,
  files,
}: StubSearchOptions): LocatedStub[] {
  const earlierIds = scenarioIds.slice(0, Math.max(0, scenarioIds.indexOf(scenario)));
  const unsolvedScenarioIds = [...earlierIds.filter((id) => !earnedByScenario[id]), scenario];
  const rankOf = (target = '') =>
    unsolvedScenarioIds.findIndex((id) => id === target || id[0] === target);
  return files
    .flatMap(({ file, skeleton, source }) => {
      const stubs = stubsIn({ skeleton, source }, { isTypeScript: file.endsWith('.ts') });
      return stubs.flatMap((stub) => {
        const todos = stub.todos.filter(({ target }) => rankOf(target) >= 0);
        return todos.length === 0 ? [] : { ...stub, todos, file, source };
      });
    })
    .sort((a, b) => rankOf(a.todos[0]?.target) - rankOf(b.todos[0]?.target));
}

/** Repeats the run with a probe in each stub. A stub that is a whole file always counts. */
async function executedStubs(
  stubs: readonly LocatedStub[],
  runProbed: NonNullable<StubSearchOptions['runProbed']>,
): Promise<readonly LocatedStub[]> {
  const sources = new Map(stubs.map(({ file, source }) => [file, source]));
  const texts = [...sources].map(([file, source]) => {
    const sites = stubs.map(({ file: stubFile, bodyStart: start }) =>
      stubFile === file && start !== undefined ? { start } : undefined,
    );
    return [file, instrument(source, sites)];
  });
  // The code may have been edited since the run failed, and may no longer build.
  const hitProbeIds = await runProbed(Object.fromEntries(texts)).catch(() => []);
  const functions = [...new Set(hitProbeIds)].flatMap((id) => stubs[id] ?? []);
  return [...functions, ...stubs.filter(({ name }) => name === undefined)];
}
