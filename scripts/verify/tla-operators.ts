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

/** The value in a form that equal values share; undefined if there is none. */
function canonical(expression: string, modules: Modules): string | undefined {
  try {
    return JSON.stringify(serializeValue(evaluateIn(modules, expression)));
  } catch (error) {
    if (error instanceof TlaError) return undefined;
    throw error;
  }
}

/** What TLC prints for each expression that has a value, by its index. */
function printedByTlc(expressions: readonly string[], extended: string): Map<number, string> {
  // AssertError catches an error, so that one run of TLC evaluates all expressions.
  const assumptions = expressions.map(
    (text, i) => `ASSUME AssertError("", PrintT(<<"case", ${i}, ${text}>>)) \\in BOOLEAN`,
  );
  const messages = runTlc(
    inlineModel([`EXTENDS TLCExt, ${extended}`, ...assumptions].join('\n'), ''),
  );
  const error = messages.find(({ kind }) => kind === 'error');
  if (error !== undefined) throw new Error(`TLC has stopped: ${error.text}`);
  const printed = messages.flatMap(({ kind, text }) => (kind === 'printed' ? text : [])).join(' ');
  const cases = printed.split(/<<\s*"case",\s*/).map((text) => /^(\d+),(.*)>>/s.exec(text));
  return new Map(cases.flatMap((match) => (match ? [[Number(match[1]), match[2] ?? '']] : [])));
}

/** `Seq({})` is `{<<>>}`, which TLC takes for infinite. */
const WRONG_IN_TLC = new Set(['IsFiniteSet(Seq({}))']);

const tally = {
  'have the same value': 0,
  'have none in both': 0,
  'have one only here': 0,
  differ: 0,
};
for (const { extended, expressions: all } of operatorCases()) {
  const expressions = all.filter((expression) => !WRONG_IN_TLC.has(expression));
  const printed = printedByTlc(expressions, extended);
  const modules = loadModule(inlineModel(`EXTENDS ${extended}`).specification);
  expressions.forEach((expression, i) => {
    const [theirs, ours] = [printed.get(i)?.trim(), canonical(expression, modules)];
    if (ours === undefined && theirs === undefined) tally['have none in both']++;
    else if (ours !== undefined && theirs !== undefined && ours === canonical(theirs, modules))
      tally['have the same value']++;
    else {
      tally[theirs === undefined ? 'have one only here' : 'differ']++;
      console.log(`${expression} is ${ours ?? 'an error'}, and in TLC ${theirs ?? 'an error'}`);
    }
  });
}
for (const [what, count] of Object.entries(tally)) console.log(`${count} applications ${what}`);
process.exitCode = tally.differ === 0 ? 0 : 1;
