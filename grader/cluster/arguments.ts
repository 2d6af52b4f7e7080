/**
 * Schemas for the arguments of faults. Each schema gives both the static type and a run-time check,
 * whose error names the argument, its value and what is allowed.
 */
import type { NodeId } from '../node.ts';
import type { NodeGroup } from '../trace/format.ts';

export interface Schema<T> {
  /**
   * Returns an error message if the value is invalid. `path` is like `network: profile.dropChance`.
   */
  readonly check: (value: unknown, path: string) => string | undefined;
  readonly isOptional?: true;
  /** Never set. It only carries the static type. */
  readonly type?: T;
}

export type Schemas = Readonly<Record<string, Schema<unknown>>>;
type OptionalKeys<K extends Schemas> = {
  [N in keyof K]: K[N] extends { readonly isOptional: true } ? N : never;
}[keyof K];
export type InferArguments<K extends Schemas> = {
  readonly [N in Exclude<keyof K, OptionalKeys<K>>]: NonNullable<K[N]['type']>;
} & { readonly [N in OptionalKeys<K>]?: K[N]['type'] };

type UncheckedArguments = Readonly<Record<string, unknown>>;

export const schema = <T>(
  allowedText: string,
  isValid: (value: unknown) => boolean,
): Schema<T> => ({
  check: (value, path) =>
    isValid(value) ? undefined : `${path} is ${formatValue(value)}; allowed: ${allowedText}`,
});

const formatValue = (value: unknown) =>
  typeof value === 'number' ? String(value) : (JSON.stringify(value) ?? 'missing');

export const optional = <T>({ check }: Schema<T>): Schema<T> & { readonly isOptional: true } => ({
  check: (value, path) => (value === undefined ? undefined : check(value, path)),
  isOptional: true,
});

/** A number in a closed range. NaN is rejected. */
export function number(min: number, max = Number.POSITIVE_INFINITY): Schema<number> {
  const openRangeText = min === Number.NEGATIVE_INFINITY ? 'a number' : `from ${min} on`;
  const allowedText = max === Number.POSITIVE_INFINITY ? openRangeText : `from ${min} to ${max}`;
  return schema(allowedText, (value) => typeof value === 'number' && value >= min && value <= max);
}

export const oneOf = <const T extends string>(...values: readonly T[]): Schema<T> =>
  schema(values.join(', '), (value) => values.includes(value as T));

export const string: Schema<string> = schema('a string', (value) => typeof value === 'string');
/** A node id. Whether the node exists is checked when the fault is injected. */
export const node: Schema<NodeId> = schema('a node', (value) => typeof value === 'string');
export const nodes: Schema<NodeGroup> = schema('a node, or a list of nodes', (value) =>
  [value].flat().every((item) => typeof item === 'string'),
);

export const listOf = <T>({ check }: Schema<T>): Schema<readonly T[]> => ({
  check: (value, path) =>
    Array.isArray(value)
      ? firstProblem(value.map((item, i) => check(item, `${path}[${i}]`)))
      : `${path} is ${formatValue(value)}; allowed: a list`,
});

/** An object with exactly these members. */
export const objectOf = <T extends object>(members: SchemasOf<T>): Schema<T> => ({
  check: (value, path) => objectProblem(members, value, path, Object.keys(members)),
});

/** An object with any subset of these members. */
export const partialOf = <T extends object>(members: SchemasOf<T>): Schema<Partial<T>> => ({
  check: (value, path) => objectProblem(members, value, path, Object.keys(value ?? {})),
});

type SchemasOf<T> = { readonly [N in keyof T]: Schema<T[N]> };

function objectProblem(
  members: Schemas,
  value: unknown,
  path: string,
  keysToCheck: readonly string[],
) {
  const names = Object.keys(members);
  if (typeof value !== 'object' || value === null)
    return `${path} is ${formatValue(value)}; allowed: an object of ${names.join(', ')}`;
  return (
    unknownKeyProblem(members, value as UncheckedArguments, path) ??
    firstProblem(
      keysToCheck.map((name) =>
        members[name]?.check((value as UncheckedArguments)[name], `${path}.${name}`),
      ),
    )
  );
}

/** Returns an error message for the first invalid argument of a fault, if there is one. */
export const argumentProblemOf = (
  fault: string,
  schemas: Schemas,
  args: UncheckedArguments,
): string | undefined =>
  unknownKeyProblem(schemas, args, fault) ??
  firstProblem(
    Object.entries(schemas).map(([name, { check }]) => check(args[name], `${fault}: ${name}`)),
  );

function unknownKeyProblem(
  schemas: Schemas,
  args: UncheckedArguments,
  path: string,
): string | undefined {
  const unknownKey = Object.keys(args).find((name) => !Object.hasOwn(schemas, name));
  if (unknownKey === undefined) return undefined;
  return `${path} has no "${unknownKey}"; it has: ${Object.keys(schemas).join(', ') || 'nothing'}`;
}

const firstProblem = (problems: readonly (string | undefined)[]) =>
  problems.find((problem) => problem !== undefined);
