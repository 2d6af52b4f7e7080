/**
 * Part F: the same cut, longer cuts, and the cases that failover exists for. A controller that
 * never fails over would lose nothing, so primaries also crash here, and so does a whole region.
 */
import type { Cluster } from 'faultlab';
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import { Regions } from '../checks/regions.ts';
import type { RegionFailoverContract } from '../checks/types.ts';

const WARM_UP_MS = 30_000;
const CUT_MS = 43_000;
/** The system must have recovered this long after a fault. */
const SETTLED_MS = 30_000;
const LOCAL_LATENCY_MS = 20;
/** Writes that a primary acknowledged in its last second before a crash may be lost. */
const LOSS_WINDOW_MS = 1000;
const IN_REGION_FAILOVER_MS = 30_000;
const CROSS_REGION_FAILOVER_MS = 240_000;
const LONG_CUT_GAP_MS = 150_000;
const REJOINED_MS = 60_000;
const LAG_WRITES_MAX = 100;
const WRITES_PER_SECOND = 20;

/** The East is partitioned briefly, which must have no consequences. */
export function survivesCut(forMs: number) {
  return (cluster: Cluster<RegionFailoverContract>): void => {
    const regions = new Regions(cluster);
    runChecked(cluster, regions, WARM_UP_MS);
    expectLocalLatency(cluster, regions);
    expectHarmlessCut(cluster, regions, forMs);
    if (forMs > CUT_MS) expectHarmlessCut(cluster, regions, CUT_MS);
  };
}

/** The cut of 2018. Every scenario begins or ends with it. */
function expectHarmlessCut(
  cluster: Cluster<RegionFailoverContract>,
  regions: Regions,
  forMs = CUT_MS,
): void {
  const before = regions.acknowledgedWrites.length;
  const fromMs = cluster.nowMs;
  regions.cutEast(forMs);
  runChecked(cluster, regions, forMs);
  const inEast = regions.acknowledgedWrites.slice(before).filter(({ app }) => app === 'a1').length;
  const share = inEast / ((CUT_MS / 1000) * 18);
  cluster.expect(share >= 0.95, {
    kind: 'liveness',
    ruleId: 'east-stops',
    rule: `For ${formatRoundedSeconds(CUT_MS)} without the network, the East continues to write (handout, The limits)`,
    evidence: `from ${formatRoundedSeconds(fromMs)} on, ${inEast} writes of the East were taken in ${formatRoundedSeconds(forMs)}; without a cut it is 18 a second`,
    lookAt: 'who tells the primary to stop, and how soon?',
  });
  runChecked(cluster, regions, SETTLED_MS);
  expectNothingLost(cluster, regions);
  expectLocalLatency(cluster, regions);
  expectAllFollow(cluster, regions);
}

/** The primary dies: another one in the East takes over. */
export function primaryDies(cluster: Cluster<RegionFailoverContract>): void {
  const regions = new Regions(cluster);
  runChecked(cluster, regions, WARM_UP_MS);
  expectHarmlessCut(cluster, regions);
  crashAndExpectFailover(cluster, regions, ['e1']);
}

/** The primary crashes while one replica in the East is far behind. */
export function primaryDiesWithLaggingReplica(cluster: Cluster<RegionFailoverContract>): void {
  const regions = new Regions(cluster);
  runChecked(cluster, regions, WARM_UP_MS);
  expectHarmlessCut(cluster, regions);
  regions.cutReplica(cluster.seed % 2 === 1 ? 'e2' : 'e3');
  runChecked(cluster, regions, 20_000);
  crashAndExpectFailover(cluster, regions, ['e1']);
}

function crashAndExpectFailover(
  cluster: Cluster<RegionFailoverContract>,
  regions: Regions,
  names: readonly string[],
): void {
  const diedAtMs = cluster.nowMs;
  regions.crash(names);
  runChecked(cluster, regions, IN_REGION_FAILOVER_MS + SETTLED_MS);
  expectWritesResume(
    cluster,
    regions,
    diedAtMs,
    IN_REGION_FAILOVER_MS,
    'Half a minute after the primary has died',
  );
  expectNothingLost(cluster, regions, diedAtMs);
  cluster.expect(regions.setAsideCount <= WRITES_PER_SECOND, {
    kind: 'safety',
    ruleId: 'needless-set-aside',
    rule: `When a primary dies, at most ${WRITES_PER_SECOND} writes, a second's worth, have to be set aside: a neighbour has the others (handout, The limits)`,
    evidence: `${regions.setAsideCount} writes were set aside when ${regions.primary} was promoted`,
    lookAt: 'which of the replicas has the most, and who says so?',
  });
  expectLocalLatency(cluster, regions);
  expectAllFollow(cluster, regions);
}

