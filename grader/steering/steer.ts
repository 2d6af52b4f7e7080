/**
 * Runs a script, and returns the resulting view. This keeps no state: each step forward or back is
 * a new run from the start, which takes milliseconds in a warm session.
 */
import type { SimulatedLab } from '../lab/lab.ts';
import { MESSAGE_ACTIONS, NODE_ACTIONS, type SteeringScript } from '../lab/steering-script.ts';
import type { NodeId } from '../node.ts';
import { isRunaway, type SeedResult } from '../results/report.ts';
import { sanitizeDeep, sanitizeLine } from '../results/sanitize.ts';
import { sortNodes } from '../sim/names.ts';
import type { WireMessage } from '../sim/network.ts';
import type { EventKind } from '../trace/event.ts';
import { formatBrief, formatMethod } from '../trace/format.ts';
import type { TraceRecord } from '../trace/trace.ts';
import { channelOf, messageTypeOf } from './pending-messages.ts';
import { nodesOfKinds, SteeringRules } from './rules.ts';
import { type Playback, steeredScenario } from './scenario.ts';
import { type SteerableSession, TRACED_RUN_OPTIONS, type TracedRun } from './session.ts';
import type { SteeredCluster } from './steered-cluster.ts';
import type { MessageView, NodeView, SteeringOutcome, SteeringView } from './view.ts';

type MessageFormatters = NonNullable<SimulatedLab['messageFormatters']>;

const EFFECT_KINDS: readonly EventKind[] = [
  'call',
  'return',
  'emit',
  'state',
  'log',
  'crash',
  'restart',
  'fault',
  'timeout',
];
const EFFECTS_MAX = 12;

/**
 * `labs` are the session's lab and those that it uses. Their formatters summarize the messages.
 * @throws {Error} if the script is based on a scenario that cannot be steered
 */
export async function steer<Run extends TracedRun>(
  session: SteerableSession<Run>,
  script: SteeringScript,
  labs: readonly SimulatedLab[],
): Promise<{ readonly view: SteeringView; readonly run: Run }> {
  const rules = SteeringRules.forScript(session.lab, script);
  if (rules === undefined) throw new Error(`${script.basedOn} cannot be steered`);
  // A session may repeat a run, and the last one counts.
  const playbacks: Playback[] = [];
  const scenario = steeredScenario({
    rules,
    script,
    onPlayback: (newPlayback) => playbacks.push(newPlayback),
  });
  const play = (namesLines: boolean) => {
    const lines = { keepStacks: namesLines, recordsPaths: namesLines };
    return session.run(scenario, script.seed ?? 1, { ...TRACED_RUN_OPTIONS, ...lines });
  };
  let run = await play(false);
  // Lines are costly, and only the steps of a failure name them. A runaway has no steps.
  if (run.result.finding !== undefined && !isRunaway(run.result)) run = await play(true);
  const playback = playbacks.at(-1);
  const { startedSteps = [], steeredCluster } = playback ?? {};
  const nodeIds = sortNodes(run.names);
  const formatters = Object.assign({}, ...labs.map(({ messageFormatters }) => messageFormatters));
  const states = statesOf(run.trace);
  const view: SteeringView = {
    script: { ...script, steps: script.steps.map((step, i) => startedSteps[i]?.step ?? step) },
    startedStepCount: startedSteps.length,
    outcome: sanitizeDeep(outcomeOf(run.result, playback)),
    nowMs: run.result.virtualMs,
    hasIndependentClocks: rules.hasIndependentClocks,
    nodes: steeredCluster
      ? nodeIds.map((node) => nodeViewOf(steeredCluster, node, states.get(node)))
      : [],
    messages: steeredCluster ? messageViewsOf(steeredCluster, formatters) : [],
    operations: [...rules.availableOperations(nodeIds)].map(([name, operation]) => ({
      name,
      nodes: operation.nodeKinds && nodesOfKinds(nodeIds, operation.nodeKinds),
      inputs: rules.inputChoicesOf(operation),
    })),
    goals: [...rules.availableGoals(nodeIds)].map(([name, goal]) => ({
      name,
      text: goal.text,
      nodes: goal.nodeKinds && nodesOfKinds(nodeIds, goal.nodeKinds),
      peers: goal.nodeKinds ? nodesOfKinds(nodeIds, goal.peerKinds ?? goal.nodeKinds) : [],
    })),
    effects: effectsOf(run.trace.slice(startedSteps.at(-1)?.firstEventIndex ?? run.trace.length)),
  };
  return { view, run };
}

