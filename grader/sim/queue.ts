/**
 * The event queue of the simulation, ordered by (time, sequence). It is a hand-written binary heap,
 * because the simulation spends almost all of its own time here. A cancelled event is only marked,
 * which is cheaper than removing it. It is skipped when it is popped, or swept out when the heap is
 * full.
 */

/** Events that are cancelled together, such as all timers of a node that crashes. */
export class EventGroup {
  isCancelled = false;
}

/** Times are whole microseconds of virtual time. */
export class SimEvent {
  /** The time and the sequence number change only when the event moves to another queue. */
  atUs: number;
  sequence: number;
  /** Undefined once it has been fired or cancelled. */
  fire: ((payload: never) => void) | undefined;
  /** The argument of `fire`. A closure per event would cost more than the queue operations. */
  payload: unknown;
  readonly group: EventGroup | undefined;

  constructor(
    atUs: number,
    sequence: number,
    fire: (payload: never) => void,
    payload?: unknown,
    group?: EventGroup,
  ) {
    this.atUs = atUs;
    this.sequence = sequence;
    this.fire = fire;
    this.payload = payload;
    this.group = group;
  }

  /** Whether the event will still fire. */
  get isPending(): boolean {
    return this.fire !== undefined && !this.group?.isCancelled;
  }

  cancel(): void {
    this.fire = undefined;
    this.payload = undefined;
  }
}

export class EventQueue {
  readonly #heap: SimEvent[] = [];
  /**
   * The times of the events, parallel to the heap, so that comparisons need not load the events.
   */
  #timesUs = new Float64Array(64);

  get size(): number {
    return this.#heap.length;
  }

  push(event: SimEvent): void {
    if (this.#heap.length === this.#timesUs.length) this.#makeRoom();
    const heap = this.#heap;
    let i = heap.length;
    const timesUs = this.#timesUs;
    const { atUs } = event;
    heap.push(event);
    while (i > 0) {
      const parent = (i - 1) >> 1;
      const parentUs = timesUs[parent] as number;
      if (parentUs < atUs || (parentUs === atUs && isOlder(heap[parent], event))) break;
      heap[i] = heap[parent] as SimEvent;
      timesUs[i] = parentUs;
      i = parent;
    }
    heap[i] = event;
    timesUs[i] = atUs;
  }

  peek(): SimEvent | undefined {
    return this.#heap[0];
  }

  pop(): SimEvent | undefined {
    const heap = this.#heap;
    const top = heap[0];
    const last = heap.pop();
    if (top === undefined || last === undefined || heap.length === 0) return top;
    const size = heap.length;
    const timesUs = this.#timesUs;
    const lastUs = timesUs[size] as number;
    let i = 0;
    for (let child = 1; child < size; child = 2 * i + 1) {
      if (child + 1 < size) {
        const gapUs = (timesUs[child + 1] as number) - (timesUs[child] as number);
        child += gapUs === 0 ? +isOlder(heap[child + 1], heap[child]) : +(gapUs < 0);
      }
      const childUs = timesUs[child] as number;
      if (childUs > lastUs || (childUs === lastUs && isOlder(last, heap[child]))) break;
      heap[i] = heap[child] as SimEvent;
      timesUs[i] = childUs;
      i = child;
    }
    heap[i] = last;
    timesUs[i] = lastUs;
    return top;
  }

  /** The events that will still fire, in order. */
  get pending(): SimEvent[] {
    return this.#heap
      .filter((event) => event.isPending)
      .sort((a, b) => a.atUs - b.atUs || a.sequence - b.sequence);
  }

  /** Removes the pending events that match, and returns them in order. */
  remove(matches: (event: SimEvent) => boolean): SimEvent[] {
    const { pending } = this;
    this.#heap.length = 0;
    for (const event of pending) if (!matches(event)) this.push(event);
    return pending.filter(matches);
  }

  /** Most timeouts are cancelled long before they are due, and would only make the heap deep. */
  #makeRoom(): void {
    const events = this.#heap.filter((event) => event.isPending);
    if (2 * events.length > this.#heap.length)
      this.#timesUs = new Float64Array(2 * this.#heap.length);
    this.#heap.length = 0;
    for (const event of events) this.push(event);
  }
}

const isOlder = (a: SimEvent | undefined, b: SimEvent | undefined) =>
  (a as SimEvent).sequence < (b as SimEvent).sequence;
