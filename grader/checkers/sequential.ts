/**
 * Sequential consistency (Lamport, 1979): is there one order of all operations in which each client's
 * own operations stay in their order, whatever the clock said? It is weaker than linearizability, and
 * harder to decide: keys cannot be checked one by one, and nothing but the clients' orders bounds the
 * search. It is exponential only in the number of clients, and gives up after a number of steps. Most
 * histories are linearizable, too, and found to be so at once.
 */
import { byCall, type History, type Operation } from './history.ts';
import { Identity } from './identity.ts';
import { checkLinearizability } from './linearizability.ts';
import { merge } from './merge.ts';
import type { Model } from './models.ts';

const STEPS_MAX = 500_000;

/** For each operation, in search of an order that keeps real time. */
const LINEAR_STEPS = 10;

export type Sequential<Input, Output> =
  | { readonly verdict: 'ok'; readonly order: History<Input, Output> }
  | { readonly verdict: 'violated' | 'undecided'; readonly steps: number };

/** An operation that was placed, and how to go on without it. */
interface Frame {
  readonly session: number;
  readonly key: number;
  /** The state of its key before it. */
  readonly before: number;
  /** A read that is possible is placed for good: it changes nothing that others need. */
  readonly isForGood: boolean;
  /** No answer: to be placed only where the very next operation needs it. */
  readonly isOpen: boolean;
}

export function checkSequential<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  { stepsMax = STEPS_MAX }: { readonly stepsMax?: number } = {},
): Sequential<Input, Output> {
  const sessions = sessionsOf(model, history);
  const linear = checkLinearizability(model, history, {
    stepsMax: Math.min(stepsMax, LINEAR_STEPS * history.length),
  });
  if (linear.verdict === 'ok') {
    const ofClients = sessions.filter(([first]) => first?.outcome === 'ok');
    const order = merge([...linear.orders.values(), ...ofClients]);
    if (order !== undefined) return { verdict: 'ok', order };
  }
  const keys = new Map<string, number>();
  for (const { input } of history) {
    const key = model.key?.(input) ?? '';
    if (!keys.has(key)) keys.set(key, keys.size);
  }
  const states = new Interner<State>();
  const now = Array.from(keys, () => states.idOf(model.initial));
  const at = sessions.map(() => 0);
  const config = new Identity(sessions.length + now.length);
  const tried = new Set<number>();
  const order: Operation<Input, Output>[] = [];
  const stack: Frame[] = [];
  let steps = 0;
  let left = history.filter(({ outcome }) => outcome === 'ok').length;

  /** The state after an operation; undefined when it is impossible. */
  const after = (state: number, { input, output, outcome }: Operation<Input, Output>) => {
    const next = model.step(states.valueOf(state), input, outcome === 'ok' ? output : undefined);
    return next === undefined ? undefined : states.idOf(next);
  };
  const put = (session: number, place: number, key: number, state: number) => {
    at[session] = place;
    now[key] = state;
    config.set(session, place);
    config.set(sessions.length + key, state);
  };
  const undo = ({ session, key, before, isOpen }: Frame) => {
    put(session, (at[session] as number) - 1, key, before);
    order.pop();
    if (!isOpen) left++;
  };

  let session = 0;
  while (left > 0) {
    if (session === sessions.length) {
      const frame = stack.pop();
      if (frame === undefined) return { verdict: 'violated', steps };
      undo(frame);
      session = frame.isForGood ? sessions.length : frame.session + 1;
      continue;
    }
    const operation = sessions[session]?.[at[session] as number];
    const key = operation === undefined ? 0 : (keys.get(model.key?.(operation.input) ?? '') ?? 0);
    const before = now[key] as number;
    const to = operation === undefined ? undefined : after(before, operation);
    const last = stack.at(-1);
    const isOpen = operation?.outcome !== 'ok';
    const isIdle = () =>
      (isOpen && to === before) ||
      (last?.isOpen && (last.key !== key || after(last.before, operation!) === to));
    if (operation === undefined || to === undefined || isIdle()) {
      session++;
      continue;
    }
    if (++steps > stepsMax) return { verdict: 'undecided', steps };
    const isForGood = !isOpen && model.isRead?.(operation.input, operation.output) === true;
    const frame = { session, key, before, isForGood, isOpen };
    put(session, (at[session] as number) + 1, key, to);
    order.push(operation);
    if (!isOpen) left--;
    if (tried.has(config.whole)) {
      undo(frame);
      session = isForGood ? sessions.length : session + 1;
    } else {
      tried.add(config.whole);
      stack.push(frame);
      session = 0;
    }
  }
  return { verdict: 'ok', order };
}

/**
 * The operations of each client in their order. One without an answer may take effect at any time,
 * even after the client has gone on: it is a session of its own, after those of the clients.
 */
function sessionsOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
): Operation<Input, Output>[][] {
  const sessions = new Map<string, Operation<Input, Output>[]>();
  const open: Operation<Input, Output>[][] = [];
  for (const operation of history) {
    const { client, outcome, input } = operation;
    if (outcome === 'ok') {
      const session = sessions.get(client);
      if (session) session.push(operation);
      else sessions.set(client, [operation]);
    } else if (outcome === 'unknown' && !model.isRead?.(input, undefined)) open.push([operation]);
  }
  for (const session of sessions.values()) session.sort(byCall);
  return [...sessions.values(), ...open];
}

/** States as small numbers. */
class Interner<State> {
  readonly #ids = new Map<string, number>();
  readonly #values: State[] = [];

  idOf(state: State): number {
    const key = typeof state === 'string' ? state : `\u0000${JSON.stringify(state)}`;
    let id = this.#ids.get(key);
    if (id === undefined) {
      id = this.#values.length;
      this.#ids.set(key, id);
      this.#values.push(state);
    }
    return id;
  }

  valueOf(id: number): State {
    return this.#values[id] as State;
  }
}
