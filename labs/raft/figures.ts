/** The figures of the handout. Each has a short script, because the scenarios are too busy. */
import type { Figure, NodeId } from 'faultlab';
import type { RaftCluster, RaftContract } from './checks/types.ts';

/** From now on only `node` can campaign, and only `group` can talk. Runs until it leads. */
function elect(cluster: RaftCluster, node: NodeId, group = cluster.nodes): void {
  const termOf = (id: NodeId) => cluster.inspect(id)?.term ?? 0;
  cluster.partition(group);
  cluster.endMessageFaults();
  const rivals = cluster.nodes.filter((id) => id !== node);
  cluster.drop({ request: ['requestVote', 'preVote'], from: rivals }, { isTold: false });
  const leads = () =>
    cluster.inspect(node)?.role === 'leader' && group.every((id) => termOf(id) <= termOf(node));
  cluster.runUntil(leads, 10_000);
}

function propose(cluster: RaftCluster, node: NodeId, ...commands: string[]): void {
  for (const command of commands) cluster.invoke(node, 'propose', command);
  cluster.run(140);
}

/** n1 leads, and all nodes have committed its first entry. */
function start(cluster: RaftCluster): void {
  const others = cluster.nodes.slice(1);
  for (const node of others) cluster.clockRate(node, 0.1);
  elect(cluster, 'n1');
  for (const node of others) cluster.clockRate(node, 1);
  cluster.run(200);
  cluster.note('started');
}

const LOG_CAPTION =
  'A box is an entry, with its term. It is filled once the node knows it to be committed.';

