/**
 * Runs the microtasks of a realm. Node does that only after it has evaluated something there, so nothing is
 * evaluated, once or twice for each event. The documented ways cost as much as the rest of the event. Two faster
 * ones are internal to Node: each is tried once, and not used if it has changed.
 */
import vm from 'node:vm';

type Drain = () => void;

const NOTHING = new vm.Script('0', { filename: 'faultlab-drain.js' });

/** A module that has been evaluated is not run again: 0.2 µs. Needs `--experimental-vm-modules`. */
function byModule(context: vm.Context): Drain | undefined {
  const module = new vm.SourceTextModule('', { context });
  const key = Object.getOwnPropertySymbols(module).find((one) => one.description === 'kWrap');
  const native = Reflect.get(module, key as symbol);
  native.instantiate();
  // The arguments: timeout, breakOnSigint.
  const drain = () => native.evaluate(-1, false);
  const [first, second] = [drain(), drain()];
  // Since Node 22 each call makes a promise, which takes up memory until the run is over.
  return first === second ? drain : undefined;
}

/** The method beneath `Script.runInContext` takes its options ready-made: 0.6 µs. */
function byScript(context: vm.Context): Drain {
  const native = Object.getPrototypeOf(vm.Script.prototype).runInContext;
  // The arguments: context, timeout, displayErrors, breakOnSigint, breakOnFirstLine.
  return () => native.call(NOTHING, context, -1, true, false, false);
}

const asDocumented = (context: vm.Context) => () => NOTHING.runInContext(context);

function works(way: typeof byModule): boolean {
  try {
    const context = vm.createContext({}, { microtaskMode: 'afterEvaluate' });
    const drain = way(context);
    const begin = vm.runInContext('(done) => { Promise.resolve().then(() => done()) }', context);
    let isDrained = false;
    begin(() => {
      isDrained = true;
    });
    drain?.();
    return isDrained;
  } catch {
    return false;
  }
}

let fastest: typeof byModule | undefined;

/** For a context with `microtaskMode: 'afterEvaluate'`. */
export function drainOf(context: vm.Context): Drain {
  fastest ??= [byModule, byScript].find(works) ?? asDocumented;
  return fastest(context) as Drain;
}
