/** The state of the generated program: fresh names, the constant pool and function scopes. */

import type { Definition } from '../semantic/core.ts';
import { spendSteps } from '../semantic/effort.ts';
import type { Fragment, FunctionScope, JsExpression } from './code.ts';

/** Each name stands for a statement, which V8 has yet to compile. */
const NAME_STEPS = 20;

export class Emitter {
  /** The constant pool, which the generated code receives as `constants`. */
  readonly constants: unknown[] = [];
  readonly globals: FunctionScope = { order: 0, functions: [], names: new Map() };
  readonly slots = new Map<Definition, string>();
  #nameCount = 0;
  #scopeCount = 0;
  readonly #constantNames = new Map<unknown, string>();

  freshName(prefix: string): string {
    spendSteps(NAME_STEPS);
    return `${prefix}${++this.#nameCount}`;
  }

  /** Adds an object to the constant pool, and returns its name in the generated code. */
  constant(value: unknown): string {
    let name = this.#constantNames.get(value);
    if (name === undefined) {
      name = this.freshName('q');
      this.#constantNames.set(value, name);
      this.globals.functions.push(`const ${name}=constants[${this.constants.length}];\n`);
      this.constants.push(value);
    }
    return name;
  }

  /** The variable that holds the next value of an instantiated module's variable under ENABLED. */
  slot(definition: Definition): string {
    return this.slots.getOrInsertComputed(definition, () => this.freshName('u'));
  }

  /** Opens a scope for function declarations at the current end of `out`. */
  openScope(out: Fragment[]): FunctionScope {
    const functions: Fragment[] = [];
    out.push(functions);
    return { order: ++this.#scopeCount, functions, names: new Map() };
  }

  /** Stores an expression in a temporary, so that it can be used more than once. */
  toTemporary(code: JsExpression, out: Fragment[]): JsExpression {
    if (code.simple) return code;
    const js = this.freshName('t');
    out.push(`const ${js}=${code.js};`);
    return { ...code, js, simple: true };
  }

  /**
   * Opens a loop over a set; the caller closes it with `}`. V8 would take much longer to compile
   * `for … of`.
   * @param item the assignment target for each element, such as `const x`
   */
  openLoop(item: string, set: string): string {
    const [nextBatch, list, index] = ['r', 'l', 'i'].map((prefix) => this.freshName(prefix));
    const initializer = `var ${list}=${set},${nextBatch}=batchesOf(${list}),${list}=${nextBatch}?${nextBatch}():${list}.items,${index}=0`;
    const condition = `${index}<${list}.length||${nextBatch}&&(${list}=${nextBatch}(),${index}=0)<${list}.length`;
    return `for(${initializer};${condition};${index}++){${item}=${list}[${index}];`;
  }
}
