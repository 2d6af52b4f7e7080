/** Runs the steps of a plan that wait for an event of the protocol, or for another fault. */
import type { Cluster } from '../cluster/interface.ts';
import type { NodeId } from '../node.ts';
import type { WireMessage } from '../sim/network.ts';
import { NameCounter } from './name-counter.ts';
import type { Trigger, TriggerEventKind } from './steps.ts';

export interface SwarmEvent {
  readonly kind: TriggerEventKind;
  readonly source: NodeId;
  readonly receiver?: NodeId;
  /** The type of the message, or the name of the output. */
  readonly name?: string;
  /** Whether an unnamed trigger with this seed counts the event. @default always */
  readonly isChosenBy?: (seed: number) => boolean;
  /** Tells in the story why a fault strikes now, where the fault alone would not. */
  readonly words?: string;
}

/** `accept` or `accept.reply`. */
export const typeOf = ({ kind, method }: WireMessage) =>
  kind === 'reply' ? `${method}.reply` : method;

interface ArmedTrigger {
  readonly trigger: Trigger;
  readonly seed: number;
  readonly fire: (event: SwarmEvent) => void;
  remainingEvents: number;
}

export class Triggers {
  readonly messageTypes = new NameCounter();
  readonly #cluster: Cluster;
  readonly #armedTriggers = new Set<ArmedTrigger>();
  #scheduledCount = 0;
  #areCancelled = false;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    const outputs = new NameCounter();
    cluster.onEmit((source, name) => {
      outputs.add(name);
      const isChosenBy = (seed: number) => outputs.isChosen(name, seed);
      if (this.areArmed) this.publish({ kind: 'output', source, name, isChosenBy });
    });
  }

  get areCancelled(): boolean {
    return this.#areCancelled;
  }

  get areArmed(): boolean {
    return this.#armedTriggers.size > 0;
  }

  isArmedFor(kind: TriggerEventKind): boolean {
    return (
      this.areArmed && this.#armedTriggers.values().some(({ trigger }) => trigger.event === kind)
    );
  }

  /** Whether any trigger has seen its event and is waiting out its delay. */
  get areScheduled(): boolean {
    return this.#scheduledCount > 0;
  }

  arm(trigger: Trigger, seed: number, fire: (event: SwarmEvent) => void): void {
    if (!this.#areCancelled)
      this.#armedTriggers.add({ trigger, seed, fire, remainingEvents: trigger.count });
  }

  /** A trigger fires in an event of its own, as the submission's code may be on the stack now. */
  publish(event: SwarmEvent): void {
    for (const armedTrigger of this.#armedTriggers) {
      if (!matches(armedTrigger, event) || --armedTrigger.remainingEvents > 0) continue;
      this.#armedTriggers.delete(armedTrigger);
      this.#scheduledCount++;
      this.#cluster.after(armedTrigger.trigger.delayMs, () => {
        this.#scheduledCount--;
        if (!this.#areCancelled) armedTrigger.fire(event);
      });
    }
  }

  /** Counts and publishes a message. Returns its type. */
  publishMessage(message: WireMessage): string {
    const type = typeOf(message);
    this.messageTypes.add(type);
    if (this.areArmed) {
      const { from: source, to: receiver } = message;
      const isChosenBy = (seed: number) => this.messageTypes.isChosen(type, seed);
      this.publish({ kind: 'message', source, receiver, name: type, isChosenBy });
      if (this.messageTypes.isRare(type))
        this.publish({ kind: 'rareMessage', source, receiver, name: type });
    }
    return type;
  }

  disarmAll(): void {
    this.#armedTriggers.clear();
  }

  /** No trigger fires from now on. */
  cancel(): void {
    this.#areCancelled = true;
    this.disarmAll();
  }
}

function matches({ trigger, seed }: ArmedTrigger, event: SwarmEvent): boolean {
  if (trigger.event !== event.kind || trigger.nodes?.includes(event.source) === false) return false;
  if (trigger.name !== undefined) return trigger.name === event.name;
  return event.isChosenBy?.(seed) ?? true;
}
