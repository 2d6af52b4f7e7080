/** Orders the runs of a mutant so that one that kills it comes early. */
import type { BaselineRun, Run } from './jobs.ts';
import type { Mutation } from './mutations.ts';

/** The killers of this many mutants nearby are tried before the other runs. */
const NEIGHBOURS = 8;
/** Starting a run costs about as much as this many events. */
const START_EVENTS = 300;

export const isSameRun = (a: Run, b: Run | undefined): boolean =>
  a.scenario === b?.scenario && a.seed === b.seed;

/** A later seed seldom kills what the first ones have not, so it counts as far more costly. */
const costOf = ({ events, seed }: BaselineRun) => (START_EVENTS + events) * seed ** 2;

/** First the mutant's last killer, then those of its neighbours, then the rest by cost. */
export function orderRuns(
  runs: readonly BaselineRun[],
  mutation: Mutation,
  killers: ReadonlyMap<Mutation, Run>,
): Run[] {
  const distanceTo = (other: Mutation) =>
    other === mutation ? -1 : Math.abs(other.start - mutation.start);
  const likely = [...killers]
    .filter(([other]) => other.file === mutation.file)
    .sort(([a], [b]) => distanceTo(a) - distanceTo(b))
    .slice(0, 1 + NEIGHBOURS)
    .flatMap(([, killer]) => runs.filter((run) => isSameRun(run, killer)));
  const byCost = [...runs].sort((a, b) => costOf(a) - costOf(b));
  return [...new Set([...likely, ...byCost])].map(({ scenario, seed }) => ({ scenario, seed }));
}
