/**
 * Compiles definitions to JavaScript functions and their uses to calls. A definition gets one
 * function for each mode and calling convention in which it is used.
 */

import type { CoreExprOf, Definition } from '../semantic/core.ts';
import { dependenciesOfBody } from '../semantic/levels.ts';
import type { Analysis } from './analysis.ts';
import { type BindingCompiler, isStable } from './bindings.ts';
import { Env, type Fragment, type FunctionScope, type JsExpression, type Mode } from './code.ts';
import type { Emitter } from './emitter.ts';
import type { ValueCompiler } from './interfaces.ts';
import type { TypeInference } from './type-inference.ts';

interface Setup {
  readonly emitter: Emitter;
  readonly analysis: Analysis;
  readonly types: TypeInference;
  readonly bindings: BindingCompiler;
  readonly expressions: ValueCompiler;
  readonly usesCaches: boolean;
}

export class DefinitionCompiler {
  readonly #emitter: Emitter;
  readonly #analysis: Analysis;
  readonly #types: TypeInference;
  readonly #bindings: BindingCompiler;
  readonly #expressions: ValueCompiler;
  readonly #usesCaches: boolean;

  constructor(setup: Setup) {
    this.#emitter = setup.emitter;
    this.#analysis = setup.analysis;
    this.#types = setup.types;
    this.#usesCaches = setup.usesCaches;
    this.#bindings = setup.bindings;
    this.#expressions = setup.expressions;
  }

  compileCall(node: CoreExprOf<'call'>, env: Env, mode: Mode, out: Fragment[]): JsExpression {
    const { definition } = node;
    if (mode !== 'enabledNext' || definition.variableOf === undefined)
      return this.#compilePlainCall(node, env, mode, out);
    // All ENABLEDs share the generated functions, so check at run time which instance's variables
    // are free.
    const js = this.#emitter.freshName('t');
    const substituted: Fragment[] = [];
    const value = this.#compilePlainCall(node, env, mode, substituted);
    const freeValueJs = `${this.#emitter.slot(definition)}??failUnassigned("${definition.name}")`;
    out.push(`let ${js};if(enabledInstance===${definition.variableOf})${js}=${freeValueJs};else{`);
    out.push(substituted, `${js}=${value.js};}`);
    return { js, type: 'any', simple: true };
  }

