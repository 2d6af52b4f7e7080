/**
 * Adds defaults and runtime checks to a user-defined model. The search relies on `step` being pure
 * and on `undefined` meaning "illegal". A model that breaks either would silently get wrong
 * verdicts, so it gets an error instead.
 */
import type { Model } from './model.ts';
import { isBuiltInModel } from './shapes.ts';
import { structuralKey } from './structural-equality.ts';
import { formatJson, formatTruncated } from './value.ts';

/** A model that cannot be used. The message says which of its members is at fault. */
export class ModelError extends Error {
  override readonly name = 'ModelError';
}

type OptionalMember = 'name' | 'describe';

/** A `Model` whose `name` and `describe` may be left out. */
export interface ModelDefinition<State, Input, Output>
  extends Omit<Model<State, Input, Output>, OptionalMember>,
    Partial<Pick<Model<State, Input, Output>, OptionalMember>> {}

/** A model in which an operation may lead to any of several states. */
export interface NondeterministicModel<State, Input, Output>
  extends Pick<
    ModelDefinition<State, Input, Output>,
    OptionalMember | 'initial' | 'key' | 'equals' | 'describeState'
  > {
  /** All states that may follow; none if `output` is illegal in `state`. Must be pure. */
  nextStates(state: State, input: Input, output: Output | undefined): Iterable<State>;
}

type AnyModel = Model<unknown, unknown, unknown>;

/** The models that `defineModel` has returned, which need no second guard. */
const guardedModels = new WeakSet<object>();

/**
 * Defines a custom model. With `nextStates`, the returned model's state is the list of all states
 * that are still possible. @throws {ModelError}
 */
export function defineModel<State, Input, Output>(
  definition: ModelDefinition<State, Input, Output>,
): Model<State, Input, Output>;
export function defineModel<State, Input, Output>(
  definition: NondeterministicModel<State, Input, Output>,
): Model<readonly State[], Input, Output>;
export function defineModel<State, Input, Output>(
  definition: ModelDefinition<State, Input, Output> | NondeterministicModel<State, Input, Output>,
): Model<unknown, Input, Output>;
export function defineModel(definition: unknown): AnyModel {
  const members = membersOf(definition);
  if (isModel(definition) && (guardedModels.has(definition) || isBuiltInModel(definition)))
    return definition;
  const { name = 'model', describe = describeByDefault, key, nextStates } = members;
  const deterministicModel =
    nextStates === undefined ? members : determinize({ ...members, nextStates });
  const model = {
    ...deterministicModel,
    name,
    describe,
    key: key && guardKey(key),
    step: guardStep(deterministicModel.step!, deterministicModel.initial),
  };
  guardedModels.add(model);
  return model;
}

const isModel = (value: unknown): value is AnyModel => typeof Object(value).describe === 'function';

type Members = Partial<AnyModel & NondeterministicModel<unknown, unknown, unknown>> & {
  readonly initial: unknown;
};

/** The members of an object or of an instance of a class, with the methods bound to it. */
function membersOf(definition: unknown): Members {
  if (typeof definition !== 'object' || definition === null)
    throw new ModelError(`the model is ${formatTruncated(definition)}; expected { initial, step }`);
  const members: Record<string, unknown> & Members = { initial: undefined };
  for (
    let prototype = definition;
    prototype && prototype !== Object.prototype;
    prototype = Object.getPrototypeOf(prototype)
  )
    for (const name of Object.getOwnPropertyNames(prototype)) {
      const member = Reflect.get(definition, name);
      members[name] = typeof member === 'function' ? bindMethod(definition, name) : member;
    }
  if (members.initial === undefined)
    throw new ModelError('the model has no "initial"; expected its first state, such as 0 or null');
  if ([members.step, members.nextStates].filter((f) => typeof f === 'function').length !== 1)
    throw new ModelError('the model must have one function of "step" and "nextStates"');
  return members;
}

/**
 * Binds a method, and adds its name to errors. `guardStep` reports errors of a step in more detail.
 */
