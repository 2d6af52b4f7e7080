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
const IN_REGION_MS = 30_000;
const ACROSS_REGIONS_MS = 240_000;
const LONG_CUT_GAP_MS = 150_000;
const REJOINED_MS = 60_000;
const BEHIND_WRITES = 100;
const WRITES_PER_SECOND = 20;

/** A short cut of the East, which must have no consequences. */
export function survivesCut(forMs: number) {
  return (cluster: Cluster<RegionFailoverContract>): void => {
    const regions = new Regions(cluster);
    runChecked(cluster, regions, WARM_UP_MS);
    expectLocalLatency(cluster, regions);
    harmlessCut(cluster, regions, forMs);
    if (forMs > CUT_MS) harmlessCut(cluster, regions, CUT_MS);
  };
}

/** The cut of 2018. Every scenario begins or ends with it. */
function harmlessCut(
  cluster: Cluster<RegionFailoverContract>,
  regions: Regions,
  forMs = CUT_MS,
): void {
  const before = regions.written.length;
  const fromMs = cluster.nowMs;
  regions.cutEast(forMs);
  runChecked(cluster, regions, forMs);
  const inEast = regions.written.slice(before).filter(({ app }) => app === 'a1').length;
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
  harmlessCut(cluster, regions);
  crashAndExpectFailover(cluster, regions, ['e1']);
}

/** The same when one of the others is far behind. */
export function primaryDiesLateReplica(cluster: Cluster<RegionFailoverContract>): void {
  const regions = new Regions(cluster);
  runChecked(cluster, regions, WARM_UP_MS);
  harmlessCut(cluster, regions);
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
  runChecked(cluster, regions, IN_REGION_MS + SETTLED_MS);
  expectWritesResume(
    cluster,
    regions,
    diedAtMs,
    IN_REGION_MS,
    'Half a minute after the primary has died',
  );
  expectNothingLost(cluster, regions, diedAtMs);
  cluster.expect(regions.setAside <= WRITES_PER_SECOND, {
    kind: 'safety',
    ruleId: 'needless-set-aside',
    rule: `When a primary dies, at most ${WRITES_PER_SECOND} writes, a second's worth, have to be set aside: a neighbour has the others (handout, The limits)`,
    evidence: `${regions.setAside} writes were set aside when ${regions.primary} was promoted`,
    lookAt: 'which of the replicas has the most, and who says so?',
  });
  expectLocalLatency(cluster, regions);
  expectAllFollow(cluster, regions);
}

/** The whole East dies: the West takes over, and not at once. */
export function eastDies(cluster: Cluster<RegionFailoverContract>): void {
  const regions = new Regions(cluster);
  runChecked(cluster, regions, WARM_UP_MS);
  harmlessCut(cluster, regions);
  const diedAtMs = cluster.nowMs;
  regions.crash([...regions.east, 'a1']);
  runChecked(cluster, regions, ACROSS_REGIONS_MS + SETTLED_MS);
  expectWritesResume(
    cluster,
    regions,
    diedAtMs,
    ACROSS_REGIONS_MS,
    'Four minutes after the East has died',
  );
  expectNothingLost(cluster, regions, diedAtMs);
}

/** Failovers follow each other, and the last one is within the West. */
export function oneAfterAnother(cluster: Cluster<RegionFailoverContract>): void {
  const regions = new Regions(cluster);
  runChecked(cluster, regions, WARM_UP_MS);
  harmlessCut(cluster, regions);
  const deathsAtMs: number[] = [];
  const replace = (names: readonly string[], withinMs: number, situation: string) => {
    const diedAtMs = cluster.nowMs;
    deathsAtMs.push(diedAtMs);
    regions.crash(names);
    runChecked(cluster, regions, withinMs + 10_000);
    expectWritesResume(cluster, regions, diedAtMs, withinMs, situation);
  };
  // The neighbour that was last seen with the most writes dies with the primary.
  regions.cutReplica('e3');
  runChecked(cluster, regions, 2000);
  replace(['e1', 'e2'], IN_REGION_MS, 'Half a minute after the primary has died');
  replace(['e3', 'a1'], ACROSS_REGIONS_MS, 'Four minutes after the East has died');
  replace([regions.primary], IN_REGION_MS, 'Half a minute after the primary has died');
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
  const inWest = regions.written.filter(({ by }) => regions.west.includes(by)).length;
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
    `${regions.setAside} writes set aside, ${regions.discarded.length} taken away`,
  );
}

/** Repeated short cuts, none of which justifies a failover. */
export function flaps(cluster: Cluster<RegionFailoverContract>): void {
  const regions = new Regions(cluster);
  runChecked(cluster, regions, WARM_UP_MS);
  for (let i = 0; i < 20; i++) {
    regions.cutEast(cluster.draw.real(5000, 9000));
    runChecked(cluster, regions, 12_000);
  }
  expectNobodyPromoted(cluster, regions, 'Twenty cuts of a few seconds are');
  harmlessCut(cluster, regions);
}

/**
 * Only the controller cannot reach the primary: everybody else can. Then one far replica agrees
 * with it.
 */
export function controllerAlone(cluster: Cluster<RegionFailoverContract>): void {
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
  harmlessCut(cluster, regions);
}

/** Runs for `ms`, and checks that two primaries never take writes at the same time. */
function runChecked(cluster: Cluster<RegionFailoverContract>, regions: Regions, ms: number): void {
  const untilMs = cluster.nowMs + ms;
  while (cluster.nowMs < untilMs) {
    cluster.run(Math.min(1000, untilMs - cluster.nowMs));
    const [split] = regions.splits;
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
  const { lost, primary, setAside } = regions;
  const isExcused = (atMs: number) =>
    deathsAtMs.some(
      (diedAtMs) => atMs > diedAtMs - LOSS_WINDOW_MS && atMs <= diedAtMs + LOSS_WINDOW_MS,
    );
  const bad = lost.filter(({ atMs }) => !isExcused(atMs));
  const [first] = bad;
  cluster.expect(first === undefined, {
    kind: 'safety',
    ruleId: 'lost-writes',
    rule: 'What was acknowledged is on the primary, or was set aside for people (handout, The limits)',
    evidence: `${bad.length} writes are neither on ${primary} nor set aside (${setAside} are); the first, ${first?.write}, was taken by ${first?.by} at ${formatRoundedSeconds(first?.atMs ?? 0)}`,
    lookAt: regions.discarded.includes(first?.write ?? '')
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
  const behind = regions.behind(BEHIND_WRITES);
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
  const gapMs = regions.gapMs(fromMs);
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
