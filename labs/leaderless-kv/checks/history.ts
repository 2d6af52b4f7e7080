/**
 * The history of each key, and the model of what a get may return. The grader knows which values a
 * client had read when it wrote, which alone determines what replaces what. It never parses
 * contexts, clocks or messages.
 */

import { type DescribedOperation, type Failure, failureOf, type NodeId, type Rule } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { type Level, OWNERS, REPLIES_NEEDED } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatText } from './texts.ts';

interface Invocation {
  readonly node: NodeId;
  readonly key: string;
  readonly level: Level;
  /** The level whose guarantees apply: `quorum` for a sloppy call that can reach all owners. */
  readonly effectiveLevel: Level;
  readonly callAtMs: number;
  /** Set when the call begins. */
  callId?: number;
  completion?: { readonly atMs: number; readonly ok: boolean };
}

export interface Put extends Invocation {
  readonly kind: 'put';
  readonly value: string | null;
  /** The values returned by the get whose context this put passed. */
  readonly readValues: readonly string[];
  /** The values in `readValues`, and transitively all that they replaced. */
  readonly replaces: ReadonlySet<string>;
}

export interface Get extends Invocation {
  readonly kind: 'get';
  values: readonly string[];
  context: string;
  /** When the called node lost its disk, if it did. The get may miss the puts before that. */
  readonly wipedAtMs: number | undefined;
}

export type Call = Put | Get;

export function formatValues(values: readonly string[]): string {
  const texts = values.map(formatText);
  return `[${texts.length > 4 ? `${texts.slice(0, 3).join(', ')} and ${texts.length - 3} more` : texts.join(', ')}]`;
}

const describePut = ({ value, readValues }: Put) =>
  value === null ? `the delete of ${formatValues(readValues)}` : `the put of ${formatText(value)}`;

/** `the put of fig3 (quorum, on n4)` */
export const describeCall = (call: Call) =>
  `${call.kind === 'put' ? describePut(call) : `the get of ${formatText(call.key)}`} (${call.level}, on ${call.node})`;

/** Points the diagnosis of a failure at one call. */
export const subjectOfCall = ({ key, node, callId, callAtMs }: Call) => ({
  keys: [key],
  operations: [{ client: node, callId, callAtMs }],
});

function describeOperation(call: Call): DescribedOperation {
  const { node, level, callId, callAtMs, completion } = call;
  const failure =
    completion === undefined ? 'no answer' : call.kind === 'get' ? 'unavailable' : 'maybe';
  const text =
    call.kind === 'get'
      ? `get (${level}) → ${completion?.ok ? formatValues(call.values) : failure}`
      : `put ${call.value === null ? null : formatText(call.value)} over ${formatValues(call.readValues)} (${level}) → ${completion?.ok ? 'ok' : failure}`;
  const end = completion && { returnAtMs: completion.atMs };
  return { client: node, callId, callAtMs, text, ...end };
}

/** Whether the write quorum and the read quorum must intersect. */
function quorumsIntersect(put: Put, get: Get): boolean {
  if (put.callAtMs < (get.wipedAtMs ?? 0)) return false;
  if (put.effectiveLevel === 'sloppy' || get.effectiveLevel === 'sloppy') return false;
  if (put.effectiveLevel === 'one' && get.effectiveLevel === 'one') return put.node === get.node;
  return REPLIES_NEEDED[put.effectiveLevel] + REPLIES_NEEDED[get.effectiveLevel] > OWNERS;
}

/** A put that a get does not reflect. */
interface MissedPut {
  readonly put: Put;
  /** A returned value that the put had replaced. If undefined, the put's own value is missing. */
  readonly staleValue: string | undefined;
}

export const describeMiss = ({ put, staleValue }: MissedPut) =>
  `${describeCall(put)} ${staleValue === undefined ? '' : `replaced ${formatText(staleValue)}, and `}got ok at ${formatSeconds(put.completion?.atMs ?? 0)}`;

const DIAGRAM_PUTS = 4;

/** All puts of one key, and its gets that succeeded. */
export class KeyHistory {
  readonly puts: Put[] = [];
  readonly gets: Get[] = [];
  readonly #deletes: Put[] = [];
  readonly #putsByValue = new Map<string, Put>();

  add(invocation: Invocation, value: string | null, readValues: readonly string[]): Put {
    const replaces = new Set(readValues);
    for (const earlierPut of this.putsOf(readValues))
      for (const olderValue of earlierPut.replaces) replaces.add(olderValue);
    const put: Put = { kind: 'put', ...invocation, value, readValues, replaces };
    this.puts.push(put);
    if (value === null) this.#deletes.push(put);
    else this.#putsByValue.set(value, put);
    return put;
  }

