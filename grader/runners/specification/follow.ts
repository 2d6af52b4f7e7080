/**
 * Is a given list of steps a behaviour of a specification? The checker explores a model in which only these steps can
 * be taken, one after the other. Where it gets stuck, the specification itself says why.
 */

import type { ActionArgument, ActionCall } from '../../lab/conformance.ts';
import { check, type Source, tellResult } from '../../tla/index.ts';

/**
 * A module with `Init` and `Must(condition, rule, evidence) == condition`. Each condition of an action is a `Must`. Its
 * rule is a text, and its evidence a tuple of texts, numbers and such tuples.
 */
interface Followed {
  readonly module: string;
  readonly constants: Readonly<Record<string, ActionArgument>>;
  readonly read: (module: string) => Source | undefined;
}

export interface RefusedStep {
  readonly index: number;
  readonly rule: string;
  readonly evidence: string;
}

/** The first step that the specification does not allow. @throws {Error} for a mistake in the specification */
export function firstRefused(
  { module, constants, read }: Followed,
  steps: readonly ActionCall[],
): RefusedStep | undefined {
  if (steps.length === 0) return undefined;
  const config = [
    'CONSTANTS Must <- Telling',
    ...Object.entries(constants).map(([name, value]) => `${name} = ${written(value)}`),
    'INIT Begin NEXT Follow CHECK_DEADLOCK FALSE',
  ];
  let why: string | undefined;
  const result = check(
    {
      specification: { name: 'Following.tla', text: following(module, steps) },
      config: { name: 'Following.cfg', text: config.join('\n') },
      read,
    },
    {
      onPrint: (text) => {
        why ??= text;
      },
    },
  );
  if (result.outcome.kind !== 'holds') throw new Error(tellResult(result).slice(0, 4).join('\n'));
  const index = result.distinct - 1;
  if (index === steps.length) return undefined;
  if (why === undefined) throw new Error(`${module} refuses ${steps[index]?.[0]} without a Must`);
  const pieces = [...why.matchAll(/"([^"]*)"|-?\d+/g)];
  const [rule = '', ...evidence] = pieces.map(([number, text]) => text ?? number);
  return { index, rule, evidence: evidence.join('') };
}

/** Most steps of a run are repetitions. Each is written once, as reading them costs more than taking them. */
function following(module: string, steps: readonly ActionCall[]): string {
  const texts = steps.map((step) => `<<${step.map(written).join(', ')}>>`);
  const numbers = new Map([...new Set(texts)].map((text, i) => [text, i + 1]));
  const cases = steps.map(
    ([action, ...args]) =>
      `call[1] = "${action}" -> ${action}(${args.map((_, i) => `call[${i + 2}]`).join(', ')})`,
  );
  return String.raw`---- MODULE Following ----
EXTENDS ${module}, Integers, TLC
VARIABLE taken
Calls == <<${[...numbers.keys()].join(',\n')}>>
Order == <<${texts.map((text) => numbers.get(text)).join(',')}>>
Telling(condition, rule, evidence) == IF condition THEN TRUE ELSE Print(<<rule, evidence>>, FALSE)
Begin == Init /\ taken = 0
Follow ==
  /\ taken < ${steps.length} /\ taken' = taken + 1
  /\ \E call \in {Calls[Order[taken + 1]]} : CASE ${[...new Set(cases)].join(' [] ')}
====`;
}

function written(value: ActionArgument): string {
  if (typeof value !== 'object') return JSON.stringify(value);
  if (Array.isArray(value)) return `{${value.map(written).join(', ')}}`;
  return `[${Object.entries(value)
    .map(([name, field]) => `${name} |-> ${written(field)}`)
    .join(', ')}]`;
}
