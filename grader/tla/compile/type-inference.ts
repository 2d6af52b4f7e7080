/** Infers the type of an expression where it is evident, so that run-time checks can be omitted. */
import type { CoreExpr, Definition, Type } from '../semantic/core.ts';
import { StringValue } from '../values/atoms.ts';

const ALWAYS_BOOLEAN = new Set<CoreExpr['kind']>(
  'and or not implies equivalent quantifier enabled unchanged box angle'.split(
    ' ',
  ) as CoreExpr['kind'][],
);

export class TypeInference {
  readonly #types = new Map<Definition, Type>();

  typeOf(node: CoreExpr): Type {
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
        // Under ENABLED, a variable of an instance can take any value.
        if (node.definition.variableOf !== undefined) return 'any';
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
