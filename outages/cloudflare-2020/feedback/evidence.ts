/** Evidence and hints for the findings of parts R and F. */
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import type { Store } from '../checks/store.ts';

export const formatPercent = (value: number) => `${value.toFixed(0)} %`;

/**
 * The hint depends on the rule that failed: either the leader resigned, or another member
 * campaigned.
 */
export function hintForDeposedLeader(store: Store, fromMs: number): string {
  const disruption = store.firstDisruption(fromMs);
  if (disruption === undefined) return 'who should have been leading by then?';
  return disruption.output === 'campaigns'
    ? `${disruption.name} campaigned at ${formatRoundedSeconds(disruption.atMs)}: whose consent did it count, and who of these heard the leader?`
    : `${disruption.name} stepped down at ${formatRoundedSeconds(disruption.atMs)}, before anybody campaigned: whom does a leader count, and for how long?`;
}

export function describeElections(store: Store, fromMs: number): string {
  const { length } = store.electionsSince(fromMs);
  if (length === 0) return 'nobody was elected';
  return `${length} leader${length === 1 ? ' was' : 's were'} elected`;
}

export function hintForNoSuccessor(store: Store, leader: string, fromMs: number): string {
  return store.isStillLeader(leader, fromMs)
    ? `${leader} still regards itself as the leader: when does it resign?`
    : 'who could win an election now, does it ask, and who refuses it?';
}
