/**
 * The part of the grader that lives inside a realm: everything that a node can touch. It is
 * bundled into a script, evaluated first in each new realm, and given the host's functions once.
 *
 * Walls, in order of importance:
 * - No object of the host is ever reachable from a submission. Host functions are kept in closures,
 *   take and return primitives (or read objects of a realm), and whatever they throw is swallowed
 *   here and replaced by an error of this realm.
 * - The host calls only functions of this file. Promises are made and awaited in here: a host
 *   `.then` on a promise of a realm would not run when it seems to.
 * - All globals are frozen afterwards, so nothing but the disk survives a crash or a run.
 */

import type { NodeId } from '../node.ts';
import { kindOf } from '../sim/names.ts';
import { bareList, Pending } from '../sim/pending.ts';
import { mix } from '../sim/prng.ts';
import { copy, isAsSeen, meter, whyNotPlain } from './copy.ts';
import { settleDisk } from './disk.ts';
import { hardenGlobals, installGlobals, type Timers } from './globals.ts';
import type { Life } from './life.ts';
import {
  defaultExportOf,
  type Factory,
  type KeptFactory,
  keptModules,
  type Modules,
  OF_ALL_MODULES,
} from './modules.ts';
import type { HostFunctions, RealmApi } from './protocol.ts';
import { servicesOf } from './services.ts';
import { describe, isThenable, stackOf } from './thrown.ts';
import { TimedOut } from './timed-out.ts';

const PromiseResolve = Promise.resolve.bind(Promise);

