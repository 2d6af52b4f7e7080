/** Each aimed profile finds its kind of mistake in most seeds, passes the mended program, and shrinks. */
import { expect, test } from 'vitest';
import type { Envelope } from '../lab/envelope.ts';
import type { Scenario } from '../lab/scenario.ts';
import { planOf } from '../runners/simulation/run.ts';
import { shrink } from '../runners/simulation/shrink.ts';
import { emptyLab, nodeSource, openSession, scenarioOf } from '../testing/run.ts';
import type { SwarmProfile } from './plan.ts';
import { swarm } from './swarm.ts';

const SEEDS = 10;

function scenarioWith(profile: SwarmProfile, faults: Envelope['faults']): Scenario {
  return {
    ...scenarioOf({ run: () => {} }),
    ...swarm({
      envelope: { sizes: [3], faults, longestFaultMs: 2000, inputs: {} },
      clauses: [],
      operate: () => undefined,
      targets: (cluster) => cluster.nodes.filter((node) => cluster.invoke(node, 'isLeading')),
      profiles: [profile],
    }),
  };
}

interface Case {
  readonly mistake: string;
  readonly profile: SwarmProfile;
  readonly faults: Envelope['faults'];
  /** Throws `found` when the mistake has done harm. */
  readonly source: (isMended: boolean) => string;
}

const CASES: readonly Case[] = [
  {
    mistake: 'a first write that is taken to be whole',
    profile: 'crashes',
    faults: { crash: {} },
    source: (isMended) => `async start() {
      const text = await this.c.disk.read('id');
      if (text && text !== 'complete' && ${!isMended}) throw new Error('found');
      if (text === 'complete') return;
      await this.c.disk.write('id', 'complete');
      await this.c.disk.fsync('id');
      await this.c.disk.fsyncDirectory();
    }`,
  },
  {
    mistake: 'a message that overtakes its write',
    profile: 'crashes',
    faults: { crash: {} },
    source: (isMended) => `async start() {
      const { disk, peers } = this.c;
      const seen = new Map();
      this.c.serve('count', (count, from) => {
        if (count <= seen.get(from)) throw new Error('found');
        seen.set(from, count);
      });
      const save = async () => {
        await disk.append('counts', 'x');
        await disk.fsync('counts');
        await disk.fsyncDirectory();
      };
      for (let count = ((await disk.read('counts')) ?? '').length + 1; ; count++) {
        await sleep(50);
        const saved = save();
        if (${isMended}) await saved;
        this.c.call(peers[0], 'count', count).catch(() => {});
        await saved;
      }
    }`,
  },
  {
    mistake: 'a reply that is trusted because its timeout is shorter than a round',
    profile: 'lateAnswers',
    faults: { delay: { maxMs: 900 }, pause: {} },
    source: (isMended) => `round = 0;
    async start() {
      this.c.serve('ask', () => true);
      await this.c.disk.write('round', '');
      setInterval(async () => {
        const round = ++this.round;
        await this.c.disk.fsync('round');
        if (round !== this.round) return;
        const yes = await this.c.call(this.c.peers[0], 'ask', 1, { timeoutMs: 50 }).catch(() => false);
        if (yes && round !== this.round && ${!isMended}) throw new Error('found');
      }, 300);
    }`,
  },
  {
    mistake: 'what a leader remembers of a peer from its last reign',
    profile: 'comeback',
    faults: { partition: {}, loss: {}, pause: {} },
    source: (isMended) => `reign = 0; leads = false; heardMs = 0; lastReigns = new Map();
    isLeading() { return this.leads; }
    async start() {
      this.c.serve('beat', (reign) => {
        if (reign < this.reign) return false;
        [this.reign, this.leads, this.heardMs] = [reign, false, Date.now()];
        return true;
      });
      this.heardMs = Date.now();
      const patienceMs = 150 + 100 * Number(this.c.id.slice(1));
      for (;;) {
        await sleep(20);
        if (!this.leads && Date.now() - this.heardMs < patienceMs) continue;
        const reign = this.leads ? this.reign : Date.now();
        if (!this.leads) this.heardMs = Date.now();
        if (!this.leads && ${isMended}) this.lastReigns.clear();
        for (const peer of this.c.peers) this.beat(peer, reign).catch((error) => {
          if (error.message === 'found') throw error;
        });
      }
    }
    async beat(peer, reign) {
      if (!(await this.c.call(peer, 'beat', reign)) || reign < this.reign) return;
      [this.reign, this.leads] = [reign, true];
      this.lastReigns.set(peer, reign);
      const isStale = [...this.lastReigns.values()].some((last) => last < reign);
      if (isStale && Date.now() - reign > 40) throw new Error('found');
    }`,
  },
];

async function failingSeedsOf(source: string, scenario: Scenario): Promise<number[]> {
  const session = await openSession({ files: nodeSource(source) });
  const seeds = [];
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { result } = await session.run(scenario, seed);
    expect(result.undecided).toBeUndefined();
    if (result.finding === undefined) continue;
    expect(result.finding.evidence).toContain('found');
    seeds.push(seed);
  }
  session.close();
  return seeds;
}

test.each(CASES)('$profile finds $mistake', async ({ profile, faults, source }) => {
  const scenario = scenarioWith(profile, faults);
  expect(await failingSeedsOf(source(true), scenario)).toEqual([]);
  const seeds = await failingSeedsOf(source(false), scenario);
  expect(seeds.length).toBeGreaterThanOrEqual(SEEDS / 2);

  const session = await openSession({ files: nodeSource(source(false)) });
  const [seed = 1] = seeds;
  const shrunk = await shrink(session, scenario, seed);
  expect(shrunk?.stepsAfter).toBeLessThanOrEqual(3);
  const plan = JSON.parse(JSON.stringify(shrunk?.plan));
  expect((await session.run(scenario, seed, { plan })).result.traceHash).toBe(shrunk?.traceHash);
  session.close();
});

test.each(['crashes', 'lateAnswers', 'comeback'] as const)(
  '%s gives a storm if the envelope lacks its faults',
  (profile) => {
    const planWith = (each: SwarmProfile) =>
      planOf(emptyLab(), scenarioWith(each, { loss: {} }), 1);
    expect(planWith(profile)).toEqual(planWith('storm'));
  },
);
