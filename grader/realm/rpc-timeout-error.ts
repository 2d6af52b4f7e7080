/** The error with which an RPC rejects when it times out. */
import { type NodeId, RpcError } from '../node.ts';

/**
 * An {@link RpcError} that skips the Error constructor. Capturing a stack would walk all the
 * grader's frames, which takes several times as long as the rest of the event and yields no line of
 * the submission.
 */
export class RpcTimeoutError {
  readonly name = 'RpcError';
  readonly code = 'timeout';
  readonly peer: NodeId;
  readonly method: string;

  constructor(peer: NodeId, method: string) {
    this.peer = peer;
    this.method = method;
  }

  // `message` and `stack` are accessors, because they must not be enumerable, and defining them on
  // each instance would cost as much as sending a message.

  get message(): string {
    return `no reply from ${this.peer} to ${this.method} in time; the outcome is unknown`;
  }

  set message(value: string) {
    Object.defineProperty(this, 'message', { value, writable: true, configurable: true });
  }

  get stack(): string {
    return `RpcError: ${this.message}`;
  }

  set stack(value: string) {
    Object.defineProperty(this, 'stack', { value, writable: true, configurable: true });
  }
}

Object.setPrototypeOf(RpcTimeoutError.prototype, RpcError.prototype);
Reflect.deleteProperty(RpcTimeoutError.prototype, 'constructor');
