/** Writes a steered run into the source text of `my.scenarios.ts`, and leaves the rest as it is. */
import type { SteeredScenario } from '../lab/own-scenario.ts';

const NEW_FILE = `/** Your own scenarios. \`lab test\` runs them as M1, M2 … for no points. */
import { defineScenarios } from 'faultlab';

export default defineScenarios([]);
`;

/** Matches strings first, so that comment syntax inside a string is skipped. */
const STRING_OR_COMMENT =
  /'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`|\/\/.*|\/\*[\s\S]*?\*\//g;
const START_OF_LIST = /\bexport\s+default\s+defineScenarios\s*(?:<[^(]*>)?\s*\(\s*\[/;

/**
 * Appends a scenario to the list in `source`, or to a new file. Returns undefined if the file does
 * not have `export default defineScenarios([…])`.
 */
export function appendScenario(
  source: string | undefined,
  scenario: SteeredScenario,
): string | undefined {
  const text = source?.trim() ? source : NEW_FILE;
  const code = text.replace(STRING_OR_COMMENT, (token) =>
    (token.startsWith('/') ? ' ' : 'x').repeat(token.length),
  );
  const closingBracketOffset = findListEnd(code);
  if (closingBracketOffset === undefined) return undefined;
  const lastItemEnd = code.slice(0, closingBracketOffset).trimEnd().length;
  const comma = '[,'.includes(code.charAt(lastItemEnd - 1)) ? '' : ',';
  const comments = text.slice(lastItemEnd, closingBracketOffset).trimEnd();
  const entry = `\n${formatScenario(scenario)}\n`.replaceAll(
    '\n',
    text.includes('\r\n') ? '\r\n' : '\n',
  );
  return text.slice(0, lastItemEnd) + comma + comments + entry + text.slice(closingBracketOffset);
}

/** The offset of the bracket that closes the list. `code` has neither strings nor comments. */
function findListEnd(code: string): number | undefined {
  const start = START_OF_LIST.exec(code);
  if (start === null) return undefined;
  let depth = 1;
  for (let offset = start.index + start[0].length; offset < code.length; offset++) {
    if (code[offset] === '[') depth++;
    else if (code[offset] === ']' && --depth === 0)
      return /^\s*,?\s*\)/.test(code.slice(offset + 1)) ? offset : undefined;
  }
  return undefined;
}

/** The message for a file that {@link appendScenario} has refused. */
export const describeAppendFailure = (file: string, scenario: SteeredScenario): string =>
  `${file} does not have export default defineScenarios([…])\n  do: add this to its list yourself\n${formatScenario(scenario)}`;

/** Formats a scenario as an element of the list, with one step on each line. */
function formatScenario({ title, steps, from, ...otherFields }: SteeredScenario): string {
  const formatListMember = (name: string, items: readonly unknown[]) => [
    `${name}: [`,
    ...indent(items.map((item) => `${formatLiteral(item)},`)),
    '],',
  ];
  const startPointLines = from && [
    `atMs: ${from.atMs},`,
    ...formatMembers({ ids: from.ids }).map((member) => `${member},`),
    ...(from.plan ? formatListMember('plan', from.plan) : []),
  ];
  const members = [
    ...formatMembers({ title, ...otherFields }).map((member) => `${member},`),
    ...(startPointLines ? ['from: {', ...indent(startPointLines), '},'] : []),
    ...formatListMember(
      'steps',
      steps.filter((step) => step.do !== 'finish'),
    ),
  ];
  return indent(['{', ...indent(members), '},']).join('\n');
}

const indent = (lines: readonly string[]) => lines.map((line) => `  ${line}`);

const formatMembers = (object: object) =>
  Object.entries(object)
    .filter(([, value]) => value !== undefined)
    .map(
      ([key, value]) =>
        `${/^[a-z]\w*$/i.test(key) ? key : formatLiteral(key)}: ${formatLiteral(value)}`,
    );

/** Formats plain data as TypeScript. */
function formatLiteral(value: unknown): string {
  if (typeof value === 'string')
    return `'${JSON.stringify(value).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
  if (Array.isArray(value)) return `[${value.map(formatLiteral).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const members = formatMembers(value);
  return members.length === 0 ? '{}' : `{ ${members.join(', ')} }`;
}
