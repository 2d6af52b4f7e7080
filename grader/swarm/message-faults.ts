/**
 * Loses, duplicates and delays messages. Each fault is a rule of the cluster. Of faults that
 * overlap, the oldest that wants a message strikes it, so the choice is made here, as it is sent.
 */
import type { Cluster } from '../cluster/interface.ts';
import type { MessageFault } from '../cluster/message-selector.ts';
import type { FaultLimits } from '../lab/envelope.ts';
import type { NodeId } from '../node.ts';
import type { WireMessage } from '../sim/network.ts';
import { SeededRandom } from '../sim/prng.ts';
import { OverrideStack } from './override-stack.ts';
import type { InjectStep } from './steps.ts';
import type { Triggers } from './triggers.ts';

export type MessageFaultStep = Extract<InjectStep, { readonly messages: unknown }>;

export interface MessageFaultOptions {
  readonly cluster: Cluster;
  readonly limits: Partial<FaultLimits>;
  readonly triggers: Triggers;
  /** The time by which every message must have arrived. */
  readonly deadlineMs: () => number;
}

/** Returns the delay of a message that the fault strikes, 0 if it loses it, or else undefined. */
type Chooser = (message: WireMessage, type: string) => number | undefined;

/** The story tells these faults in the swarm's words, once for each type of message. */
const UNTOLD = { isTold: false };

/** A duplicate that the network makes by itself arrives at most this late. */
const NETWORK_DUPLICATE_MAX_MS = 300;

export class MessageFaults {
  readonly #options: MessageFaultOptions;
  readonly #rules = new Map<MessageFault, Chooser>();
  /** The rule that strikes the message that is being sent. */
  #strike: { readonly rule: MessageFault; readonly delayMs: number } | undefined;
  readonly #networkChances = new OverrideStack<number>();
  /** When the last message that was held back arrives. */
  drainedAtMs = 0;

  constructor(options: MessageFaultOptions) {
    this.#options = options;
    options.cluster.onSend((message) => this.#chooseStrike(message));
  }

  /** Begins a fault, and returns the function that ends it. */
  begin(step: MessageFaultStep, nodes: readonly NodeId[]): () => void {
    const { type, kind, side, count } = step.messages;
    const affectsAll =
      type === 'any' &&
      kind === undefined &&
      side === 'any' &&
      count === undefined &&
      !this.#options.limits[step.fault]?.only;
    // Prefer the network's built-in loss and duplication, which can be shrunk message by message.
    if (affectsAll && step.fault !== 'delay') return this.#beginNetworkWide(step);
    const affectedTypes = new Set<string>();
    const rule = this.#beginRule(step.fault);
    this.#rules.set(rule, this.#createChooser(step, nodes, affectedTypes));
    return () => {
      rule.end();
      this.#rules.delete(rule);
      if (step.messages.count !== undefined) return;
      for (const affectedType of affectedTypes)
        this.#options.cluster.note(
          `${describeMessages(step, affectedType, nodes)}: back to normal`,
        );
    };
  }

