import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { Cluster } from '../cluster/interface.ts';
import type { Envelope } from '../lab/envelope.ts';
import type { SimulatedLab } from '../lab/lab.ts';
import type { Steering } from '../lab/steering.ts';
import type { SteeringStep } from '../lab/steering-script.ts';
import { openBundle } from '../runners/simulation/open.ts';
import type { SimulationSession } from '../runners/simulation/session.ts';
import { swarm } from '../swarm/swarm.ts';
import { bundleFiles, emptyLab, nodeSource } from '../testing/run.ts';
import { historyOf } from './history.ts';
import { replayToPosition } from './navigation.ts';
import { savedScenario } from './saved-scenario.ts';
import { startSteering } from './start.ts';
import { steer } from './steer.ts';
import type { SteeringView } from './view.ts';

/** Each node pings its peers every 100 ms, and is `known` once one of them has answered. */
const PINGER = nodeSource(`
  role = 'new'; pings = 0; bootMs = performance.now(); ageMs = 0;
  start() {
    this.c.serve('ping', () => this.c.emit('pinged', ++this.pings));
    setInterval(() => this.ping(), 100);
  }
  ping() {
    this.ageMs = Math.round(performance.now() - this.bootMs);
    for (const peer of this.c.peers)
      this.c.call(peer, 'ping', {}).then(() => { this.role = 'known'; }, () => {});
  }
  inspect() { return { role: this.role, pings: this.pings, ageMs: this.ageMs }; }`);

const FAULTS: Envelope['faults'] = {
  crash: {},
  partition: {},
  loss: {},
  duplication: { maxMs: 500 },
  delay: { maxMs: 500 },
};

const INDEPENDENT_CLOCK_STEERING: Steering = {
  clocks: 'independent',
  goals: {
    ping: {
      text: 'pings twice',
      nodeKinds: ['n'],
      isReached: (_, { deliveredMessages }) =>
        deliveredMessages.filter(({ kind }) => kind === 'reply').length === 2,
    },
    never: { text: 'does the impossible with', nodeKinds: ['n'], isReached: () => false },
  },
};

interface LabOptions extends Partial<Envelope> {
  readonly steering?: Steering;
  readonly prepare?: (cluster: Cluster) => void;
}

let openPingerSession: (options?: LabOptions) => Promise<SimulationSession>;

beforeAll(async () => {
  const bundle = await bundleFiles(PINGER);
  if ('problems' in bundle) throw new Error(JSON.stringify(bundle.problems));
  openPingerSession = async ({ steering, prepare, ...envelope } = {}) => {
    const swarmFields = swarm({
      envelope: {
        sizes: [3, 2],
        faults: FAULTS,
        longestFaultMs: 500,
        inputs: { count: [1, 2] },
        ...envelope,
      },
      clauses: [{ id: 'final', text: '', afterRecovery: (cluster) => cluster.note('checked') }],
      scale: { startMs: [10], windowMs: [300], operations: [2], faults: [2] },
      prepare,
      operate(cluster, { count }) {
        for (let i = 0; i < Number(count); i++) cluster.invoke(cluster.ids.n1, 'ping');
        return cluster.ids.n1;
      },
    });
    const scenarios = [{ id: 'A1', title: 'any faults', points: 1, hint: '', ...swarmFields }];
    const lab: SimulatedLab = {
      ...emptyLab(),
      randomize: { names: ['n'], clockSkewMs: 0 },
      parts: [{ id: 'A', title: 'Pings', scenarios }],
      steering,
    };
    const session = await openBundle(lab, bundle.loaded);
    onTestFinished(() => session.close());
    return session;
  };
});

async function runSteps(options: LabOptions, ...steps: SteeringStep[]) {
  const session = await openPingerSession(options);
  return (await steer(session, { basedOn: 'A1', steps }, [])).view;
}

const fieldOf = ({ nodes }: SteeringView, name: string) =>
  nodes.map(({ state }) => state.find(([field]) => field === name)?.[1]);
const pendingMessagesOf = ({ messages }: SteeringView) =>
  messages.map(({ selector: { from, to, message } }) => `${from}>${to} ${message}`);

const timer: SteeringStep = { do: 'timer', node: 'n1' };
const ping = { from: 'n1', to: 'n2', message: 'ping' };
const reply = { from: 'n2', to: 'n1', message: 'ping.reply' };
const independentClocks = { steering: INDEPENDENT_CLOCK_STEERING };

