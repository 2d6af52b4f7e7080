/**
 * Faults of selected messages, as rules that compose and end by themselves. A rule enters the trace
 * only when it strikes, so a story shows no fault that had no effect.
 */
import type { NodeId } from '../node.ts';
import type { WireMessage } from '../sim/network.ts';
import { ChoiceKind, keyedRandom } from '../sim/prng.ts';
import type { Simulation } from '../sim/simulation.ts';
import { hashOf } from '../trace/hash.ts';
import { argumentProblemOf, number, optional, type Schemas, schema } from './arguments.ts';
import {
  callback,
  describeMessage,
  describeSelection,
  isSelected,
  type MessageDelay,
  type MessageFault,
  type MessageFaultLimits,
  type MessageSelector,
  SELECTION_SCHEMAS,
  selectionOf,
} from './message-selector.ts';
import type { RunRecorder } from './recorder.ts';

/** What the faults together do with one message. */
export interface MessageFate {
  isLost?: boolean;
  /** Replaces the network's latency. */
  latencyMs?: number;
  /** For each copy, its delay after the original. */
  copiesAfterMs?: number[];
  /** Takes the function that lets the message arrive, and calls it when the hold ends. */
  hold?: (release: () => void) => void;
}

/** In order of precedence: a message that is lost or held uses up no later fault. */
const EFFECTS = ['drop', 'hold', 'delay', 'duplicate'] as const;
type Effect = (typeof EFFECTS)[number];

const LIMIT_SCHEMAS: Schemas = {
  chance: optional(number(0, 1)),
  skip: optional(number(0)),
  times: optional(number(0)),
  forMs: optional(number(0)),
  until: optional(callback),
  isTold: optional(schema('true or false', (value) => typeof value === 'boolean')),
};

interface FaultRule extends MessageFault {
  readonly effect: Effect;
  readonly selection: ReturnType<typeof selectionOf>;
  readonly delay: MessageDelay;
  readonly limits: MessageFaultLimits;
  /** Keys its random choices, and pairs its events in the trace. Other faults do not change it. */
  readonly id: number;
  readonly releases: (() => void)[];
  isActive: boolean;
  count: number;
  selectedCount: number;
}

export class MessageFaults {
  /** Gets each line that a fault adds to the story. */
  onTold: ((words: string) => void) | undefined;
  readonly #simulation: Simulation;
  readonly #recorder: RunRecorder;
  readonly #names: readonly NodeId[];
  /** Replaced, never changed, because a rule can end while the list is being read. */
  #rules: readonly FaultRule[] = [];
  /** How many rules of each description have begun. */
  readonly #begunCounts = new Map<string, number>();

  constructor(simulation: Simulation, recorder: RunRecorder, names: readonly NodeId[]) {
    this.#simulation = simulation;
    this.#recorder = recorder;
    this.#names = names;
  }

  get isActive(): boolean {
    return this.#rules.length > 0;
  }

