/**
 * Runs that a correct program must pass, and that are too rare for the seeds of the deep checks.
 *
 * @module-tag long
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
import awsDynamodb2015 from '../../outages/aws-dynamodb-2015/lab.ts';
import cloudflare2020 from '../../outages/cloudflare-2020/lab.ts';
import facebook2010 from '../../outages/facebook-2010/lab.ts';
import awsDynamodb2015Variants from '../../solutions/aws-dynamodb-2015/variants.ts';
import cloudflare2020Variants from '../../solutions/cloudflare-2020/variants.ts';
import facebook2010Variants from '../../solutions/facebook-2010/variants.ts';
import kvRaftVariants from '../../solutions/kv-raft/variants.ts';
import {
  LIMIT_SUSPICION_GOSSIP,
  OMIT_SUCCESSOR_PROBES,
} from '../../solutions/membership/mutants.ts';
import membershipVariants from '../../solutions/membership/variants.ts';
import raftVariants from '../../solutions/raft/variants.ts';
import raftMembershipVariants from '../../solutions/raft-membership/variants.ts';
import shardedKvVariants from '../../solutions/sharded-kv/variants.ts';

interface RareRun {
  readonly variant: string;
  readonly scenario: string;
  readonly seed: number;
  /** Edits on top of the variant's, such as another order of probes in which the seed hits. */
  readonly edits?: Variant['edit'];
}

async function runVariant(
  lab: SimulatedLab,
  variants: readonly Variant[],
  { variant, scenario, seed, edits = [] }: RareRun,
) {
  const { edit } = variants.find(({ name }) => name === variant)!;
  const session = await openSession(lab, solutionFolder(lab.slug), { edits: [...edit, ...edits] });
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

test('sharded-kv: F10 passes when slow links split one election after another', async () => {
  const run = { variant: 'on-timeouts-300-600-beats-100', scenario: 'F10', seed: 177_000_520 };
  const { result, trace } = await runVariant(shardedKv, shardedKvVariants, run);
  expect(result.verdict).toBe('passed');
  const faults = trace.filter(({ kind }) => kind === 'fault' || kind === 'restart');
  const lastBeforeRestart = faults[faults.findIndex(({ kind }) => kind === 'restart') - 1];
  expect(lastBeforeRestart?.text).toMatch(/to \{p1,p2,p3\} are no longer delayed/);
});

test('sharded-kv: E3 passes when a random read is refused as too old', async () => {
  const run = { variant: 'commit-wait', scenario: 'E3', seed: 2_023_000 };
  const { result, trace } = await runVariant(shardedKv, shardedKvVariants, run);
  expect(result.verdict).toBe('passed');
  expect(JSON.stringify(trace)).toContain('the versions of that time are gone');
});

test('sharded-kv: H4 passes when a query in the background outlasts the get that began it', async () => {
  const run = { variant: 'independent', scenario: 'H4', seed: 205_363_106 };
  const { result, trace } = await runVariant(shardedKv, shardedKvVariants, run);
  expect(result.verdict).toBe('passed');
  const wait = trace.findIndex(({ text }) => text.includes('in the background may now end'));
  const sends = trace.slice(wait).filter(({ kind, node }) => kind === 'send' && node === 'c5');
  expect(sends[0]?.text).toContain('control');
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

test('membership: H2 passes when a paused member brings back news of an earlier boot', async () => {
  const run = { variant: 'strict', scenario: 'H2', seed: 3112 };
  const { result, trace } = await runVariant(membership, membershipVariants, run);
  const viewsOfLeaver = trace
    .filter(({ node }) => node === 'n4')
    .map(({ details }) => JSON.stringify(details.emitted?.value));
  expect(result.verdict).toBe('passed');
  expect(viewsOfLeaver.join()).toMatch(/"of":"n1","state":"left".*"of":"n1","state":"dead"/);
});

test('membership: H2 passes when the last peers of a booting member leave', async () => {
  const run = {
    variant: 'strict',
    scenario: 'H2',
    seed: 8_801_866,
    edits: [OMIT_SUCCESSOR_PROBES],
  };
  const { result } = await runVariant(membership, membershipVariants, run);
  // Nothing in the trace shows the exemption, so the hash tells that this is still that run.
  expect(result).toMatchObject({ verdict: 'passed', traceHash: 'a6407b9e9c19c6c1' });
});

/** Each of these runs must also fail with its bug planted, or the seed no longer shows anything. */
const RARE_BUGS = [
  {
    when: "nobody's turn to probe a crashed member comes for 4 s",
    lab: membership,
    variants: membershipVariants,
    run: { variant: 'waits-long-always', scenario: 'B8', seed: 186_035_702 },
    bug: OMIT_SUCCESSOR_PROBES,
  },
  {
    when: 'only a paused member hears that two others are back',
    lab: membership,
    variants: membershipVariants,
    run: { variant: 'strict', scenario: 'H2', seed: 8_806_063, edits: [OMIT_SUCCESSOR_PROBES] },
    bug: {
      file: 'member.ts',
      find: '({ of }) => gone.includes(of)',
      replace: '({ of, state }) => GONE.includes(state) && gone.includes(of)',
    },
  },
  {
    when: 'the gossip about a leave is spent on crashed members',
    lab: membership,
    variants: membershipVariants,
    run: { variant: 'slow-periods', scenario: 'C9', seed: 95, edits: [OMIT_SUCCESSOR_PROBES] },
    bug: LIMIT_SUSPICION_GOSSIP,
  },
  {
    when: 'a member knows only of members that have left',
    lab: membership,
    variants: membershipVariants,
    run: { variant: 'table-exchange', scenario: 'H2', seed: 2743 },
    bug: {
      file: 'alternatives/table-exchange/solution.ts',
      find: 'rank !== LEFT || this.#node.peers.includes(other)',
      replace: 'rank !== LEFT',
    },
  },
  {
    when: 'two of the first six heartbeats are duplicates',
    lab: membership,
    variants: membershipVariants,
    run: { variant: 'heartbeat-counters', scenario: 'H4', seed: 8_800_492 },
    bug: {
      file: 'alternatives/heartbeat-counters/solution.ts',
      find: 'SAMPLES_MIN = 9',
      replace: 'SAMPLES_MIN = 5',
    },
  },
  {
    when: 'the cache is damaged while the answer to a regular query is on its way',
    lab: facebook2010,
    variants: facebook2010Variants,
    run: { variant: 'asks-regularly', scenario: 'H1', seed: 41_000_004 },
    bug: { file: 'config.ts', find: ' || value.version === cachedVersion', replace: '' },
  },
  {
    when: 'eight servers happen to ask within 200 ms',
    lab: awsDynamodb2015,
    variants: awsDynamodb2015Variants,
    run: { variant: 'newest-first', scenario: 'H1', seed: 42_000_696 },
    bug: { file: 'renew.ts', find: 'if (limitMs > BACKOFF_MIN_MS) ', replace: '' },
  },
];

for (const { when, lab, variants, run, bug } of RARE_BUGS)
  test(`${lab.slug}: ${run.scenario} passes when ${when}`, async () => {
    const buggyRun = { ...run, edits: [...(run.edits ?? []), bug] };
    expect((await runVariant(lab, variants, run)).result.verdict).toBe('passed');
    expect((await runVariant(lab, variants, buggyRun)).result.verdict).toBe('failed');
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
