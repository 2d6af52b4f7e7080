/**
 * Compares the value of each operator of the supported modules with TLC's, on sample arguments.
 * `TLA2TOOLS_JAR` is a class path with TLC and the community modules.
 *
 *     npm run ts -- scripts/verify/tla-operators.ts
 */
import { TlaError } from '../../grader/tla/errors.ts';
import { evaluateIn, loadModule } from '../../grader/tla/evaluate.ts';
import type { Modules } from '../../grader/tla/semantic/modules.ts';
import { inlineModel } from '../../grader/tla/testing/models.ts';
import { operatorCases } from '../../grader/tla/testing/operator-cases.ts';
import { runTlc } from '../../grader/tla/testing/run-tlc.ts';
import { serializeValue } from '../../grader/tla/values/serialize.ts';

if (!process.env.TLA2TOOLS_JAR) {
  console.error('tla-operators: set TLA2TOOLS_JAR');
  process.exit(2);
}

/** The canonical serialization of the value; undefined if evaluation fails. */
function canonicalValueOf(expression: string, modules: Modules): string | undefined {
  try {
    return JSON.stringify(serializeValue(evaluateIn(modules, expression)));
  } catch (error) {
    if (error instanceof TlaError) return undefined;
    throw error;
  }
}

/** What TLC prints for each expression that has a value, by its index. */
function evaluateWithTlc(
  expressions: readonly string[],
  extendedModules: string,
): Map<number, string> {
  // AssertError catches an error, so that one run of TLC evaluates all expressions.
  const assumptions = expressions.map(
    (text, i) => `ASSUME AssertError("", PrintT(<<"case", ${i}, ${text}>>)) \\in BOOLEAN`,
  );
  const messages = runTlc(
    inlineModel([`EXTENDS TLCExt, ${extendedModules}`, ...assumptions].join('\n'), ''),
  );
  const error = messages.find(({ kind }) => kind === 'error');
  if (error !== undefined) throw new Error(`TLC has stopped: ${error.text}`);
  const tlcOutput = messages
    .flatMap(({ kind, text }) => (kind === 'printed' ? text : []))
    .join(' ');
  const cases = tlcOutput.split(/<<\s*"case",\s*/).map((text) => /^(\d+),(.*)>>/s.exec(text));
  return new Map(cases.flatMap((match) => (match ? [[Number(match[1]), match[2] ?? '']] : [])));
}

/** `Seq({})` is `{<<>>}`, which TLC takes for infinite. */
const KNOWN_TLC_BUGS = new Set(['IsFiniteSet(Seq({}))']);

const outcomeCounts = {
  'have the same value': 0,
  'have none in both': 0,
  'have one only here': 0,
  differ: 0,
};
for (const { extendedModules, expressions: allExpressions } of operatorCases()) {
  const expressions = allExpressions.filter((expression) => !KNOWN_TLC_BUGS.has(expression));
  const tlcOutput = evaluateWithTlc(expressions, extendedModules);
  const modules = loadModule(inlineModel(`EXTENDS ${extendedModules}`).specification);
  expressions.forEach((expression, i) => {
    const [tlcValue, ourValue] = [tlcOutput.get(i)?.trim(), canonicalValueOf(expression, modules)];
    if (ourValue === undefined && tlcValue === undefined) outcomeCounts['have none in both']++;
    else if (
      ourValue !== undefined &&
      tlcValue !== undefined &&
      ourValue === canonicalValueOf(tlcValue, modules)
    )
      outcomeCounts['have the same value']++;
    else {
      outcomeCounts[tlcValue === undefined ? 'have one only here' : 'differ']++;
      console.log(
        `${expression} is ${ourValue ?? 'an error'}, and in TLC ${tlcValue ?? 'an error'}`,
      );
    }
  });
}
for (const [outcome, count] of Object.entries(outcomeCounts))
  console.log(`${count} applications ${outcome}`);
process.exitCode = outcomeCounts.differ === 0 ? 0 : 1;
