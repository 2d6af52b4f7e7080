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

/**
 * The same lab with each deprecated field under its current name. Anything but an object is
 * returned as it is.
 */
export function withCurrentNames<L>(lab: L): L {
  if (typeof lab !== 'object' || lab === null) return lab;
  const fields = Object.entries(lab);
  if (!fields.some(([name]) => RENAMED_FIELDS.has(name))) return lab;
  return Object.fromEntries(
    fields.map(([name, value]) => [RENAMED_FIELDS.get(name) ?? name, value]),
  ) as L;
}
