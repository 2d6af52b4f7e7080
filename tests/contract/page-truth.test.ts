/**
 * Over seeded runs of every simulated lab, a page lists as in flight what the simulation still has
 * to deliver, and marks the calls that a finding means. Both are compared with the simulation itself,
 * not with its trace.
 */
import { expect, onTestFinished, test, vi } from 'vitest';
import { SimCluster } from '../../grader/cluster/cluster.ts';
import { withSession } from '../../grader/grading/replay.ts';
import { toReplay } from '../../grader/grading/replay-run.ts';
import { loadAllLabs, outages } from '../../grader/lab/catalog.ts';
import {
  findScenario,
  isSimulated,
  runnableScenariosOf,
  type SimulatedLab,
} from '../../grader/lab/lab.ts';
import { loadSolutionList } from '../../grader/lab/load.ts';
import { exampleMutantOf, type Mutant } from '../../grader/lab/mutant.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { solutionFolder, solutionFoldersBySlug } from '../../grader/os/paths.ts';
import { planOf, type SimulationRun } from '../../grader/runners/simulation/run.ts';
import type { SimulationSession } from '../../grader/runners/simulation/session.ts';
import { ShadowNode } from '../../grader/shadows/shadow.ts';
import type { SimEvent } from '../../grader/sim/queue.ts';
import { setupsOf } from '../../grader/steering/setups.ts';
import { steer } from '../../grader/steering/steer.ts';
import { FIGURE_8 } from '../../grader/testing/steering.ts';
import type { Grid, StateDiagram } from '../../grader/trace/state-diagram.ts';
import { stateDiagramOf } from '../../grader/trace/state-table.ts';
import { initialFilters, layoutOf } from '../../grader/viewer/run/browser/filters.ts';
import { diagramAt } from '../../grader/viewer/run/browser/frames.ts';
import { inFlightAt, unsyncedAt } from '../../grader/viewer/run/browser/pending.ts';
import { RunModel } from '../../grader/viewer/run/browser/run.ts';
import { runPageData } from '../../grader/viewer/run/convert.ts';
import { firstShownEvent, lastChangeOf } from '../../grader/viewer/run/data.ts';
import { LONG } from './options.ts';

const DEEP = { ...LONG, tags: ['long', 'deep'] };
/** Longer runs are cut off. */
const EVENTS_MAX = 2500;
const EVENTS_PER_SAMPLE = 53;

const labs = (await loadAllLabs()).labs.filter(isSimulated);
const slugs = labs.map(({ slug }) => slug);
/** The runs of outages are large. */
const isOutage = (slug: string) => outages.some((entry) => entry.slug === slug);
const labOf = (slug: string) => labs.find((lab) => lab.slug === slug) as SimulatedLab;

function withReference(
  { slug, uses }: SimulatedLab,
  use: (session: SimulationSession) => Promise<void>,
  edits?: Mutant['edit'],
): Promise<void> {
  const options = { lab: slug, submission: solutionFolder(slug), edits };
  return withSession({ ...options, uses: solutionFoldersBySlug(uses) }, use);
}

function pageOf(lab: SimulatedLab, run: SimulationRun, stateDiagram?: StateDiagram): RunModel {
  const names = { title: '', lab: '', scenario: '', command: '' };
  return new RunModel(runPageData({ ...names, replay: toReplay(run, [lab]), stateDiagram }));
}

/** For each seed another of the lab's random scenarios, beginning with the last. */
function scenarioFor(lab: SimulatedLab, seed: number): Scenario {
  const all = runnableScenariosOf(lab).toReversed();
  const random = all.filter(({ plan }) => plan !== undefined);
  const candidates = random.length > 0 ? random : all;
  return candidates[(seed - 1) % candidates.length] as Scenario;
}

/** What the simulation holds between two of its events. */
interface Sample {
  readonly event: number;
  /** The numbers of the messages whose arrival is in its queue. */
  readonly scheduled: readonly number[];
  /** A paused node keeps its messages to itself, and so does a fault that holds or reorders them. */
  readonly mayWaitFor: ReadonlySet<string>;
  readonly downNodes: readonly string[];
}

