/**
 * Instruments a bundle to report each step: one iteration of a loop, or one call of a function. A
 * browser cannot interrupt a script, so this is how `realm/scope/step-limit.ts` ends an endless
 * loop and finds its line. Line numbers are preserved, and the source map's columns are adjusted.
 */
import { decode, encode } from '@jridgewell/sourcemap-codec';
import { type AnyNode, type Position, parse } from 'acorn';
import { full } from 'acorn-walk';
import type { BuildProblem } from '../results/report.ts';
import {
  BUNDLE_NAME,
  createSourceLineReader,
  createSourceLocator,
  type LoadedBundle,
  STEP_FUNCTION,
} from './loaded-bundle.ts';

type CompiledBundle = Pick<LoadedBundle, 'code' | 'map' | 'stepSites'>;

/** Lines count from 1 and columns from 0, as in acorn. */
interface OffsetPosition extends Position {
  readonly offset: number;
}

interface Insertion extends OffsetPosition {
  readonly text: string;
}

/** Returns a problem for a syntax error that esbuild has accepted, as in a regular expression. */
export function withStepCounting(
  bundle: CompiledBundle,
): { readonly compiled: CompiledBundle } | { readonly problems: readonly BuildProblem[] } {
  let program: AnyNode;
  try {
    program = parse(bundle.code, { ecmaVersion: 'latest', locations: true });
  } catch (error) {
    return { problems: [syntaxProblemOf(error, bundle)] };
  }
  const sites: { readonly start: OffsetPosition; readonly isLoop: boolean }[] = [];
  const insertions: Insertion[] = [];
  full(program, (node) => {
    const body = bodyOf(node);
    if (body === undefined) return;
    const isLoop = node.type.endsWith('Statement');
    insertions.push(...insertionsFor(body, { step: `${STEP_FUNCTION}(${sites.length})`, isLoop }));
    sites.push({ start: startOf(node), isLoop });
  });
  insertions.sort((a, b) => a.offset - b.offset);

  const shiftColumn = createColumnShifter(insertions);
  const map = JSON.parse(bundle.map);
  const lines = decode(map.mappings);
  for (const [i, segments] of lines.entries())
    for (const segment of segments) segment[0] = shiftColumn({ line: i + 1, column: segment[0] });
  const pieces = insertions.map(
    ({ offset, text }, i) => text + bundle.code.slice(offset, insertions[i + 1]?.offset),
  );
  return {
    compiled: {
      code: bundle.code.slice(0, insertions[0]?.offset) + pieces.join(''),
      map: JSON.stringify({ ...map, mappings: encode(lines) }),
      stepSites: sites.map(({ start, isLoop }) => {
        return { frame: frameOf({ ...start, column: shiftColumn(start) }), isLoop };
      }),
    },
  };
}

/** The body of a loop or a function. */
function bodyOf(node: AnyNode): AnyNode | undefined {
  switch (node.type) {
    case 'WhileStatement':
    case 'DoWhileStatement':
    case 'ForStatement':
    case 'ForInStatement':
    case 'ForOfStatement':
    case 'FunctionDeclaration':
    case 'FunctionExpression':
    case 'ArrowFunctionExpression':
      return node.body;
    default:
      return undefined;
  }
}

function insertionsFor(
  body: AnyNode,
  { step, isLoop }: { step: string; isLoop: boolean },
): Insertion[] {
  if (body.type !== 'BlockStatement') {
    return [
      { ...startOf(body), text: isLoop ? `{${step};` : `(${step},` },
      { ...endOf(body), text: isLoop ? '}' : ')' },
    ];
  }
  // `"use strict"` counts only as the first statement.
  const directive = body.body.findLast((statement) => 'directive' in statement);
  const { line, column, offset } = startOf(body);
  const position = directive ? endOf(directive) : { line, column: column + 1, offset: offset + 1 };
  return [{ ...position, text: `${step};` }];
}

const DEFAULT_POSITION: Position = { line: 1, column: 0 };
const startOf = ({ loc, start }: AnyNode): OffsetPosition => ({
  ...(loc?.start ?? DEFAULT_POSITION),
  offset: start,
});
const endOf = ({ loc, end }: AnyNode): OffsetPosition => ({
  ...(loc?.end ?? DEFAULT_POSITION),
  offset: end,
});

const frameOf = ({ line, column }: Position) => `${BUNDLE_NAME}:${line}:${column + 1}`;

/** Returns a function that maps a position to its column after the insertions. */
function createColumnShifter(insertions: readonly Insertion[]): (position: Position) => number {
  const byLine = new Map<number, Insertion[]>();
  for (const insertion of insertions)
    byLine.set(insertion.line, [...(byLine.get(insertion.line) ?? []), insertion]);
  return ({ line, column }) =>
    (byLine.get(line) ?? [])
      .filter((insertion) => insertion.column <= column)
      .reduce((shiftedColumn, { text }) => shiftedColumn + text.length, column);
}

function syntaxProblemOf(error: unknown, bundle: CompiledBundle): BuildProblem {
  const { message, loc = DEFAULT_POSITION } = error as Error & { loc?: Position };
  const where = createSourceLocator(bundle)(frameOf(loc));
  const text = message.replace(/ \(\d+:\d+\)$/, '');
  return where
    ? { where, text, line: createSourceLineReader(bundle)(where).trim() }
    : { where: '(submission)', text };
}
