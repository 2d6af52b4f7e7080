/** A failure of a Raft lab names the rule that was broken, and asks only about what happened. */
import { expect, test } from 'vitest';
import { bundleWithReferences, firstFailureOf } from '../../grader/authoring/first-failure.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { openBundle } from '../../grader/runners/simulation/open.ts';
import { firstFollowerOf, makeLeader } from '../../labs/raft/checks/steps.ts';
import type { RaftCluster } from '../../labs/raft/checks/types.ts';
import { workloadOf } from '../../labs/raft/checks/workload.ts';
import raft from '../../labs/raft/lab.ts';
import raftMembership from '../../labs/raft-membership/lab.ts';
import mutants from '../../solutions/raft/mutants.ts';
import variants from '../../solutions/raft/variants.ts';
import membershipMutants from '../../solutions/raft-membership/mutants.ts';
import { LONG } from './options.ts';

type Edit = Mutant['edit'][number];

const edit = (find: string, replace: string): Edit => ({ file: 'raft.ts', find, replace });

/** The first finding of the reference with these mutants, variants and edits. */
async function findingOf(killedBy: string, ...changes: readonly (string | Edit)[]) {
  const edits = changes.flatMap((change) =>
    typeof change === 'string'
      ? [...mutants, ...variants].find(({ name }) => name === change)!.edit
      : change,
  );
  const program = { name: 'the program', bug: '', killedBy, edit: edits };
  return (await firstFailureOf(raft, program, { keepTrace: true })).result.finding;
}

/** One pre-vote for term 2 reaches n1 before its requests of term 1 leave, and one after. */
function splitPreVotesBySlowDisk(cluster: RaftCluster): void {
  const { n1, n2, n3, n4, n5 } = cluster.ids;
  cluster.run(50);
  cluster.drop({ request: true, from: [n2, n3, n4, n5] });
  cluster.drop({ request: true, to: [n4, n5] });
  cluster.disk(n1, { fsyncMs: 400 });
  cluster.runUntil(() => cluster.inspect(n1)?.term === 1, 1000);
  const heldVotes = cluster.hold({ reply: 'preVote', from: n3 });
  const lostRequests = cluster.drop({ request: 'requestVote' });
  cluster.runUntil(() => lostRequests.count > 0, 1000);
  cluster.drop({ request: 'preVote' });
  cluster.sometimes('a pre-vote was held back', heldVotes.count > 0);
  heldVotes.end();
  let hasAskedInTerm2 = false;
  cluster.onSend((m) => {
    hasAskedInTerm2 ||= m.method === 'requestVote' && m.args.term === 2;
  });
  cluster.sometimes(
    'n1 campaigned in term 2',
    cluster.runUntil(() => hasAskedInTerm2, 1000),
  );
}

test('pre-votes that arrive while a slow disk holds back the last campaign count', async () => {
  const session = await openBundle(raft, await bundleWithReferences(raft));
  const scenario = { id: 'E99', title: '', points: 0, nodes: 5, run: splitPreVotesBySlowDisk };
  const { result } = await session.run(scenario, 1);
  session.close();
  expect(result).toMatchObject({ verdict: 'passed' });
});

test.for(['reference', 'one-call-no-pre-vote', 'sticky-voters'])(
  'a script can replace a leader whose vote it needs: %s',
  LONG,
  async (name) => {
    const edits = variants.find((variant) => variant.name === name)?.edit;
    const session = await openBundle(raft, await bundleWithReferences(raft, edits));
    const run = (cluster: RaftCluster) => {
      const { leader } = workloadOf(cluster).commit();
      const follower = firstFollowerOf(cluster, leader);
      makeLeader(cluster, follower, [leader, follower]);
    };
    const { result } = await session.run({ id: 'B99', title: '', points: 0, nodes: 3, run }, 1);
    session.close();
    expect(result).toMatchObject({ verdict: 'passed' });
  },
);

test.for([
  ['votes-counted-only-on-replies', 'B16', 'no-leader', 'count itself as the majority for a vote'],
  ['votes-counted-only-on-replies', 'C24', 'no-leader', 'count itself as the majority for a vote'],
  ['commits-only-on-replies', 'C24', 'no-commit', 'count itself as the majority for an entry'],
  ['reads-wait-for-replies', 'E10', 'read-not-answered', 'as the majority for a read'],
  ['vote-saved-with-a-new-term-only', 'C5', 'durable-before-reply', 'this reply promise'],
  ['answers-before-recovery', 'C5', 'one-vote-per-term', 'before the disk had been read'],
  ['goes-on-in-a-new-file', 'C7', 'not-silent', 'do with the error'],
  ['failed-fsync-ignored', 'C7', 'durable-before-reply', 'is its fsync done'],
  ['conflicting-rest-read-at-boot', 'D5', 'conflicting-rest-kept', 'beside an old log'],
  ['reply-credited-with-newer-snapshot', 'D12', 'not-applied-everywhere', 'reply to a snapshot'],
  ['lost-snapshot-blocks-follower', 'D12', 'not-applied-everywhere', 'a snapshot sent again'],
  ['log-not-compacted-after-install', 'D15', 'log-too-large', 'cut from the files'],
  ['snapshot-term-lost', 'D3', 'snapshot-content', 'stay together'],
] as const)('%s in %s breaks %s, and is asked about "%s"', LONG, async (row) => {
  const [mutant, scenario, ruleId, question] = row;
  expect(await findingOf(scenario, mutant)).toMatchObject({
    ruleId,
    lookAt: expect.stringContaining(question),
  });
});

