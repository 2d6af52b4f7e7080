/**
 * Evaluates the submission's modules for an incarnation, either from scratch or with shared code
 * (`bundler/kept-code.ts`). This file runs inside the realm.
 */
import { DiskError, RpcError, sleep } from '../node.ts';
import { freezeAll } from './globals.ts';

type Exports = Record<string, unknown>;

/** The compiled submission. It is called once per incarnation, like a freshly loaded module. */
export type Factory = (
  require: (name: string) => unknown,
  module: { exports: Exports },
  exports: Exports,
) => void;

/** Returns the shared value with this name. If `value` is given, it is frozen and stored first. */
type Keep = (name: string, value?: unknown) => unknown;

export interface Modules {
  readonly evaluate: Factory;
  /** Saves the module variables that shared code uses and that differ between incarnations. */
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

/** Evaluates the modules and returns the default export. */
export function defaultExportOf({ evaluate }: Modules): unknown {
  const module = Object.freeze(new Module());
  evaluate(requireGiven, module, module.exports);
  return module.exports.default;
}

/**
 * A `module` whose exports can be set only once. A bundle sets them before any of its files runs,
 * so no file can replace a given program. It is a class for the reason given in `cluster/watch.ts`.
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

/** The objects that the modules of all incarnations can reach, which must therefore be frozen. */
export const OF_ALL_MODULES: readonly object[] = [GIVEN, requireGiven, Module];
