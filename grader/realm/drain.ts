/**
 * Drains the microtask queue of a realm. Node does that only after evaluating something in the
 * context, so an empty script is evaluated once or twice per event. The documented API for this
 * costs as much as the rest of the event. Two faster ones are internal to Node: each is probed
 * once, and skipped if it no longer works.
 */
import { types } from 'node:util';
import vm from 'node:vm';

type Drain = () => void;

const EMPTY_SCRIPT = new vm.Script('0', { filename: 'faultlab-drain.js' });

/**
 * Re-evaluates a module, which does not run it again: 0.2 µs. Needs `--experimental-vm-modules`.
 */
function drainByModule(context: vm.Context): Drain | undefined {
  const module = new vm.SourceTextModule('', { context });
  const key = Object.getOwnPropertySymbols(module).find((symbol) => symbol.description === 'kWrap');
  const native = Reflect.get(module, key as symbol);
  native.instantiate();
  // The arguments: timeout, breakOnSigint.
  const drain = () => native.evaluate(-1, false);
  const [first, second] = [drain(), drain()];
  // Since Node 22 each call creates a promise, which stays in memory until the run is over.
  return first === second ? drain : undefined;
}

/** Calls the native method below `Script.runInContext`, skipping its option parsing: 0.6 µs. */
function drainByScript(context: vm.Context): Drain {
  const native = Object.getPrototypeOf(vm.Script.prototype).runInContext;
  // The arguments: context, timeout, displayErrors, breakOnSigint, breakOnFirstLine.
  return () => native.call(EMPTY_SCRIPT, context, -1, true, false, false);
}

const drainByPublicApi = (context: vm.Context) => () => EMPTY_SCRIPT.runInContext(context);

function canDrain(strategy: typeof drainByModule): boolean {
  try {
    const context = vm.createContext({}, { microtaskMode: 'afterEvaluate' });
    const drain = strategy(context);
    const queueCallback = vm.runInContext(
      '(done) => { Promise.resolve().then(() => done()) }',
      context,
    );
    let isDrained = false;
    queueCallback(() => {
      isDrained = true;
    });
    drain?.();
    return isDrained;
  } catch {
    return false;
  }
}

let fastestStrategy: typeof drainByModule | undefined;

/**
 * A time limit that expires inside Node's hook for rejected promises stays pending until the next
 * native function returns. If that function is an internal drain, the process aborts, so call this
 * cheap one (20 ns) first.
 */
const raisePendingTimeout = types.isDate;

/** Returns the fastest working drain for a context with `microtaskMode: 'afterEvaluate'`. */
export function createDrain(context: vm.Context): Drain {
  fastestStrategy ??= [drainByModule, drainByScript].find(canDrain) ?? drainByPublicApi;
  const drain = fastestStrategy(context) as Drain;
  return () => {
    raisePendingTimeout(0);
    drain();
  };
}
