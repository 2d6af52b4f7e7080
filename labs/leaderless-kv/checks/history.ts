/**
 * The history of each key, and the model of what a get may return. The grader knows which values a
 * client had read when it wrote, which alone determines what replaces what. It never parses
 * contexts, clocks or messages.
 */
import type { DescribedOperation, Failure, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { type Level, NEEDED, OWNERS } from '../contract.ts';

interface Invocation {
  readonly node: NodeId;
  readonly key: string;
  readonly level: Level;
  /** The level whose guarantees apply: `quorum` for a sloppy call that can reach all owners. */
  readonly effectiveLevel: Level;
  readonly callAtMs: number;
  answer?: { readonly atMs: number; readonly ok: boolean };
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
  /** Whether the called node has lost its disk, in which case the get may miss a put. */
  readonly isAfterWipe: boolean;
}

export type Call = Put | Get;

export const formatValues = (values: readonly string[]) =>
  `[${values.length > 4 ? `${values.slice(0, 3).join(', ')} and ${values.length - 3} more` : values.join(', ')}]`;

const nameOf = ({ value, readValues }: Put) =>
  value === null ? `the delete of ${formatValues(readValues)}` : `the put of ${value}`;

/** `the put of fig3 (quorum, on n4)` */
export const describeCall = (call: Call) =>
  `${call.kind === 'put' ? nameOf(call) : `the get of ${call.key}`} (${call.level}, on ${call.node})`;

function describeOperation(call: Call): DescribedOperation {
  const { node, level, callAtMs, answer } = call;
  const text =
    call.kind === 'get'
      ? `get (${level}) → ${answer?.ok ? formatValues(call.values) : 'unavailable'}`
      : `put ${call.value} over ${formatValues(call.readValues)} (${level}) → ${answer?.ok ? 'ok' : 'maybe'}`;
  return { client: node, callAtMs, text, ...(answer && { returnAtMs: answer.atMs }) };
}

/** Whether the write quorum and the read quorum must intersect. */
function quorumsIntersect(put: Put, get: Get): boolean {
  if (get.isAfterWipe || put.effectiveLevel === 'sloppy' || get.effectiveLevel === 'sloppy')
    return false;
  if (put.effectiveLevel === 'one' && get.effectiveLevel === 'one') return put.node === get.node;
  return NEEDED[put.effectiveLevel] + NEEDED[get.effectiveLevel] > OWNERS;
}

/** A put that a get does not reflect. */
interface MissedPut {
  readonly put: Put;
  /** A returned value that the put had replaced. If undefined, the put's own value is missing. */
  readonly staleValue: string | undefined;
}

export const describeMiss = ({ put, staleValue }: MissedPut) =>
  `${describeCall(put)} ${staleValue === undefined ? '' : `replaced ${staleValue}, and `}got ok at ${formatSeconds(put.answer?.atMs ?? 0)}`;

const PICTURED_PUTS = 4;

/** All puts of one key. */
export class KeyHistory {
  readonly puts: Put[] = [];
  readonly #byValue = new Map<string, Put>();

  add(invocation: Invocation, value: string | null, readValues: readonly string[]): Put {
    const replaces = new Set(readValues);
    for (const earlier of this.#putsOf(readValues))
      for (const older of earlier.replaces) replaces.add(older);
    const put: Put = { ...invocation, kind: 'put', value, readValues, replaces };
    this.puts.push(put);
    if (value !== null) this.#byValue.set(value, put);
    return put;
  }

  /**
   * The puts that succeeded before this get began and that it does not reflect. Any delete may have
   * taken effect, even without an ok.
   */
  missedBy({ values, callAtMs }: Get): MissedPut[] {
    const inEffect = [...this.#putsOf(values), ...this.puts.filter(({ value }) => value === null)];
    const isExplained = (value: string | null) =>
      value === null ||
      values.includes(value) ||
      inEffect.some(({ replaces }) => replaces.has(value));
    return this.puts.flatMap((put) => {
      if (!put.answer?.ok || put.answer.atMs >= callAtMs) return [];
      const staleValue = values.find((value) => put.replaces.has(value));
      return staleValue === undefined && isExplained(put.value) ? [] : [{ put, staleValue }];
    });
  }

  /** The violation in a successful get, if there is one. */
  check(get: Get): Failure | undefined {
    const { values } = get;
    const violationDetails = (reason: string, ...puts: Put[]) => ({
      kind: 'safety' as const,
      evidence: `${describeCall(get)} returned ${formatValues(values)}; ${reason}`,
      ...this.illustrate([get], puts),
    });
    const unexpected = values.find(
      (value, i) => !this.#byValue.has(value) || values.indexOf(value) < i,
    );
    if (unexpected !== undefined)
      return {
        ruleId: 'not-put',
        rule: 'A get returns values that were put under its key, each once (contract, GetResult)',
        ...violationDetails(
          `"${unexpected}" was ${this.#byValue.has(unexpected) ? 'put only once' : 'never put there'}`,
          ...this.#putsOf([unexpected]),
        ),
        lookAt:
          'where does this value come from, and how is a put recognised when it arrives again?',
      };
    for (const put of this.#putsOf(values)) {
      const staleValue = values.find((value) => put.replaces.has(value));
      if (staleValue !== undefined)
        return {
          ruleId: 'false-sibling',
          rule: 'A value is never returned beside one that replaced it (handout, The contract)',
          ...violationDetails(
            `${put.value} replaced ${staleValue}`,
            ...this.#putsOf([staleValue]),
            put,
          ),
        };
    }
    const miss = this.missedBy(get).findLast(({ put }) => quorumsIntersect(put, get));
    if (miss === undefined) return undefined;
    if (miss.staleValue !== undefined)
      return {
        ruleId: 'came-back',
        rule: 'A get that must see a put returns nothing that this put replaced (handout, The contract)',
        ...violationDetails(describeMiss(miss), miss.put),
      };
    return {
      ruleId: 'lost',
      rule: 'A value stays until a client that has seen it replaces it (handout, The contract)',
      ...violationDetails(`${describeMiss(miss)}, and nothing in that list replaced it`, miss.put),
    };
  }

  /** The conflicting calls, and a picture that marks them among the neighbouring puts. */
  illustrate(
    gets: readonly Get[],
    puts: readonly Put[],
  ): Required<Pick<Failure, 'core' | 'picture'>> {
    const from = Math.max(0, this.puts.findIndex((put) => puts.includes(put)) - 1);
    const marked: Call[] = [...puts, ...gets];
    const calls = [...new Set([...this.puts.slice(from, from + PICTURED_PUTS), ...marked])];
    const picture = calls
      .sort((a, b) => a.callAtMs - b.callAtMs)
      .map(
        (call) =>
          `${marked.includes(call) ? '>' : ' '} ${formatSeconds(call.callAtMs).padStart(8)}  ${call.node}  ${describeOperation(call).text}`,
      )
      .map((line) => (line.length > 76 ? `${line.slice(0, 75)}…` : line));
    return { core: marked.map(describeOperation), picture };
  }

  #putsOf(values: readonly string[]): Put[] {
    return values.flatMap((value) => this.#byValue.get(value) ?? []);
  }
}
