/**
 * Performs one step on a steered cluster. A step may come from a file that a student has edited, or
 * run on code that has changed since it was saved. It is then refused with the reason, never
 * skipped.
 */
import type { InterceptedMessage } from '../cluster/delivery.ts';
import type { MessageAction, SteeringStep, StepOfKind } from '../lab/steering-script.ts';
import type { NodeId } from '../node.ts';
import { seconds } from '../results/text.ts';
import { SeededRandom } from '../sim/prng.ts';
import { driveToGoal } from './drive-to-goal.ts';
import { describeStep } from './format.ts';
import { nodesOfKinds } from './rules.ts';
import { STEP_TIMEOUT_MS, type SteeredCluster, StepRefusedError } from './steered-cluster.ts';

/** Bounds an exchange, because nodes that answer every message with another never stop. */
const DELIVERIES_MAX = 500;

/** Any step but `finish`, which the scenario handles itself. */
export type NonFinalStep = Exclude<SteeringStep, { readonly do: 'finish' }>;

/** @throws {StepRefusedError} */
export function executeStep(steeredCluster: SteeredCluster, step: NonFinalStep): void {
  const unknownNode = nodesOf(step).find((node) => !steeredCluster.nodeIds.includes(node));
  refuseIf(
    unknownNode && `there is no node ${unknownNode}, only ${steeredCluster.nodeIds.join(', ')}`,
  );
  dispatchStep(steeredCluster, step);
  steeredCluster.finishStep();
  if ('becomes' in step && step.becomes !== undefined) {
    const node = handlingNodeOf(step) ?? '';
    refuseIf(
      steeredCluster.roleOf(node) !== step.becomes && `${node} does not become ${step.becomes}`,
    );
  }
}

/** The node that handles the message or timer of this step. */
export function handlingNodeOf(step: SteeringStep): NodeId | undefined {
  if (step.do === 'timer') return step.node;
  return step.do === 'deliver' ? step.to : undefined;
}

const NODE_FIELDS = ['node', 'from', 'to', 'among', 'with'];

const nodesOf = (step: SteeringStep): string[] =>
  Object.entries(step).flatMap(([field, value]) => (NODE_FIELDS.includes(field) && value) || []);

function refuseIf(reason: string | false | undefined): void {
  if (reason) throw new StepRefusedError(reason);
}

function dispatchStep(steeredCluster: SteeredCluster, step: NonFinalStep): void {
  switch (step.do) {
    case 'deliver':
    case 'drop':
    case 'duplicate':
      applyMessageAction(steeredCluster, step);
      break;
    case 'exchange':
      deliverUntilQuiescent(steeredCluster, step);
      break;
    case 'timer':
    case 'wait':
      advanceTime(steeredCluster, step);
      break;
    case 'run':
      steeredCluster.runWithoutInterception(step.ms);
      break;
    case 'cut':
      partitionNode(steeredCluster, step);
      break;
    case 'heal':
      steeredCluster.cluster.heal();
      break;
    case 'begin':
      invokeOperation(steeredCluster, step);
      break;
    case 'reach':
      runToGoal(steeredCluster, step);
      break;
    default:
      refuseIf(steeredCluster.nodeActionError(step.do, step.node));
      steeredCluster.cluster[step.do](step.node);
  }
}

function advanceTime(steeredCluster: SteeredCluster, step: StepOfKind<'timer' | 'wait'>): void {
  if (step.do === 'timer') {
    const { hasIndependentClocks } = steeredCluster.rules;
    refuseIf(!hasIndependentClocks && 'in this lab, time passes only for all nodes at once');
    refuseIf(steeredCluster.nodeActionError('act', step.node));
  }
  const nodes = step.do === 'timer' ? [step.node] : steeredCluster.nodeIds;
  const ms = step.do === 'wait' ? step.ms : undefined;
  if (ms !== undefined) steeredCluster.withClocksRunning(nodes, () => steeredCluster.advance(ms));
  else
    refuseIf(
      !steeredCluster.awaitActivity(nodes) && `nothing happens within ${seconds(STEP_TIMEOUT_MS)}`,
    );
}

function applyMessageAction(steeredCluster: SteeredCluster, step: StepOfKind<MessageAction>): void {
  const { pendingMessages } = steeredCluster;
  // Edited code may send the message a little later, as when it now collects a batch.
  const isSent = () => pendingMessages.find(step) !== undefined;
  if (!isSent())
    steeredCluster.withClocksRunning([step.from], () =>
      steeredCluster.advance(STEP_TIMEOUT_MS, isSent),
    );
  const message = pendingMessages.find(step);
  if (message === undefined) throw new StepRefusedError(`${step.from} sends no such message`);
  refuseIf(steeredCluster.messageActionError(step.do, message));
  if (step.do === 'deliver') steeredCluster.deliver(message);
  else if (step.do === 'drop') steeredCluster.drop(message);
  else pendingMessages.hold(message.copy());
}

