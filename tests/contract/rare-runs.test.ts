/**
 * Runs that a correct program must pass, and that are too rare for the seeds of the deep suites.
 */
import { expect, test } from 'vitest';
import { findScenario, type SimulatedLab } from '../../grader/lab/lab.ts';
import type { Variant } from '../../grader/lab/mutant.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { openSession } from '../../grader/runners/simulation/open.ts';
import kvRaft from '../../labs/kv-raft/lab.ts';
import membership from '../../labs/membership/lab.ts';
import raft from '../../labs/raft/lab.ts';
import raftMembership from '../../labs/raft-membership/lab.ts';
import shardedKv from '../../labs/sharded-kv/lab.ts';
import cloudflare2020 from '../../outages/cloudflare-2020/lab.ts';
import cloudflare2020Variants from '../../solutions/cloudflare-2020/variants.ts';
import kvRaftVariants from '../../solutions/kv-raft/variants.ts';
import membershipVariants from '../../solutions/membership/variants.ts';
import raftVariants from '../../solutions/raft/variants.ts';
import raftMembershipVariants from '../../solutions/raft-membership/variants.ts';
import shardedKvVariants from '../../solutions/sharded-kv/variants.ts';

async function runVariant(
  lab: SimulatedLab,
  variants: readonly Variant[],
  { variant, scenario, seed }: { variant: string; scenario: string; seed: number },
) {
  const { edit } = variants.find(({ name }) => name === variant)!;
  const session = await openSession(lab, solutionFolder(lab.slug), { edits: edit });
  const run = await session.run(findScenario(lab, scenario)!, seed, { keepTrace: true });
  session.close();
  return run;
}

test('kv-raft: D3 passes when a follower is elected while it is stalled', async () => {
  const run = { variant: 'on-state-in-one-file', scenario: 'D3', seed: 17 };
  const { result, trace } = await runVariant(kvRaft, kvRaftVariants, run);
  const firstCrash = trace.findIndex(({ kind }) => kind === 'crash');
  const elections = trace.slice(0, firstCrash).filter(({ details }) => details.role === 'leader');
  expect(result.verdict).toBe('passed');
  expect(new Set(elections.map(({ node }) => node)).size).toBeGreaterThan(1);
});

test('raft: D6 passes when the faults leave no snapshot', async () => {
  const run = { variant: 'timeouts-500-1000', scenario: 'D6', seed: 73_100_005 };
  const { result, trace } = await runVariant(raft, raftVariants, run);
  const recovery = trace.findIndex(({ details }) => details.words?.startsWith('from here on only'));
  const firstSnapshot = trace.findIndex(({ details }) => details.called?.method === 'snapshot');
  expect(result.verdict).toBe('passed');
  expect(recovery).toBeGreaterThan(0);
  expect(firstSnapshot).toBeGreaterThan(recovery);
});

test('sharded-kv: F10 passes when slow links split one election after another', async () => {
  const run = { variant: 'on-timeouts-300-600-beats-100', scenario: 'F10', seed: 177_000_520 };
  const { result, trace } = await runVariant(shardedKv, shardedKvVariants, run);
  expect(result.verdict).toBe('passed');
  expect(trace.map(({ details }) => details.words)).toContain(
    'the links within p are fast until it has a leader',
  );
});

test('sharded-kv: E3 passes when a random read is refused as too old', async () => {
  const run = { variant: 'commit-wait', scenario: 'E3', seed: 2_023_000 };
  const { result, trace } = await runVariant(shardedKv, shardedKvVariants, run);
  expect(result.verdict).toBe('passed');
  expect(JSON.stringify(trace)).toContain('the versions of that time are gone');
});

test('raft: E9 passes when a node is elected while replies are still late', async () => {
  const run = { variant: 'one-call-no-pre-vote', scenario: 'E9', seed: 2_044_009 };
  const { result, trace } = await runVariant(raft, raftVariants, run);
  const firstLeader = trace.find(({ details }) => details.role === 'leader');
  expect(result.verdict).toBe('passed');
  const lateRepliesEndMs = 965;
  expect(firstLeader?.atMs).toBeLessThan(lateRepliesEndMs);
});

test('cloudflare-2020: F5 passes when two returning members depose one leader each', async () => {
  const run = { variant: 'leader-stickiness', scenario: 'F5', seed: 2_004_013 };
  const { result, trace } = await runVariant(cloudflare2020, cloudflare2020Variants, run);
  const firstCrash = trace.findIndex(({ kind }) => kind === 'crash');
  const elections = trace.slice(0, firstCrash).filter(({ details }) => details.role === 'leader');
  expect(result.verdict).toBe('passed');
  expect(elections).toHaveLength(3);
});

test('cloudflare-2020: F15 passes when a rival times out just as the hub is elected', async () => {
  const run = { variant: 'leader-stickiness', scenario: 'F15', seed: 3_004_004 };
  const { result, trace } = await runVariant(cloudflare2020, cloudflare2020Variants, run);
  const hubTerms = trace
    .filter(({ node, details }) => node === 'n1' && details.role === 'leader')
    .map(({ details }) => details.term);
  expect(result.verdict).toBe('passed');
  expect(hubTerms).toEqual([211, 214]);
});

test.each([37_964_791, 37_965_171])(
  'membership: H2 passes with seed %i, where the only peer that answers is leaving',
  async (seed) => {
    const run = { variant: 'table-exchange', scenario: 'H2', seed };
    const { result } = await runVariant(membership, membershipVariants, run);
    expect(result.verdict).toBe('passed');
  },
);

test.each([
  ['H2', 'the last peers of a booting member leave', 'strict', 8_801_866],
  ['H2', 'only a paused member hears that two others are back', 'strict', 8_806_063],
  ['H4', 'two of the first six heartbeats are duplicates', 'heartbeat-counters', 8_800_492],
  ['H1', 'a suspicion follows a refutation at once', 'table-exchange', 13_015],
  ['H1', "a suspect's turn to be probed comes late", 'table-exchange', 9_900_600],
  ['C9', 'the gossip about a leave is spent on crashed members', 'slow-periods', 95],
])('membership: %s passes when %s', async (scenario, _when, variant, seed) => {
  const { result } = await runVariant(membership, membershipVariants, { variant, scenario, seed });
  expect(result.verdict).toBe('passed');
});

test.each([
  { variant: 'announces-commits', scenario: 'D3', seed: 25 },
  { variant: 'strict', scenario: 'H2', seed: 5_501_157 },
])(
  'raft-membership: $scenario passes when a leader crashes as it announces a commit',
  async (run) => {
    const { result } = await runVariant(raftMembership, raftMembershipVariants, run);
    expect(result.verdict).toBe('passed');
  },
);