function takeSamples(cluster: SimCluster, samples: Sample[]): void {
  const { simulation, names } = cluster;
  const schedule = simulation.schedule.bind(simulation);
  let arrivals: SimEvent[] = [];
  simulation.schedule = ((...args: Parameters<typeof schedule>) => {
    const event = schedule(...args);
    if (Object(event.payload).wire) arrivals.push(event);
    return event;
  }) as typeof schedule;
  const holds = vi.spyOn(cluster, 'hold');
  const lastPausedMs = new Map<string, number>();
  let pausedNodes: string[] = [];
  cluster.afterEachEvent(() => {
    const wasPaused = pausedNodes;
    pausedNodes = names.filter((node) => cluster.processOf(node).isPaused);
    for (const node of [...wasPaused, ...pausedNodes]) lastPausedMs.set(node, cluster.nowMs);
    if (cluster.eventCount % EVENTS_PER_SAMPLE !== 0) return;
    arrivals = arrivals.filter(({ isPending }) => isPending);
    const isHolding =
      holds.mock.results.some(({ value }) => value.isActive) || cluster.scheduleChoices.length > 0;
    samples.push({
      event: cluster.trace.length - 1,
      scheduled: arrivals.map(({ payload }) => Object(payload).number),
      mayWaitFor: new Set(
        names.filter((node) => isHolding || lastPausedMs.get(node) === cluster.nowMs),
      ),
      downNodes: names.filter((node) => !cluster.processOf(node).isUp),
    });
  });
}

const bandsOf = (page: RunModel) =>
  layoutOf(page, { ...initialFilters(page), nodes: new Set(page.data.nodes.keys()) }).bands;

function* falseClaims(page: RunModel, samples: readonly Sample[]): Generator<string> {
  const bands = bandsOf(page);
  for (const { event, scheduled, mayWaitFor, downNodes } of samples) {
    const missing = [...scheduled];
    for (const send of inFlightAt(page, event)) {
      const index = missing.indexOf(page.events[send]?.messageId ?? 0);
      if (index >= 0) missing.splice(index, 1);
      else if (!mayWaitFor.has(page.headerOf(send)?.to ?? ''))
        yield `at ${event}, ${page.texts[send]} is in flight`;
    }
    if (missing.length > 0) yield `at ${event}, messages ${missing} are not in flight`;
    for (const [lane, node] of page.data.nodes.entries()) {
      const isDrawnDown = bands.some(
        ({ kind, lane: other, events: [first, end] }) =>
          kind === 'down' && other === lane && first <= event && event < end,
      );
      if (isDrawnDown !== downNodes.includes(node))
        yield `at ${event}, ${node} is ${isDrawnDown ? 'down' : 'up'}`;
    }
  }
}

const expectTrueStates = (slug: string, seeds: readonly number[]) =>
  withReference(labOf(slug), async (session) => {
    const { lab } = session;
    for (const seed of seeds) {
      const scenario = scenarioFor(lab, seed);
      let samples: Sample[] = [];
      // A session may repeat a run, and the last one counts.
      const before = (cluster: unknown) => {
        samples = [];
        takeSamples(cluster as SimCluster, samples);
      };
      const run = await session.run(scenario, seed, {
        plan: planOf(lab, scenario, seed),
        change: { before },
        eventsMax: EVENTS_MAX,
        keepTrace: true,
      });
      expect(samples.length).toBeGreaterThan(0);
      const claims = falseClaims(pageOf(lab, run), samples).take(3).toArray();
      expect.soft(claims, `${scenario.id}, seed ${seed}`).toEqual([]);
    }
  });

test.each(slugs)('a page of %s shows what is in flight, and who is down', LONG, (slug) =>
  expectTrueStates(slug, isOutage(slug) ? [1] : [1, 2, 3]),
);

test.each(slugs)('a page of %s does so with more seeds', DEEP, (slug) =>
  expectTrueStates(slug, [4, 5, 6]),
);