  #compilePlainCall(node: CoreExprOf<'call'>, env: Env, mode: Mode, out: Fragment[]): JsExpression {
    const { definition, args } = node;
    const type = this.#types.typeOf(node);
    const binding = env.find(definition);
    if (binding?.kind === 'letValue' && binding.mode === mode)
      return { js: binding.js, type, simple: true };
    if (binding?.kind === 'letFunction' && binding.inlineCache?.mode === mode) {
      const { js } = binding.inlineCache;
      const initCode: Fragment[] = [];
      const value = this.#expressions.compileValue(definition.body, env, mode, initCode);
      out.push(`if(${js}===undefined){`, initCode, `${js}=${value.js};}`);
      return { js, type, simple: true };
    }
    if (this.#bindings.mustInline(node, env)) {
      const inner = this.#bindings.bindArguments({ callee: definition, args, env }, mode, out);
      return this.#expressions.compileValue(definition.body, inner, mode, out);
    }
    const { convention, values } = this.#bindings.compileArguments(
      definition,
      args,
      env,
      mode,
      out,
    );
    const name = this.#functionOf(definition, convention, env, mode);
    return { js: `${name}(${values})`, type, simple: false };
  }

  /**
   * Returns the name of a definition's function, and generates the function on first use.
   * @param kind distinguishes the functions of one definition
   */
  declareFunction(
    definition: Definition,
    kind: string,
    env: Env,
    write: (name: string, scope: FunctionScope) => Fragment[],
  ): string {
    const scope = this.#scopeOf(definition, env);
    const names = scope.names.getOrInsert(definition, new Map());
    let name = names.get(kind);
    if (name === undefined) {
      name = this.#emitter.freshName(`_${definition.name.replace(/\W/g, '')}_`);
      names.set(kind, name);
      const code: Fragment[] = [];
      scope.functions.push(code);
      code.push(...write(name, scope), '\n');
    }
    return name;
  }

  /** Merges modes that make no difference to a definition, so that they share a function. */
  modeFor(definition: Definition, env: Env, mode: Mode): Mode {
    const { level } = dependenciesOfBody(definition, env);
    if (level === 'constant') return 'current';
    return (mode === 'step' || mode === 'enabledCurrent') && level === 'state' ? 'current' : mode;
  }

  /** The outermost scope in which everything that the definition captures is visible. */
  #scopeOf(definition: Definition, env: Env): FunctionScope {
    let innermost = this.#emitter.globals;
    const narrowTo = (scope: FunctionScope) => {
      if (scope.order > innermost.order) innermost = scope;
    };
    const binding = env.find(definition);
    if (binding?.kind === 'letFunction' || binding?.kind === 'letValue') narrowTo(binding.scope);
    for (const local of dependenciesOfBody(definition, env).locals) {
      const binding = env.find(local);
      if (binding !== undefined && 'scope' in binding) narrowTo(binding.scope);
    }
    return innermost;
  }

  #functionOf(definition: Definition, convention: string, env: Env, requestedMode: Mode): string {
    const mode = this.modeFor(definition, env, requestedMode);
    return this.declareFunction(definition, `${mode}:${convention}`, env, (name, scope) => {
      const body: Fragment[] = [];
      const outerEnv = scope === this.#emitter.globals ? Env.EMPTY : env;
      const { names, inner } = this.#bindings.bindParameters(
        definition,
        convention,
        outerEnv,
        body,
      );
      const dependencies = dependenciesOfBody(definition, env);
      const { js } = this.#expressions.compileValue(definition.body, inner, mode, body);
      const binding = env.find(definition);
      const canMemoize = binding?.kind === 'letFunction' && binding.canMemoize;
      if (
        this.#usesCaches &&
        scope === this.#emitter.globals &&
        names.length === 0 &&
        this.#analysis.isCostly(definition)
      )
        if (
          dependencies.level !== 'action' &&
          !dependencies.impure &&
          (mode === 'current' || mode === 'completeNext')
        )
          return this.#memoizeByState(name, definition, mode, body, js);
      if (!canMemoize || names.length > 0 || !isStable(dependencies, mode))
        return [`function ${name}(${names}){`, body, `return ${js};}`];
      const memo = this.#emitter.freshName('m');
      return [
        `let ${memo};function ${name}(){if(${memo}!==undefined)return ${memo};`,
        body,
        `return ${memo}=${js};}`,
      ];
    });
  }

  /**
   * Generates a memoized function for a state-level definition. If it reads one variable, it is
   * cached by the id of that variable's value; otherwise until the state changes.
   */
  #memoizeByState(
    name: string,
    definition: Definition,
    mode: Mode,
    body: Fragment[],
    js: string,
  ): Fragment[] {
    const reads = [...dependenciesOfBody(definition).current];
    const [variable] = reads;
    const isCurrent = mode === 'current';
    if (reads.length === 1) {
      const id = isCurrent ? `hasIds?c${variable}:-1` : `nextIds[${variable}]`;
      // The two states do not share a cache: a lazy value closes over the state in which it was
      // created.
      const cache = this.#emitter.freshName('m');
      return [
        `const ${cache}=host.createCache();`,
        `function ${name}(){const i=${id};`,
        `if(i>=0){const known=${cache}.get(i);if(known!==undefined)return known;}`,
        body,
        `const value=${js};if(i>=0)${cache}.set(i,value);return value;}`,
      ];
    }
    const memo = this.#emitter.freshName('m');
    const version = isCurrent ? 'currentVersion' : 'nextVersion';
    return [
      `let ${memo},${memo}e=-1;function ${name}(){if(${memo}e===${version})return ${memo};`,
      body,
      `${memo}=${js};${memo}e=${version};return ${memo};}`,
    ];
  }
}
