/** The goals of `lab steer` for the labs that run Raft. */
import type { Cluster, ClusterGoal, GoalAttempt, NodeGoal, WireMessage } from 'faultlab';

/** The fields of `inspect()` that the goals read. */
interface RaftState {
  readonly role?: string;
  readonly term?: number;
  readonly lastLogIndex?: number;
}

/** The fields of AppendEntries and of its reply that the goals read. */
interface AppendFields {
  readonly term?: number;
  readonly prevLogIndex?: number;
  readonly entries?: readonly unknown[];
  readonly success?: boolean;
}

const stateOf = (cluster: Cluster, node: string): RaftState => Object(cluster.inspect(node));
const appendFieldsOf = (body: unknown): AppendFields => Object(body);
const entryCountOf = ({ args }: WireMessage) => appendFieldsOf(args).entries?.length ?? 0;

/** Whether the node leads, and each peer has confirmed its log at least up to `index`. */
function isReplicatedUpTo(cluster: Cluster, attempt: GoalAttempt, index: number): boolean {
  const { role, term } = stateOf(cluster, attempt.node);
  const acks = attempt.deliveredMessages.filter((message) => {
    const { term: requestTerm, prevLogIndex = 0 } = appendFieldsOf(message.args);
    const isAccepted = message.method === 'appendEntries' && appendFieldsOf(message.body).success;
    return isAccepted && requestTerm === term && prevLogIndex + entryCountOf(message) >= index;
  });
  const hasAcked = (peer: string) => acks.some(({ from }) => from === peer);
  return role === 'leader' && attempt.peers.every(hasAcked);
}

/**
 * The goals `leader`, `elect`, `replicate` and `heartbeat`. `kinds` are the kinds of nodes that run
 * Raft, and `logParts` the parts that have a log.
 */
export function raftGoals(kinds: readonly string[], logParts?: readonly string[]) {
  const leader: ClusterGoal = {
    text: 'there is a leader',
    isReached: (cluster) => cluster.nodes.some((node) => stateOf(cluster, node).role === 'leader'),
  };
  const nodeGoals: Record<string, NodeGoal> = {
    elect: {
      text: 'is elected by',
      nodeKinds: kinds,
      // A leader that has been deposed does not know it, but a peer with a later term does.
      isReached(cluster, { node, peers }) {
        const { role, term } = stateOf(cluster, node);
        return role === 'leader' && peers.every((peer) => stateOf(cluster, peer).term === term);
      },
    },
    replicate: {
      text: 'replicates its log to',
      nodeKinds: kinds,
      parts: logParts,
      isReached: (cluster, attempt) =>
        isReplicatedUpTo(cluster, attempt, stateOf(cluster, attempt.node).lastLogIndex ?? 0),
    },
    heartbeat: {
      text: 'exchanges only a heartbeat with',
      nodeKinds: kinds,
      shouldDelay: (message) => entryCountOf(message) > 0,
      isReached: (cluster, attempt) => isReplicatedUpTo(cluster, attempt, 0),
    },
  };
  return { leader, ...nodeGoals };
}