function outcomeOf(
  { finding, undecided }: SeedResult,
  playback: Playback | undefined,
): SteeringOutcome {
  if (finding !== undefined) return { kind: 'failed', finding };
  if (playback?.refusal !== undefined) return { kind: 'refused', reason: playback.refusal };
  if (undecided !== undefined) return { kind: 'undecided', reason: undecided };
  return { kind: playback?.startedSteps.at(-1)?.step.do === 'finish' ? 'passed' : 'open' };
}

/** States come from the trace, because no code of a node may be called after its run has ended. */
function statesOf(trace: readonly TraceRecord[]): Map<NodeId, object> {
  const states = new Map<NodeId, object>();
  for (const { node = '', details } of trace) {
    if (details.kind === 'crash') states.delete(node);
    else if (details.changes) states.set(node, { ...states.get(node), ...details.changes });
  }
  return states;
}

function nodeViewOf(steeredCluster: SteeredCluster, id: NodeId, state: object = {}): NodeView {
  const { cluster, control, nodeIds, rules } = steeredCluster;
  const nextTimerMs = control.nextTimerMs(id);
  const unreachablePeers = sortNodes(nodeIds.filter((to) => control.isCut({ from: id, to })));
  const hasTimer =
    rules.hasIndependentClocks && steeredCluster.isRunning(id) && nextTimerMs !== undefined;
  const canPartition =
    rules.allowsFault('partition', id) && unreachablePeers.length < nodeIds.length - 1;
  return {
    id,
    status: steeredCluster.isRunning(id) ? 'up' : cluster.isUp(id) ? 'paused' : 'down',
    state: Object.entries(state).map(([field, value]) => [
      sanitizeLine(field),
      sanitizeLine(typeof value === 'string' ? value : formatBrief(value)),
    ]),
    nextTimerMs,
    unreachablePeers,
    actions: [
      ...(hasTimer ? (['timer'] as const) : []),
      ...NODE_ACTIONS.filter((action) => steeredCluster.nodeActionError(action, id) === undefined),
      ...(canPartition ? (['cut'] as const) : []),
    ],
  };
}

function messageViewsOf(
  steeredCluster: SteeredCluster,
  formatters: MessageFormatters,
): MessageView[] {
  const countsByChannel = new Map<string, number>();
  return steeredCluster.pendingMessages.undelivered.map((message) => {
    const { wire, isCopy } = message;
    const skip = countsByChannel.get(channelOf(wire)) ?? 0;
    countsByChannel.set(channelOf(wire), skip + 1);
    return {
      selector: {
        from: wire.from,
        to: wire.to,
        message: messageTypeOf(wire),
        ...(skip ? { skip } : {}),
      },
      name: sanitizeLine(formatMethod(wire)),
      summary: sanitizeLine(summaryOf(wire, formatters)),
      isCopy,
      actions: MESSAGE_ACTIONS.filter(
        (action) => !steeredCluster.messageActionError(action, message),
      ),
      undeliverableReason: steeredCluster.messageActionError('deliver', message),
    };
  });
}

function summaryOf(wire: WireMessage, formatters: MessageFormatters): string {
  const format = Object.hasOwn(formatters, wire.method) ? formatters[wire.method] : undefined;
  try {
    return format?.(wire) ?? formatBrief(wire.body);
  } catch {
    return formatBrief(wire.body); // The body does not match the lab's contract.
  }
}

function effectsOf(events: readonly TraceRecord[]): string[] {
  // Hide the role reported at boot, when the node has not yet read its disk.
  const isAtBoot = ({ node, atMs }: TraceRecord) =>
    events.some((boot) => boot.kind === 'restart' && boot.node === node && boot.atMs === atMs);
  const effects = events.filter(
    (event) => EFFECT_KINDS.includes(event.kind) && !(event.kind === 'state' && isAtBoot(event)),
  );
  const omittedCount = effects.length - EFFECTS_MAX;
  return [
    ...(omittedCount > 0 ? [`… ${omittedCount} earlier`] : []),
    ...effects
      .slice(-EFFECTS_MAX)
      .map(({ node = '', text }) => sanitizeLine(`${node} ${text}`.trim())),
  ];
}