describe('time', () => {
  test('passes on one node alone where clocks are independent', async () => {
    const view = await runSteps(independentClocks, timer, timer, timer, {
      do: 'timer',
      node: 'n2',
    });
    expect(fieldOf(view, 'ageMs')).toEqual(['300', '100', '0']);
    expect(view.nodes.map(({ nextTimerMs }) => nextTimerMs)).toEqual([100, 100, 100]);
  });

  test('passes only for all where they are not', async () => {
    const view = await runSteps({}, { do: 'wait', ms: 250 });
    expect(fieldOf(view, 'ageMs')).toEqual(['200', '200', '200']);
    expect(view.nodes.flatMap(({ actions }) => actions)).not.toContain('timer');
    expect((await runSteps({}, timer)).outcome).toEqual({
      kind: 'refused',
      reason: 'in this lab, time passes only for all nodes at once',
    });
  });

  test('ends where the contract says that faults do', async () => {
    const view = await runSteps({ areFaultsBounded: true }, { do: 'wait', ms: 600 });
    expect(view.outcome).toMatchObject({ reason: expect.stringContaining('over within 0.500 s') });
  });

  test('ends before the run would fail as a storm of events', async () => {
    const prepare = (cluster: Cluster) => {
      for (let ms = 0; ms < 60; ms += 0.001) cluster.after(20 + ms, () => {});
    };
    const { outcome } = await runSteps({ prepare }, { do: 'wait', ms: 90 });
    expect(outcome).toEqual({
      kind: 'refused',
      reason: 'the steps would take more than 50000 events',
    });
  });

  test('does not excuse a call that rejects', async () => {
    const rejection = { id: 'resolves', kind: 'liveness', text: 'It resolves' } as const;
    const prepare = (cluster: Cluster) => cluster.onEmit(() => cluster.violate(rejection, ''));
    const { outcome } = await runSteps({ prepare }, { do: 'wait' }, { do: 'exchange' });
    expect(outcome).toMatchObject({ kind: 'failed', finding: { ruleId: 'resolves' } });
  });

  test('that the workload misses is no failure', async () => {
    const deadline = { id: 'late', kind: 'liveness', text: 'In time' } as const;
    const prepare = (cluster: Cluster) => cluster.after(50, () => cluster.violate(deadline, ''));
    expect((await runSteps({ prepare }, { do: 'wait', ms: 60 })).outcome.kind).toBe('refused');
  });
});

describe('a message', () => {
  test('waits until it is delivered, dropped or duplicated', async () => {
    const view = await runSteps(
      independentClocks,
      timer,
      { do: 'drop', ...ping, to: 'n3' },
      { do: 'duplicate', ...ping },
      { do: 'deliver', ...ping, skip: 1 },
      { do: 'deliver', ...ping },
    );
    expect(fieldOf(view, 'pings')).toEqual(['0', '2', '0']);
    expect(pendingMessagesOf(view)).toEqual(['n2>n1 ping.reply', 'n2>n1 ping.reply']);
  });

  test('waits for a node that is down, but a reply dies with its caller', async () => {
    const crashes = ['n1', 'n3'].map((node): SteeringStep => ({ do: 'crash', node }));
    const { messages } = await runSteps(
      independentClocks,
      timer,
      { do: 'deliver', ...ping },
      ...crashes,
    );
    expect(messages).toMatchObject([{ selector: { to: 'n3' }, undeliverableReason: 'n3 is down' }]);
  });

  test('is lost when the contract lets it be no later, or arrives if it allows no loss', async () => {
    const steps: SteeringStep[] = [
      { do: 'begin', operation: 'operate' },
      { do: 'wait', ms: 510 },
    ];
    expect(fieldOf(await runSteps({}, ...steps), 'pings')).toEqual(['0', '0', '0']);
    const losslessView = await runSteps({ faults: { delay: { maxMs: 500 } } }, ...steps);
    expect(fieldOf(losslessView, 'pings')).toEqual(['0', '1', '1']);
    expect(losslessView.messages[0]?.actions).toEqual(['deliver']);
    expect(losslessView.nodes[0]?.actions).toEqual([]);
  });
});

test('a goal delivers only the calls of its node to its peers', async () => {
  const view = await runSteps(independentClocks, {
    do: 'reach',
    goal: 'ping',
    node: 'n1',
    with: ['n2'],
  });
  expect(fieldOf(view, 'pings')).toEqual(['0', '2', '0']);
  expect(pendingMessagesOf(view)).toEqual(['n1>n3 ping']);
});

