/**
 * The grader's side of a run: a client that proposes commands, an operator who asks for changes until
 * they are made, and the state machines, which take snapshots. `among` names the servers that are
 * connected, and so must make progress.
 */
import { type NodeId, sortNodes } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { without } from '../../kit/nodes.ts';
import type { Configuration, LogIndex, Members, RaftState } from '../contract.ts';
import {
  formatConfiguration,
  hasMembers,
  isJoint,
  isSame,
  isVoter,
  membersOf,
} from './configurations.ts';
import { PROGRESS_MS } from './limits.ts';
import { observedOf, snapshotDataAt } from './observed.ts';
import type { RaftCluster } from './types.ts';

const RETRY_MS = 25;
/** A command that is not committed by then is presumed lost, and another is proposed. */
const COMMAND_MS = 300;

export const operatorOf = (cluster: RaftCluster) =>
  cluster.state('operator', () => new Operator(cluster));

class Operator {
  readonly #cluster: RaftCluster;
  readonly #observed: ReturnType<typeof observedOf>;
  #commandCount = 0;
  readonly founders: readonly NodeId[];
  readonly spares: readonly NodeId[];
  /** Ends the series of requests that the swarm has begun. */
  isLoadStopped = false;

  constructor(cluster: RaftCluster) {
    this.#cluster = cluster;
    this.#observed = observedOf(cluster);
    this.founders = this.#observed.entries.committedAt(0).configuration.voters;
    this.spares = without(cluster.nodes, ...this.founders);
  }

  /** The last configuration that is known to be committed. */
  get committed(): Configuration {
    return this.#observed.entries.committed.configuration;
  }

  // ── Single calls, which let no time pass ──────────────────────────────────────────────────────