test.each(labs.flatMap(({ slug, shadowProbes }) => (shadowProbes ? slug : [])))(
  'the page of a shadow of %s leaves behind what the other nodes were doing',
  LONG,
  (slug) =>
    withReference(labOf(slug), async (session) => {
      const { examine } = ShadowNode.prototype;
      const spy = vi.spyOn(ShadowNode.prototype, 'examine');
      onTestFinished(() => spy.mockRestore());
      spy.mockImplementation(function (this: ShadowNode) {
        examine.call(this);
        this.violate({ id: 'any', text: 'Every shadow fails.' }, 'it is a shadow');
      });
      let shadowCount = 0;
      const { lab } = session;
      const firsts = lab.shadowProbes?.flatMap(({ since = [] }) =>
        [since].flat().flatMap((id) => findScenario(lab, id) ?? []),
      );
      for (const scenario of [...(firsts ?? []), scenarioFor(lab, 1)]) {
        if (shadowCount > 0) break;
        const page = pageOf(lab, await session.run(scenario, 1, { keepTrace: true }));
        const { shadow, events } = page.data;
        if (shadow === undefined) continue;
        shadowCount++;
        const last = events.length - 1;
        expect(inFlightAt(page, last).filter((send) => send < shadow.event)).toEqual([]);
        expect(unsyncedAt(page, last).filter(({ lane }) => lane !== shadow.lane)).toEqual([]);
        const bands = bandsOf(page);
        const lastBands = bands.filter(
          (band) => band.lane !== shadow.lane && band.events[1] > last,
        );
        expect(lastBands.map(({ label }) => label)).toEqual(
          page.data.nodes.slice(1).fill('grader'),
        );
        for (const [i, { kind }] of events.entries())
          if (kind === 'return' && i > shadow.event)
            expect(page.callOf(i)).toBeGreaterThan(shadow.event);
      }
      expect(shadowCount).toBeGreaterThan(0);
    }),
);

test.each([
  ['kv-server', 'B1'],
  ['kv-raft', 'C5'],
  ['replicated-kv', 'A1'],
  ['replicated-kv', 'C8'],
  ['sharded-kv', 'C12'],
])('each operation of a history of %s %s identifies its own call', LONG, (slug, id) =>
  withReference(labOf(slug), async (session) => {
    const spy = vi.spyOn(SimCluster.prototype, 'expectLinearizable');
    onTestFinished(() => spy.mockRestore());
    const scenario = findScenario(session.lab, id) as Scenario;
    const plan = planOf(session.lab, scenario, 1);
    const page = await session.run(scenario, 1, { plan, keepTrace: true });
    const calls = new Map(page.trace.map((record) => [record.details.callId, record]));
    const history = spy.mock.lastCall?.[1].filter(({ outcome }) => outcome === 'ok') ?? [];
    expect(history.length).toBeGreaterThan(0);
    for (const { callId = -1, input, returnAt } of history) {
      const { node, details } = calls.get(callId) ?? {};
      const answer = page.trace.find(
        (record) =>
          record.kind === 'return' && record.node === node && record.details.call === details?.call,
      );
      expect([details?.called?.method, answer?.atMs]).toEqual([Object(input).kind, returnAt]);
    }
  }),
);

test('a steered run has in flight the messages that the student can choose from', LONG, () =>
  withReference(labOf('raft'), async (session) => {
    const { lab } = session;
    const basedOn = setupsOf(lab).find(({ part }) => part === 'C')?.scenario.id ?? '';
    for (const count of [5, 8, 12]) {
      const script = { basedOn, nodes: 5, steps: FIGURE_8.slice(0, count) };
      const { view, run } = await steer(session, script, [lab]);
      const page = pageOf(lab, run);
      const routes = inFlightAt(page, page.events.length - 1).map((i) => page.headerOf(i));
      expect(routes).toMatchObject(
        view.messages.map(({ selector: { from, to } }) => ({ from, to })),
      );
    }
  }),
);

/** What the page of a failure gets wrong about the events and nodes that its finding points to. */
function* falseLinks(page: RunModel, { about }: SimulationRun) {
  const { nodes, frames, finding: { steps, story = [], counterexample = [] } = {} } = page.data;
  const shownNodes = [...initialFilters(page).nodes].map((lane) => nodes[lane]);
  for (const node of about?.nodes ?? [])
    if (nodes.includes(node) && !shownNodes.includes(node)) yield `${node} is hidden`;
  for (const { atMs, text, event } of [...(steps?.entries ?? []), ...story]) {
    if (event === undefined) continue;
    if (page.events[event]?.atMs !== atMs) yield `"${text}" leads to "${page.texts[event]}"`;
    if (!diagramAt(frames, lastChangeOf(page.events, event))) yield `"${text}" has no picture`;
  }
  for (const { text, call, fromMs, toMs } of counterexample) {
    const [start, end] = [call ?? -1, ...page.relatedEvents(call ?? -1)].map((i) => page.events[i]);
    // A call on a paused node begins late, or never.
    if (toMs === undefined && start === undefined) continue;
    if (!start || start.atMs < fromMs || (toMs !== undefined && end?.atMs !== toMs))
      yield `"${text}" leads to "${page.texts[call ?? -1]}"`;
    if (!shownNodes.includes(nodes[start?.lane ?? -1])) yield `the node of "${text}" is hidden`;
  }
}