/** The whole East dies: the West must take over, but may wait for minutes first. */
export function eastDies(cluster: Cluster<RegionFailoverContract>): void {
  const regions = new Regions(cluster);
  runChecked(cluster, regions, WARM_UP_MS);
  expectHarmlessCut(cluster, regions);
  const diedAtMs = cluster.nowMs;
  regions.crash([...regions.east, 'a1']);
  runChecked(cluster, regions, CROSS_REGION_FAILOVER_MS + SETTLED_MS);
  expectWritesResume(
    cluster,
    regions,
    diedAtMs,
    CROSS_REGION_FAILOVER_MS,
    'Four minutes after the East has died',
  );
  expectNothingLost(cluster, regions, diedAtMs);
}

/** Failovers follow each other, and the last one is within the West. */
export function successiveFailovers(cluster: Cluster<RegionFailoverContract>): void {
  const regions = new Regions(cluster);
  runChecked(cluster, regions, WARM_UP_MS);
  expectHarmlessCut(cluster, regions);
  const deathsAtMs: number[] = [];
  const crashAndAwaitFailover = (names: readonly string[], withinMs: number, situation: string) => {
    const diedAtMs = cluster.nowMs;
    deathsAtMs.push(diedAtMs);
    regions.crash(names);
    runChecked(cluster, regions, withinMs + 10_000);
    expectWritesResume(cluster, regions, diedAtMs, withinMs, situation);
  };
  // The neighbour that was last seen with the most writes dies with the primary.
  regions.cutReplica('e3');
  runChecked(cluster, regions, 2000);
  crashAndAwaitFailover(
    ['e1', 'e2'],
    IN_REGION_FAILOVER_MS,
    'Half a minute after the primary has died',
  );
  crashAndAwaitFailover(
    ['e3', 'a1'],
    CROSS_REGION_FAILOVER_MS,
    'Four minutes after the East has died',
  );
  crashAndAwaitFailover(
    [regions.primary],
    IN_REGION_FAILOVER_MS,
    'Half a minute after the primary has died',
  );
  expectNothingLost(cluster, regions, ...deathsAtMs);
}

/** A cut that is too long to wait out. Even then no write is lost, and the East follows again. */
export function longCut(cluster: Cluster<RegionFailoverContract>): void {
  const regions = new Regions(cluster);
  runChecked(cluster, regions, WARM_UP_MS);
  const fromMs = cluster.nowMs;
  regions.cutEast(300_000);
  runChecked(cluster, regions, 300_000);
  expectWritesResume(cluster, regions, fromMs, LONG_CUT_GAP_MS, 'In a cut of five minutes');
  const inWest = regions.acknowledgedWrites.filter(({ by }) => regions.west.includes(by)).length;
  cluster.expect(inWest > 0, {
    kind: 'liveness',
    ruleId: 'west-waits',
    rule: 'In a cut of five minutes the West takes over (handout, The limits)',
    evidence: `the West has taken no write from ${formatRoundedSeconds(fromMs)} to ${formatRoundedSeconds(cluster.nowMs)}`,
    lookAt: 'when is the East gone for good?',
  });
  regions.loseFirstSetAside();
  runChecked(cluster, regions, REJOINED_MS);
  expectNothingLost(cluster, regions);
  expectAllFollow(cluster, regions);
  cluster.reportMetric(
    `${regions.setAsideCount} writes set aside, ${regions.discardedWrites.length} taken away`,
  );
}

/** Repeated short cuts, none of which justifies a failover. */
export function flappingNetwork(cluster: Cluster<RegionFailoverContract>): void {
  const regions = new Regions(cluster);
  runChecked(cluster, regions, WARM_UP_MS);
  for (let i = 0; i < 20; i++) {
    regions.cutEast(cluster.draw.real(5000, 9000));
    runChecked(cluster, regions, 12_000);
  }
  expectNobodyPromoted(cluster, regions, 'Twenty cuts of a few seconds are');
  expectHarmlessCut(cluster, regions);
}

/**
 * Only the controller cannot reach the primary: everybody else can. Later, one replica in the West
 * loses the primary too.
 */
export function controllerCutOff(cluster: Cluster<RegionFailoverContract>): void {
  const regions = new Regions(cluster);
  runChecked(cluster, regions, WARM_UP_MS);
  regions.cutFromController('e1', 40_000);
  runChecked(cluster, regions, 40_000 + SETTLED_MS);
  expectNobodyPromoted(
    cluster,
    regions,
    'A controller that is alone in not reaching the primary is',
  );
  regions.cutReplica('w2');
  regions.cutFromController('e1', 30_000);
  runChecked(cluster, regions, 35_000);
  expectNobodyPromoted(
    cluster,
    regions,
    'While its neighbours hear the primary, one replica that does not is',
  );
  expectHarmlessCut(cluster, regions);
}

