/**
 * Schemas for the arguments of faults. Each schema gives both the static type and a run-time check,
 * whose error names the argument, its value and what is allowed.
 */
import type { NodeId } from '../node.ts';
import type { Some } from '../trace/words.ts';

export interface Kind<T> {
  /**
   * Returns an error message if the value is invalid. `path` is like `network: profile.dropChance`.
   */
  readonly problem: (value: unknown, place: string) => string | undefined;
  readonly isOptional?: true;
  /** Never set. It only carries the static type. */
  readonly type?: T;
}

export type Kinds = Readonly<Record<string, Kind<unknown>>>;
type OptionalIn<K extends Kinds> = {
  [N in keyof K]: K[N] extends { readonly isOptional: true } ? N : never;
}[keyof K];
export type Arguments<K extends Kinds> = {
  readonly [N in Exclude<keyof K, OptionalIn<K>>]: NonNullable<K[N]['type']>;
} & { readonly [N in OptionalIn<K>]?: K[N]['type'] };

type Given = Readonly<Record<string, unknown>>;

export const kind = <T>(allowed: string, accepts: (value: unknown) => boolean): Kind<T> => ({
  problem: (value, place) =>
    accepts(value) ? undefined : `${place} is ${shown(value)}; allowed: ${allowed}`,
});

const shown = (value: unknown) =>
  typeof value === 'number' ? String(value) : (JSON.stringify(value) ?? 'missing');

export const optional = <T>({ problem }: Kind<T>): Kind<T> & { readonly isOptional: true } => ({
  problem: (value, place) => (value === undefined ? undefined : problem(value, place)),
  isOptional: true,
});

/** A number in a closed range. NaN is rejected. */
export function number(min: number, max = Number.POSITIVE_INFINITY): Kind<number> {
  const least = min === Number.NEGATIVE_INFINITY ? 'a number' : `from ${min} on`;
  const allowed = max === Number.POSITIVE_INFINITY ? least : `from ${min} to ${max}`;
  return kind(allowed, (value) => typeof value === 'number' && value >= min && value <= max);
}

export const oneOf = <const T extends string>(...values: readonly T[]): Kind<T> =>
  kind(values.join(', '), (value) => values.includes(value as T));

export const text: Kind<string> = kind('a text', (value) => typeof value === 'string');
/** A node id. Whether the node exists is checked when the fault is injected. */
export const node: Kind<NodeId> = kind('a node', (value) => typeof value === 'string');
export const nodes: Kind<Some> = kind('a node, or a list of nodes', (value) =>
  [value].flat().every((one) => typeof one === 'string'),
);

export const listOf = <T>({ problem }: Kind<T>): Kind<readonly T[]> => ({
  problem: (value, place) =>
    Array.isArray(value)
      ? first(value.map((item, i) => problem(item, `${place}[${i}]`)))
      : `${place} is ${shown(value)}; allowed: a list`,
});

/** An object with exactly these members. */
export const objectOf = <T extends object>(members: KindsOf<T>): Kind<T> => ({
  problem: (value, place) => problemInside(members, value, place, Object.keys(members)),
});

/** An object with any subset of these members. */
export const someOf = <T extends object>(members: KindsOf<T>): Kind<Partial<T>> => ({
  problem: (value, place) => problemInside(members, value, place, Object.keys(value ?? {})),
});

type KindsOf<T> = { readonly [N in keyof T]: Kind<T[N]> };

function problemInside(members: Kinds, value: unknown, place: string, wanted: readonly string[]) {
  const names = Object.keys(members);
  if (typeof value !== 'object' || value === null)
    return `${place} is ${shown(value)}; allowed: an object of ${names.join(', ')}`;
  return (
    unknownIn(members, value as Given, place) ??
    first(wanted.map((name) => members[name]?.problem((value as Given)[name], `${place}.${name}`)))
  );
}

/** Returns an error message for the first invalid argument of a fault, if there is one. */
export const problemWith = (fault: string, takes: Kinds, given: Given): string | undefined =>
  unknownIn(takes, given, fault) ??
  first(
    Object.entries(takes).map(([name, { problem }]) => problem(given[name], `${fault}: ${name}`)),
  );

function unknownIn(kinds: Kinds, given: Given, place: string): string | undefined {
  const unknown = Object.keys(given).find((name) => !Object.hasOwn(kinds, name));
  if (unknown === undefined) return undefined;
  return `${place} has no "${unknown}"; it has: ${Object.keys(kinds).join(', ') || 'nothing'}`;
}

const first = (problems: readonly (string | undefined)[]) =>
  problems.find((problem) => problem !== undefined);
