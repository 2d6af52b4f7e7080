/**
 * Trace validation: is a list of steps a behaviour of a specification? The checker explores a model
 * that allows only these steps, in order. If it gets stuck, the failing `Must` says why.
 */

import type { ActionArgument, ActionCall } from '../../lab/conformance.ts';
import { check, formatResult, type Source } from '../../tla/index.ts';

/**
 * A module with `Init` and `Must(condition, rule, evidence) == condition`. Each condition of an
 * action is a `Must`. Its rule is a string, and its evidence is a tuple of strings, numbers and
 * such tuples.
 */
interface ConformanceModel {
  readonly module: string;
  readonly constants: Readonly<Record<string, ActionArgument>>;
  readonly read: (module: string) => Source | undefined;
}

export interface RejectedStep {
  readonly index: number;
  readonly rule: string;
  readonly evidence: string;
}

/**
 * The first step that the specification does not allow.
 * @throws {Error} for a mistake in the specification
 */
export function firstRejectedStep(
  { module, constants, read }: ConformanceModel,
  steps: readonly ActionCall[],
): RejectedStep | undefined {
  if (steps.length === 0) return undefined;
  const config = [
    'CONSTANTS Must <- MustOrPrint',
    ...Object.entries(constants).map(([name, value]) => `${name} = ${formatTlaValue(value)}`),
    'INIT TraceInit NEXT TraceNext CHECK_DEADLOCK FALSE',
  ];
  let firstOutput: string | undefined;
  const result = check(
    {
      specification: { name: 'TraceSpec.tla', text: traceModule(module, steps) },
      config: { name: 'TraceSpec.cfg', text: config.join('\n') },
      read,
    },
    {
      onPrint: (text) => {
        firstOutput ??= text;
      },
    },
  );
  if (result.outcome.kind !== 'holds') throw new Error(formatResult(result).slice(0, 4).join('\n'));
  const index = result.distinct - 1;
  if (index === steps.length) return undefined;
  if (firstOutput === undefined)
    throw new Error(`${module} refuses ${steps[index]?.[0]} without a Must`);
  const tokens = [...firstOutput.matchAll(/"([^"]*)"|-?\d+/g)];
  const [rule = '', ...evidence] = tokens.map(([number, text]) => text ?? number);
  return { index, rule, evidence: evidence.join('') };
}

/**
 * Generates the module that takes the steps. Repeated steps are written only once, because parsing
 * a step costs more than taking it.
 */
function traceModule(module: string, steps: readonly ActionCall[]): string {
  const stepTexts = steps.map((step) => `<<${step.map(formatTlaValue).join(', ')}>>`);
  const indexByText = new Map([...new Set(stepTexts)].map((text, i) => [text, i + 1]));
  const cases = steps.map(
    ([action, ...args]) =>
      `call[1] = "${action}" -> ${action}(${args.map((_, i) => `call[${i + 2}]`).join(', ')})`,
  );
  return String.raw`---- MODULE TraceSpec ----
EXTENDS ${module}, Integers, TLC
VARIABLE stepsTaken
Calls == <<${[...indexByText.keys()].join(',\n')}>>
Order == <<${stepTexts.map((text) => indexByText.get(text)).join(',')}>>
MustOrPrint(condition, rule, evidence) == IF condition THEN TRUE ELSE Print(<<rule, evidence>>, FALSE)
TraceInit == Init /\ stepsTaken = 0
TraceNext ==
  /\ stepsTaken < ${steps.length} /\ stepsTaken' = stepsTaken + 1
  /\ \E call \in {Calls[Order[stepsTaken + 1]]} : CASE ${[...new Set(cases)].join(' [] ')}
====`;
}

function formatTlaValue(value: ActionArgument): string {
  if (typeof value !== 'object') return JSON.stringify(value);
  if (Array.isArray(value)) return `{${value.map(formatTlaValue).join(', ')}}`;
  return `[${Object.entries(value)
    .map(([name, field]) => `${name} |-> ${formatTlaValue(field)}`)
    .join(', ')}]`;
}
