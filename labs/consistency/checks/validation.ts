/** Validates an experiment and its budget. A message says what is wrong, and what is allowed. */
import type { Experiment, Fault } from '../contract.ts';

export const NODES = ['n1', 'n2', 'n3'] as const;
export const CLIENTS = ['c1', 'c2', 'c3', 'c4'] as const;
const ACTIONS_MAX = 8;
const TIME_MAX_MS = 30_000;

export interface Budget {
  readonly operationsMax: number;
  readonly faultsMax: number;
  readonly hasTransactions: boolean;
}

/** Says what is wrong with the value at a path such as `operations[2].node`. */
type Validator = (value: unknown, path: string) => string | undefined;
type FieldValidators = Readonly<Record<string, Validator>>;

export function formatValue(value: unknown): string {
  const text = typeof value === 'number' ? `${value}` : (JSON.stringify(value) ?? 'missing');
  return text.length > 60 ? `${text.slice(0, 59)}…` : text;
}

const checkThat =
  (allowed: string, predicate: (value: unknown) => boolean): Validator =>
  (value, path) =>
    predicate(value) ? undefined : `${path} is ${formatValue(value)}; allowed: ${allowed}`;

const oneOf = (names: readonly unknown[]) =>
  checkThat(names.join(', '), (value) => names.includes(value));

const isWithin = (value: unknown, min: number, max: number) =>
  typeof value === 'number' && value >= min && value <= max;
const range = (min: number, max: number) =>
  checkThat(`${min} to ${max}`, (value) => isWithin(value, min, max));

const checkIsObject = checkThat(
  'an object',
  (value) => typeof value === 'object' && value !== null && !Array.isArray(value),
);

function objectOf(fields: FieldValidators): Validator {
  const names = Object.keys(fields);
  const checkName = oneOf(names);
  return (value, path) => {
    const input = value as Record<string, unknown>;
    return (
      checkIsObject(value, path) ??
      [
        ...Object.keys(input).map((name) => checkName(name, `a member of ${path}`)),
        ...names.map((name) => fields[name]!(input[name], `${path}.${name}`)),
      ].find(Boolean)
    );
  };
}

function taggedUnion(tag: string, kinds: Readonly<Record<string, FieldValidators>>): Validator {
  const checkTag = oneOf(Object.keys(kinds));
  const checks = new Map(
    Object.entries(kinds).map(([kind, fields]) => [kind, objectOf({ [tag]: checkTag, ...fields })]),
  );
  return (value, path) => {
    const kind = (value as Record<string, string> | undefined)?.[tag];
    return (
      checkIsObject(value, path) ??
      checkTag(kind, `${path}.${tag}`) ??
      checks.get(kind!)!(value, path)
    );
  };
}

const listOf =
  (checkItem: Validator, min: number, max: number): Validator =>
  (value, path) => {
    if (!Array.isArray(value)) return `${path} is ${formatValue(value)}; allowed: a list`;
    const checkLength = max === 0 ? oneOf([0]) : range(min, max);
    return (
      checkLength(value.length, `${path}.length`) ??
      Array.from(value, (item, i) => checkItem(item, `${path}[${i}]`)).find(Boolean)
    );
  };

const key = checkThat(
  'a letter, and up to 7 more letters or digits',
  (value) => typeof value === 'string' && /^[a-z][a-z\d]{0,7}$/i.test(value),
);
const value = checkThat(
  'a whole number from 0 to 9999',
  (input) => Number.isInteger(input) && isWithin(input, 0, 9999),
);
const action = taggedUnion('kind', { read: { key }, write: { key, value } });
const scheduleFields = { atMs: range(0, TIME_MAX_MS), node: oneOf(NODES) };
const operation = objectOf({
  ...scheduleFields,
  client: oneOf(CLIENTS),
  do: listOf(action, 1, ACTIONS_MAX),
});
const timedFault = { ...scheduleFields, forMs: range(1, TIME_MAX_MS) };
const fault = taggedUnion('do', {
  isolate: timedFault,
  cut: { ...timedFault, to: oneOf(NODES) },
  slow: { ...timedFault, byMs: range(1, 500) },
  crash: timedFault,
  clock: { ...timedFault, byMs: range(-60_000, 60_000) },
} satisfies Record<Fault['do'], FieldValidators>);

/** Undefined for a well-formed experiment. `name` is what the submission calls it. */
export function validateExperiment(
  input: unknown,
  name: string,
  budget: Budget,
): string | undefined {
  const checkShape = objectOf({
    operations: listOf(operation, 1, budget.operationsMax),
    faults: (faults, path) =>
      faults === undefined ? undefined : listOf(fault, 0, budget.faultsMax)(faults, path),
  });
  return checkShape(input, name) ?? validateCrossFields(input as Experiment, name, budget);
}

/** Checks the rules that involve several fields. */
function validateCrossFields(
  { operations, faults = [] }: Experiment,
  name: string,
  { hasTransactions }: Budget,
) {
  const seenWrites = new Set<string>();
  for (const [i, { do: actions }] of operations.entries()) {
    const path = `${name}.operations[${i}]`;
    for (const item of actions) {
      if (item.kind === 'read') continue;
      const assignment = `${item.key} = ${item.value}`;
      if (seenWrites.has(assignment))
        return `${path} writes ${assignment} again; use a new value, so that a read shows which write it saw`;
      seenWrites.add(assignment);
      if (!hasTransactions && actions.length > 1)
        return `${path} has a write among ${actions.length} actions; this store has no transactions, so give the write an operation of its own`;
      if (hasTransactions && actions.find((first) => first.key === item.key) === item)
        return `${path} writes ${item.key} without having read it; read it first, so that the history shows which version was replaced`;
    }
  }
  const selfCutIndex = faults.findIndex((item) => item.do === 'cut' && item.to === item.node);
  return selfCutIndex < 0
    ? undefined
    : `${name}.faults[${selfCutIndex}] cuts ${faults[selfCutIndex]!.node} from itself; "to" must be another node`;
}
