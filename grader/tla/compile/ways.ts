/**
 * Counts in how many ways a formula is true. For TLC each way to make an action true is a state that was generated: two
 * true disjuncts of a guard count twice.
 */
import { type Core, type CoreOf, type Local, localsOf } from '../meaning/core.ts';
import { Env, type Mode, type Piece } from './code.ts';
import { Expressions } from './expressions.ts';

export abstract class Ways extends Expressions {
  readonly #branchy = new Map<Core, boolean>();
  /** What the name of a function stands for within it. */
  readonly #selves = new Map<Local, CoreOf<'call'>>();

  /** Whether there can be more than one way to make a formula true. */
  protected canBranch(node: Core): boolean {
    const known = this.#branchy.get(node);
    if (known !== undefined) return known;
    this.#branchy.set(node, false);
    const compute = (): boolean => {
      switch (node.kind) {
        case 'or':
          return node.items.length > 1;
        case 'and':
          return node.items.some((item) => this.canBranch(item));
        case 'quantifier':
          return !node.all || this.canBranch(node.body);
        case 'if':
          return this.canBranch(node.whenTrue) || this.canBranch(node.whenFalse);
        case 'case':
          return [...node.arms.map(({ value }) => value), ...(node.other ? [node.other] : [])].some(
            (value) => this.canBranch(value),
          );
        case 'let':
          return this.canBranch(node.body);
        case 'implies':
          return this.canBranch(node.right);
        case 'call':
          return this.canBranch(node.definition.body);
        case 'apply': {
          const of = this.#recursive(node);
          const rule = of?.definition.body as CoreOf<'function'> | undefined;
          if (of === undefined || rule?.self === undefined) return false;
          this.#selves.set(rule.self, of);
          return this.canBranch(rule.body);
        }
        default:
          return false;
      }
    };
    const result = compute();
    this.#branchy.set(node, result);
    return result;
  }

  /**
   * The function that is applied, when it uses itself: TLC looks into it, where it would evaluate
   * others.
   */
  #recursive(node: CoreOf<'apply'>): CoreOf<'call'> | undefined {
    const of = node.of.kind === 'local' ? this.#selves.get(node.of.local) : node.of;
    if (of?.kind !== 'call' || of.args.length > 0) return undefined;
    const { body } = of.definition;
    return body.kind === 'function' && body.self !== undefined ? of : undefined;
  }

  /** In how many ways a formula is true, as a number. */
  protected ways(node: Core, env: Env, mode: Mode, out: Piece[]): string {
    if (!this.canBranch(node)) return `(${this.truth(node, env, mode, out)}?1:0)`;
    const sum = this.name('w');
    switch (node.kind) {
      case 'or':
        out.push(`let ${sum}=0;`);
        for (const item of node.items) {
          const inner: Piece[] = [];
          const js = this.ways(item, env, mode, inner);
          out.push('{', inner, `${sum}+=${js};}`);
        }
        return sum;
      case 'and':
        out.push(`let ${sum}=1;`);
        for (const item of node.items) {
          const inner: Piece[] = [];
          const js = this.ways(item, env, mode, inner);
          out.push(`if(${sum}>0){`, inner, `${sum}*=${js};}`);
        }
        return sum;
      case 'implies': {
        const inner: Piece[] = [];
        const test = this.truth(node.left, env, mode, out);
        const js = this.ways(node.right, env, mode, inner);
        out.push(`let ${sum}=1;if(${test}){`, inner, `${sum}=${js};}`);
        return sum;
      }
      case 'if':
      case 'case': {
        const arms = node.kind === 'if' ? [{ test: node.test, value: node.whenTrue }] : node.arms;
        const other = node.kind === 'if' ? node.whenFalse : node.other;
        const from = (i: number): Piece => {
          const arm = arms[i];
          const inner: Piece[] = [];
          if (arm === undefined) {
            if (other === undefined) return 'noCase();';
            const js = this.ways(other, env, mode, inner);
            return [inner, `${sum}=${js};`];
          }
          const test = this.truth(arm.test, env, mode, inner);
          const yes: Piece[] = [];
          const js = this.ways(arm.value, env, mode, yes);
          return [inner, `if(${test}){`, yes, `${sum}=${js};}else{`, from(i + 1), '}'];
        };
        out.push(`let ${sum}=0;`, from(0));
        return sum;
      }
      case 'let':
        return this.ways(node.body, this.letEnv(node, env, mode, out), mode, out);
      case 'quantifier': {
        const label = this.name('L');
        const body: Piece[] = [];
        const [loops, inner] = this.loops(node.binders, env, mode, out, body);
        const js = this.ways(node.body, inner, mode, body);
        body.push(node.all ? `${sum}*=${js};if(${sum}===0)break ${label};` : `${sum}+=${js};`);
        out.push(`let ${sum}=${node.all ? 1 : 0};${label}:{`, loops, '}');
        return sum;
      }
      case 'call': {
        const { definition, args } = node;
        if (!this.analysis.recursive(definition)) {
          let inner = env;
          definition.params.forEach((param, i) => {
            inner = this.passed(param, args[i] as Core, env, mode, out, inner, definition);
          });
          return this.ways(definition.body, inner, mode, out);
        }
        if (
          definition.params.some(({ arity }) => arity > 0) ||
          this.mustInline(definition, args, env)
        )
          return `(${this.truth(node, env, mode, out)}?1:0)`;
        const values = args.map((arg) => this.expr(arg, env, mode, out).js);
        const kind = `ways:${this.modeFor(definition, mode)}`;
        const name = this.declared(definition, kind, env, (called, home) => {
          const body: Piece[] = [];
          const around = home === this.globals ? Env.EMPTY : env;
          const all = 'v'.repeat(definition.params.length);
          const { names, inner } = this.parameters(definition, all, around, body);
          const js = this.ways(definition.body, inner, this.modeFor(definition, mode), body);
          return [`function ${called}(${names}){`, body, `return ${js};}`];
        });
        return `${name}(${values})`;
      }
      case 'apply': {
        const of = this.#recursive(node) as CoreOf<'call'>;
        const { definition } = of;
        const rule = definition.body as CoreOf<'function'>;
        const argument = this.expr(node.argument, env, mode, out).js;
        const kind = `ways:${this.modeFor(definition, mode)}`;
        const name = this.declared(definition, kind, env, (called, home) => {
          const body: Piece[] = [];
          const item = this.name('a');
          const block = this.block(body);
          let inner = home === this.globals ? Env.EMPTY : env;
          inner = inner.with(rule.self as Local, { kind: 'expression', node: of, env: inner });
          const { pattern } = rule.binder;
          if ('name' in pattern)
            inner = inner.with(pattern, { kind: 'value', js: item, type: 'any', block });
          else
            localsOf(pattern).forEach((local, i) => {
              const js = this.name('x');
              body.push(`const ${js}=part(${item},${i},${pattern.length});`);
              inner = inner.with(local, { kind: 'value', js, type: 'any', block });
            });
          const js = this.ways(rule.body, inner, this.modeFor(definition, mode), body);
          return [`function ${called}(${item}){`, body, `return ${js};}`];
        });
        return `${name}(${argument})`;
      }
      default:
        return `(${this.truth(node, env, mode, out)}?1:0)`;
    }
  }
}