describe('a saved run', () => {
  const runSaved = async (...steps: SteeringStep[]) => {
    const session = await openPingerSession(independentClocks);
    const scenario = savedScenario(session.lab, 'M1', { title: 'mine', basedOn: 'A1', steps });
    return session.run(scenario, 1, { keepTrace: true });
  };

  test('has the changes of role that were played, and ends with the final checks', async () => {
    const { script } = await runSteps(
      independentClocks,
      timer,
      { do: 'deliver', ...ping },
      { do: 'deliver', ...reply },
    );
    expect(script.steps.at(-1)).toEqual({ do: 'deliver', ...reply, becomes: 'known' });
    const { result, trace } = await runSaved(...script.steps, { do: 'crash', node: 'n3' });
    expect(result.verdict).toBe('passed');
    const texts = trace
      .filter(({ kind }) => kind === 'restart' || kind === 'note')
      .map(({ text }) => text);
    expect(texts).toEqual(['restarts', 'all faults are over', 'checked']);
  });

  test.each<[SteeringStep, string]>([
    [
      { do: 'deliver', ...ping, message: 'pong' },
      '(deliver n1 → n2 pong) cannot be done: n1 sends no such message',
    ],
    [{ do: 'deliver', ...ping, becomes: 'known' }, 'n2 does not become known'],
    [{ do: 'reach', goal: 'never', node: 'n1', with: ['n2'] }, 'not happened after 10.000 s'],
    [{ do: 'reach', goal: 'constructor' }, 'there is no goal "constructor" here, only ping, never'],
    [{ do: 'begin', operation: 'operate', input: { count: 7 } }, 'count must be one of 1, 2'],
    [{ do: 'crash', node: 'n9' }, 'there is no node n9, only n1, n2, n3'],
    [{ do: 'pause', node: 'n1' }, 'allows no pause of n1'],
    [{ do: 'restart', node: 'n1' }, 'n1 is up'],
  ])('is undecided if a step cannot be done: %j', async (step, reason) => {
    const { result } = await runSaved(timer, step);
    expect(result).toMatchObject({
      verdict: 'undecided',
      undecided: expect.stringMatching(/^step 2 /),
    });
    expect(result.undecided).toContain(reason);
  });

  test('opens at the last step that can still be done, and keeps the others', async () => {
    const session = await openPingerSession(independentClocks);
    const script = { basedOn: 'A1', steps: [timer, { do: 'restart', node: 'n1' } as const, timer] };
    const state = await replayToPosition(
      (partialScript) => steer(session, partialScript, []),
      script,
      historyOf(script.steps),
    );
    expect(state.history).toEqual({ branches: [script.steps], branch: 0, position: 1 });
    expect(state.refusal).toBe('Step 2 (restart n1) cannot be done: n1 is up.');
  });
});

test('steering begins just before any event of a run, with its messages in flight', async () => {
  const session = await openPingerSession(independentClocks);
  const [scenario] = session.lab.parts[0]?.scenarios ?? [];
  const { trace } = await session.run(scenario ?? expect.fail(), 1, { keepTrace: true });
  const deliveries = [...trace.entries()].filter(([, { kind }]) => kind === 'deliver');
  for (const [event, { atMs, details }] of deliveries.filter((_, i) => i % 9 === 0)) {
    const start = await startSteering(session, { scenario: 'A1', seed: 1, event });
    const { view, run } = await steer(
      session,
      'script' in start ? start.script : expect.fail(),
      [],
    );
    const describeTracePrefix = (records: typeof trace) =>
      records
        .filter((record) => record.atMs < atMs)
        .map((record) => `${record.atMs} ${record.text}`);
    expect(describeTracePrefix(run.trace)).toEqual(describeTracePrefix(trace));
    expect(view.nowMs).toBe(atMs);
    expect(view.messages.map(({ selector }) => selector)).toContainEqual(
      expect.objectContaining({ from: details.wire?.from, to: details.wire?.to }),
    );
  }
  expect(deliveries.length).toBeGreaterThan(18);
});

test('a lab whose messages may not be late cannot be steered', async () => {
  const start = await startSteering(await openPingerSession({ faults: { crash: {} } }), {});
  expect(start).toMatchObject({ problem: expect.stringContaining('test cannot be steered') });
});