function deliverUntilQuiescent(steeredCluster: SteeredCluster, step: StepOfKind<'exchange'>): void {
  const { among: participants = steeredCluster.nodeIds } = step;
  const isBetweenParticipants = ({ wire }: InterceptedMessage) =>
    participants.includes(wire.from) && participants.includes(wire.to);
  refuseIf(
    !steeredCluster.nextDeliverable(isBetweenParticipants) && 'no such message can be delivered',
  );
  for (let i = 0; i < DELIVERIES_MAX; i++) {
    const message = steeredCluster.nextDeliverable(isBetweenParticipants);
    if (message === undefined) return;
    steeredCluster.deliver(message);
  }
}

function partitionNode(
  { cluster, nodeIds, rules }: SteeredCluster,
  { node, from }: StepOfKind<'cut'>,
): void {
  const isAllowed = rules.allowsFault('partition', node);
  refuseIf(!isAllowed && `the contract of this part allows no cut of ${node}`);
  if (from === undefined) cluster.isolate(node);
  else {
    const otherNodes = nodeIds.filter((other) => other !== node && from.includes(other));
    refuseIf(otherNodes.length === 0 && `it names no other node than ${node}`);
    cluster.cut(node, otherNodes);
    cluster.cut(otherNodes, node);
  }
}

/** A random generator whose `pick` returns the given node whenever it is among the candidates. */
class BiasedRandom extends SeededRandom {
  readonly #node: NodeId | undefined;

  constructor(seed: number, node: NodeId | undefined) {
    super(seed);
    this.#node = node;
  }

  override pick<T>(items: readonly T[]): T {
    return items.find((item) => item === this.#node) ?? super.pick(items);
  }
}

function invokeOperation(steeredCluster: SteeredCluster, step: StepOfKind<'begin'>): void {
  const { cluster, nodeIds, rules } = steeredCluster;
  const operation = getOrRefuse(rules.availableOperations(nodeIds), 'operation', step.operation);
  const node = operation.nodeKinds && requireNode(steeredCluster, step, operation.nodeKinds);
  const choices = rules.inputChoicesOf(operation);
  for (const [name, value] of Object.entries(step.input ?? {})) {
    const allowedValues = getOrRefuse(new Map(Object.entries(choices)), 'input', name).map(toJson);
    refuseIf(
      !allowedValues.includes(toJson(value)) &&
        `${name} must be one of ${allowedValues.join(', ')}`,
    );
  }
  const rng = new BiasedRandom(cluster.rng.int(0, 2 ** 30), node);
  const input = rules.completeInput(operation, step.input ?? {});
  const isAccepted =
    operation.begin && node
      ? operation.begin(cluster, node)
      : rules.baseScenario.workload?.operate(cluster, input, rng) !== undefined;
  refuseIf(node && !isAccepted && `${node} does not accept it now`);
}

const toJson = (value: unknown) => JSON.stringify(value);

function runToGoal(steeredCluster: SteeredCluster, step: StepOfKind<'reach'>): void {
  const { cluster, nodeIds, rules } = steeredCluster;
  const goal = getOrRefuse(rules.availableGoals(nodeIds), 'goal', step.goal);
  if (goal.nodeKinds === undefined) {
    const isReached = steeredCluster.runWithoutInterception(STEP_TIMEOUT_MS, () =>
      goal.isReached(cluster),
    );
    refuseIf(!isReached && `it has not happened after ${seconds(STEP_TIMEOUT_MS)}`);
    return;
  }
  const node = requireNode(steeredCluster, step, goal.nodeKinds);
  const candidates = nodesOfKinds(nodeIds, goal.peerKinds ?? goal.nodeKinds).filter(
    (candidate) => candidate !== node,
  );
  const peers = step.with ?? candidates.filter((candidate) => steeredCluster.isRunning(candidate));
  for (const peer of peers) {
    refuseIf(!candidates.includes(peer) && `its peers can be ${candidates.join(', ')}`);
    refuseIf(steeredCluster.nodeActionError('act', peer));
  }
  cluster.note(describeStep({ ...step, with: peers }, rules.availableGoals(nodeIds)));
  driveToGoal(steeredCluster, { goal, node, peers });
}

function getOrRefuse<T>(entries: ReadonlyMap<string, T>, kind: string, name: string): T {
  const entry = entries.get(name);
  if (entry !== undefined) return entry;
  const alternativesText = entries.size === 0 ? '' : `, only ${[...entries.keys()].join(', ')}`;
  throw new StepRefusedError(`there is no ${kind} "${name}" here${alternativesText}`);
}

function requireNode(
  steeredCluster: SteeredCluster,
  { node }: { readonly node?: NodeId },
  kinds: readonly string[],
): NodeId {
  const candidates = nodesOfKinds(steeredCluster.nodeIds, kinds);
  if (node === undefined || !candidates.includes(node))
    throw new StepRefusedError(`it needs one of the nodes ${candidates.join(', ')}`);
  refuseIf(steeredCluster.nodeActionError('act', node));
  return node;
}
