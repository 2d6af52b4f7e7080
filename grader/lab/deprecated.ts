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

/** The fields that lead from a lab to its scenarios, and from those to their model checks. */
const NESTED_LISTS = ['parts', 'scenarios', 'hunts', 'checks'];

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Copies each `lookAt` to `hint`. The lab's own code may still read the former. */
function withHints(value: unknown): unknown {
  if (!isObject(value)) return value;
  const changes = NESTED_LISTS.flatMap((name): [string, unknown][] => {
    const items = value[name];
    if (!Array.isArray(items)) return [];
    const translatedItems = items.map(withHints);
    return translatedItems.every((item, i) => item === items[i]) ? [] : [[name, translatedItems]];
  });
  if (value.lookAt !== undefined) changes.push(['hint', value.lookAt]);
  return changes.length === 0 ? value : { ...value, ...Object.fromEntries(changes) };
}

/**
 * The same lab with each deprecated field under its current name. Anything but an object is
 * returned as it is.
 */
export function withCurrentNames<L>(lab: L): L {
  const labWithHints = withHints(lab);
  if (!isObject(labWithHints)) return lab;
  const fields = Object.entries(labWithHints);
  if (!fields.some(([name]) => RENAMED_FIELDS.has(name))) return labWithHints as L;
  return Object.fromEntries(
    fields.map(([name, value]) => [RENAMED_FIELDS.get(name) ?? name, value]),
  ) as L;
}