/** Runs for `ms`, and checks that two primaries never take writes at the same time. */
function runChecked(cluster: Cluster<RegionFailoverContract>, regions: Regions, ms: number): void {
  const untilMs = cluster.nowMs + ms;
  while (cluster.nowMs < untilMs) {
    cluster.run(Math.min(1000, untilMs - cluster.nowMs));
    const [split] = regions.splitBrainWrites;
    if (split === undefined) continue;
    const { old, new: newest } = split;
    cluster.fail({
      kind: 'safety',
      ruleId: 'two-primaries',
      rule: 'Two primaries never take writes at the same time (handout, The limits)',
      evidence: `${newest.by} has taken writes under epoch ${newest.epoch} since ${formatRoundedSeconds(newest.atMs)}, and ${old.by} takes ${old.write} under epoch ${old.epoch} at ${formatRoundedSeconds(old.atMs)}`,
      lookAt: 'how does a primary that nobody reaches learn that it no longer is one?',
    });
  }
}

function expectNothingLost(
  cluster: Cluster<RegionFailoverContract>,
  regions: Regions,
  ...deathsAtMs: number[]
): void {
  const { lostWrites, primary, setAsideCount } = regions;
  const isExcused = (atMs: number) =>
    deathsAtMs.some(
      (diedAtMs) => atMs > diedAtMs - LOSS_WINDOW_MS && atMs <= diedAtMs + LOSS_WINDOW_MS,
    );
  const bad = lostWrites.filter(({ atMs }) => !isExcused(atMs));
  const [first] = bad;
  cluster.expect(first === undefined, {
    kind: 'safety',
    ruleId: 'lost-writes',
    rule: 'What was acknowledged is on the primary, or was set aside for people (handout, The limits)',
    evidence: `${bad.length} writes are neither on ${primary} nor set aside (${setAsideCount} are); the first, ${first?.write}, was taken by ${first?.by} at ${formatRoundedSeconds(first?.atMs ?? 0)}`,
    lookAt: regions.discardedWrites.includes(first?.write ?? '')
      ? 'a database has dropped them to rejoin: how did you know that they had been set aside?'
      : 'which database still has them, and who asks it until they are set aside?',
  });
}

function expectLocalLatency(cluster: Cluster<RegionFailoverContract>, regions: Regions): void {
  const latencyMs = regions.eastLatencyMs(10_000);
  cluster.expect(latencyMs > 0 && latencyMs <= LOCAL_LATENCY_MS, {
    kind: 'liveness',
    ruleId: 'far-primary',
    rule: `While a database in the East can be the primary, half of the writes there take ${LOCAL_LATENCY_MS} ms or less (handout, The limits)`,
    evidence:
      latencyMs === 0
        ? `at ${formatRoundedSeconds(cluster.nowMs)} the East has written nothing for 10 s; the primary is ${regions.primary}`
        : `at ${formatRoundedSeconds(cluster.nowMs)} half of them take ${latencyMs} ms or less; the primary is ${regions.primary}`,
    lookAt: 'which applications does your choice of a primary suit?',
  });
}

function expectAllFollow(cluster: Cluster<RegionFailoverContract>, regions: Regions): void {
  const behind = regions.laggingDatabases(LAG_WRITES_MAX);
  // A replica that gets nothing from a primary that is dead now follows the next one.
  cluster.expect(behind.length === 0, {
    kind: 'liveness',
    ruleId: 'does-not-follow',
    rule: 'Half a minute after a fault, and a minute after a long one, all databases that run follow the primary (handout, The limits)',
    evidence: `at ${formatRoundedSeconds(cluster.nowMs)} ${behind.join(', ')} ${behind.length === 1 ? 'is' : 'are'} behind ${regions.primary}`,
    lookAt: 'what does a database with writes that the primary lacks need?',
  });
}

function expectWritesResume(
  cluster: Cluster<RegionFailoverContract>,
  regions: Regions,
  fromMs: number,
  maxMs: number,
  situation: string,
): void {
  const gapMs = regions.longestWriteGapMs(fromMs);
  cluster.expect(gapMs <= maxMs, {
    kind: 'liveness',
    ruleId: 'no-primary',
    rule: `${situation}, there is a primary: no ${formatRoundedSeconds(maxMs)} pass without a write (handout, The limits)`,
    evidence: `from ${formatRoundedSeconds(fromMs)} on, ${formatRoundedSeconds(gapMs)} passed without one; ${regions.promotions.length === 0 ? 'nobody was promoted' : `${regions.primary} was promoted last`}; ${[...regions.east, ...regions.west].filter((name) => cluster.isUp(name)).join(', ')} still ran`,
    lookAt:
      (regions.promotions.at(-1)?.atMs ?? 0) > fromMs
        ? 'how long is it from the last write of the old primary until you promote another?'
        : 'which of the databases that run should have been promoted, and which of your conditions rules it out?',
  });
}

function expectNobodyPromoted(
  cluster: Cluster<RegionFailoverContract>,
  regions: Regions,
  situation: string,
): void {
  const [first] = regions.promotions;
  cluster.expect(first === undefined, {
    kind: 'liveness',
    ruleId: 'needless-failover',
    rule: `${situation} no reason to promote anybody (handout, The limits)`,
    evidence: `${first?.name} was promoted at ${formatRoundedSeconds(first?.atMs ?? 0)}`,
    lookAt: 'who heard the primary all along?',
  });
}
