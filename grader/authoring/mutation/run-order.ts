/** Orders a mutant's runs so that the likeliest kills come first. */
import type { BaselineRun, RunId } from './jobs.ts';
import type { Mutation } from './mutations.ts';

/** The runs that killed this many nearby mutants are tried first. */
const NEIGHBOUR_COUNT = 8;
/** Starting a run costs about as much as this many events. */
const STARTUP_COST_EVENTS = 300;

export const isSameRun = (a: RunId, b: RunId | undefined): boolean =>
  a.scenario === b?.scenario && a.seed === b.seed;

/** Later seeds seldom kill a mutant that survived the first ones, so they are heavily penalised. */
const costOf = ({ events, seed }: BaselineRun) => (STARTUP_COST_EVENTS + events) * seed ** 2;

/** First the mutant's last killer, then those of its neighbours, then the rest by cost. */
export function orderRuns(
  runs: readonly BaselineRun[],
  mutation: Mutation,
  killingRuns: ReadonlyMap<Mutation, RunId>,
): RunId[] {
  const distanceTo = (other: Mutation) =>
    other === mutation ? -1 : Math.abs(other.start - mutation.start);
  const likelyKillingRuns = [...killingRuns]
    .filter(([other]) => other.file === mutation.file)
    .sort(([a], [b]) => distanceTo(a) - distanceTo(b))
    .slice(0, 1 + NEIGHBOUR_COUNT)
    .flatMap(([, killingRun]) => runs.filter((run) => isSameRun(run, killingRun)));
  const runsByCost = [...runs].sort((a, b) => costOf(a) - costOf(b));
  return [...new Set([...likelyKillingRuns, ...runsByCost])].map(({ scenario, seed }) => ({
    scenario,
    seed,
  }));
}
