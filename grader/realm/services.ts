/** The members of `NodeContext` that all nodes share: RPCs, the disk, CPU work and outputs. */
import type { NodeId } from '../node.ts';
import { copy, copyStats, describeNonPlain } from './copy.ts';
import { createDisk } from './disk.ts';
import type { Handler, Incarnation } from './incarnation.ts';
import type { HostFunctions } from './protocol.ts';
import { stackOf, withOrigin } from './thrown.ts';

const CALL_TIMEOUT_MS = 1000;

/** Creates the services of a realm. `currentIncarnation` returns the one whose code is running. */
export function createServices(host: HostFunctions, currentIncarnation: () => Incarnation) {
  /** The error for a wrong use of the API. The host hears of it, as the program may swallow it. */
  function refusal(text: string): TypeError {
    const error = new TypeError(text);
    host.refused(text, stackOf(error));
    return error;
  }

  const rejecterOf = (reject: (error: object) => void) =>
    currentIncarnation().keepsOrigins ? withOrigin(reject) : reject;

  const disk = createDisk(refusal, (pending, kind, data, size) => {
    const id = currentIncarnation().nextId++;
    currentIncarnation().diskOperations.add(id, { ...pending, reject: rejecterOf(pending.reject) });
    host.useDisk(id, kind, pending.file, data, size);
  });

  function call(
    peer: NodeId,
    method: string,
    args: unknown,
    options?: { timeoutMs?: number },
  ): Promise<unknown> {
    if (typeof peer === 'object' && peer !== null) {
      const kind = Array.isArray(peer) ? 'an array' : 'an object';
      throw refusal(`call: the peer must be a node id, not ${kind}; pass one of context.peers`);
    }
    const timeoutMs = options?.timeoutMs ?? CALL_TIMEOUT_MS;
    if (typeof timeoutMs !== 'number' || !(timeoutMs > 0)) {
      throw refusal(`call: timeoutMs must be a number above 0, not ${String(timeoutMs)}`);
    }
    if (currentIncarnation().allNodesShareClass && !currentIncarnation().handlers.has(method)) {
      const registeredMethods = [...currentIncarnation().handlers.keys()].join(', ') || 'none';
      throw refusal(
        `call: no handler is registered for "${String(method)}" (registered: ${registeredMethods}); call serve first`,
      );
    }
    const id = currentIncarnation().nextId++;
    const problem = host.send(peer, method, args, id, timeoutMs);
    if (problem !== '') {
      const reason = problem === 'not plain' ? describeNonPlain(args, 'args') : problem;
      throw refusal(`call("${peer}", "${method}"): ${reason ?? 'args cannot be copied'}`);
    }
    return new Promise((resolve, reject) => {
      currentIncarnation().calls.add(id, { peer, method, resolve, reject: rejecterOf(reject) });
    });
  }

  function work(costMs: number): Promise<void> {
    if (typeof costMs !== 'number' || !(costMs >= 0 && costMs < Number.POSITIVE_INFINITY)) {
      throw refusal(
        `work: the cost must be a number of milliseconds of at least 0, not ${String(costMs)}`,
      );
    }
    const id = currentIncarnation().nextId++;
    return new Promise((resolve) => {
      currentIncarnation().work.add(id, resolve);
      host.work(id, costMs);
    });
  }

  function serve(method: string, handler: Handler): void {
    if (typeof method !== 'string' || typeof handler !== 'function') {
      throw refusal('serve: needs a method name and a function');
    }
    if (currentIncarnation().handlers.has(method))
      throw refusal(`serve: "${method}" has a handler already`);
    currentIncarnation().handlers.set(method, handler);
    host.serving(method);
  }

  function emit(name: string, value: unknown): void {
    const plainCopy = copy(value);
    if (copyStats.sizeBytes === -1)
      throw refusal(`emit("${name}"): ${describeNonPlain(value, 'value') ?? 'not plain data'}`);
    host.emit(String(name), plainCopy);
  }

  return { disk, call, serve, work, emit };
}
