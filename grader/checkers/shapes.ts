/**
 * Validates inputs and outputs for a model. A model treats an `undefined` output as indeterminate,
 * so a read that returned `undefined`, as `Map.get` does for a lost write, would always pass.
 */
import { type History, locationOf, MalformedHistory, type Operation } from './history.ts';
import type { Model } from './model.ts';
import {
  casRegister,
  counter,
  fencedLock,
  growOnlySet,
  kv,
  multiRegister,
  mutex,
  queue,
  versionedKv,
} from './models.ts';
import { invalidFieldMessage } from './validate.ts';
import { isPrimitive } from './value.ts';

type FieldType = readonly [expected: string, test: (value: unknown) => boolean];
type Fields = Readonly<Record<string, FieldType>>;
/** Returns what is wrong with an operation. */
type ShapeValidator = (operation: Operation) => string | undefined;

const VALUE: FieldType = ['a value, or null', (value) => value !== undefined];
const TEXT: FieldType = ['a string', isPrimitive];
const NUMBER: FieldType = ['a number', Number.isFinite];
const BOOLEAN: FieldType = ['true or false', (value) => typeof value === 'boolean'];
const GET_RESULT: FieldType = ['a string, "" for a missing key', isPrimitive];
const TEXT_OR_NULL: FieldType = ['a string, or null', (item) => item === null || isPrimitive(item)];
const TEXTS: FieldType = [
  'an array of strings',
  (value) => Array.isArray(value) && value.every(isPrimitive),
];

const fieldOf = (value: unknown, name: string): unknown => Object(value)[name];

function findFieldError(name: string, value: unknown, fields: Fields = {}): string | undefined {
  for (const field in fields) {
    const [expected, test] = fields[field]!;
    if (typeof value !== 'object' || value === null)
      return invalidFieldMessage(name, value, `{ ${Object.keys(fields).join(', ')} }`);
    if (!test(fieldOf(value, field)))
      return invalidFieldMessage(`${name}.${field}`, fieldOf(value, field), expected);
  }
  return undefined;
}

/** The shape of a model whose inputs have a `kind`. */
function validatorByKind(
  kinds: Readonly<Record<string, { input?: Fields; output?: Fields }>>,
): ShapeValidator {
  return ({ input, output, outcome }) => {
    const kind = fieldOf(input, 'kind');
    const fields = typeof kind === 'string' && Object.hasOwn(kinds, kind) ? kinds[kind] : undefined;
    if (fields === undefined)
      return invalidFieldMessage('input.kind', kind, Object.keys(kinds).join(', '));
    return (
      findFieldError('input', input, fields.input) ??
      (outcome === 'ok' ? findFieldError('output', output, fields.output) : undefined)
    );
  };
}

const validateRegisterOp = validatorByKind({
  read: { input: { key: TEXT } },
  write: { input: { key: TEXT, value: VALUE } },
});

const validateMultiRegisterOp: ShapeValidator = (operation) => {
  const { input, output, outcome } = operation;
  if (!Array.isArray(input))
    return invalidFieldMessage('input', input, 'an array of reads and writes');
  const problem = input
    .map((step) => validateRegisterOp({ ...operation, input: step }))
    .find(Boolean);
  const needsOutput = outcome === 'ok' && input.some((step) => step?.kind === 'read');
  if (problem !== undefined || !needsOutput || Array.isArray(output)) return problem;
  return invalidFieldMessage('output', output, 'an array with the result of each step');
};

/** Keyed by the `step` of a built-in model, as a copy with another `step` may take other inputs. */
const VALIDATORS_BY_STEP = new Map<unknown, ShapeValidator>([
  [
    casRegister(null).step,
    validatorByKind({
      read: { output: { value: VALUE } },
      write: { input: { value: VALUE } },
      cas: { input: { from: VALUE, to: VALUE }, output: { done: BOOLEAN } },
    }),
  ],
  [
    kv.step,
    validatorByKind({
      get: { input: { key: TEXT }, output: { value: GET_RESULT } },
      put: { input: { key: TEXT, value: TEXT } },
      append: { input: { key: TEXT, value: TEXT } },
      cas: { input: { key: TEXT, from: TEXT, to: TEXT }, output: { done: BOOLEAN } },
    }),
  ],
  [
    versionedKv.step,
    validatorByKind({
      get: { input: { key: TEXT }, output: { ok: BOOLEAN } },
      put: { input: { key: TEXT, value: TEXT, version: NUMBER }, output: { ok: BOOLEAN } },
    }),
  ],
  [
    mutex.step,
    validatorByKind({ acquire: { input: { owner: TEXT } }, release: { input: { owner: TEXT } } }),
  ],
  [
    fencedLock.step,
    validatorByKind({
      acquire: { input: { owner: TEXT }, output: { token: NUMBER } },
      release: { input: { owner: TEXT } },
    }),
  ],
  [
    queue.step,
    validatorByKind({
      enqueue: { input: { value: TEXT } },
      dequeue: { output: { value: TEXT_OR_NULL } },
    }),
  ],
  [
    counter.step,
    validatorByKind({ add: { input: { by: NUMBER } }, read: { output: { value: NUMBER } } }),
  ],
  [
    growOnlySet.step,
    validatorByKind({ add: { input: { value: TEXT } }, read: { output: { values: TEXTS } } }),
  ],
  [multiRegister({}).step, validateMultiRegisterOp],
]);

export const isBuiltInModel = ({ step }: { readonly step?: unknown }) =>
  VALIDATORS_BY_STEP.has(step);

/** An output that no model expects. If a model rejects it, that model checks the output. */
const SENTINEL_OUTPUT = Object.freeze({});

/** The only rule for a custom model: an output must be present if the model checks it. */
function customModelValidator(model: Model<unknown, unknown, unknown>): ShapeValidator {
  const checksOutput = (input: unknown) => {
    if (model.step(model.initial, input, undefined) === undefined) return false;
    try {
      return model.step(model.initial, input, SENTINEL_OUTPUT) === undefined;
    } catch {
      return true;
    }
  };
  return ({ input, output, outcome }) => {
    if (outcome !== 'ok' || output !== undefined) return undefined;
    if (!model.isRead?.(input, undefined) && !checksOutput(input)) return undefined;
    return invalidFieldMessage(
      'output',
      output,
      'the answer, which the model checks; null stands for none',
    );
  };
}

/** @throws {MalformedHistory} naming the operation and the field */
export function validateOperationShapes(
  model: Model<unknown, unknown, unknown>,
  history: History,
): void {
  const validate = VALIDATORS_BY_STEP.get(model.step) ?? customModelValidator(model);
  for (const [i, operation] of history.entries()) {
    const problem = operation.outcome === 'fail' ? undefined : validate(operation);
    if (problem !== undefined) throw new MalformedHistory(`${locationOf(history, i)}: ${problem}`);
  }
}