function bindMethod(definition: object, name: string): (...args: unknown[]) => unknown {
  const method = Reflect.get(definition, name).bind(definition);
  if (name === 'step' || name === 'nextStates') return method;
  return (...args) => {
    try {
      return method(...args);
    } catch (cause) {
      throw new ModelError(`"${name}" threw for ${formatTruncated(args[0])}: ${cause}`, { cause });
    }
  };
}

/** Formats an operation as in `withdraw amount=5 → true`. */
function describeByDefault(input: unknown, output: unknown): string {
  const { kind, ...rest } = Object(input);
  const details = Object.entries(rest)
    .filter(([, value]) => value !== undefined && value !== null)
    .map(([name, value]) => `${name}=${formatJson(value)}`);
  const call = typeof kind === 'string' ? [kind, ...details].join(' ') : formatJson(input);
  return `${call} → ${output === undefined ? '?' : formatJson(output)}`;
}

/** The subset construction, which makes a model deterministic. */
function determinize(
  model: NondeterministicModel<unknown, unknown, unknown>,
): Omit<Model<readonly unknown[], unknown, unknown>, OptionalMember> {
  const { equals, describeState = (state) => formatJson(state) } = model;
  const distinct = (states: readonly unknown[]) => {
    if (equals) return states.filter((a, i) => states.findIndex((b) => equals(a, b)) === i);
    const byKey = new Map(states.map((state) => [structuralKey(state), state]));
    return [...byKey.keys()].sort().map((key) => byKey.get(key));
  };
  return {
    initial: [model.initial],
    step(states, input, output) {
      const next = states.flatMap((state) => {
        const successors = model.nextStates(state, input, output);
        if (typeof successors === 'object' && Symbol.iterator in Object(successors))
          return [...successors];
        throw new ModelError(
          `"nextStates" returned ${formatTruncated(successors)} for ${formatTruncated(input)}; expected an array of states`,
        );
      });
      return next.length === 0 ? undefined : distinct(next);
    },
    equals:
      equals &&
      ((a, b) => a.length === b.length && a.every((one) => b.some((other) => equals(one, other)))),
    describeState: (states) => states.map(describeState).join(' or '),
  };
}

function guardKey(keyOf: (input: unknown) => unknown) {
  return (input: unknown): string => {
    const key = keyOf(input) ?? '';
    if (typeof key !== 'object' && typeof key !== 'function') return String(key);
    throw new ModelError(
      `"key" returned ${formatTruncated(key)} for ${formatTruncated(input)}; expected a string`,
    );
  };
}

/** Looking for a mutation doubles the cost of a step, so later steps are only sampled. */
const STEPS_ALWAYS_CHECKED = 2000;
const CHECK_EVERY_STEPS = 32;

function guardStep(step: AnyModel['step'], initial: unknown): AnyModel['step'] {
  const mayBeBoolean = initial === null || typeof initial === 'boolean';
  let steps = 0;
  return (state, input, output) => {
    const checksMutation = ++steps <= STEPS_ALWAYS_CHECKED || steps % CHECK_EVERY_STEPS === 0;
    const keyBefore = checksMutation ? structuralKey(state) : undefined;
    const throwModelError = (problem: string, advice: string, cause?: unknown): never => {
      const outputText = output === undefined ? 'undefined (no answer)' : formatTruncated(output);
      const call = `the input ${formatTruncated(input)} and the output ${outputText}`;
      throw new ModelError(`the model ${problem} for ${call}; ${advice}`, { cause });
    };
    let next: unknown;
    try {
      next = step(state, input, output);
    } catch (error) {
      if (error instanceof ModelError) throw error;
      throwModelError('threw', `the error is ${error}`, error);
    }
    if (checksMutation && structuralKey(state) !== keyBefore)
      throwModelError('changed the state that it was given', 'return a changed copy instead');
    if (next instanceof Promise) throwModelError('returned a promise', 'a step must not be async');
    if (typeof next === 'boolean' && !mayBeBoolean)
      throwModelError(
        `returned ${next}`,
        'return the next state, or undefined if the output is illegal',
      );
    return next;
  };
}
