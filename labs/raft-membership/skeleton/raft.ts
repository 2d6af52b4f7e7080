/**
 * Put your Raft from the lab `raft` in place of this file, with any files that it imports. Keep the
 * `contract.ts` of this folder. The compiler then shows what is missing.
 */
import {
  type Command,
  initialConfiguration,
  type LogIndex,
  type Members,
  type Proposal,
  type RaftContext,
  type RaftNode,
  type RaftState,
} from './contract.ts';

export default class Raft implements RaftNode {
  readonly #node: RaftContext;

  constructor(node: RaftContext) {
    this.#node = node;
  }

  async start(): Promise<void> {
    // TODO(A): your Raft, changed to use the current configuration in place of `node.peers`.
  }

  propose(command: Command): Proposal {
    void command;
    return { isLeader: false, term: 0, index: 0 };
  }

  inspect(): RaftState {
    return {
      role: 'follower',
      term: 0,
      votedFor: null,
      commitIndex: 0,
      lastApplied: 0,
      lastLogIndex: 0,
      lastLogTerm: 0,
      configuration: initialConfiguration(this.#node),
    };
  }

  snapshot(index: LogIndex, data: string): void {
    // TODO(D): the entries that a snapshot replaces may include configuration entries.
    void index;
    void data;
  }

  changeMembers(members: Members): boolean {
    // TODO(A): add and remove learners.
    // TODO(B): single-server changes: add or remove one voter (§4.1).
    // TODO(C): arbitrary changes of the voters, through joint consensus (§4.3).
    void members;
    return false;
  }

  transferLeadership(to: string): boolean {
    // TODO(E): bring `to` up to date, and send it timeoutNow (§3.10).
    void to;
    return false;
  }
}