  #beginNetworkWide({ fault, messages }: MessageFaultStep): () => void {
    const { cluster } = this.#options;
    const field = fault === 'loss' ? 'dropChance' : 'duplicateChance';
    const end = this.#networkChances.push(field, messages.chance, (chance = 0) =>
      cluster.network({ [field]: chance }),
    );
    return () => {
      end();
      if (fault === 'duplication') this.#recordDelay(NETWORK_DUPLICATE_MAX_MS);
    };
  }

  #beginRule(fault: MessageFaultStep['fault']): MessageFault {
    const { cluster } = this.#options;
    const isStruck = (): boolean => this.#strike?.rule === rule;
    const delayMs = () => this.#strike?.delayMs ?? 0;
    const rule =
      fault === 'loss'
        ? cluster.drop(isStruck, UNTOLD)
        : cluster[fault === 'delay' ? 'delay' : 'duplicate'](isStruck, delayMs, UNTOLD);
    return rule;
  }

  #createChooser(
    step: MessageFaultStep,
    nodes: readonly NodeId[],
    affectedTypes: Set<string>,
  ): Chooser {
    const { cluster, limits, triggers } = this.#options;
    const { messages: messageFilter, seed = 0 } = step;
    const restriction = limits[step.fault]?.only;
    const rng = new SeededRandom(seed);
    let remainingCount = messageFilter.count ?? Number.POSITIVE_INFINITY;
    let remainingSkips = messageFilter.skip ?? 0;
    const hasType = (type: string) =>
      messageFilter.type === 'some'
        ? triggers.messageTypes.isChosen(type, seed)
        : messageFilter.type === 'any' || messageFilter.type === type;
    return (message, type) => {
      if (remainingCount === 0 || !hasType(type) || restriction?.matches(message) === false)
        return undefined;
      if ((messageFilter.kind ?? message.kind) !== message.kind) return undefined;
      const latestMs = latestDelayMs(step, message, cluster.nowMs);
      if (latestMs !== undefined && latestMs < 1) return undefined;
      if (messageFilter.side !== 'any' && !nodes.includes(message[messageFilter.side]))
        return undefined;
      if (remainingSkips-- > 0 || !rng.chance(messageFilter.chance)) return undefined;
      remainingCount--;
      // Annotate the trace only when the fault affects a message, which keeps stories short.
      const isNamed = messageFilter.type !== 'any' || messageFilter.skip !== undefined;
      const affectedType = isNamed
        ? type
        : (restriction?.text ?? NOUNS[messageFilter.kind ?? 'any']);
      if (!affectedTypes.has(affectedType))
        cluster.note(`${describeMessages(step, affectedType, nodes)}: ${describeEffect(step)}`);
      affectedTypes.add(affectedType);
      if (step.fault === 'loss') return 0;
      // Randomize the delays, because equal delays would not reorder the messages.
      const delayMs = this.#recordDelay(
        latestMs ?? (messageFilter.chance < 1 ? rng.real(1, step.delayMs) : step.delayMs),
      );
      const { from: source, to: receiver } = message;
      triggers.publish({ kind: 'delayedMessage', source, receiver, name: type });
      return delayMs;
    };
  }

  /** Records a delayed message, and returns its delay, capped at the deadline. */
  #recordDelay(requestedMs: number): number {
    const { cluster, deadlineMs } = this.#options;
    const delayMs = Math.max(1, Math.min(requestedMs, deadlineMs() - cluster.nowMs));
    this.drainedAtMs = Math.max(this.drainedAtMs, cluster.nowMs + delayMs);
    return delayMs;
  }

  #chooseStrike(message: WireMessage): void {
    const { triggers } = this.#options;
    this.#strike = undefined;
    if (this.#rules.size === 0 && triggers.areCancelled) return;
    const type = triggers.publishMessage(message);
    for (const [rule, choose] of this.#rules) {
      const delayMs = rule.isActive ? choose(message, type) : undefined;
      if (delayMs === undefined) continue;
      this.#strike = { rule, delayMs };
      return;
    }
  }
}

/** The delay with which a reply arrives just before its timeout, if the step asks for that. */
function latestDelayMs(step: MessageFaultStep, { timeoutAtMs }: WireMessage, nowMs: number) {
  if (step.fault === 'loss' || step.beforeTimeoutMs === undefined) return undefined;
  return Math.min(step.delayMs, (timeoutAtMs ?? nowMs) - step.beforeTimeoutMs - nowMs);
}

const NOUNS = { any: 'messages', request: 'requests', reply: 'replies' };

/** Describes the affected messages, as in `accept.reply to r2`. */
const describeMessages = (
  { messages }: MessageFaultStep,
  type: string,
  nodes: readonly NodeId[],
) => (messages.side === 'any' ? type : `${type} ${messages.side} ${nodes.join(',')}`);

/** Describes what happens to the messages, as in `the next 2 are lost`. */
function describeEffect(step: MessageFaultStep): string {
  const { chance, count } = step.messages;
  const share = chance < 1 ? `${Math.round(100 * chance)} % are` : 'all are';
  const subject = count === undefined ? share : count === 1 ? 'one is' : `the next ${count} are`;
  if (step.fault === 'loss') return `${subject} lost`;
  if (step.beforeTimeoutMs !== undefined)
    return `${subject} late by up to ${step.delayMs} ms, but come before their timeouts`;
  const delay = `${chance < 1 ? 'up to ' : ''}${step.delayMs} ms`;
  return step.fault === 'delay' ? `${subject} ${delay} late` : `${subject} repeated ${delay} later`;
}
