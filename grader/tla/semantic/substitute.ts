/** Capture-avoiding substitution in the core language. */

import type { Binder, CoreExpr, Definition, Local, Pattern } from './core.ts';
import { spendSteps } from './effort.ts';
import { type Callee, dependenciesOfBody } from './levels.ts';

/** The body of an operator with the arguments in place of its parameters. */
export function instantiate({ params, body }: Callee, args: readonly CoreExpr[]): CoreExpr {
  if (params.length === 0) return body;
  return new Substitution(new Map(params.map((param, i) => [param, args[i] as CoreExpr]))).copy(
    body,
  );
}

class Substitution {
  readonly #args: ReadonlyMap<Local, CoreExpr>;
  /** Each bound variable gets a new identity, as an argument may hold a copy of the same binder. */
  readonly #renamed = new Map<Local, Local>();
  readonly #definitions = new Map<Definition, Definition>();

  constructor(args: ReadonlyMap<Local, CoreExpr>) {
    this.#args = args;
  }

  readonly copy = (node: CoreExpr): CoreExpr => {
    spendSteps();
    const { copy } = this;
    switch (node.kind) {
      case 'literal':
      case 'variable':
      case 'failure':
        return node;
      case 'local':
        return this.#args.get(node.local) ?? { ...node, local: this.#renamedLocal(node.local) };
      case 'invoke': {
        const [operator, args] = [this.#args.get(node.local), node.args.map(copy)];
        if (operator?.kind === 'operator') return instantiate(operator, args);
        return { ...node, local: this.#renamedLocal(node.local), args };
      }
      case 'call':
        return {
          ...node,
          definition: this.#copyDefinition(node.definition),
          args: node.args.map(copy),
        };
      case 'let':
        return {
          ...node,
          definitions: node.definitions.map(this.#copyDefinition),
          body: copy(node.body),
        };
      case 'operator':
        return { ...node, params: node.params.map(this.#bind), body: copy(node.body) };
      case 'primitive':
        return { ...node, args: node.args.map(copy) };
      case 'and':
      case 'or':
      case 'set':
      case 'tuple':
      case 'times':
        return { ...node, items: node.items.map(copy) };
      case 'implies':
      case 'equivalent':
      case 'leadsTo':
      case 'compose':
        return { ...node, left: copy(node.left), right: copy(node.right) };
      case 'if': {
        const { test, whenTrue, whenFalse } = node;
        return { ...node, test: copy(test), whenTrue: copy(whenTrue), whenFalse: copy(whenFalse) };
      }
      case 'case': {
        const arms = node.arms.map(({ test, value }) => ({ test: copy(test), value: copy(value) }));
        return { ...node, arms, other: node.other && copy(node.other) };
      }
      case 'quantifier':
      case 'map':
        return { ...node, binders: node.binders.map(this.#copyBinder), body: copy(node.body) };
      case 'choose':
      case 'filter':
        return { ...node, binder: this.#copyBinder(node.binder), body: copy(node.body) };
      case 'function': {
        const self = node.self && this.#bind(node.self);
        return { ...node, self, binder: this.#copyBinder(node.binder), body: copy(node.body) };
      }
      case 'record':
      case 'records':
        return { ...node, values: node.values.map(copy) };
      case 'apply':
        return { ...node, of: copy(node.of), argument: copy(node.argument) };
      case 'except': {
        const [target, path, old] = [copy(node.of), node.path.map(copy), this.#bind(node.old)];
        return { ...node, of: target, path, old, value: copy(node.value) };
      }
      case 'box':
      case 'angle':
      case 'fair':
        return { ...node, action: copy(node.action), subscript: copy(node.subscript) };
      case 'not':
      case 'prime':
      case 'enabled':
      case 'unchanged':
      case 'always':
      case 'eventually':
        return { ...node, body: copy(node.body) };
    }
  };

  #renamedLocal(local: Local): Local {
    return this.#renamed.get(local) ?? local;
  }

  readonly #bind = (local: Local): Local => {
    this.#renamed.getOrInsert(local, { ...local });
    return this.#renamedLocal(local);
  };

  readonly #copyPattern = (pattern: Pattern): Pattern =>
    'name' in pattern ? this.#bind(pattern) : pattern.map(this.#copyPattern);

  readonly #copyBinder = ({ pattern, set }: Binder): Binder => ({
    set: this.copy(set),
    pattern: this.#copyPattern(pattern),
  });

  /** A LET definition is copied if it captures a substituted or renamed local. */
  readonly #copyDefinition = (definition: Definition): Definition => {
    const cached = this.#definitions.get(definition);
    if (cached !== undefined) return cached;
    const captured = [...dependenciesOfBody(definition).locals];
    if (!captured.some((local) => this.#args.has(local) || this.#renamed.has(local)))
      return definition;
    const { name, at, params, variableOf, isNonRecursiveLet, body } = definition;
    const copied = {
      name,
      at,
      variableOf,
      isNonRecursiveLet,
      params: params.map(this.#bind),
      body,
    };
    // Register the copy first, because its body may be recursive.
    this.#definitions.set(definition, copied);
    copied.body = this.copy(body);
    return copied;
  };
}