/** Passes on the page of a planted bug, unless the first seed misses it. */
async function withFailure(
  slug: string,
  { edit, killedBy }: Mutant,
  use: (page: RunModel, run: SimulationRun) => void,
): Promise<void> {
  const check = async (session: SimulationSession) => {
    const { lab } = session;
    const run = await session.run(findScenario(lab, killedBy) as Scenario, 1, { keepTrace: true });
    if (run.result.finding) use(pageOf(lab, run, stateDiagramOf(lab)), run);
  };
  await withReference(labOf(slug), check, edit);
}

async function expectTrueLinks(slug: string, choose: (mutants: readonly Mutant[]) => Mutant[]) {
  let failureCount = 0;
  for (const mutant of choose(await loadSolutionList<Mutant>(slug, 'mutants')))
    await withFailure(slug, mutant, (page, run) => {
      failureCount++;
      expect.soft(falseLinks(page, run).take(3).toArray(), mutant.name).toEqual([]);
    });
  expect(failureCount).toBeGreaterThan(0);
}

test.each(slugs.filter((slug) => !isOutage(slug)))(
  'the finding of the example bug of %s links to its own events',
  LONG,
  (slug) => expectTrueLinks(slug, (mutants) => [exampleMutantOf(mutants) as Mutant]),
);

test.each(slugs)('the findings of every tenth bug of %s link to their own events', DEEP, (slug) =>
  expectTrueLinks(slug, (mutants) =>
    mutants.filter(
      ({ killedBy, edit }, i) =>
        i % 10 === 0 && killedBy !== '' && !edit[0]?.file.startsWith('alternatives/'),
    ),
  ),
);

async function pageOfBug(slug: string, name: string): Promise<RunModel> {
  const mutants = await loadSolutionList<Mutant>(slug, 'mutants');
  const pages: RunModel[] = [];
  await withFailure(slug, mutants.find((mutant) => mutant.name === name) as Mutant, (page) =>
    pages.push(page),
  );
  return pages[0] ?? expect.fail(`${name} passes`);
}

test('of many gets in one instant, that of the evidence is marked', LONG, async () => {
  const page = await pageOfBug('leaderless-kv', 'tombstone-expires-early');
  const { evidence = '', markedCalls = [] } = page.data.finding ?? {};
  const [, key, node] = /^the get of (\w+) \(one, on (\w+)\)/.exec(evidence) ?? [];
  const culprits = markedCalls.flatMap(({ call, isCulprit }) => (isCulprit ? call : []));
  expect(culprits.map((i) => [page.data.nodes[page.events[i]?.lane ?? -1], page.texts[i]])).toEqual(
    [[node, `get("${key}", "one")`]],
  );
});

test('the server that has executed an operation twice is not hidden', LONG, async () => {
  const page = await pageOfBug('sharded-kv', 'no-dedup');
  const server = page.headerOf(page.data.finding?.steps?.entries[0]?.event ?? -1)?.to ?? '';
  expect(initialFilters(page).nodes).toContain(page.data.nodes.indexOf(server));
});

test('the picture shows the keys that a group has not deleted', LONG, async () => {
  const { data } = await pageOfBug('sharded-kv', 'half-stays-behind');
  const [{ rows }] = diagramAt(data.frames, data.initialEvent) as [Grid];
  const keepers = rows.filter(({ cells }) => cells.some((cell) => cell?.style === 'faint'));
  expect(keepers.map(({ label }) => label)).toEqual(data.finding?.subjectNodes.toSorted());
});

test(
  'a long run opens on the output that broke the rule, and has a picture for its story',
  LONG,
  async () => {
    const { data, texts } = await pageOfBug('crdt', 'last-thousand-operations');
    expect(data.finding?.evidence).toContain(`${texts[firstShownEvent(data)]} at `);
    const [first] = data.finding?.story ?? [];
    expect(diagramAt(data.frames, first?.event ?? -1)).not.toHaveLength(0);
    expect(diagramAt(data.frames, (first?.event ?? 0) + 50)).toBeUndefined();
  },
);
