/**
 * The isolation levels, weakest first, and the anomalies that each forbids: its own, and those of
 * the levels that it implies. Sources: Adya 1999 (Weak Consistency, the PL levels and G0…G2),
 * Bailis 2014 (Read Atomic), Daudjee and Salem 2006 (strong session SI), Cerone and Gotsman 2016.
 * These histories have no predicate reads, so repeatable read and serializable forbid the same
 * cycles and differ only in name.
 */

/** The client order that a cycle depends on: none, session order, or real-time order. */
export const CLIENT_ORDERS = ['none', 'session', 'realtime'] as const;
export type ClientOrder = (typeof CLIENT_ORDERS)[number];

/** Cycles by the kinds of their edges, worst first. */
export const CYCLE_NAMES = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2-item'] as const;
export type CycleName = (typeof CYCLE_NAMES)[number];
type Suffixed<Name extends string> = Name | `${Name}-process` | `${Name}-realtime`;

/** Names as in the literature and in Elle. */
export type AnomalyName =
  | Suffixed<CycleName>
  | 'duplicate-elements'
  | Suffixed<'no-order' | 'no-snapshot-order'>
  | 'G1a'
  | 'G1b'
  | 'dirty-update'
  | 'garbage-read'
  | 'future-read'
  | 'incompatible-order'
  | 'internal'
  | 'fractured-read'
  | 'lost-update';

const SUFFIX_BY_ORDER = { none: '', session: '-process', realtime: '-realtime' } as const;
export const withOrderSuffix = <Name extends string>(
  name: Name,
  order: ClientOrder,
): Suffixed<Name> => `${name}${SUFFIX_BY_ORDER[order]}` as Suffixed<Name>;

const SI_ANOMALIES = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'no-snapshot-order'] as const;
const allWithOrderSuffix = (names: typeof SI_ANOMALIES, order: ClientOrder) =>
  names.map((name) => withOrderSuffix(name, order));

interface LevelSpec {
  readonly implies: readonly Level[];
  readonly forbids: readonly AnomalyName[];
}

/** The isolation levels that transactions can be checked for. */
export const LEVELS = [
  'read-uncommitted',
  'read-committed',
  'read-atomic',
  'cursor-stability',
  'snapshot-isolation',
  'repeatable-read',
  'serializable',
  'strong-session-snapshot-isolation',
  'strong-session-serializable',
  'strong-snapshot-isolation',
  'strict-serializable',
] as const;
/** The name of an isolation level. */
export type Level = (typeof LEVELS)[number];

const LEVEL_SPECS: Readonly<Record<Level, LevelSpec>> = {
  'read-uncommitted': { implies: [], forbids: ['G0', 'duplicate-elements'] },
  'read-committed': {
    implies: ['read-uncommitted'],
    forbids: [
      'G1a',
      'G1b',
      'G1c',
      'dirty-update',
      'garbage-read',
      'future-read',
      'incompatible-order',
    ],
  },
  'read-atomic': { implies: ['read-committed'], forbids: ['internal', 'fractured-read'] },
  'cursor-stability': { implies: ['read-committed'], forbids: ['lost-update'] },
  'snapshot-isolation': {
    implies: ['read-atomic', 'cursor-stability'],
    forbids: ['G-single', 'G-nonadjacent', 'no-snapshot-order'],
  },
  'repeatable-read': {
    implies: ['read-atomic', 'cursor-stability'],
    forbids: ['G-single', 'G-nonadjacent', 'no-snapshot-order', 'G2-item', 'no-order'],
  },
  serializable: { implies: ['snapshot-isolation', 'repeatable-read'], forbids: [] },
  'strong-session-snapshot-isolation': {
    implies: ['snapshot-isolation'],
    forbids: allWithOrderSuffix(SI_ANOMALIES, 'session'),
  },
  'strong-session-serializable': {
    implies: ['strong-session-snapshot-isolation', 'serializable'],
    forbids: ['G2-item-process', 'no-order-process'],
  },
  'strong-snapshot-isolation': {
    implies: ['strong-session-snapshot-isolation'],
    forbids: allWithOrderSuffix(SI_ANOMALIES, 'realtime'),
  },
  'strict-serializable': {
    implies: ['strong-snapshot-isolation', 'strong-session-serializable'],
    forbids: ['G2-item-realtime', 'no-order-realtime'],
  },
};

/** Computed in the order of LEVELS, in which a level comes after all that it implies. */
const IMPLIED_LEVELS = new Map<Level, readonly Level[]>();
const FORBIDDEN_ANOMALIES = new Map<Level, readonly AnomalyName[]>();
for (const level of LEVELS) {
  const { implies } = LEVEL_SPECS[level];
  const weakerLevels = LEVELS.filter((weaker) =>
    implies.some((l) => IMPLIED_LEVELS.get(l)?.includes(weaker)),
  );
  IMPLIED_LEVELS.set(level, [...weakerLevels, level]);
  FORBIDDEN_ANOMALIES.set(
    level,
    [...weakerLevels, level].flatMap((l) => LEVEL_SPECS[l].forbids),
  );
}

/** Every level that `level` is at least as strong as, including itself. */
export function levelsImpliedBy(level: Level): readonly Level[] {
  return IMPLIED_LEVELS.get(level) as readonly Level[];
}

/** Everything that `level` forbids. */
export function anomaliesForbiddenBy(level: Level): readonly AnomalyName[] {
  return FORBIDDEN_ANOMALIES.get(level) as readonly AnomalyName[];
}

/** The weakest levels that forbid `name`. */
export function weakestForbidding(name: AnomalyName): readonly Level[] {
  return weakest(LEVELS.filter((level) => anomaliesForbiddenBy(level).includes(name)));
}

/** The minimal levels: those that imply no other in the list. */
export function weakest(levels: readonly Level[]): readonly Level[] {
  return levels.filter(
    (l) => !levels.some((other) => other !== l && levelsImpliedBy(l).includes(other)),
  );
}

/** The maximal levels: those that no other in the list implies. */
export function strongest(levels: readonly Level[]): readonly Level[] {
  return levels.filter(
    (l) => !levels.some((other) => other !== l && levelsImpliedBy(other).includes(l)),
  );
}

/** A level as it is written in a sentence. */
export function formatLevel(level: Level): string {
  return level.replaceAll('-', ' ').replace(/serializable$/, 'serializability');
}
