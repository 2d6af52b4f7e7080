/**
 * Instruments a bundle to report each step: one iteration of a loop, or one call of a function. A
 * browser cannot interrupt a script, so this is how `realm/scope/step-limit.ts` ends an endless
 * loop and finds its line.
 */
import { type AnyNode, type Position, parse } from 'acorn';
import { full } from 'acorn-walk';
import type { BuildProblem } from '../results/report.ts';
import {
  endOf,
  FIRST_POSITION,
  type Insertion,
  insertInto,
  type OffsetPosition,
  startOf,
} from './insertions.ts';
import {
  BUNDLE_NAME,
  createSourceLineReader,
  createSourceLocator,
  type LoadedBundle,
  STEP_FUNCTION,
} from './loaded-bundle.ts';

type CompiledBundle = Pick<LoadedBundle, 'code' | 'map' | 'stepSites'>;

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
  const { shiftColumn, ...counted } = insertInto(bundle, insertions);
  return {
    compiled: {
      ...counted,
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

const frameOf = ({ line, column }: Position) => `${BUNDLE_NAME}:${line}:${column + 1}`;

function syntaxProblemOf(error: unknown, bundle: CompiledBundle): BuildProblem {
  const { message, loc = FIRST_POSITION } = error as Error & { loc?: Position };
  const where = createSourceLocator(bundle)(frameOf(loc));
  const text = message.replace(/ \(\d+:\d+\)$/, '');
  return where
    ? { where, text, line: createSourceLineReader(bundle)(where).trim() }
    : { where: '(submission)', text };
}
