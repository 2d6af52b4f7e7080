/**
 * Runs one case of the table. After the interruption come a few rounds. In each, servers restart or
 * take snapshots, and then a minimal quorum has to go on, until it is interrupted in its turn. So terms,
 * logs and configurations drift apart, at the cost of few messages. At the end all are connected.
 */
import type { NodeId } from 'faultlab';
import { caseOf } from '../../../kit/cases.ts';
import { without } from '../../../kit/nodes.ts';
import { LAG_MAX, type Members } from '../../contract.ts';
import { differenceOf, formatConfiguration, hasMembers, isJoint } from '../configurations.ts';
import { observedOf } from '../observed.ts';
import { operatorOf } from '../operator.ts';
import {
  awaitDurableSnapshots,
  expectLeaderStays,
  expectStableLeader,
  expectTransfer,
} from '../stability.ts';
import { anyFollower, awaitConfiguration, leadersOf } from '../steps.ts';
import type { RaftCluster } from '../types.ts';
import {
  type ChangeKind,
  drawMembers,
  INTERRUPTIONS,
  type Interruption,
  isSingle,
  kindsOf,
} from './cases.ts';
import {
  catchUpAndReboot,
  contestElection,
  ELECTION_MS,
  reboot,
  replicateOnlyTo,
  someOf,
  takeSnapshots,
  timeOutNonVoters,
  withUnreliableNetwork,
} from './faults.ts';
import { type Features, requestForbidden } from './forbidden.ts';
import { drawMinimalQuorum } from './quorums.ts';

const ROUNDS = 5;
/** A server has read its disk within this time. */
const BOOT_MS = 50;
const WATCH_MS = 600;

/** How far a quorum gets before it is interrupted. */
const GOALS = ['election', 'election', 'catch-up', 'commit', 'change', 'change'] as const;

/** Makes these servers the voters, one at a time, and all others learners. */
function setVoters(cluster: RaftCluster, wanted: readonly NodeId[]): void {
  const operator = operatorOf(cluster);
  const present = operator.committed.voters;
  const changeTo = (voters: readonly NodeId[]) =>
    operator.finishChange({ voters, learners: without(cluster.nodes, ...voters) });
  changeTo(present);
  for (const node of differenceOf(wanted, present))
    changeTo(differenceOf(operator.committed.voters, [node]));
}

/** All servers: the leader, the other founders, and the spare ones. */
function leaderFirst(cluster: RaftCluster): NodeId[] {
  const operator = operatorOf(cluster);
  return [...new Set([operator.awaitLeader(), ...operator.founders, ...operator.spares])];
}

function proposeSome(cluster: RaftCluster, leader: NodeId): void {
  for (let i = cluster.draw.pick([0, 0, 1, 8]); i > 0; i--) operatorOf(cluster).propose(leader);
}

/** Asks for a change of the kind that `kindFor` picks from the possible ones. Returns the leader. */
function beginChange(
  cluster: RaftCluster,
  among: readonly NodeId[],
  kindFor: (possible: ChangeKind[]) => ChangeKind,
): NodeId {
  const operator = operatorOf(cluster);
  let request: { readonly present: Members; readonly members: Members } | undefined;
  const leader = operator.beginChange((asked) => {
    const present = cluster.inspect(asked)?.configuration ?? operator.committed;
    // The request stays the same, unless a new leader has other members.
    if (request === undefined || !hasMembers(present, request.present)) {
      const promotable = present.learners.filter((node) => among.includes(node));
      const kind = kindFor(kindsOf(present.voters.length, promotable.length));
      request = {
        present,
        members: drawMembers(cluster, kind, { leader: asked, present, promotable }),
      };
    }
    return request.members;
  }, among);
  if (request) cluster.note(`${leader} accepts ${formatConfiguration(request.members)}`);
  return leader;
}

/** Keeps uncommitted commands in the leader's log, until it has finished a change or stepped down. */
function loadDuringChange(cluster: RaftCluster, leader: NodeId): void {
  const operator = operatorOf(cluster);
  const before = operator.committed;
  const load = () => {
    const { committed } = operator;
    const isFinished =
      committed !== before && !isJoint(committed) && committed.voters.includes(leader);
    if (isFinished || cluster.inspect(leader)?.role !== 'leader') return cluster.filter(undefined);
    operator.propose(leader);
    cluster.after(10, load);
  };
  cluster.note('commands keep coming');
  cluster.filter(() => 10);
  load();
}

