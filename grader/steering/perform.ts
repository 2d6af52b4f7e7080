/**
 * Performs one step on a steered cluster. A step may come from a file that a student has edited, or
 * meet code that has changed since it was saved. It is then refused with the reason, never skipped.
 */
import type { InterceptedMessage } from '../cluster/delivery.ts';
import type { MessageAction, SteeringStep, StepOfKind } from '../lab/steering-script.ts';
import type { NodeId } from '../node.ts';
import { seconds } from '../results/text.ts';
import { SeededRandom } from '../sim/prng.ts';
import { driveToGoal } from './drive-to-goal.ts';
import { describeStep } from './format.ts';
import { nodesOfKinds } from './rules.ts';
import { ImpossibleStep, STEP_TIMEOUT_MS, type SteeredCluster } from './steered-cluster.ts';

/** Bounds an exchange, because nodes that answer every message with another never stop. */
const EXCHANGED_MAX = 500;

/** `finish` ends the steering, which is up to the scenario. */
export type NonFinalStep = Exclude<SteeringStep, { readonly do: 'finish' }>;

/** @throws {ImpossibleStep} */
export function perform(steered: SteeredCluster, step: NonFinalStep): void {
  const unknown = nodesOf(step).find((node) => !steered.names.includes(node));
  refuseIf(unknown && `there is no node ${unknown}, only ${steered.names.join(', ')}`);
  act(steered, step);
  steered.settle();
  if ('becomes' in step && step.becomes !== undefined) {
    const node = actorOf(step) ?? '';
    refuseIf(steered.roleOf(node) !== step.becomes && `${node} does not become ${step.becomes}`);
  }
}

/** The node that handles the message or timer of this step. */
export function actorOf(step: SteeringStep): NodeId | undefined {
  if (step.do === 'timer') return step.node;
  return step.do === 'deliver' ? step.to : undefined;
}

const NODE_FIELDS = ['node', 'from', 'to', 'among', 'with'];

const nodesOf = (step: SteeringStep): string[] =>
  Object.entries(step).flatMap(([field, value]) => (NODE_FIELDS.includes(field) && value) || []);

function refuseIf(reason: string | false | undefined): void {
  if (reason) throw new ImpossibleStep(reason);
}

function act(steered: SteeredCluster, step: NonFinalStep): void {
  switch (step.do) {
    case 'deliver':
    case 'drop':
    case 'duplicate':
      actOnMessage(steered, step);
      break;
    case 'exchange':
      exchange(steered, step);
      break;
    case 'timer':
    case 'wait':
      advanceTime(steered, step);
      break;
    case 'run':
      steered.runFreely(step.ms);
      break;
    case 'cut':
      cut(steered, step);
      break;
    case 'heal':
      steered.cluster.heal();
      break;
    case 'begin':
      begin(steered, step);
      break;
    case 'reach':
      reach(steered, step);
      break;
    default:
      refuseIf(steered.nodeActionError(step.do, step.node));
      steered.cluster[step.do](step.node);
  }
}

function advanceTime(steered: SteeredCluster, step: StepOfKind<'timer' | 'wait'>): void {
  if (step.do === 'timer') {
    const { hasIndependentClocks } = steered.rules;
    refuseIf(!hasIndependentClocks && 'in this lab, time passes only for all nodes at once');
    refuseIf(steered.nodeActionError('act', step.node));
  }
  const nodes = step.do === 'timer' ? [step.node] : steered.names;
  const ms = step.do === 'wait' ? step.ms : undefined;
  if (ms !== undefined) steered.withClocksOf(nodes, () => steered.advance(ms));
  else
    refuseIf(!steered.awaitActivity(nodes) && `nothing happens within ${seconds(STEP_TIMEOUT_MS)}`);
}

function actOnMessage(steered: SteeredCluster, step: StepOfKind<MessageAction>): void {
  const { held } = steered;
  // Edited code may send the message a little later, as when it now collects a batch.
  const isSent = () => held.find(step) !== undefined;
  if (!isSent()) steered.withClocksOf([step.from], () => steered.advance(STEP_TIMEOUT_MS, isSent));
  const message = held.find(step);
  if (message === undefined) throw new ImpossibleStep(`${step.from} sends no such message`);
  refuseIf(steered.messageActionError(step.do, message));
  if (step.do === 'deliver') steered.deliver(message);
  else if (step.do === 'drop') steered.drop(message);
  else held.take(message.copy());
}