export default [
  {
    name: 'election',
    run: {
      scenario: 'A1',
      nodes: 3,
      script(cluster) {
        start(cluster);
        cluster.crash('n1');
        elect(cluster, 'n2');
        cluster.run(50);
      },
    },
    from: 'n1 crashes',
    to: 'n2 -> n3 appendEntries',
    show: ['n2 is'],
    labels: {
      'n2 -> * requestVote t*,': 'vote for me in term $2?',
      'n3 -> n2 requestVote reply': 'yes',
      'n2 -> * appendEntries t2': 'heartbeat',
    },
    notes: {
      'n2 is candidate': 'its timer ran out; it votes for itself',
      'n2 is leader': 'two votes of three are a majority',
    },
  },
  {
    name: 'conflicting-log',
    run: {
      scenario: 'B5',
      nodes: 3,
      script(cluster) {
        start(cluster);
        propose(cluster, 'n1', 'a');
        cluster.isolate('n1');
        propose(cluster, 'n1', 'b', 'c', 'd');
        cluster.note('n1 is alone');
        elect(cluster, 'n2', ['n2', 'n3']);
        propose(cluster, 'n2', 'e');
        cluster.note('n2 leads');
        cluster.heal();
        cluster.run(500);
        cluster.note('repaired');
      },
    },
    states: [
      { at: 'n1 is alone', title: '1. n1 is cut off, and takes three commands that reach nobody' },
      { at: 'n2 leads', title: '2. n2 is elected, and commits other entries at indexes 3 and 4' },
      { at: 'repaired', title: '3. n1 is back. It drops its log from the first conflict on' },
    ],
    caption: LOG_CAPTION,
  },
  {
    name: 'figure-8',
    run: {
      scenario: 'B4',
      nodes: 5,
      script(cluster) {
        start(cluster);
        cluster.partition(['n1', 'n2']);
        propose(cluster, 'n1', 'x');
        cluster.note('(a)');
        cluster.crash('n1');
        elect(cluster, 'n5', ['n3', 'n4', 'n5']);
        cluster.isolate('n5');
        cluster.run(20);
        cluster.note('(b)');
        cluster.crash('n5');
        cluster.restart('n1');
        elect(cluster, 'n1', ['n1', 'n2', 'n3']);
        cluster.partition(['n1', 'n3']);
        cluster.run(100);
        cluster.note('(c)');
        cluster.crash('n1');
        cluster.restart('n5');
        elect(cluster, 'n5', ['n2', 'n4', 'n5']);
        cluster.heal();
        cluster.run(300);
        cluster.note('(d)');
      },
    },
    states: [
      { at: '(a)', title: '(a) Entry 2 of n1 reaches only n2' },
      { at: '(b)', title: '(b) n5 is elected, and has its own entry 2' },
      { at: '(c)', title: '(c) n1 is back: its entry 2 is on a majority' },
      { at: '(d)', title: '(d) n5 can still win, and overwrites it' },
    ],
    caption: LOG_CAPTION,
  },
  {
    name: 'reply-before-fsync',
    run: {
      scenario: 'C11',
      program: 'entries-acknowledged-before-durable',
      nodes: 3,
      script(cluster) {
        start(cluster);
        cluster.isolate('n3');
        cluster.disk('n2', { writeMs: 0.1, fsyncMs: 60 });
        cluster.setCrashMode('n2', 'lose');
        cluster.invoke('n1', 'propose', 'x');
        cluster.run(30);
        cluster.crash('n2');
        cluster.restart('n2');
        cluster.run(5);
      },
    },
    nodes: ['n1', 'n2'],
    from: 'propose',
    to: 'n2 restarts',
    show: [],
    labels: {
      propose: 'takes a command as entry 2',
      'n1 -> n2 appendEntries * +1': 'store entry 2',
      'n2 fsync begins': 'begins its fsync',
      'n2 -> n1 appendEntries reply #1': 'I have entry 2',
      'n1 apply': 'commits entry 2',
      'n2 crashes': 'loses power',
      'n2 restarts': 'restarts without entry 2',
    },
    notes: {
      'n2 -> n1 appendEntries reply': 'too early: the disk is still at work',
      'n2 restarts': 'a committed entry is now on one disk of three',
    },
  },
  {
    name: 'replace-a-file',
    run: {
      scenario: 'D1',
      nodes: 1,
      script(cluster) {
        start(cluster);
        cluster.disk('n1', { writeMs: 1, fsyncMs: 20 });
        cluster.setCrashMode('n1', 'lose');
        cluster.invoke('n1', 'snapshot', 1, 'state');
        cluster.run(30);
        cluster.crash('n1');
        cluster.restart('n1');
        cluster.run(5);
      },
    },
    from: ['started', 'write journal'],
    show: [],
    labels: {
      write: 'writes the new state to a second file',
      'fsync begins #1': 'fsyncs that file',
      'n1 fsync journal': 'the new contents are durable',
      rename: 'renames it over the old file',
      'fsync begins #2': 'fsyncs the directory',
      crashes: 'loses power',
    },
    to: 'restarts',
    notes: {
      write: 'a crash now can tear only the second file',
      restarts: 'it finds the old file or the new one, but always a whole one',
    },
  },
  {
    name: 'snapshot-indexes',
    panels: [
      {
        title: 'Before the snapshot',
        columns: ['1', '2', '3', '4', '5', '6', '7'],
        rows: [
          { label: 'log', cells: [...'abcdefg'], colour: 1 },
          { label: 'array', cells: [0, 1, 2, 3, 4, 5, 6].map((i) => `[${i}]`), style: 'faint' },
        ],
      },
      {
        title: 'After a snapshot up to index 4',
        columns: ['1', '2', '3', '4', '5', '6', '7'],
        rows: [
          {
            label: 'log',
            cells: [{ text: 'snapshot', span: 4, style: 'solid' }, 'e', 'f', 'g'],
            colour: 1,
          },
          { label: 'array', cells: [null, null, null, null, '[0]', '[1]', '[2]'], style: 'faint' },
        ],
      },
    ],
    caption: 'An entry keeps its index for ever, but its place in your array changes.',
  },
  {
    name: 'partial-partition',
    run: {
      scenario: 'E3',
      program: 'no-pre-vote',
      nodes: 3,
      script(cluster) {
        start(cluster);
        cluster.endMessageFaults();
        cluster.cut('n1', 'n3');
        cluster.cut('n3', 'n1');
        cluster.run(1500);
      },
    },
    from: 'cut n3',
    to: 'n1 is follower',
    show: ['n3 is', 'n1 is'],
    labels: {
      'cut n3': 'the link between n1 and n3 breaks',
      'n1 -> * appendEntries t1 #1': 'heartbeat',
      'n1 -> * appendEntries t1 #2': 'heartbeat',
      'n3 -> n2 requestVote t*,': 'vote for me in term $1?',
      'n2 -> n3 requestVote reply': 'yes',
      'n2 -> n1 appendEntries reply t* refused': 'no: it is term $1 now',
    },
    notes: {
      'n3 is candidate': 'it hears no leader',
      'n2 -> n3 requestVote reply': 'although n2 has just heard from n1',
      'n1 is follower': 'now n1 hears no leader, and it all repeats',
    },
  },
] satisfies Figure<RaftContract>[];