/** A change without faults ends and leaves the cluster stable, with no commands or with many. */
export function runFaultFreeChange(cluster: RaftCluster, kind: ChangeKind): void {
  const operator = operatorOf(cluster);
  setVoters(cluster, leaderFirst(cluster).slice(0, kind.voters));
  const first = operator.commit();
  const { voters } = operator.committed;
  if (caseOf(cluster, [true, false, true])) loadDuringChange(cluster, first);
  const leader = beginChange(cluster, cluster.nodes, () => kind);
  const stays = operator.awaitStable() === leader && operator.committed.voters.includes(leader);
  if (stays) expectLeaderStays(cluster, leader, WATCH_MS);
  expectStableLeader(cluster, WATCH_MS);
  expectFormerVoterCanLead(cluster, without(voters, ...operator.committed.voters));
}

/** No earlier role keeps a server from leading: the first of `servers` becomes the only voter. */
function expectFormerVoterCanLead(cluster: RaftCluster, servers: readonly NodeId[]): void {
  if (servers.length === 0) return;
  setVoters(cluster, servers.slice(0, 1));
  cluster.partition();
  operatorOf(cluster).commit(servers.slice(0, 1));
}

export function runInterruptedChange(
  cluster: RaftCluster,
  { kind, ...interruption }: Interruption & { readonly kind: ChangeKind },
  features: Features = {},
): void {
  const run = new InterruptedRun(cluster, features);
  // Among founders, a server that falls back on the initial configuration would often be right.
  const servers = cluster.draw.chance(0.35) ? leaderFirst(cluster).reverse() : leaderFirst(cluster);
  setVoters(cluster, servers.slice(0, kind.voters));
  // Without a command, the followers do not know yet that the last change is committed.
  if (cluster.draw.chance(0.5)) operatorOf(cluster).commit();
  proposeSome(cluster, operatorOf(cluster).awaitLeader());
  run.interrupt(
    beginChange(cluster, cluster.nodes, () => kind),
    interruption,
  );
  // A short run ends under the leader that has inherited the change, and watches that leader.
  const isShort = cluster.draw.chance(0.2);
  for (let round = 0; round < (isShort ? 1 : ROUNDS); round++) {
    run.injectFaults();
    run.expectProgress();
  }
  run.expectRecovery({ watchesLeader: isShort });
}

class InterruptedRun {
  readonly #cluster: RaftCluster;
  readonly #features: Features;
  readonly #operator: ReturnType<typeof operatorOf>;
  /** In these terms a transfer may still be under way. */
  readonly #transferTerms = new Set<number | undefined>();

  constructor(cluster: RaftCluster, features: Features) {
    this.#cluster = cluster;
    this.#features = features;
    this.#operator = operatorOf(cluster);
  }

  interrupt(leader: NodeId, { entry, receivers }: Interruption): void {
    const cluster = this.#cluster;
    const { voters } = this.#operator.committed;
    const affected = differenceOf(voters, cluster.inspect(leader)?.configuration.voters ?? voters);
    if (entry === 'last') awaitConfiguration(cluster, [leader], (latest) => !isJoint(latest));
    proposeSome(cluster, leader);
    if (cluster.draw.chance(0.3)) this.#beginTransfer(leader);
    const all = without(cluster.nodes, leader);
    const choices = {
      nobody: [],
      some: someOf(cluster, all),
      'affected servers': without(affected, leader),
      'unaffected servers': without(all, ...affected),
      all,
    };
    replicateOnlyTo(cluster, leader, choices[receivers]);
  }

