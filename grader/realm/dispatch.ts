/**
 * Calls into the code of a node: RPC handlers, and the methods that a scenario invokes. Results are
 * copied, and whatever the code throws is reported to the host. This file runs inside the realm.
 */
import { copy, copyStats, describeNonPlain, isUnchanged } from './copy.ts';
import type { Incarnations } from './incarnation.ts';
import type { HostFunctions, RealmApi } from './protocol.ts';
import { describeThrown, isThenable, stackOf } from './thrown.ts';

const PromiseResolve = Promise.resolve.bind(Promise);

/** Tells the host that a node has thrown. `activity` is what it was running: `start()`. */
export function reportCrash(host: HostFunctions, activity: string, error: unknown): void {
  host.failed('crash', activity, describeThrown(error), stackOf(error));
}

/** Runs code of the submission. If it throws or rejects, the node has crashed. */
export function runGuarded(host: HostFunctions, activity: string, run: () => unknown): void {
  try {
    const result = run();
    if (isThenable(result)) {
      PromiseResolve(result).then(undefined, (error) => reportCrash(host, activity, error));
    }
  } catch (error) {
    reportCrash(host, activity, error);
  }
}

/** Creates the function that passes a request to its handler and sends the reply. */
export function createDeliver(host: HostFunctions, nodes: Incarnations): RealmApi['deliver'] {
  function sendReply(method: string, token: number, value: unknown): void {
    const problem = host.reply(token, value);
    if (problem === '') return;
    const reason =
      problem === 'not plain'
        ? (describeNonPlain(value, 'the reply') ?? 'not plain data')
        : problem;
    host.failed('contract', `its handler of ${method}`, `the reply cannot be sent: ${reason}`, '');
  }

  return (from, method, args, token) => {
    const handler = nodes.current.handlers.get(method);
    if (handler === undefined) return false;
    try {
      const result = handler(args, from);
      if (isThenable(result)) {
        PromiseResolve(result).then(
          (value) => sendReply(method, token, value),
          (error: unknown) => reportCrash(host, `its handler of ${method}`, error),
        );
      } else sendReply(method, token, result);
    } catch (error) {
      reportCrash(host, `its handler of ${method}`, error);
    }
    return true;
  };
}

/** Creates the functions through which a scenario calls the methods of a node. */
export function createMethodCalls(
  host: HostFunctions,
  nodes: Incarnations,
): Pick<RealmApi, 'invoke' | 'request' | 'inspect'> {
  function callMethod(method: string, argsJson: string): unknown {
    const { node } = nodes.current;
    const member = node[method];
    if (typeof member !== 'function') throw new TypeError(`its class has no method ${method}()`);
    // Scenarios poll after each event, and parsing would cost more than such a call.
    const args = argsJson === '[]' ? [] : JSON.parse(argsJson);
    return member.apply(node, args);
  }

  function completeRequest(method: string, token: number, value: unknown): void {
    const plainCopy = copy(value);
    if (copyStats.sizeBytes !== -1) host.answer(token, true, plainCopy, '');
    else {
      const reason = describeNonPlain(value, 'its result') ?? 'unreadable';
      host.failed('contract', `${method}()`, reason, '');
    }
  }

  return {
    invoke(method, argsJson) {
      try {
        return copyResult(host, method, callMethod(method, argsJson));
      } catch (error) {
        reportCrash(host, `${method}()`, error);
        return undefined;
      }
    },

    request(method, argsJson, token) {
      try {
        PromiseResolve(callMethod(method, argsJson)).then(
          (value) => completeRequest(method, token, value),
          (error: unknown) => host.answer(token, false, describeThrown(error), stackOf(error)),
        );
      } catch (error) {
        reportCrash(host, `${method}()`, error);
      }
    },

    inspect(isForTrace) {
      const { current } = nodes;
      const { node, randomState } = current;
      if (typeof node.inspect !== 'function') return undefined;
      try {
        const state = node.inspect();
        if (!isForTrace) return copyResult(host, 'inspect', state);
        if (!isUnchanged(state, current.lastStateEntries))
          current.lastState = copyResult(host, 'inspect', state);
        return current.lastState;
      } catch (error) {
        reportCrash(host, 'inspect()', error);
        return undefined;
      } finally {
        if (isForTrace) current.randomState = randomState;
      }
    },
  };
}

/** Copies what a method has returned. A promise counts as `undefined`. */
function copyResult(host: HostFunctions, method: string, result: unknown): unknown {
  if (isThenable(result)) {
    PromiseResolve(result).then(undefined, (error) => reportCrash(host, `${method}()`, error));
    return undefined;
  }
  const plainCopy = copy(result);
  if (copyStats.sizeBytes === -1) {
    const reason =
      describeNonPlain(result, `what ${method}() returns`) ?? 'it returns something unreadable';
    host.failed('contract', `${method}()`, reason, '');
  }
  return plainCopy;
}