export function install(
  rawHost: HostFunctions,
  factory: Factory,
  keptFactory?: KeptFactory,
): RealmApi {
  const host = wrapHost(rawHost);
  const fresh: Modules = { evaluate: factory };
  let modules = fresh;

  // Several nodes may share a realm. Only one node's code runs at a time, to the end of its
  // microtasks, so `life` is that node's for as long as its code is on the stack.
  const lives: Life[] = [];
  let slot = 0;
  let life: Life;

  function crashed(doing: string, error: unknown): void {
    host.failed('crash', doing, describe(error), stackOf(error));
  }

  /** Runs a piece of the submission; if it throws or rejects, the node has crashed. */
  function guarded(doing: string, run: () => unknown): void {
    try {
      const result = run();
      if (isThenable(result)) {
        PromiseResolve(result).then(undefined, (error: unknown) => crashed(doing, error));
      }
    } catch (error) {
      crashed(doing, error);
    }
  }

  const timers: Timers = installGlobals({
    wallMs: host.wallMs,
    monotonicMs: host.monotonicMs,
    setTimer: host.setTimer,
    clearTimer: host.clearTimer,
    log: host.log,
    guarded,
    random() {
      life.randomState = (life.randomState + 0x9e3779b9) | 0;
      return (mix(mix(life.randomState) ^ 0x3c6ef372) >>> 0) / 0x1_0000_0000;
    },
  });
  life = newLife(0);

  /** Nothing is left of an earlier life. */
  function newLife(randomSeed: number): Life {
    // Another number in each life and run: nobody can know them in advance.
    const firstId = 1 + (randomSeed >>> 12);
    const born: Life = {
      calls: new Pending(),
      handlers: new Map(),
      diskOperations: new Pending(),
      work: new Pending(),
      timers: timers.none(firstId),
      nextId: firstId,
      node: {},
      randomState: randomSeed,
      variables: bareList(0),
      state: undefined,
      stateSeen: bareList(0),
      isOneProgram: true,
    };
    lives[slot] = born;
    timers.use(born.timers);
    return born;
  }

  function sendReply(method: string, token: number, value: unknown): void {
    const problem = host.reply(token, value);
    if (problem === '') return;
    const why =
      problem === 'not plain' ? (whyNotPlain(value, 'the reply') ?? 'not plain data') : problem;
    host.failed('contract', `its handler of ${method}`, `the reply cannot be sent: ${why}`, '');
  }

  /** A copy of what a method of the node has returned. */
  function resultOf(method: string, result: unknown): unknown {
    if (isThenable(result)) {
      PromiseResolve(result).then(undefined, (error: unknown) => crashed(`${method}()`, error));
      return undefined;
    }
    const plain = copy(result);
    if (meter.sizeBytes === -1) {
      const why =
        whyNotPlain(result, `what ${method}() returns`) ?? 'it returns something unreadable';
      host.failed('contract', `${method}()`, why, '');
    }
    return plain;
  }

  const called = (method: string, argsJson: string): unknown =>
    (life.node[method] as (...args: unknown[]) => unknown).apply(life.node, JSON.parse(argsJson));

  /** Evaluates the submission's modules and makes the node. Returns '' or what is wrong. */
  function load(id: NodeId, context: unknown, methods: readonly string[]): string {
    let exported = defaultExportOf(modules);
    life.isOneProgram = typeof exported === 'function';
    if (typeof exported === 'object' && exported !== null) {
      exported = (exported as Record<string, unknown>)[kindOf(id)];
    }
    if (typeof exported !== 'function') {
      return 'it has no default export that is a class (export default class …)';
    }
    life.node = new (exported as new (context: unknown) => Record<string, unknown>)(context);
    const missing = methods.filter((name) => typeof life.node[name] !== 'function');
    if (missing.length === 0) return '';
    return `its class has no method ${missing.map((name) => `${name}()`).join(', ')}`;
  }

  // What all lives share, in all nodes of a realm, must hold nothing that one of them could change.
  const shared = { ...servicesOf(host, () => life), log: timers.log };
  hardenGlobals(timers, [shared, TimedOut, ...OF_ALL_MODULES, factory]);
  const kept = keptFactory && keptModules(keptFactory);

  return {
    meter,
    copy,
    describe: (error) =>
      JSON.stringify({
        text: describe(error),
        stack: stackOf(error),
        own: error instanceof Error,
      }),

    keepCode(isKept) {
      modules = (isKept && kept) || fresh;
    },

    select(wanted) {
      if (wanted === slot) return;
      modules.save?.(life.variables);
      slot = wanted;
      life = lives[slot] ?? newLife(0);
      modules.restore?.(life.variables);
      timers.use(life.timers);
    },

    boot(id, peers, methods, randomSeed) {
      life = newLife(randomSeed);
      const context = Object.freeze({
        id,
        peers: Object.freeze(peers.split(' ').filter((peer) => peer !== '')),
        ...shared,
      });
      try {
        const problem = load(
          id,
          context,
          methods.split(' ').filter((name) => name !== ''),
        );
        if (problem !== '') {
          host.failed('contract', 'loading', problem, '');
          return false;
        }
      } catch (error) {
        crashed('its constructor', error);
        return false;
      }
      if (typeof life.node.start === 'function')
        guarded('start()', life.node.start.bind(life.node));
      return true;
    },

    fireTimer(id) {
      timers.fire(id);
    },

    deliver(from, method, args, token) {
      const handler = life.handlers.get(method);
      if (handler === undefined) return false;
      try {
        const result = handler(args, from);
        if (isThenable(result)) {
          PromiseResolve(result).then(
            (value) => sendReply(method, token, value),
            (error: unknown) => crashed(`its handler of ${method}`, error),
          );
        } else sendReply(method, token, result);
      } catch (error) {
        crashed(`its handler of ${method}`, error);
      }
      return true;
    },

    settle(callId, value) {
      life.calls.take(callId)?.resolve(value);
    },

    timeOut(callId) {
      const pending = life.calls.take(callId);
      pending?.reject(new TimedOut(pending.peer, pending.method));
    },

    workDone(operation) {
      life.work.take(operation)?.();
    },

    diskDone(operation, error, data) {
      const pending = life.diskOperations.take(operation);
      if (pending) settleDisk(pending, error, data);
    },

    invoke(method, argsJson) {
      try {
        return resultOf(method, called(method, argsJson));
      } catch (error) {
        crashed(`${method}()`, error);
        return undefined;
      }
    },

    request(method, argsJson, token) {
      try {
        PromiseResolve(called(method, argsJson)).then(
          (value) => {
            const plain = copy(value);
            if (meter.sizeBytes === -1) {
              host.failed(
                'contract',
                `${method}()`,
                whyNotPlain(value, 'its result') ?? 'unreadable',
                '',
              );
            } else host.answer(token, true, plain, '');
          },
          (error: unknown) => host.answer(token, false, describe(error), stackOf(error)),
        );
      } catch (error) {
        crashed(`${method}()`, error);
      }
    },

    inspect(mayRepeat) {
      const { node } = life;
      if (typeof node.inspect !== 'function') return undefined;
      try {
        const state = node.inspect();
        if (!mayRepeat) return resultOf('inspect', state);
        if (!isAsSeen(state, life.stateSeen)) life.state = resultOf('inspect', state);
        return life.state;
      } catch (error) {
        crashed('inspect()', error);
        return undefined;
      }
    },
  };
}

/** Host errors (a stack exhausted in host code, say) must not reach the submission. */
function wrapHost(raw: HostFunctions): HostFunctions {
  const wrapped: Record<string, unknown> = {};
  for (const [name, fn] of Object.entries(raw) as [string, (...args: unknown[]) => unknown][]) {
    wrapped[name] = (a: unknown, b: unknown, c: unknown, d: unknown, e: unknown) => {
      try {
        return fn(a, b, c, d, e);
      } catch {
        throw new Error(`the simulator could not do ${name} (is the call stack exhausted?)`);
      }
    };
  }
  return wrapped as unknown as HostFunctions;
}