  injectFaults(): void {
    const cluster = this.#cluster;
    const { draw, nodes } = cluster;
    requestForbidden(cluster, this.#features);
    if (draw.chance(0.15)) draw.pick([contestElection, timeOutNonVoters])(cluster);
    cluster.partition();
    if (this.#features.hasSnapshots) {
      if (draw.chance(0.6)) takeSnapshots(cluster);
      if (draw.chance(0.3)) awaitDurableSnapshots(cluster);
      else cluster.run(draw.int(0, 3));
    }
    const leaders = leadersOf(cluster);
    reboot(cluster, draw.pick([[], leaders, leaders, someOf(cluster, nodes), nodes]));
    // After a timeout, the first campaign of each server has failed.
    cluster.run(draw.chance(0.25) ? ELECTION_MS : BOOT_MS);
  }

  expectProgress(): void {
    const [cluster, operator] = [this.#cluster, this.#operator];
    const { draw } = cluster;
    const goal = draw.pick(GOALS);
    const learners = goal === 'change' ? someOf(cluster, operator.committed.learners) : [];
    // Without the last leader, its entries are likely to be replaced.
    const absent = draw.chance(0.5)
      ? [...observedOf(cluster).leaderships.values()].at(-1)?.leader
      : undefined;
    const isWanted = (nodes: readonly NodeId[]) =>
      nodes.every((node) => node !== absent) && learners.every((node) => nodes.includes(node));
    const quorum = drawMinimalQuorum(cluster, isWanted) ?? drawMinimalQuorum(cluster);
    if (quorum === undefined) return;
    cluster.partition(quorum);
    const leader = operator.awaitLeader(quorum);
    if (goal === 'commit') this.#expectCommit(quorum);
    else if (goal === 'change') this.#expectChange(quorum);
    else if (goal === 'catch-up') this.#catchUp(quorum);
    else if (draw.chance(0.4)) this.interrupt(leader, { entry: 'first', receivers: 'some' });
  }

  #catchUp(quorum: readonly NodeId[]): void {
    const cluster = this.#cluster;
    const leader = this.#operator.commit(quorum);
    if (this.#features.hasSnapshots) takeSnapshots(cluster);
    catchUpAndReboot(
      cluster,
      leader,
      without(cluster.nodes, leader, cluster.draw.pick(cluster.nodes)),
    );
  }

  #expectCommit(quorum: readonly NodeId[]): void {
    const [cluster, operator] = [this.#cluster, this.#operator];
    operator.awaitStable(quorum);
    // What the followers have just promised is checked when they answer this leader again.
    reboot(cluster, without(quorum, operator.commit(quorum)));
    const leader = operator.commitMany(cluster.draw.pick([1, 1, LAG_MAX + 1]), quorum);
    if (this.#beginTransfer(leader) && cluster.draw.chance(0.6)) contestElection(cluster);
  }

  #expectChange(quorum: readonly NodeId[]): void {
    const cluster = this.#cluster;
    const { draw } = cluster;
    proposeSome(cluster, this.#operator.awaitStable(quorum));
    const mayBeJoint = this.#features.hasJointConsensus && draw.chance(0.7);
    const leader = beginChange(cluster, quorum, (kinds) =>
      draw.pick(mayBeJoint ? kinds : kinds.filter(isSingle)),
    );
    if (draw.chance(0.3)) requestForbidden(cluster, this.#features);
    this.interrupt(leader, draw.pick(INTERRUPTIONS));
  }

  /** All catch up, the servers that have left come back as learners, and any voter can take over. */
  expectRecovery({ watchesLeader }: { readonly watchesLeader: boolean }): void {
    const [cluster, operator] = [this.#cluster, this.#operator];
    const { draw, nodes } = cluster;
    cluster.heal();
    if (draw.chance(this.#features.hasSnapshots ? 0.4 : 0.15))
      withUnreliableNetwork(cluster, () => this.#keepBusy());
    if (drawMinimalQuorum(cluster, ({ length }) => length === nodes.length) === undefined) return;
    operator.awaitStable();
    operator.commit();
    operator.awaitStable();
    if (this.#transferTerms.size === 0 && watchesLeader) expectStableLeader(cluster, WATCH_MS);
    const { voters } = operator.committed;
    const leader = operator.change({ voters, learners: without(nodes, ...voters) });
    const isTransferOver = !this.#transferTerms.has(cluster.inspect(leader)?.term);
    if (
      this.#features.hasTransfers &&
      isTransferOver &&
      voters.length > 1 &&
      voters.includes(leader)
    )
      expectTransfer(cluster, leader, anyFollower(cluster, leader));
    else reboot(cluster, without(nodes, leader));
    operator.commit();
    if (draw.chance(0.15))
      expectFormerVoterCanLead(cluster, draw.shuffle(without(nodes, ...voters)));
  }

  #keepBusy(): void {
    for (let i = 0; i < 5; i++) {
      for (const leader of leadersOf(this.#cluster)) this.#operator.propose(leader);
      this.#cluster.run(80);
      if (this.#features.hasSnapshots) takeSnapshots(this.#cluster);
    }
    requestForbidden(this.#cluster, this.#features);
  }

  #beginTransfer(leader: NodeId): boolean {
    const state = this.#cluster.inspect(leader);
    const targets = without(state?.configuration.voters ?? [], leader);
    if (!this.#features.hasTransfers || targets.length === 0) return false;
    const to = this.#cluster.draw.pick(targets);
    if (!this.#operator.requestTransfer(leader, to)) return false;
    this.#cluster.note(`${leader} begins to hand over to ${to}`);
    this.#transferTerms.add(state?.term);
    return true;
  }
}