  /** Calls `propose`, and checks that the answer says whether the command is taken. */
  propose(node: NodeId): string {
    const command = `c${++this.#commandCount}`;
    const before = this.#stateIfRunning(node);
    const answer = this.#append(node, before, () => this.#cluster.invoke(node, 'propose', command));
    const after = this.#cluster.inspect(node);
    if (before === undefined || after === undefined) return command;
    if (answer?.isLeader) this.#observed.proposedIndex.set(command, answer.index);
    const isTrue = answer?.isLeader
      ? before.role === 'leader' && answer.index > before.lastLogIndex
      : after.lastLogIndex === before.lastLogIndex;
    this.#cluster.expect(isTrue, {
      kind: 'contract',
      ruleId: 'wrong-answer',
      rule: 'propose returns isLeader: true, with a new index, exactly when a leader takes the command (contract, Proposal)',
      evidence: `${node}, a ${before.role} whose log ended at index ${before.lastLogIndex}, returned ${JSON.stringify(answer)}; its log now ends at ${after.lastLogIndex}`,
      lookAt: 'what does propose return on each of its paths, also during a transfer?',
    });
    return command;
  }

  /** Calls `changeMembers`, and checks that the answer says what has happened. */
  requestChange(node: NodeId, members: Members): boolean {
    const before = this.#stateIfRunning(node);
    if (before === undefined) return false;
    this.#observed.requested = members;
    const answer = this.#append(node, before, () =>
      this.#cluster.invoke(node, 'changeMembers', members),
    );
    const after = this.#cluster.inspect(node)?.configuration;
    if (after === undefined) return false;
    const isTrue = answer
      ? before.role === 'leader' && hasMembers(after, members)
      : isSame(before.configuration, after);
    this.#expectAnswer(
      isTrue && typeof answer === 'boolean',
      () =>
        `${node}, a ${before.role} with ${formatConfiguration(before.configuration)}, was asked for ${formatConfiguration(members)}; it returned ${answer}, and has ${formatConfiguration(after)}`,
    );
    return answer === true;
  }

  /** Calls `transferLeadership`, which only a leader may accept, and only for another voter. */
  requestTransfer(node: NodeId, to: NodeId): boolean {
    const before = this.#stateIfRunning(node);
    if (before === undefined) return false;
    const answer = this.#cluster.invoke(node, 'transferLeadership', to);
    if (!this.#cluster.isUp(node)) return false;
    const { role, configuration } = before;
    this.#expectAnswer(
      typeof answer === 'boolean',
      () =>
        `${node}, a ${role}, was asked to hand over to ${to}; it returned ${answer}, not true or false`,
    );
    this.#expectAnswer(
      !answer || (role === 'leader' && to !== node && isVoter(configuration, to)),
      () =>
        `${node}, a ${role} with ${formatConfiguration(configuration)}, has agreed to hand its leadership to ${to}`,
    );
    return answer === true;
  }

  /** Takes a snapshot of what the server has applied, or of an earlier index. Returns its index. */
  snapshot(node: NodeId, upTo = Infinity): LogIndex {
    const index = Math.min(upTo, this.#observed.appliedIndex.get(node) ?? 0);
    if (index > 0) this.#cluster.invoke(node, 'snapshot', index, snapshotDataAt(index));
    const { snapshotIndex } = this.#observed;
    snapshotIndex.set(node, Math.max(index, snapshotIndex.get(node) ?? 0));
    return index;
  }

  /** Makes a call that may append an entry, which cannot be durable before the next fsync. */
  #append<Answer>(node: NodeId, before: RaftState | undefined, call: () => Answer): Answer {
    const { unsyncedIndex, states } = this.#observed;
    if (before === undefined || unsyncedIndex.has(node)) return call();
    unsyncedIndex.set(node, before.lastLogIndex + 1);
    const answer = call();
    if (states.get(node)?.lastLogIndex === before.lastLogIndex) unsyncedIndex.delete(node);
    return answer;
  }

  #stateIfRunning(node: NodeId) {
    return this.#cluster.isPaused(node) ? undefined : this.#cluster.inspect(node);
  }

  #expectAnswer(holds: boolean, describe: () => string): void {
    if (holds) return;
    this.#cluster.fail({
      kind: 'contract',
      ruleId: 'wrong-answer',
      rule: 'changeMembers and transferLeadership return true exactly when a leader has begun what is allowed (contract, RaftNode)',
      evidence: describe(),
      lookAt: 'what is checked before the answer, and what is changed although it is false?',
    });
  }

  // ── Steps that wait, and fail if nothing comes of it ──────────────────────────────────────────

  awaitLeader(among = this.#cluster.nodes): NodeId {
    const find = () => this.#leaderAmong(among);
    this.#cluster.runUntil(() => find() !== undefined, PROGRESS_MS);
    return (
      find() ??
      this.#cluster.fail({
        kind: 'liveness',
        ruleId: 'no-leader',
        rule: 'A connected quorum elects a leader (handout, The contract)',
        evidence: this.#describeWait(among, 'none leads'),
        lookAt: 'whose log can win, does that server campaign, and who refuses it for what reason?',
      })
    );
  }

  /** Commits a new command, and waits until the members in `among` have applied it. Returns the leader. */
  commit(among = this.#cluster.nodes): NodeId {
    const { entries, appliedIndex } = this.#observed;
    const commands = new Set<string | null>();
    let index = entries.appliedIndex;
    const isCommitted = () => {
      while (index < entries.appliedIndex)
        if (commands.has(entries.appliedAt(++index)?.command ?? null)) return true;
      return false;
    };
    const hasCommitted = this.#retry(among, (leader) => {
      commands.add(this.propose(leader));
      return this.#cluster.runUntil(isCommitted, COMMAND_MS);
    });
    if (!hasCommitted)
      this.#cluster.fail({
        kind: 'liveness',
        ruleId: 'no-commit',
        rule: 'A connected quorum commits commands (handout, The contract)',
        evidence: this.#describeWait(among, 'no new command is applied'),
        lookAt: 'does the leader take the command, and whose copies is it waiting for?',
      });
    const behind = () =>
      membersOf(this.committed).filter(
        (node) =>
          among.includes(node) && this.#cluster.isUp(node) && (appliedIndex.get(node) ?? 0) < index,
      );
    if (!this.#cluster.runUntil(() => behind().length === 0, PROGRESS_MS))
      this.#cluster.fail({
        kind: 'liveness',
        ruleId: 'member-behind',
        rule: 'Every connected member applies what is committed, a learner too (handout, The contract)',
        evidence: this.#describeWait(
          among,
          `index ${index} is not applied by ${sortNodes(behind())}`,
        ),
        lookAt: 'to whom does the leader send, and from whom does this server take entries?',
      });
    return this.awaitLeader(among);
  }

  /** Commits at least `count` entries, so that a server that misses them falls far behind. */
  commitMany(count: number, among = this.#cluster.nodes): NodeId {
    const end = this.#observed.entries.appliedIndex + count;
    while (this.#observed.entries.appliedIndex < end) {
      const leader = this.awaitLeader(among);
      for (let i = 0; i < count; i++) this.propose(leader);
      this.commit(among);
    }
    return this.awaitLeader(among);
  }

  /** Asks until a leader accepts the change, and returns that leader before any more time passes. */
  beginChange(membersFor: (leader: NodeId) => Members, among = this.#cluster.nodes): NodeId {
    let [asked, members]: [NodeId, Members] = ['', this.committed];
    const isAccepted = this.#retry(among, (leader) => {
      [asked, members] = [leader, membersFor(leader)];
      // An earlier request that seemed lost may have come back with a new leader.
      const configuration = this.#cluster.inspect(leader)?.configuration;
      return (
        (configuration && hasMembers(configuration, members)) || this.requestChange(asked, members)
      );
    });
    if (!isAccepted)
      this.#cluster.fail({
        kind: 'liveness',
        ruleId: 'change-refused',
        rule: 'A leader accepts a change that is allowed (handout, The contract)',
        evidence: this.#describeWait(
          among,
          `${asked} still refuses ${formatConfiguration(members)}`,
        ),
        lookAt: 'which condition of changeMembers stays false, and what would make it true?',
      });
    return asked;
  }

  /** Waits, without a command, until a leader's configuration is committed and not joint. */
  awaitStable(among = this.#cluster.nodes): NodeId {
    const isStable = () => {
      const state = this.#observed.states.get(this.#leaderAmong(among) ?? '');
      return (
        state !== undefined &&
        !isJoint(this.committed) &&
        isSame(state.configuration, this.committed)
      );
    };
    if (!this.#cluster.runUntil(isStable, PROGRESS_MS)) {
      this.awaitLeader(among);
      this.#cluster.expect(isStable(), {
        ruleId: 'change-unfinished',
        rule: 'A change that has begun ends by itself, under whichever leader (thesis §4.3)',
        evidence: this.#describeWait(
          among,
          `${formatConfiguration(this.committed)} is the last configuration that is applied`,
        ),
        lookAt: 'what makes a leader take the next step, if it has not taken the first one itself?',
      });
    }
    return this.awaitLeader(among);
  }

  /** Changes the members, with new voters as learners first, and commits a command. Returns the leader. */
  change(members: Members, among = this.#cluster.nodes): NodeId {
    this.awaitStable(among);
    const nonMembers = without(members.voters, ...membersOf(this.committed));
    if (nonMembers.length > 0) {
      const { voters, learners } = this.committed;
      this.change({ voters, learners: [...learners, ...nonMembers] }, among);
    }
    this.finishChange(members, among);
    return this.commit(among);
  }

  /** Makes a change whose new voters are learners, without a command. */
  finishChange(members: Members, among = this.#cluster.nodes): void {
    // A change is lost with its leader, which a server that has been cut off may depose.
    for (let tries = 0; tries < 5 && !hasMembers(this.committed, members); tries++) {
      this.beginChange(() => members, among);
      this.awaitStable(among);
    }
    if (hasMembers(this.committed, members)) return;
    this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'change-unfinished',
      rule: 'A change that has begun ends by itself, under whichever leader (thesis §4.3)',
      evidence: `${formatConfiguration(members)} was accepted five times, and each time the cluster went back to ${formatConfiguration(this.committed)}`,
      lookAt: 'why does the leader lose its leadership before this configuration is committed?',
    });
  }

  /** Tries something on the present leader until it succeeds, or the time for progress is over. */
  #retry(among: readonly NodeId[], attempt: (leader: NodeId) => boolean): boolean {
    this.awaitLeader(among);
    const endMs = this.#cluster.nowMs + PROGRESS_MS;
    while (this.#cluster.nowMs < endMs) {
      if (attempt(this.awaitLeader(among))) return true;
      this.#cluster.run(RETRY_MS);
    }
    return false;
  }

  #leaderAmong(among: readonly NodeId[]): NodeId | undefined {
    const claimants = among.filter((node) => this.#observed.states.get(node)?.role === 'leader');
    const termOf = (node: NodeId) => this.#observed.states.get(node)?.term ?? 0;
    return claimants
      .filter((node) => this.#cluster.isUp(node) && !this.#cluster.isPaused(node))
      .sort((a, b) => termOf(b) - termOf(a))[0];
  }

  #describeWait(among: readonly NodeId[], what: string): string {
    const running = sortNodes(among.filter((node) => this.#cluster.isUp(node)));
    return `${running} have been connected for ${formatSeconds(PROGRESS_MS)}, and ${what}`;
  }
}
