/** What all generated code shares: names, constants, places for functions, and the kinds of values. */
import type { Core, Definition, Type } from '../meaning/core.ts';
import { StringValue } from '../values/atoms.ts';
import type { Block, Code, Piece } from './code.ts';
import { Analysis, type Facts } from './facts.ts';

/** Too cheap or too special to be kept as constants. */
export const NEVER_KEPT = new Set<Core['kind']>(['literal', 'local', 'operator', 'failure']);
const ALWAYS_BOOLEAN = new Set<Core['kind']>(
  'and or not implies equivalent quantifier enabled unchanged box angle'.split(
    ' ',
  ) as Core['kind'][],
);

export class Names {
  readonly analysis = new Analysis();
  /** What the generated code refers to as `C[i]`. */
  readonly constants: unknown[] = [];
  readonly globals: Block = { order: 0, functions: [], names: new Map() };
  /** Every step notes its place, to find out where an error happened. */
  readonly located: boolean;
  readonly slots = new Map<Definition, string>();
  #names = 0;
  #blocks = 0;
  readonly #constantNames = new Map<unknown, string>();
  readonly #types = new Map<Definition, Type>();

  constructor(located: boolean) {
    this.located = located;
  }

  name(prefix: string): string {
    return `${prefix}${++this.#names}`;
  }

  /** A value of the compiler that the generated code uses. */
  constant(value: unknown): string {
    let name = this.#constantNames.get(value);
    if (name === undefined) {
      name = this.name('q');
      this.#constantNames.set(value, name);
      this.globals.functions.push(`const ${name}=C[${this.constants.length}];\n`);
      this.constants.push(value);
    }
    return name;
  }

  /** Where the next value of a variable of an instance is kept, below ENABLED. */
  slot(definition: Definition): string {
    let name = this.slots.get(definition);
    if (name === undefined) {
      name = this.name('u');
      this.slots.set(definition, name);
      this.globals.functions.push(`let ${name};\n`);
    }
    return name;
  }

  /** A place for functions at the current point of `out`. */
  block(out: Piece[]): Block {
    const functions: Piece[] = [];
    out.push(functions);
    return { order: ++this.#blocks, functions, names: new Map() };
  }

  /** A name for something that is used more than once. */
  once(code: Code, out: Piece[]): Code {
    if (code.simple) return code;
    const js = this.name('t');
    out.push(`const ${js}=${code.js};`);
    return { ...code, js, simple: true };
  }

  /**
   * Opens a loop over a set, which a `}` ends. `for … of` would take V8 much longer to compile.
   * @param item what an element is assigned to, such as `const x`
   */
  loop(item: string, set: string): string {
    const [more, list, at] = ['r', 'l', 'i'].map((prefix) => this.name(prefix));
    const begin = `var ${list}=${set},${more}=portions(${list}),${list}=${more}?${more}():${list}.items,${at}=0`;
    const goesOn = `${at}<${list}.length||${more}&&(${list}=${more}(),${at}=0)<${list}.length`;
    return `for(${begin};${goesOn};${at}++){${item}=${list}[${at}];`;
  }

  isConstant(node: Core): boolean {
    if (NEVER_KEPT.has(node.kind)) return false;
    return isClosed(this.analysis.of(node));
  }

  typeOf(node: Core): Type {
    if (ALWAYS_BOOLEAN.has(node.kind)) return 'boolean';
    switch (node.kind) {
      case 'literal':
        if (typeof node.value === 'object')
          return node.value instanceof StringValue ? 'string' : 'any';
        return typeof node.value as Type;
      case 'primitive':
        return node.primitive.result;
      case 'set':
      case 'map':
      case 'filter':
      case 'records':
      case 'times':
        return 'set';
      case 'tuple':
      case 'record':
      case 'function':
      case 'except':
        return 'function';
      case 'if': {
        const type = this.typeOf(node.whenTrue);
        return type === this.typeOf(node.whenFalse) ? type : 'any';
      }
      case 'let':
        return this.typeOf(node.body);
      case 'prime':
        return this.typeOf(node.body);
      case 'call': {
        let type = this.#types.get(node.definition);
        if (type === undefined) {
          this.#types.set(node.definition, 'any');
          type = this.typeOf(node.definition.body);
          this.#types.set(node.definition, type);
        }
        return type;
      }
      default:
        return 'any';
    }
  }
}

export function isClosed(facts: Facts): boolean {
  return (
    facts.now.size + facts.next.size + facts.locals.size === 0 && !facts.temporal && !facts.impure
  );
}
