/** Evidence and hints for the findings of parts R and F. */
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import type { Store } from './store.ts';

export const formatPercent = (value: number) => `${value.toFixed(0)} %`;

/**
 * The hint depends on the rule that failed: either the leader resigned, or another member
 * campaigned.
 */
export function hintForDeposedLeader(store: Store, fromMs: number): string | undefined {
  const disruption = store.firstDisruption(fromMs);
  if (disruption === undefined) return undefined;
  return disruption.output === 'campaigns'
    ? `${disruption.name} campaigned at ${formatRoundedSeconds(disruption.atMs)}: what made it think that the leader was gone?`
    : `${disruption.name} stepped down at ${formatRoundedSeconds(disruption.atMs)}, before anybody campaigned: whom does a leader count, and for how long?`;
}

export function describeElections(store: Store, fromMs: number): string {
  const { length } = store.electionsSince(fromMs);
  if (length === 0) return 'nobody was elected';
  return `${length} leader${length === 1 ? ' was' : 's were'} elected`;
}

export function hintForNoSuccessor(
  store: Store,
  leader: string,
  fromMs: number,
): string | undefined {
  const election = store.electionsSince(fromMs).at(-1);
  if (election !== undefined)
    return `${election.name} was elected at ${formatRoundedSeconds(election.atMs)}: why not sooner, and does it have a majority?`;
  return store.isStillLeader(leader, fromMs)
    ? `${leader} still regards itself as the leader: when does it resign?`
    : undefined;
}
