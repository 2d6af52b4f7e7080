/** Earlier names of the fields of a lab. A lab that uses them is translated when it is loaded. */
import type { Randomization } from '../cluster/node-config.ts';
import type { WireMessage } from '../sim/network.ts';
import type { Diagnoser } from '../trace/diagnosis.ts';

export interface DeprecatedLabFields {
  /** @deprecated Use `randomize`. */
  readonly varies?: Randomization;
  /** @deprecated Use `diagnose`. */
  readonly closeUp?: Diagnoser;
  /** @deprecated Use `messageFormatters`. */
  readonly messageWords?: Readonly<Record<string, (message: WireMessage) => string>>;
  /** @deprecated Use `outputFormatters`. */
  readonly outputWords?: Readonly<Record<string, (value: unknown) => string>>;
}

export interface DeprecatedNoOpFields {
  /** @deprecated Use `testedBy`. */
  readonly askedIn?: readonly string[];
  /** @deprecated Use `expectedPasses`. */
  readonly earns?: Readonly<Record<string, string>>;
}

/** Copies the deprecated fields of a no-op program to their current names. */
export function withCurrentNoOpNames<Program extends DeprecatedNoOpFields>(program: Program) {
  return { testedBy: program.askedIn, expectedPasses: program.earns, ...program };
}

const RENAMED_FIELDS = new Map<string, string>(
  Object.entries({
    varies: 'randomize',
    closeUp: 'diagnose',
    messageWords: 'messageFormatters',
    outputWords: 'outputFormatters',
  } satisfies Record<keyof DeprecatedLabFields, string>),
);

/** Earlier names in the objects below a lab, by the field that holds them. */
const RENAMED_NESTED_FIELDS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  parts: {},
  scenarios: { lookAt: 'hint', sweepOf: 'sweepNodeKinds', orders: 'schedulesMax' },
  hunts: { lookAt: 'hint', sweepOf: 'sweepNodeKinds', orders: 'schedulesMax' },
  checks: { lookAt: 'hint', claims: 'properties', shownBy: 'violatedProperty' },
  randomize: { clocksApartMs: 'clockSkewMs' },
  varies: { clocksApartMs: 'clockSkewMs' },
};

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * Copies each deprecated field to its current name, here and below. The lab's own code may still
 * read the former. A value without such fields is returned as it is.
 */
function withCopiedFields(value: unknown, renames: Readonly<Record<string, string>>): unknown {
  if (Array.isArray(value)) {
    const items = value.map((item) => withCopiedFields(item, renames));
    return items.every((item, i) => item === value[i]) ? value : items;
  }
  if (!isObject(value)) return value;
  const changes: Record<string, unknown> = {};
  for (const [name, nestedRenames] of Object.entries(RENAMED_NESTED_FIELDS)) {
    const nested = withCopiedFields(value[name], nestedRenames);
    if (nested !== value[name]) changes[name] = nested;
  }
  for (const [oldName, name] of Object.entries(renames))
    if (value[oldName] !== undefined) changes[name] = value[oldName];
  return Object.keys(changes).length === 0 ? value : { ...value, ...changes };
}

/**
 * The same lab with each deprecated field under its current name. Anything but an object is
 * returned as it is.
 */
export function withCurrentNames<L>(lab: L): L {
  const translatedLab = withCopiedFields(lab, {});
  if (!isObject(translatedLab)) return lab;
  const fields = Object.entries(translatedLab);
  if (!fields.some(([name]) => RENAMED_FIELDS.has(name))) return translatedLab as L;
  return Object.fromEntries(
    fields.map(([name, value]) => [RENAMED_FIELDS.get(name) ?? name, value]),
  ) as L;
}
