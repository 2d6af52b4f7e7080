/**
 * The mutation operators: each makes one kind of small mistake. They leave out changes that no test
 * could notice and changes that another operator makes too, because each survivor costs all runs of
 * a lab and a line of explanation.
 */
import type { AnyNode, BinaryExpression } from 'acorn';
import {
  ancestryOf,
  containsNodeType,
  isFunction,
  type NodePath,
} from '../../submission/syntax.ts';

export interface Range {
  readonly start: number;
  readonly end: number;
}

/** Replaces a range of the source. */
export interface SourceChange extends Range {
  readonly replacement: string;
  /** An expression that every run evaluates before the change can make a difference. */
  readonly probeSite: Range | undefined;
  /** Displayed instead of the replacement text. */
  readonly label?: string;
}

type SourceTextGetter = (range: Range) => string;
type Operator = (path: NodePath, textOf: SourceTextGetter) => SourceChange[];

const replaceRange = (node: Range, replacement: string, probeSite: Range = node): SourceChange => ({
  start: node.start,
  end: node.end,
  replacement,
  probeSite,
});

/** Log calls and the arguments of errors are for people, so no scenario depends on them. */
export function isDiagnosticText(node: AnyNode, textOf: SourceTextGetter): boolean {
  if (node.type === 'ExpressionStatement') return isDiagnosticText(node.expression, textOf);
  if (node.type === 'IfStatement' && !node.alternate && !hasSideEffects(node.test))
    return isDiagnosticText(soleStatementOf(node.consequent), textOf);
  if (node.type === 'NewExpression') return /^(Type|Range)?Error$/.test(textOf(node.callee));
  const logCall = /^console\.\w+$|\b(node|context|ctx)\.log$/;
  return node.type === 'CallExpression' && logCall.test(textOf(node.callee));
}

function soleStatementOf(node: AnyNode): AnyNode {
  const [first, second] = node.type === 'BlockStatement' ? node.body : [];
  return first !== undefined && second === undefined ? first : node;
}

const hasSideEffects = (node: AnyNode) =>
  containsNodeType(
    node,
    'CallExpression',
    'AwaitExpression',
    'AssignmentExpression',
    'UpdateExpression',
  );

const dropStatement: Operator = ({ node }, textOf) => {
  if (node.type !== 'ExpressionStatement' || node.directive !== undefined) return [];
  if (/^(super\(|void \w+;?$)/.test(textOf(node))) return [];
  return [{ ...replaceRange(node, ';', node.expression), label: '(nothing)' }];
};

const dropAwait: Operator = (path, textOf) => {
  const { node, parent } = path;
  if (node.type !== 'AwaitExpression') return [];
  const ancestry = ancestryOf(path);
  const ancestorsInFunction = ancestry.slice(0, ancestry.findIndex(isFunction));
  const isReturned = /^(ReturnStatement|ArrowFunctionExpression)$/.test(parent?.node.type ?? '');
  if (isReturned && !ancestorsInFunction.some(({ type }) => type === 'TryStatement')) return [];
  // Without its `await` such a statement is a no-op, which duplicates `dropStatement`.
  const isOnlyWait =
    parent?.node.type === 'ExpressionStatement' &&
    (!hasSideEffects(node.argument) || textOf(node.argument).startsWith('sleep('));
  return isOnlyWait ? [] : [replaceRange(node, textOf(node.argument))];
};

const constantCondition: Operator = ({ node }, textOf) => {
  if (node.type !== 'IfStatement' && node.type !== 'ConditionalExpression') return [];
  const body = soleStatementOf(node.consequent);
  const equalsDroppedBody =
    body.type === 'ExpressionStatement' &&
    !node.alternate &&
    !hasSideEffects(node.test) &&
    !isDiagnosticText(body, textOf);
  return (equalsDroppedBody ? ['true'] : ['true', 'false']).map((text) =>
    replaceRange(node.test, text),
  );
};

const dropOperand: Operator = ({ node }, textOf) => {
  if (node.type !== 'LogicalExpression') return [];
  // In `a && b && c`, the inner node drops `a` and `b`, one at a time.
  const isChain = node.left.type === 'LogicalExpression' && node.left.operator === node.operator;
  const keptOperands = isChain ? [node.left] : [node.left, node.right];
  return keptOperands.map((operand) => replaceRange(node, textOf(operand)));
};

const OPERATOR_SWAPS: Partial<Record<BinaryExpression['operator'], string>> = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '+': '-',
  '-': '+',
};