test.for(['timeouts-500-1000', 'figure-2-only', 'mutex'])(
  'C5 finds a vote that is not saved, whatever the timing: %s',
  LONG,
  async (variant) => {
    const { ruleId } = await findingOf('C5', 'vote-saved-with-a-new-term-only', variant);
    expect(ruleId).toBe('durable-before-reply');
  },
);

test('a node that is alone is not called silent', async () => {
  const { evidence } = await findingOf('C24', 'votes-counted-only-on-replies');
  expect(evidence).not.toContain('silent');
});

test('a node that leads an old term is not said to be unelected', async () => {
  const { ruleId, evidence } = await findingOf(
    'B4',
    'figure-2-only',
    'higher-term-in-reply-ignored',
  );
  expect(ruleId).toBe('not-followed');
  expect(evidence).not.toMatch(/is not elected|no leader/);
});

test('a leader that is deposed though a majority answers it is noticed at once', async () => {
  const { ruleId, evidence } = await findingOf('E11', 'leader-grants-pre-votes');
  expect(ruleId).toBe('disturbed');
  expect(evidence).toContain('had answered all its requests');
});

test('leaders that do not last break the rule about commits, not that about elections', async () => {
  const resignsAtOnce = edit('const QUORUM_TIMEOUT_MS = 500;', 'const QUORUM_TIMEOUT_MS = 0;');
  const neverCommits = edit('this.#advanceCommit(index);\n    this.#answerReads();', '');
  const { ruleId, evidence } = await findingOf('B1', resignsAtOnce, neverCommits);
  expect(ruleId).toBe('no-commit');
  expect(evidence).toMatch(/from 0.000 s to 6.00\d s .* changed hands \d+ times/);
});

test('a leader that applies from the wrong place is not accused of a missing majority', async () => {
  const wrongPlace = edit(
    '{ index: this.#lastApplied, ...entry }',
    '{ index: this.#lastApplied, ...this.#log.entry(this.#lastApplied + 9)! }',
  );
  expect(await findingOf('B1', wrongPlace)).toMatchObject({ ruleId: 'wrong-entry-applied' });
});

test('of two refusals, the one that the logs do not justify is asked about', LONG, async () => {
  const needsBoth = edit(
    ': args.lastLogTerm > this.#log.lastTerm;',
    ': args.lastLogTerm > this.#log.lastTerm && args.lastLogIndex >= this.#log.lastIndex;',
  );
  const { lookAt, steps } = await findingOf('B7', 'figure-2-only', needsBoth);
  expect(lookAt).toContain('its log is no more up to date');
  expect(JSON.stringify(steps)).toMatch(/"> [^"]*replies \(t\d+ no\)/);
});

test('a candidate that asks one peer after the other is asked about that', LONG, async () => {
  const oneByOne = [
    edit(
      'return new Promise((resolve) => {\n      let votes',
      'return new Promise(async (resolve) => {\n      let votes',
    ),
    edit(
      'this.#node.call(peer, method, args, { timeoutMs: RPC_TIMEOUT_MS })',
      'await this.#node.call(peer, method, args)',
    ),
  ];
  const { lookAt } = await findingOf('A3', 'figure-2-only', ...oneByOne);
  expect(lookAt).toContain('ask all peers at once');
});

test('a flood of snapshots shows only requests that were counted', async () => {
  const { evidence, steps } = await findingOf('D2', 'snapshot-sent-all-the-time');
  const sinceSeconds = Number(/since ([\d.]+) s/.exec(evidence)?.[1]);
  const shownSeconds = steps?.entries.map(({ atMs }) => atMs / 1000) ?? [];
  expect(shownSeconds.length).toBeGreaterThan(1);
  for (const seconds of shownSeconds) expect(seconds).toBeGreaterThanOrEqual(sinceSeconds);
});

test('the receiver of a right snapshot is asked what it has kept of it', LONG, async () => {
  const mutant = membershipMutants.find(({ name }) => name === 'receiver-keeps-its-configuration')!;
  const { result } = await firstFailureOf(raftMembership, mutant, { keepTrace: true });
  expect(result.finding.lookAt).toContain('does its receiver keep');
});
