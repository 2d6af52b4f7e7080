/** One TCP connection through a proxy. Each of its directions can be slowed, delayed or cut. */
import { connect, type Socket } from 'node:net';
import type { NodeId } from '../../../node.ts';
import type { Address } from '../machines/machine.ts';

/** What one direction of a link does to bytes. */
export interface Shape {
  /** Nothing arrives. */
  readonly cut?: boolean;
  /** Kilobytes a second; unlimited when absent. */
  readonly kbPerSecond?: number;
  readonly delayMs?: number;
}

const TICK_MS = 10;

/** Bytes on their way from one socket to another. */
class Pipe {
  readonly #queue: { readonly dueMs: number; bytes: Buffer }[] = [];
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #shape: () => Shape;
  #credit = 0;
  #lastMs = 0;
  #timer: NodeJS.Timeout | undefined;
  #ended = false;
  #isDropping = false;
  readonly #count: (bytes: number) => void;

  constructor(from: Socket, to: Socket, shape: () => Shape, count: (bytes: number) => void) {
    this.#count = count;
    this.#from = from;
    this.#to = to;
    this.#shape = shape;
    from.on('data', (bytes) => {
      if (this.#isDropping) return;
      const { delayMs = 0 } = shape();
      this.#queue.push({ dueMs: performance.now() + delayMs, bytes });
      // Only a little is held back: the sender should notice that nobody reads.
      if (this.#queue.length > 64) from.pause();
      this.flush();
    });
    from.on('end', () => {
      this.#ended = true;
      this.flush();
    });
    to.on('drain', () => this.flush());
  }

  flush(): void {
    const { cut = false, kbPerSecond } = this.#shape();
    const nowMs = performance.now();
    if (kbPerSecond === undefined) this.#credit = Number.POSITIVE_INFINITY;
    else {
      if (this.#credit === Number.POSITIVE_INFINITY) this.#credit = 0;
      const earned = (nowMs - this.#lastMs) * kbPerSecond;
      this.#credit = Math.min(this.#credit + earned, kbPerSecond * 50);
    }
    this.#lastMs = nowMs;
    for (let head = this.#queue[0]; head && !cut; head = this.#queue[0]) {
      if (head.dueMs > nowMs || this.#credit < 1 || this.#to.writableNeedDrain) break;
      const count = Math.min(head.bytes.length, Math.floor(this.#credit));
      this.#to.write(head.bytes.subarray(0, count));
      this.#credit -= count;
      this.#count(count);
      if (count === head.bytes.length) this.#queue.shift();
      else head.bytes = head.bytes.subarray(count);
    }
    if (this.#queue.length <= 64 && this.#from.isPaused()) this.#from.resume();
    if (this.#queue.length > 0) this.#again();
    else if (this.#ended && !cut) this.#to.end();
  }

  /** What waits behind a cut never arrives, nor does anything after it. */
  dropHeld(): void {
    if (!this.#shape().cut) return;
    this.#isDropping = true;
    this.#queue.length = 0;
    this.#from.resume();
  }

  #again(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      if (!this.#to.destroyed) this.flush();
    }, TICK_MS);
    this.#timer.unref();
  }
}

/** An end of a connection; undefined for a caller that has not said who it is. */
export type End = NodeId | undefined;

/** What a connection asks of the network that it is in. */
export interface Network {
  shapeOf(from: End, to: End): Shape;
  count(from: End, to: End, bytes: number): void;
  forget(connection: Connection): void;
}

export interface Route {
  readonly to: NodeId;
  readonly target: Address;
  /** Who calls; or a function that is shown each piece that the caller sends, until it recognises the caller. */
  readonly from: NodeId | ((bytes: Buffer, remoteAddress: string) => End);
}

export class Connection {
  #caller: End;
  readonly #called: NodeId;
  readonly #network: Network;
  readonly #sockets: readonly Socket[];
  readonly #there: Pipe;
  readonly #back: Pipe;
  #isBroken = false;

  constructor(inner: Socket, { from, to, target }: Route, network: Network) {
    this.#called = to;
    this.#network = network;
    if (typeof from === 'string') this.#caller = from;
    else {
      inner.on('data', (bytes) => {
        this.#caller ??= from(bytes, inner.remoteAddress ?? '');
      });
    }
    const outer = connect({ ...target, allowHalfOpen: true });
    this.#sockets = [inner, outer];
    this.#there = new Pipe(
      inner,
      outer,
      () => network.shapeOf(this.#caller, to),
      (bytes) => network.count(this.#caller, to, bytes),
    );
    this.#back = new Pipe(
      outer,
      inner,
      () => network.shapeOf(to, this.#caller),
      (bytes) => network.count(to, this.#caller, bytes),
    );
    const gone = () => {
      this.#isBroken = true;
      this.#closeIfHeard();
    };
    for (const socket of this.#sockets) socket.setNoDelay().on('error', gone).on('close', gone);
    inner.resume();
  }

  isBetween(a: NodeId, b: NodeId): boolean {
    return [a, b].every((end) => end === this.#caller || end === this.#called);
  }

  /** The shape of a link has changed. */
  reshape(): void {
    this.#there.flush();
    this.#back.flush();
    if (this.#isBroken) this.#closeIfHeard();
  }

  /** Behind a cut nobody hears that the other side is gone. */
  #closeIfHeard(): void {
    const [a, b] = [this.#caller, this.#called];
    if (!this.#network.shapeOf(a, b).cut && !this.#network.shapeOf(b, a).cut) this.close();
  }

  dropHeldFrom(node: NodeId): void {
    if (node === this.#caller) this.#there.dropHeld();
    if (node === this.#called) this.#back.dropHeld();
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#network.forget(this);
  }
}
