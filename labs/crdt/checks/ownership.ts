/** Part E: checks the owner of each name, and that every account that loses a name is notified. */
import type { Cluster, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Reports } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatValue, quoteIfNeeded } from './format.ts';
import type { Observation, RecordedOperation } from './specification.ts';

const isGranted = ({ answer }: RecordedOperation) => answer === 'given';

export class OwnershipChecker {
  readonly #cluster: Cluster;
  /** The owner of each name, as each leader last reported it. */
  readonly #lastOwners = new Map<NodeId, ReadonlyMap<string, string>>();
  /** The leader that reported each loss, keyed by name and account: `mori1 belu3`. */
  readonly #notifierByLoss = new Map<string, NodeId>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Checks a leader's answer to a claim against the owners that it last reported. */
  onClaim({ node, args, answer }: RecordedOperation): void {
    const [name = ''] = args.map(String);
    const owner = this.#lastOwners.get(node)?.get(name);
    const expected = owner === undefined ? 'given' : 'taken';
    this.#cluster.check(
      answer === expected,
      clauses.answer,
      `${node} was asked for ${quoteIfNeeded(name)} at ${formatSeconds(this.#cluster.nowMs)}, and answered ${JSON.stringify(answer)}; ${owner === undefined ? 'it knew of no owner' : `it knew that ${owner} owns it`}`,
    );
  }

  /** Checks that a loss is reported only once, and by the leader that granted the name. */
  onNameLost(
    node: NodeId,
    { name, account }: Reports['lost'],
    operations: readonly RecordedOperation[],
  ): void {
    const hasGranted = operations.some(
      (claim) =>
        claim.node === node && isGranted(claim) && String(claim.args) === `${name},${account}`,
    );
    const key = `${name} ${account}`;
    const earlierNotifier = this.#notifierByLoss.get(key);
    this.#cluster.check(
      hasGranted && earlierNotifier === undefined,
      clauses.toldWrongly,
      `${node} told ${account} at ${formatSeconds(this.#cluster.nowMs)} that it has lost ${quoteIfNeeded(name)}; ${earlierNotifier ? `${earlierNotifier} had told it before` : `${node} had not given it that name`}`,
      { hint: 'how does a leader know that a loss is its own to tell, and new?' },
    );
    this.#notifierByLoss.set(key, node);
  }

  /** Checks the owners that a leader reports after a claim or a merge. */
  checkOwners({ node, knownOperations, observedValue }: Observation): void {
    const cluster = this.#cluster;
    const owners = new Map<string, string>(Object.entries(observedValue ?? {}));
    this.#lastOwners.set(node, owners);
    const grantedClaims = knownOperations.filter(isGranted);
    const names = new Set([
      ...grantedClaims.map(({ args: [name] }) => String(name)),
      ...owners.keys(),
    ]);
    for (const name of names) {
      const accounts = grantedClaims.flatMap(({ args: [claimedName, account] }) =>
        claimedName === name ? [account] : [],
      );
      cluster.check(
        accounts.includes(owners.get(name) as string),
        clauses.owner,
        `${node} shows ${formatValue('names', observedValue)} at ${formatSeconds(cluster.nowMs)}; ${quoteIfNeeded(name)} was given to ${accounts.join(' and ') || 'nobody'}`,
      );
    }
    for (const claim of grantedClaims) if (claim.node === node) this.#expectNotified(claim, owners);
  }

  #expectNotified(
    { node, args, atMs }: RecordedOperation,
    owners: ReadonlyMap<string, string>,
  ): void {
    const [name = '', account = ''] = args.map(String);
    const owner = owners.get(name);
    const notifier = this.#notifierByLoss.get(`${name} ${account}`);
    const ownerText = `at ${formatSeconds(this.#cluster.nowMs)} ${node} shows that ${owner} owns ${quoteIfNeeded(name)}`;
    const grantText = `${node} gave it to ${account} at ${formatSeconds(atMs)}`;
    this.#cluster.check(
      owner === account || notifier !== undefined,
      clauses.notTold,
      `${ownerText}; ${grantText}, and nobody has told ${account} that it is lost`,
    );
    this.#cluster.check(
      owner !== account || notifier === undefined,
      clauses.toldWrongly,
      `${ownerText}; ${grantText}, and ${notifier} told it that the name is lost`,
      { hint: 'of the two accounts, which one is told?' },
    );
  }
}