function exchange(steered: SteeredCluster, step: StepOfKind<'exchange'>): void {
  const { among = steered.names } = step;
  const isAmong = ({ wire }: InterceptedMessage) =>
    among.includes(wire.from) && among.includes(wire.to);
  refuseIf(!steered.nextDeliverable(isAmong) && 'no such message can be delivered');
  for (let i = 0; i < EXCHANGED_MAX; i++) {
    const message = steered.nextDeliverable(isAmong);
    if (message === undefined) return;
    steered.deliver(message);
  }
}

function cut({ cluster, names, rules }: SteeredCluster, { node, from }: StepOfKind<'cut'>): void {
  const isAllowed = rules.allowsFault('partition', node);
  refuseIf(!isAllowed && `the contract of this part allows no cut of ${node}`);
  if (from === undefined) cluster.isolate(node);
  else {
    const others = names.filter((other) => other !== node && from.includes(other));
    refuseIf(others.length === 0 && `it names no other node than ${node}`);
    cluster.cut(node, others);
    cluster.cut(others, node);
  }
}

/** A generator whose `pick` returns one node wherever that is among the candidates. */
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

function begin(steered: SteeredCluster, step: StepOfKind<'begin'>): void {
  const { cluster, names, rules } = steered;
  const operation = lookUp(rules.operationsOn(names), 'operation', step.operation);
  const node = operation.of && requireNode(steered, step, operation.of);
  const choices = rules.choicesOf(operation);
  for (const [name, value] of Object.entries(step.input ?? {})) {
    const allowed = lookUp(new Map(Object.entries(choices)), 'input', name).map(toJson);
    refuseIf(!allowed.includes(toJson(value)) && `${name} must be one of ${allowed.join(', ')}`);
  }
  const draw = new BiasedRandom(cluster.draw.int(0, 2 ** 30), node);
  const input = rules.inputOf(operation, step.input ?? {});
  const isAccepted =
    operation.begin && node
      ? operation.begin(cluster, node)
      : rules.base.workload?.operate(cluster, input, draw) !== undefined;
  refuseIf(node && !isAccepted && `${node} does not accept it now`);
}

const toJson = (value: unknown) => JSON.stringify(value);

function reach(steered: SteeredCluster, step: StepOfKind<'reach'>): void {
  const { cluster, names, rules } = steered;
  const goal = lookUp(rules.goalsOn(names), 'goal', step.goal);
  if (goal.of === undefined) {
    const isReached = steered.runFreely(STEP_TIMEOUT_MS, () => goal.isReached(cluster));
    refuseIf(!isReached && `it has not happened after ${seconds(STEP_TIMEOUT_MS)}`);
    return;
  }
  const node = requireNode(steered, step, goal.of);
  const candidates = nodesOfKinds(names, goal.peers ?? goal.of).filter((each) => each !== node);
  const peers = step.with ?? candidates.filter((each) => steered.isRunning(each));
  for (const peer of peers) {
    refuseIf(!candidates.includes(peer) && `its peers can be ${candidates.join(', ')}`);
    refuseIf(steered.nodeActionError('act', peer));
  }
  cluster.note(describeStep({ ...step, with: peers }, rules.goalsOn(names)));
  driveToGoal(steered, { goal, node, peers });
}

function lookUp<T>(known: ReadonlyMap<string, T>, what: string, name: string): T {
  const found = known.get(name);
  if (found !== undefined) return found;
  const others = known.size === 0 ? '' : `, only ${[...known.keys()].join(', ')}`;
  throw new ImpossibleStep(`there is no ${what} "${name}" here${others}`);
}

function requireNode(
  steered: SteeredCluster,
  { node }: { readonly node?: NodeId },
  kinds: readonly string[],
): NodeId {
  const candidates = nodesOfKinds(steered.names, kinds);
  if (node === undefined || !candidates.includes(node))
    throw new ImpossibleStep(`it needs one of the nodes ${candidates.join(', ')}`);
  refuseIf(steered.nodeActionError('act', node));
  return node;
}