  /**
   * Whether a get returned this value, or may omit it because a returned value or a delete replaced
   * it. Every delete counts, as even an unacknowledged one may have taken effect.
   */
  isReturnedOrReplaced(value: string, { values }: Get): boolean {
    return (
      values.includes(value) ||
      values.some((other) => this.#putsByValue.get(other)?.replaces.has(value)) ||
      this.#deletes.some(({ replaces }) => replaces.has(value))
    );
  }

  /** Whether a put adds or replaces something that no other put does, and so must be written. */
  requiresWrite(put: Put): boolean {
    const isReplacedByOthers = (value: string) =>
      this.puts.some((other) => other !== put && other.replaces.has(value));
    return put.value !== null || !put.readValues.every(isReplacedByOthers);
  }

  /**
   * The puts that succeeded before this get began and that it does not reflect. A put that another
   * of them has replaced comes last, because its value may rightly be gone.
   */
  putsMissedBy(get: Get): MissedPut[] {
    const misses = this.puts.flatMap((put) => {
      if (!put.completion?.ok || put.completion.atMs >= get.callAtMs) return [];
      const staleValue = get.values.find((value) => put.replaces.has(value));
      const isReflected = put.value === null || this.isReturnedOrReplaced(put.value, get);
      return staleValue === undefined && isReflected ? [] : [{ put, staleValue }];
    });
    const isReplaced = ({ put: { value } }: MissedPut) =>
      Number(value !== null && misses.some(({ put }) => put.replaces.has(value)));
    return misses.toSorted((a, b) => isReplaced(a) - isReplaced(b));
  }

  /** The violation in a successful get, if there is one. */
  check(get: Get): Failure | undefined {
    const { values } = get;
    const violation = (rule: Rule, reason: string, ...puts: Put[]) =>
      failureOf(
        rule,
        `${describeCall(get)} returned ${formatValues(values)}; ${reason}`,
        this.buildCounterexample([get], puts),
      );
    const unexpectedValue = values.find(
      (value, i) => !this.#putsByValue.has(value) || values.indexOf(value) < i,
    );
    if (unexpectedValue !== undefined) {
      const puts = this.putsOf([unexpectedValue]);
      const reason = `${formatText(unexpectedValue)} was ${puts.length > 0 ? 'put only once' : 'never put there'}`;
      return violation(clauses.notPut, reason, ...puts);
    }
    for (const put of this.putsOf(values)) {
      const staleValue = values.find((value) => put.replaces.has(value));
      if (staleValue === undefined) continue;
      const reason = `${formatText(put.value ?? '')} replaced ${formatText(staleValue)}`;
      return violation(clauses.falseSibling, reason, ...this.putsOf([staleValue]), put);
    }
    const miss = this.putsMissedBy(get).find(({ put }) => quorumsIntersect(put, get));
    if (miss === undefined) return undefined;
    if (miss.staleValue !== undefined)
      return violation(clauses.cameBack, describeMiss(miss), miss.put);
    const reason = `${describeMiss(miss)}, and nothing in that list replaced it`;
    return violation(clauses.lost, reason, miss.put);
  }

  /** The conflicting calls, and a diagram that marks them among the neighbouring puts. */
  buildCounterexample(
    gets: readonly Get[],
    puts: readonly Put[],
  ): Required<Pick<Failure, 'core' | 'diagram' | 'about'>> {
    const firstIndex = Math.max(0, this.puts.findIndex((put) => puts.includes(put)) - 1);
    const markedCalls: Call[] = [...puts, ...gets];
    const calls = [
      ...new Set([...this.puts.slice(firstIndex, firstIndex + DIAGRAM_PUTS), ...markedCalls]),
    ];
    const diagram = calls
      .sort((a, b) => a.callAtMs - b.callAtMs)
      .map(
        (call) =>
          `${markedCalls.includes(call) ? '>' : ' '} ${formatSeconds(call.callAtMs).padStart(8)}  ${call.node}  ${describeOperation(call).text}`,
      )
      .map((line) => (line.length > 76 ? `${line.slice(0, 75)}…` : line));
    const keys = gets.slice(0, 1).map(({ key }) => key);
    const about = { keys, values: puts.flatMap(({ value, readValues }) => value ?? readValues) };
    return { core: markedCalls.map(describeOperation), diagram, about };
  }

  putsOf(values: readonly string[]): Put[] {
    return values.flatMap((value) => this.#putsByValue.get(value) ?? []);
  }
}
