/**
 * Holds the undelivered messages of a steered run, each for at most the delay that the contract
 * allows.
 */
import type { InterceptedMessage, MessageInterceptor } from '../cluster/delivery.ts';
import type { Cluster } from '../cluster/interface.ts';
import type { MessageSelector } from '../lab/steering-script.ts';
import type { WireMessage } from '../sim/network.ts';
import type { SteeringRules } from './rules.ts';

/** The type of a message, as steps name it: `append`, `append.reply`. */
export const messageTypeOf = ({ method, kind }: WireMessage) =>
  kind === 'reply' ? `${method}.reply` : method;

/** Equal for messages of the same route and type. */
export const channelOf = (wire: WireMessage) => `${wire.from} ${wire.to} ${messageTypeOf(wire)}`;

/** No step can deliver such a message, so the trace must not show it in flight. */
function discardIfOrphaned(message: InterceptedMessage): void {
  if (message.isOrphaned()) message.discard();
}

export class PendingMessages implements MessageInterceptor {
  readonly #cluster: Cluster;
  readonly #rules: SteeringRules;
  readonly #messages = new Set<InterceptedMessage>();

  constructor(cluster: Cluster, rules: SteeringRules) {
    this.#cluster = cluster;
    this.#rules = rules;
    cluster.onCrash(() => {
      for (const message of this.#messages) discardIfOrphaned(message);
    });
  }

  shouldIntercept(wire: WireMessage): boolean {
    return this.#rules.allowsMessageFault('delay', wire);
  }

  hold(message: InterceptedMessage): void {
    this.#messages.add(message);
    discardIfOrphaned(message);
    const maxDelayMs = this.#rules.maxDelayMs(message.isCopy ? 'duplication' : 'delay');
    this.#cluster.after(message.sentMs + maxDelayMs - this.#cluster.nowMs, () => {
      if (!this.remove(message)) return;
      if (this.#rules.allowsMessageFault('loss', message.wire)) message.drop('too late');
      else message.arrive();
    });
  }

  /** Returns false if the message was not held. */
  remove(message: InterceptedMessage): boolean {
    return this.#messages.delete(message);
  }

  /** The messages that can still arrive, oldest first. */
  get undelivered(): InterceptedMessage[] {
    return [...this.#messages].filter((message) => !message.isOrphaned());
  }

  find({ from, to, message, skip = 0 }: MessageSelector): InterceptedMessage | undefined {
    const channel = `${from} ${to} ${message}`;
    return this.undelivered.filter(({ wire }) => channelOf(wire) === channel)[skip];
  }

  /** Lets all messages arrive as soon as time passes. */
  releaseAll(): void {
    for (const message of this.#messages) this.#cluster.after(0, message.arrive);
    this.#messages.clear();
  }
}
