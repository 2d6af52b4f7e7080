/**
 * Sequential consistency (Lamport, 1979): is there a legal order of all operations that keeps each
 * client's own order, regardless of real time? This is weaker than linearizability and harder to
 * decide, because keys cannot be checked independently and only session order bounds the search.
 * The search is exponential only in the number of clients, and gives up at a step limit. Most
 * histories are also linearizable, which is tried first.
 */
import { byCall, type History, type Operation } from '../history.ts';
import { checkLinearizability } from '../linearizability/check.ts';
import type { Model } from '../models.ts';
import { StateTable } from '../state-table.ts';
import { HashConsedArray } from './hash-consed-array.ts';
import { mergeOrders } from './merge-orders.ts';

const STEPS_MAX = 500_000;

/** The budget of the first attempt, which looks for a linearization. */
const LINEARIZABILITY_STEPS_PER_OPERATION = 10;

export type SequentialResult<Input, Output> =
  | { readonly verdict: 'ok'; readonly order: History<Input, Output> }
  | { readonly verdict: 'violated' | 'undecided'; readonly steps: number };

/** One choice of the search, with what is needed to backtrack from it. */
interface Frame {
  readonly session: number;
  readonly key: number;
  /** The state of the key before the operation. */
  readonly previousState: number;
  /** A legal read changes nothing, so no alternative to it needs to be tried. */
  readonly isGreedyRead: boolean;
  /** An indeterminate operation is ordered only where the very next operation needs it. */
  readonly isIndeterminate: boolean;
}

export function checkSequential<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  { stepsMax = STEPS_MAX }: { readonly stepsMax?: number } = {},
): SequentialResult<Input, Output> {
  const sessions = sessionsOf(model, history);
  const linearizability = checkLinearizability(model, history, {
    stepsMax: Math.min(stepsMax, LINEARIZABILITY_STEPS_PER_OPERATION * history.length),
  });
  if (linearizability.verdict === 'ok') {
    const clientOrders = sessions.filter(([first]) => first?.outcome === 'ok');
    const order = mergeOrders([...linearizability.orders.values(), ...clientOrders]);
    if (order !== undefined) return { verdict: 'ok', order };
  }
  const keys = new Map<string, number>();
  for (const { input } of history) {
    const key = model.key?.(input) ?? '';
    if (!keys.has(key)) keys.set(key, keys.size);
  }
  const states = new StateTable(model);
  const keyStates = Array.from(keys, () => states.idOf(model.initial));
  const positions = sessions.map(() => 0);
  const configuration = new HashConsedArray(sessions.length + keyStates.length);
  const visited = new Set<number>();
  const order: Operation<Input, Output>[] = [];
  const stack: Frame[] = [];
  let steps = 0;
  let remaining = history.filter(({ outcome }) => outcome === 'ok').length;

  /** The state after an operation; undefined when it is impossible. */
  const stateAfter = (state: number, { input, output, outcome }: Operation<Input, Output>) => {
    const next = model.step(states.stateOf(state), input, outcome === 'ok' ? output : undefined);
    return next === undefined ? undefined : states.idOf(next);
  };
  const update = (session: number, position: number, key: number, state: number) => {
    positions[session] = position;
    keyStates[key] = state;
    configuration.set(session, position);
    configuration.set(sessions.length + key, state);
  };
  const undo = ({ session, key, previousState, isIndeterminate }: Frame) => {
    update(session, (positions[session] as number) - 1, key, previousState);
    order.pop();
    if (!isIndeterminate) remaining++;
  };

  let session = 0;
  while (remaining > 0) {
    if (session === sessions.length) {
      const frame = stack.pop();
      if (frame === undefined) return { verdict: 'violated', steps };
      undo(frame);
      session = frame.isGreedyRead ? sessions.length : frame.session + 1;
      continue;
    }
    const operation = sessions[session]?.[positions[session] as number];
    const key = operation === undefined ? 0 : (keys.get(model.key?.(operation.input) ?? '') ?? 0);
    const previousState = keyStates[key] as number;
    const nextState = operation === undefined ? undefined : stateAfter(previousState, operation);
    const last = stack.at(-1);
    const isIndeterminate = operation?.outcome !== 'ok';
    const isRedundant = () =>
      (isIndeterminate && nextState === previousState) ||
      (last?.isIndeterminate &&
        (last.key !== key || stateAfter(last.previousState, operation!) === nextState));
    if (operation === undefined || nextState === undefined || isRedundant()) {
      session++;
      continue;
    }
    if (++steps > stepsMax) return { verdict: 'undecided', steps };
    const isGreedyRead =
      !isIndeterminate && model.isRead?.(operation.input, operation.output) === true;
    const frame = { session, key, previousState, isGreedyRead, isIndeterminate };
    update(session, (positions[session] as number) + 1, key, nextState);
    order.push(operation);
    if (!isIndeterminate) remaining--;
    if (visited.has(configuration.id)) {
      undo(frame);
      session = isGreedyRead ? sessions.length : session + 1;
    } else {
      visited.add(configuration.id);
      stack.push(frame);
      session = 0;
    }
  }
  return { verdict: 'ok', order };
}

/**
 * The operations of each client, in order. An indeterminate operation may take effect even after
 * its client has moved on, so it forms a session of its own. These come last.
 */
function sessionsOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
): Operation<Input, Output>[][] {
  const sessions = new Map<string, Operation<Input, Output>[]>();
  const indeterminate: Operation<Input, Output>[][] = [];
  for (const operation of history) {
    const { client, outcome, input } = operation;
    if (outcome === 'ok') {
      const session = sessions.get(client);
      if (session) session.push(operation);
      else sessions.set(client, [operation]);
    } else if (outcome === 'unknown' && !model.isRead?.(input, undefined))
      indeterminate.push([operation]);
  }
  for (const session of sessions.values()) session.sort(byCall);
  return [...sessions.values(), ...indeterminate];
}
