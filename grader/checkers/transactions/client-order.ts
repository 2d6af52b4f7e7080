/**
 * Adds session edges and real-time edges, in linear space. Real time is a chain of auxiliary nodes,
 * one for each call that is the first after some return. That takes about 2n edges, instead of one
 * for each ordered pair, or n · concurrency for the transitive reduction.
 */
import type { TransactionHistory } from './columns.ts';
import { type Edges, LINK, REALTIME, SESSION } from './graph.ts';

/**
 * An indeterminate transaction precedes nothing, not even in its own session, because it may take
 * effect long after its client has moved on.
 *
 * @param tookEffect transaction → 1 if it took effect
 */
export function addClientOrder(edges: Edges, history: TransactionHistory, tookEffect: Uint8Array) {
  const calls: number[] = [];
  let isSorted = true;
  for (let t = 0; t < history.length; t++) {
    if (tookEffect[t] === 0) continue;
    if (calls.length > 0 && history[t]!.callAt < history[calls.at(-1)!]!.callAt) isSorted = false;
    calls.push(t);
  }
  if (!isSorted) calls.sort((a, b) => history[a]!.callAt - history[b]!.callAt || a - b);
  addSessions(edges, history, calls);
  addRealTime(edges, history, calls);
}

function addSessions(edges: Edges, history: TransactionHistory, calls: readonly number[]) {
  const lastTxnByClient = new Map<string, number>();
  for (const t of calls) {
    const { client, outcome } = history[t]!;
    const previous = lastTxnByClient.get(client);
    if (previous !== undefined) edges.add(previous, t, SESSION);
    if (outcome === 'ok') lastTxnByClient.set(client, t);
  }
}

function addRealTime(edges: Edges, history: TransactionHistory, calls: readonly number[]) {
  const times = new Float64Array(calls.length);
  for (let i = 0; i < calls.length; i++) times[i] = history[calls[i]!]!.callAt;

  /** call → its auxiliary node, or 0 if nothing returned since the previous call */
  const auxiliaryNodes = new Int32Array(calls.length);
  for (let i = 0; i < calls.length; i++) {
    const { returnAt, outcome } = history[calls[i]!]!;
    if (outcome !== 'ok') continue;
    const at = firstIndexAfter(times, returnAt, i);
    if (at === calls.length) continue;
    auxiliaryNodes[at] ||= edges.addAuxiliaryNode();
    edges.add(calls[i]!, auxiliaryNodes[at]!, REALTIME);
  }
  let current = 0;
  for (let i = 0; i < calls.length; i++) {
    if (auxiliaryNodes[i] !== 0) {
      if (current !== 0) edges.add(current, auxiliaryNodes[i]!, LINK);
      current = auxiliaryNodes[i]!;
    }
    if (current !== 0) edges.add(current, calls[i]!, LINK);
  }
}

/** The first index after `from` with a greater time. It is usually near, so the search gallops. */
function firstIndexAfter(times: Float64Array, time: number, from: number): number {
  let step = 1;
  let low = from;
  while (low + step < times.length && times[low + step]! <= time) {
    low += step;
    step *= 2;
  }
  let high = Math.min(low + step, times.length);
  low++;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (times[middle]! <= time) low = middle + 1;
    else high = middle;
  }
  return low;
}
