/** The modules that every specification can extend. */
import type { Primitive } from '../semantic/core.ts';
import type { Source } from '../source.ts';
import { BITWISE, INTEGERS, NATURALS, REALS } from './arithmetic.ts';
import {
  FINITE_SETS,
  FINITE_SETS_EXT,
  FOLDS,
  FUNCTIONS,
  SEQUENCES,
  SEQUENCES_EXT,
} from './collections.ts';
import { MODULE_SOURCES } from './module-sources.ts';
import { SEQUENCE_SEARCH } from './sequence-search.ts';
import { CSV, IO_UTILS, JSON_MODULE, RANDOMIZATION, TLC, TLC_EXT } from './tlc.ts';

const NATIVES: Readonly<Record<string, readonly Primitive[]>> = {
  Naturals: NATURALS,
  Integers: INTEGERS,
  Reals: REALS,
  Sequences: SEQUENCES,
  FiniteSets: FINITE_SETS,
  TLC,
  TLCExt: TLC_EXT,
  Randomization: RANDOMIZATION,
  Folds: FOLDS,
  FiniteSetsExt: FINITE_SETS_EXT,
  Functions: FUNCTIONS,
  SequencesExt: [...SEQUENCES_EXT, ...SEQUENCE_SEARCH],
  Bitwise: BITWISE,
  IOUtils: IO_UTILS,
  Json: JSON_MODULE,
  CSV,
};

/**
 * A user's copy of these modules has definitions that cannot be evaluated, so the native operators
 * override them.
 */
const ALWAYS_NATIVE = new Set(['Naturals', 'Integers', 'Reals', 'Sequences', 'FiniteSets', 'TLC']);

export class Library {
  readonly #sources = new Map<string, Source>();

  source(name: string): Source | undefined {
    const text = Object.hasOwn(MODULE_SOURCES, name) ? MODULE_SOURCES[name] : undefined;
    if (text === undefined) return;
    return this.#sources.getOrInsertComputed(name, () => ({ name: `${name} (library)`, text }));
  }

  isLibrarySource(source: Source): boolean {
    return [...this.#sources.values()].includes(source);
  }

  /** Whether an operator belongs to a module of “Specifying Systems”. */
  isStandard(primitive: Primitive): boolean {
    return [...ALWAYS_NATIVE].some((name) => NATIVES[name]?.includes(primitive));
  }

  natives(name: string, isLibrary: boolean): ReadonlyMap<string, Primitive> {
    const natives = isLibrary || ALWAYS_NATIVE.has(name) ? (NATIVES[name] ?? []) : [];
    return new Map(natives.map((primitive) => [primitive.name, primitive]));
  }

  /** The modules that define an operator. */
  modulesDefining(name: string): string[] {
    const nativeModules = Object.entries(NATIVES).flatMap(([module, primitives]) =>
      primitives.some((primitive) => primitive.name === name) ? [module] : [],
    );
    const defines = (text: string) =>
      text.matchAll(/^(\w+)(?:\(.*\))? ==/gm).some(([, defined]) => defined === name);
    const definingModules = Object.entries(MODULE_SOURCES).flatMap(([module, text]) =>
      text !== undefined && defines(text) ? [module] : [],
    );
    return [...new Set([...nativeModules, ...definingModules])].sort(
      (a, b) => Number(b === 'Integers') - Number(a === 'Integers'),
    );
  }
}