const isStringLiteral = (node: AnyNode) =>
  node.type === 'TemplateLiteral' || (node.type === 'Literal' && typeof node.value === 'string');

const swapOperator: Operator = ({ node, parent }, textOf) => {
  if (node.type !== 'BinaryExpression') return [];
  const newOperator = OPERATOR_SWAPS[node.operator];
  const [left, right] = [textOf(node.left), textOf(node.right)];
  const isArithmetic = newOperator === '+' || newOperator === '-';
  if (newOperator === undefined || (isArithmetic && [node.left, node.right].some(isStringLiteral)))
    return [];
  // A random number never hits a bound exactly.
  if (!isArithmetic && [left, right].includes('Math.random()')) return [];
  const equalsTrueCondition =
    parent?.node.type === 'IfStatement' && /\.(length|size) > 0$/.test(textOf(node));
  return equalsTrueCondition ? [] : [replaceRange(node, `${left} ${newOperator} ${right}`)];
};

const isPropertyName = ({ node, parent }: NodePath) =>
  parent !== undefined && 'key' in parent.node && parent.node.key === node;

const offByOne: Operator = (path) => {
  const { node, parent } = path;
  if (node.type !== 'Literal' || (node.value !== 0 && node.value !== 1)) return [];
  // `count += 0` would duplicate `dropStatement`.
  const isIncrement =
    parent?.node.type === 'AssignmentExpression' && /^[+-]=/.test(parent.node.operator);
  return isIncrement || isPropertyName(path) ? [] : [replaceRange(node, `${1 - node.value}`)];
};

const flipBoolean: Operator = ({ node, parent }) => {
  if (node.type !== 'Literal' || typeof node.value !== 'boolean') return [];
  // Flipping an assigned flag usually equals dropping the assignment.
  // `limitLoopIterations` covers loops.
  const isAssignmentOrLoopTest = /^(AssignmentExpression|(Do)?WhileStatement)$/.test(
    parent?.node.type ?? '',
  );
  return isAssignmentOrLoopTest ? [] : [replaceRange(node, `${!node.value}`)];
};

/**
 * Limits a loop to one iteration, like an `if`. A loop that awaits is a retry loop, and also gets a
 * mutant that gives up after ten.
 */
const limitLoopIterations: Operator = ({ node }, textOf) => {
  if (node.type !== 'WhileStatement' && node.type !== 'ForStatement') return [];
  const { init, update } = node.type === 'ForStatement' ? node : { init: null, update: null };
  const declaresCounter = init?.type === 'VariableDeclaration' && init.kind === 'let';
  const isCountingLoop = node.test && update;
  if (isCountingLoop || (init && !declaresCounter)) return [];
  const initializer = `${init ? `${textOf(init)},` : 'let'} faultlab$rounds = 0`;
  const test = node.test ? textOf(node.test) : 'true';
  return (containsNodeType(node, 'AwaitExpression') ? [1, 10] : [1]).map((rounds) => ({
    start: node.start,
    end: node.body.start,
    replacement: `for (${initializer}; faultlab$rounds++ < ${rounds} && (${test}); ${update ? textOf(update) : ''}) `,
    probeSite: node.test ?? undefined,
    label: rounds === 1 ? '(at most once)' : `(at most ${rounds} times)`,
  }));
};

const FUNCTION_SWAPS = new Map([
  ['setInterval', 'setTimeout'],
  ['Math.min', 'Math.max'],
  ['Math.max', 'Math.min'],
]);

const swapFunction: Operator = ({ node }, textOf) => {
  if (node.type !== 'CallExpression') return [];
  const newCallee = FUNCTION_SWAPS.get(textOf(node.callee));
  return newCallee === undefined ? [] : [replaceRange(node.callee, newCallee, node)];
};

export const OPERATORS: readonly Operator[] = [
  dropStatement,
  dropAwait,
  constantCondition,
  dropOperand,
  swapOperator,
  offByOne,
  flipBoolean,
  limitLoopIterations,
  swapFunction,
];
