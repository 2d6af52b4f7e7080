/**
 * Checks of what each node stores. A get at the level `one` shows one owner's copy. All owners are
 * read at the same instant, so that read repair cannot hide a difference.
 */

import type { Cluster, Failure, NodeId } from 'faultlab';
import { OWNERS, SETTLE_MS } from '../contract.ts';
import { describeMiss, formatValues, type Get, type Put } from './history.ts';
import { preferenceListOf } from './placement.ts';
import type { LeaderlessContract } from './types.ts';
import { workloadOf } from './workload.ts';

type Rule = Pick<Failure, 'ruleId' | 'rule'>;

interface CopyRequirement extends Rule {
  /** How many of the copies must reflect a put that succeeded. @default all */
  readonly requiredCopiesOf?: (put: Put) => number;
}

const describeCopies = (gets: readonly Get[]) =>
  `for ${gets[0]?.key}, ${gets.map(({ node, values }) => `${node} returns ${formatValues(values)}`).join(', ')}`;

export function copiesOn(
  cluster: Cluster<LeaderlessContract>,
  key: string,
  owners: readonly NodeId[],
): readonly Get[] {
  const workload = workloadOf(cluster);
  return workload.expectSuccess(owners.map((owner) => workload.beginGet(owner, key, 'one')));
}

/** Checks that these gets of one key reflect the puts that had succeeded. */
export function expectUpToDate(
  cluster: Cluster<LeaderlessContract>,
  gets: readonly Get[],
  { requiredCopiesOf = () => gets.length, ...rule }: CopyRequirement,
): void {
  const history = workloadOf(cluster).historyOf(gets[0]?.key ?? '');
  const misses = gets.flatMap((get) => history.missedBy(get));
  const copiesWith = (put: Put) => gets.length - misses.filter((miss) => miss.put === put).length;
  const miss = misses.findLast(({ put }) => copiesWith(put) < requiredCopiesOf(put));
  if (miss === undefined) return;
  const evidence = `${describeMiss(miss)}; ${describeCopies(gets)}`;
  cluster.fail({ kind: 'liveness', ...rule, evidence, ...history.illustrate(gets, [miss.put]) });
}

/** For each key of the run, the copies of the owners that are up. */
export const allCopies = (cluster: Cluster<LeaderlessContract>) =>
  [...workloadOf(cluster).histories.keys()].flatMap((key) => {
    const owners = preferenceListOf(cluster, key)
      .slice(0, OWNERS)
      .filter((owner) => cluster.isUp(owner));
    return owners.length === 0 ? [] : [copiesOn(cluster, key, owners)];
  });

/** Waits for hinted handoff and checks its result. Passing does not require anti-entropy. */
export function expectHandedOff(cluster: Cluster<LeaderlessContract>, { owners = 2 } = {}): void {
  cluster.run(SETTLE_MS);
  for (const gets of allCopies(cluster))
    expectUpToDate(cluster, gets, {
      ruleId: 'not-handed-off',
      rule: `10 s after the faults, a sloppy put is on ${owners === 1 ? 'an owner' : 'two owners'} (handout, The contract)`,
      requiredCopiesOf: ({ level }) => (level === 'sloppy' ? owners : 0),
    });
}

/** Waits for anti-entropy and checks that all owners agree. */
export function expectConverged(cluster: Cluster<LeaderlessContract>): void {
  const rule = {
    ruleId: 'not-converged',
    rule: '10 s after the faults, all owners have the same values, and every put that succeeded (handout, The contract)',
  };
  cluster.run(SETTLE_MS);
  for (const gets of allCopies(cluster)) {
    expectUpToDate(cluster, gets, rule);
    const unexpected = gets
      .flatMap(({ values }) => values)
      .find((value) => gets.some(({ values }) => !values.includes(value)));
    if (unexpected !== undefined)
      cluster.fail({
        kind: 'liveness',
        ...rule,
        evidence: `only some have ${unexpected}: ${describeCopies(gets)}`,
      });
  }
}

/** Checks that none of these keys or values occurs in a table of these nodes. */
export function expectNotStored(
  cluster: Cluster<LeaderlessContract>,
  nodes: readonly NodeId[],
  strings: readonly string[],
  rule: Rule,
): void {
  for (const node of nodes) {
    const line = cluster.invoke(node, 'rowWith', strings);
    if (typeof line !== 'string') continue;
    const [table, key] = JSON.parse(line);
    const evidence = `${node} still stores ${strings.find((text) => line.includes(text))}, in the row "${key}" of its table "${table}"`;
    cluster.fail({ kind: 'liveness', ...rule, evidence });
  }
}
