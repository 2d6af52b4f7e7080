/** The figures of the handout. Quorums are drawn by hand, because no single run shows them all. */
import type { Figure } from 'faultlab';
import type { RaftCluster, RaftContract } from './checks/types.ts';

const SERVERS = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** A row with a column for each server, in which `quorum` is filled and the other `voters` are not. */
function quorumRow(label: string, voters: string, quorum: string, colour: number) {
  const cells = SERVERS.map((server) => {
    if (!voters.includes(server)) return null;
    return quorum.includes(server)
      ? ({ text: 'yes', style: 'solid' } as const)
      : ({ text: '', style: 'outline' } as const);
  });
  return { label, cells, colour };
}

const QUORUM_CAPTION = 'A box is a voter. The filled ones are a majority of their row.';

/** n1 leads, and all founders have committed its first entry. */
function start(cluster: RaftCluster): void {
  const others = cluster.nodes.slice(1);
  for (const node of others) cluster.clockRate(node, 0.1);
  cluster.drop({ request: true, from: others }, { isTold: false });
  cluster.runUntil(() => cluster.inspect('n1')?.role === 'leader', 5000);
  cluster.endMessageFaults();
  for (const node of others) cluster.clockRate(node, 1);
  cluster.run(220);
}

export default [
  {
    name: 'learner',
    run: {
      scenario: 'A2',
      nodes: 4,
      script(cluster) {
        start(cluster);
        cluster.invoke('n1', 'changeMembers', { voters: ['n1', 'n2', 'n3'], learners: ['n4'] });
        cluster.note('accepted');
        cluster.run(200);
        cluster.note('replicated');
      },
    },
    states: [
      { at: 'accepted', title: '1. n1 appends a configuration, and acts on it at once' },
      { at: 'replicated', title: '2. The entry has reached all, and n4 has the whole log' },
    ],
    caption:
      'A box is an entry, with its term; C marks a configuration. {n1,n2,n3}+n4 means three voters and the learner n4.',
  },
  {
    name: 'overlapping-majorities',
    panels: [
      {
        title: 'Add two voters: the majorities can miss each other',
        columns: SERVERS,
        rows: [
          quorumRow('old', 'n1 n2 n3', 'n1 n2', 1),
          quorumRow('new', 'n1 n2 n3 n4 n5', 'n3 n4 n5', 2),
        ],
      },
      {
        title: 'Add one voter: they always share a server',
        columns: SERVERS,
        rows: [
          quorumRow('old', 'n1 n2 n3', 'n1 n2', 1),
          quorumRow('new', 'n1 n2 n3 n4', 'n2 n3 n4', 2),
        ],
      },
    ],
    caption: QUORUM_CAPTION,
  },
  {
    name: 'rival-changes',
    panels: [
      {
        title: 'Two changes of the voters n1 to n4, each by one voter',
        columns: SERVERS,
        rows: [
          quorumRow('n1 adds n5', 'n1 n2 n3 n4 n5', 'n1 n4 n5', 1),
          quorumRow('n2 removes n1', 'n2 n3 n4', 'n2 n3', 2),
        ],
      },
    ],
    caption: QUORUM_CAPTION,
  },
  {
    name: 'joint-consensus',
    panels: [
      {
        title: 'A quorum',
        columns: SERVERS,
        rows: [
          quorumRow('oldVoters', 'n1 n2 n3', 'n1 n3', 1),
          quorumRow('voters', 'n3 n4 n5', 'n3 n5', 2),
        ],
      },
      {
        title: 'No quorum, though it is three of five',
        columns: SERVERS,
        rows: [
          quorumRow('oldVoters', 'n1 n2 n3', 'n1 n2 n3', 1),
          quorumRow('voters', 'n3 n4 n5', 'n3', 2),
        ],
      },
    ],
    caption: 'A box is a voter. A quorum needs a majority in each row.',
  },
  {
    name: 'snapshot-members',
    panels: [
      {
        title: 'A log with two configurations',
        columns: ['1', '2', '3', '4', '5'],
        rows: [{ label: 'log', cells: ['a', 'add n4', 'b', 'c', 'add n5'], colour: 1 }],
      },
      {
        title: 'After a snapshot up to index 3',
        columns: ['1', '2', '3', '4', '5'],
        rows: [
          {
            label: 'log',
            cells: [{ text: 'members with n4', span: 3, style: 'solid' }, 'c', 'add n5'],
            colour: 1,
          },
        ],
      },
    ],
  },
  {
    name: 'transfer',
    run: {
      scenario: 'E1',
      nodes: 4,
      script(cluster) {
        start(cluster);
        cluster.network({ minMs: 3, typicalMs: 3, tailChance: 0 });
        cluster.invoke('n1', 'propose', 'x');
        cluster.invoke('n1', 'transferLeadership', 'n2');
        cluster.run(100);
      },
    },
    nodes: ['n1', 'n2'],
    from: 'propose',
    to: 'n2 is leader',
    show: ['n2 is', 'n1 is'],
    labels: {
      propose: 'takes a command',
      transferLeadership: 'is asked to hand over to n2',
      'n1 -> n2 appendEntries #1': 'store this entry',
      'n2 -> n1 appendEntries reply #1': 'I have it',
      'n1 -> n2 timeoutNow #1': 'timeoutNow',
      'n2 -> n1 requestVote #1': 'vote for me in term 2?',
    },
    notes: {
      transferLeadership: 'from now on it takes no commands',
      'n2 is candidate': 'it waits for no timer, and asks for no pre-vote',
    },
  },
] satisfies Figure<RaftContract>[];
