/** Level checking, as in SANY. It rejects expressions such as `x''` and `[]<>(x' # x)`. */
import { TlaError } from '../errors.ts';
import { type CoreExpr, childrenOf } from './core.ts';
import { dependenciesOf, type ExprLevel, levelOf, primesParameter } from './levels.ts';

const LEVELS: readonly ExprLevel[] = ['constant', 'state', 'action', 'temporal'];

const LEVEL_DESCRIPTIONS: Readonly<Record<ExprLevel, string>> = {
  constant: 'a constant',
  state: 'an expression with variables',
  action: 'an expression with primes',
  temporal: 'a temporal formula',
};

/**
 * @param operator the enclosing operator, worded as the subject of the error message
 * @throws {TlaError} if the level of the expression is above `maxLevel`
 */
export function requireLevel(node: CoreExpr, maxLevel: ExprLevel, operator: string): void {
  if (LEVELS.indexOf(levelOf(node)) <= LEVELS.indexOf(maxLevel)) return;
  const { level, current, next } = dependenciesOf(node);
  // TLCGet and the variables of an instance can be state-level without reading a variable.
  if (level === 'state' && current.size + next.size === 0) return;
  throw new TlaError('meaning', `${operator} cannot take ${LEVEL_DESCRIPTIONS[level]}`, node.at);
}

/** @throws {TlaError} on the first level error. It does not follow calls into definitions. */
export function checkLevels(node: CoreExpr): void {
  if (node.kind === 'let') for (const { body } of node.definitions) checkLevels(body);
  for (const { part } of childrenOf(node)) checkLevels(part);
  checkOperands(node);
}

function checkOperands(node: CoreExpr): void {
  const operands = childrenOf(node).map(({ part }) => part);
  const requireAll = (maxLevel: ExprLevel, operator: string) => {
    for (const operand of operands) requireLevel(operand, maxLevel, operator);
  };
  switch (node.kind) {
    case 'prime':
    case 'unchanged':
      requireAll('state', node.kind === 'prime' ? 'a prime' : 'UNCHANGED');
      break;
    case 'enabled':
    case 'compose':
      requireAll('action', node.kind === 'enabled' ? 'ENABLED' : '\\cdot');
      break;
    case 'box':
    case 'angle':
    case 'fair':
      requireLevel(node.action, 'action', 'the place of an action');
      requireLevel(node.subscript, 'state', 'a subscript');
      break;
    case 'always':
    case 'eventually':
      checkModality(node.kind, node.body, node);
      break;
    case 'leadsTo':
    case 'and':
    case 'or':
    case 'implies':
    case 'equivalent':
    case 'quantifier':
    case 'if':
    case 'case': {
      const action = operands.find((operand) => levelOf(operand) === 'action');
      if (action === undefined || levelOf(node) !== 'temporal') break;
      throw new TlaError(
        'meaning',
        'an action can stand in a temporal formula only as [][A]_v, <><<A>>_v, WF_v(A) or SF_v(A)',
        action.at,
      );
    }
    case 'call': {
      const { definition } = node;
      definition.params.forEach((param, i) => {
        if (param.arity === 0 && primesParameter(definition, param))
          requireLevel(
            operands[i] as CoreExpr,
            'state',
            `${definition.name} primes ${param.name}, so it`,
          );
      });
      break;
    }
    case 'not':
    case 'let':
    case 'invoke':
    case 'operator':
      break;
    default:
      requireAll('action', 'an operator on values');
  }
}

function checkModality(kind: 'always' | 'eventually', body: CoreExpr, { at }: CoreExpr): void {
  if (levelOf(body) !== 'action' || body.kind === (kind === 'always' ? 'box' : 'angle')) return;
  const form = kind === 'always' ? '[] as [][A]_vars' : '<> as <><<A>>_vars';
  throw new TlaError('meaning', `an action A can only follow ${form}`, at);
}
