/** Part E: checks the owner of each name, and that every account that loses a name is notified. */
import type { Cluster, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Reports } from '../contract.ts';
import { formatValue, quoteIfNeeded } from '../feedback/format.ts';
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
    this.#cluster.expect(answer === expected, {
      kind: 'safety',
      ruleId: 'answer',
      rule: 'A leader gives a name if it has no owner there, and only then (contract, NamesLike.claim)',
      evidence: `${node} was asked for ${quoteIfNeeded(name)} at ${formatSeconds(this.#cluster.nowMs)}, and answered ${JSON.stringify(answer)}; ${owner === undefined ? 'it knew of no owner' : `it knew that ${owner} owns it`}`,
      hint: 'does a leader look at its own names before it answers?',
    });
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
    this.#cluster.expect(hasGranted && earlierNotifier === undefined, {
      kind: 'safety',
      ruleId: 'told-wrongly',
      rule: 'A loss is told once, by the leader that had given the name (contract, OnNameLost)',
      evidence: `${node} told ${account} at ${formatSeconds(this.#cluster.nowMs)} that it has lost ${quoteIfNeeded(name)}; ${earlierNotifier ? `${earlierNotifier} had told it before` : `${node} had not given it that name`}`,
      hint: 'how does a leader know that a loss is its own to tell, and new?',
    });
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
      cluster.expect(accounts.includes(owners.get(name) as string), {
        kind: 'safety',
        ruleId: 'owner',
        rule: 'A name belongs to one of the accounts that it was given to (contract, NamesLike.value)',
        evidence: `${node} shows ${formatValue('names', observedValue)} at ${formatSeconds(cluster.nowMs)}; ${quoteIfNeeded(name)} was given to ${accounts.join(' and ') || 'nobody'}`,
        hint: 'what does a merge do with a name that only one side has, and with one that both have?',
      });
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
    this.#cluster.expect(owner === account || notifier !== undefined, {
      kind: 'safety',
      ruleId: 'not-told',
      rule: 'Whoever has lost a name is told, while the leader merges what it learns that from (contract, OnNameLost)',
      evidence: `${ownerText}; ${grantText}, and nobody has told ${account} that it is lost`,
      hint: 'which leader knows the account that has lost, and at which moment?',
    });
    this.#cluster.expect(owner !== account || notifier === undefined, {
      kind: 'safety',
      ruleId: 'told-wrongly',
      rule: 'Only an account that has lost its name for good is told so (contract, OnNameLost)',
      evidence: `${ownerText}; ${grantText}, and ${notifier} told it that the name is lost`,
      hint: 'of the two accounts, which one is told?',
    });
  }
}