  /** @throws {Error} when an argument is invalid, as a fault that does nothing lets bugs pass */
  begin(
    effect: Effect,
    selector: MessageSelector,
    delay: MessageDelay,
    limits: MessageFaultLimits = {},
  ): MessageFault {
    const selection = selectionOf(selector);
    const problem =
      argumentProblemOf(effect, SELECTION_SCHEMAS, { ...selection }) ??
      argumentProblemOf(effect, LIMIT_SCHEMAS, { ...limits }) ??
      (typeof delay === 'function' ? undefined : delayProblemOf(effect, delay));
    if (problem !== undefined) throw new Error(problem);
    for (const node of [selection.from ?? [], selection.to ?? []].flat())
      if (!this.#names.includes(node)) throw new Error(`${effect}: there is no node "${node}"`);
    const description = `${effect} ${describeSelection(selection)}`;
    const ordinal = this.#begunCounts.get(description) ?? 0;
    this.#begunCounts.set(description, ordinal + 1);
    const rule: FaultRule = {
      effect,
      selection,
      delay,
      limits,
      id: hashOf(`${description} ${ordinal}`),
      releases: [],
      isActive: true,
      count: 0,
      selectedCount: 0,
      end: () => this.#end(rule),
    };
    const rank = (other: FaultRule) => EFFECTS.indexOf(other.effect);
    this.#rules = [...this.#rules, rule].sort((a, b) => rank(a) - rank(b));
    if (limits.forMs !== undefined) this.#simulation.schedule(limits.forMs * 1000, rule.end);
    if (limits.forMs === 0 || limits.until?.()) rule.end();
    return rule;
  }

  get isHolding(): boolean {
    return this.#rules.some(({ releases }) => releases.length > 0);
  }

  /** Ends the faults whose `until` holds. Call it between events, as a condition may call a node. */
  endDue(): void {
    for (const rule of this.#rules) if (rule.limits.until?.()) rule.end();
  }

  endAll(): void {
    for (const rule of this.#rules) rule.end();
  }

  /** What the rules do with the `ordinal`-th message between two node indexes. */
  apply(
    message: WireMessage,
    [from, to, ordinal]: readonly [number, number, number],
  ): MessageFate | undefined {
    let result: MessageFate | undefined;
    for (const rule of this.#rules) {
      if (result?.isLost || result?.hold) break;
      const { chance = 1, skip = 0, times = Number.POSITIVE_INFINITY } = rule.limits;
      if (rule.count >= times || !isSelected(rule.selection, message)) continue;
      if (rule.selectedCount++ < skip) continue;
      const seed = this.#simulation.seed ^ rule.id;
      if (keyedRandom(seed, ChoiceKind.messageFault, from, to, ordinal) >= chance) continue;
      result ??= {};
      this.#strike(rule, message, result);
      if (rule.count >= times && rule.effect !== 'hold') rule.end();
    }
    return result;
  }

  #strike(rule: FaultRule, message: WireMessage, fate: MessageFate): void {
    const { effect, delay, limits, selection } = rule;
    const ms = typeof delay === 'function' ? delay(message) : delay;
    const problem = delayProblemOf(effect, ms);
    if (problem !== undefined) throw new Error(problem);
    if (effect === 'drop') fate.isLost = true;
    else if (effect === 'hold') fate.hold = (release) => rule.releases.push(release);
    else if (effect === 'delay') fate.latencyMs = Math.max(fate.latencyMs ?? 0, ms);
    else fate.copiesAfterMs = [...(fate.copiesAfterMs ?? []), ms];
    rule.count++;
    const { from, to } = message;
    if (isToldOneByOne(rule))
      this.#record(rule, effect, { from, to }, `${describeMessage(message)} ${ONE[effect](ms)}`);
    else if (rule.count === 1) {
      const { chance = 1, times } = limits;
      const share = chance < 1 ? `${Number((100 * chance).toPrecision(3))} % of ` : '';
      const subject = `${times === undefined ? '' : `up to ${times} `}${describeSelection(selection)}`;
      const words = `${share}${subject} ${MANY[effect](typeof delay === 'number' ? ms : undefined)}`;
      this.#record(rule, effect, selection, words);
    }
  }

  #end(rule: FaultRule): void {
    if (!rule.isActive) return;
    rule.isActive = false;
    this.#rules = this.#rules.filter((other) => other !== rule);
    const { effect, selection, count, releases } = rule;
    if (count === 0 || (isToldOneByOne(rule) && effect !== 'hold')) return;
    const words = `${describeSelection(selection)} are no longer ${PARTICIPLES[effect]}`;
    this.#record(rule, 'endMessageFault', selection, words);
    if (effect === 'hold') this.#recorder.noteDisturbance();
    for (const release of releases) release();
  }

  #record(
    { id, limits }: FaultRule,
    name: string,
    { from, to }: FaultRule['selection'],
    words: string,
  ): void {
    if (limits.isTold === false) return;
    const fault = { do: name, rule: id, from, to };
    this.#recorder.recordClusterEvent({ kind: 'fault', fault, words });
    this.onTold?.(words);
  }
}

const delayProblemOf = (effect: Effect, ms: number) =>
  number(0, Number.MAX_SAFE_INTEGER).check(ms, `${effect}: the delay in ms`);

/** A story names each message of a fault that strikes at most this many. */
const TOLD_ONE_BY_ONE_MAX = 3;

const isToldOneByOne = ({ limits: { times } }: FaultRule) =>
  times !== undefined && times <= TOLD_ONE_BY_ONE_MAX;

const formatMs = (ms: number) => `${Number(ms.toFixed(1))} ms`;

const PARTICIPLES = { drop: 'lost', hold: 'held back', delay: 'delayed', duplicate: 'duplicated' };

const ONE: Record<Effect, (ms: number) => string> = {
  drop: () => 'is lost',
  hold: () => 'is held back',
  delay: (ms) => `takes ${formatMs(ms)}`,
  duplicate: (ms) => `arrives again ${formatMs(ms)} later`,
};

/** `ms` is undefined if it varies. */
const MANY: Record<Effect, (ms: number | undefined) => string> = {
  drop: () => 'are lost',
  hold: () => 'are held back',
  delay: (ms) => (ms === undefined ? 'are delayed' : `take ${formatMs(ms)}`),
  duplicate: (ms) => (ms === undefined ? 'are duplicated' : `arrive again ${formatMs(ms)} later`),
};
