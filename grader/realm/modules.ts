/** Inside a realm: evaluates the modules of the submission for a life, anew or with kept code (`bundler/kept-code.ts`). */
import { DiskError, RpcError, sleep } from '../node.ts';
import { freezeAll } from './globals.ts';

type Exports = Record<string, unknown>;

/** The submission, compiled: called once per life, like a module that is loaded afresh. */
export type Factory = (
  require: (name: string) => unknown,
  module: { exports: Exports },
  exports: Exports,
) => void;

/** What is kept under a name; with a value, it is that from now on. */
type Keep = (name: string, value?: unknown) => unknown;

export interface Modules {
  readonly evaluate: Factory;
  /** Copies the variables that kept code mentions, and that differ from life to life. */
  save?(to: unknown[]): void;
  restore?(from: readonly unknown[]): void;
}

export type KeptFactory = (keep: Keep) => Modules;

export function keptModules(factory: KeptFactory): Modules {
  const kept = new Map<string, unknown>();
  const modules = factory((name, value) => {
    if (value === undefined) return kept.get(name);
    freezeAll([value]);
    kept.set(name, value);
    return value;
  });
  freezeAll([modules]);
  return modules;
}

/** Evaluates the modules, and gives the default export. */
export function defaultExportOf({ evaluate }: Modules): unknown {
  const module = Object.freeze(new Module());
  evaluate(requireGiven, module, module.exports);
  return module.exports.default;
}

/**
 * A bundle sets its exports before any of its files runs. So none of them can replace a given program.
 * It is a class for the reason that `cluster/watch.ts` gives.
 */
class Module {
  #exports: Exports = {};
  #isSet = false;

  get exports(): Exports {
    return this.#exports;
  }

  set exports(given) {
    if (this.#isSet) throw new Error('module.exports is set already: use export instead');
    this.#isSet = true;
    this.#exports = given;
  }
}

const GIVEN = Object.freeze({ RpcError, DiskError, sleep });

function requireGiven(name: string): unknown {
  if (name === 'faultlab/node') return GIVEN;
  throw new Error(
    `cannot import ${JSON.stringify(name)}: a node has only its own files and faultlab/node`,
  );
}

/** What the modules of all lives can reach. */
export const OF_ALL_MODULES: readonly object[] = [GIVEN, requireGiven, Module];
