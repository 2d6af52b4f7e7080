/**
 * Reads the scenarios that steering has saved in `my.scenarios.ts`, without running the file. Other
 * scenarios are code that needs Node, so a site refuses them.
 */
import type { AnyNode, Position } from 'acorn';
import { OWN_SCENARIOS_FILE, type SteeredScenario } from '../../lab/own-scenario.ts';
import type { BuildProblem } from '../../results/report.ts';
import { steeredScenarioSchema } from '../../steering/schema.ts';
import { parseNodePaths } from '../../submission/syntax.ts';

const NOT_DATA = 'this is code, not plain data';
const ADVICE = 'A browser runs only scenarios as steering saves them. Others need lab test.';

/** Creates an error with a `loc`, like acorn's own. */
const errorAt = (node: AnyNode | undefined, message: string) =>
  Object.assign(new SyntaxError(message), { loc: node?.loc?.start });

/** A file that has no code has no scenarios. */
export function readSteeredScenarios(
  source: string,
):
  | { readonly steeredScenarios: readonly SteeredScenario[] }
  | { readonly problems: readonly BuildProblem[] } {
  try {
    return { steeredScenarios: parseScenarioList(source).map(scenarioOf) };
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const { line, column }: Position = Object(error).loc ?? { line: 1, column: 0 };
    const problem = {
      where: `${OWN_SCENARIOS_FILE}:${line}:${column + 1}`,
      text: error.message.replace(/ \(\d+:\d+\)$/, ''),
      line: source.split('\n')[line - 1]?.trim(),
      advice: ADVICE,
    };
    return { problems: [problem] };
  }
}

function parseScenarioList(source: string): AnyNode[] {
  const [program, ...nodes] = parseNodePaths(source, () => false).map(({ node }) => node);
  if (nodes.length === 0) return [];
  const defaultExport = nodes.find((node) => node.type === 'ExportDefaultDeclaration')?.declaration;
  const list =
    defaultExport?.type === 'CallExpression' ? defaultExport.arguments[0] : defaultExport;
  if (list?.type === 'ArrayExpression') return list.elements.filter((element) => element !== null);
  throw errorAt(list ?? program, 'its default export must be defineScenarios([…])');
}

function scenarioOf(element: AnyNode): SteeredScenario {
  const { data, error } = steeredScenarioSchema.safeParse(evaluateLiteral(element));
  if (error === undefined) return data;
  const [{ path = [], message = '' } = {}] = error.issues;
  const fieldPath = path.join(', ').replace(/^steps, (\d+)/, (_, i) => `step ${Number(i) + 1}`);
  throw errorAt(element, fieldPath ? `${fieldPath}: ${message}` : message);
}

/** The value of an expression that consists of literals. */
function evaluateLiteral(node: AnyNode): unknown {
  if (node.type === 'Literal') return node.value;
  if (node.type === 'ArrayExpression')
    return node.elements.map((item) => item && evaluateLiteral(item));
  if (node.type === 'UnaryExpression' && node.operator === '-')
    return -Number(evaluateLiteral(node.argument));
  if (node.type !== 'ObjectExpression') throw errorAt(node, NOT_DATA);
  return Object.fromEntries(
    node.properties.map((property) => {
      if (property.type !== 'Property') throw errorAt(property, NOT_DATA);
      const { key, value, computed } = property;
      return [
        key.type === 'Identifier' && !computed ? key.name : evaluateLiteral(key),
        evaluateLiteral(value),
      ];
    }),
  );
}
