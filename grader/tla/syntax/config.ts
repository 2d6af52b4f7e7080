/** Parses a configuration: the `.cfg` file of a specification, in TLC's format. */
import { TlaError } from '../errors.ts';
import { locationAt, type Source, type TlaLocation } from '../source.ts';
import { configTokensOf, embeddedConfig } from './config-tokens.ts';
import { lex } from './lex.ts';
import { ALIASES, INFIX, POSTFIX } from './operators.ts';

export type ConfigValue =
  | number
  | boolean
  | { readonly string: string }
  | { readonly model: string }
  | { readonly set: readonly ConfigValue[] };

export interface ConstantAssignment {
  readonly name: string;
  readonly value: ConfigValue;
  /** `Cost(1) = 5` gives an operator its value for these arguments. */
  readonly args?: readonly ConfigValue[];
  /** `N = [Module]3`: only the N of that module. */
  readonly module: string | undefined;
  readonly at: TlaLocation;
}

export interface Override {
  readonly name: string;
  readonly by: string;
  readonly module: string | undefined;
  readonly at: TlaLocation;
}

export interface Named {
  readonly name: string;
  readonly at: TlaLocation;
}

export interface Config {
  readonly assignments: readonly ConstantAssignment[];
  readonly overrides: readonly Override[];
  readonly specification: Named | undefined;
  readonly init: Named | undefined;
  readonly next: Named | undefined;
  readonly invariants: readonly Named[];
  readonly properties: readonly Named[];
  readonly constraints: readonly Named[];
  readonly actionConstraints: readonly Named[];
  readonly symmetry: Named | undefined;
  readonly view: Named | undefined;
  readonly postcondition: Named | undefined;
  readonly checkDeadlock: boolean;
  readonly alias: Named | undefined;
  /** @deprecated Use `alias`. */
  readonly ignored: readonly Named[];
}

type Section =
  | 'constants'
  | 'invariants'
  | 'properties'
  | 'constraints'
  | 'actionConstraints'
  | 'specification'
  | 'init'
  | 'next'
  | 'symmetry'
  | 'view'
  | 'postcondition'
  | 'checkDeadlock'
  | 'alias';

const STATEMENTS: Readonly<Record<string, Section>> = {
  CONSTANT: 'constants',
  CONSTANTS: 'constants',
  INVARIANT: 'invariants',
  INVARIANTS: 'invariants',
  PROPERTY: 'properties',
  PROPERTIES: 'properties',
  CONSTRAINT: 'constraints',
  CONSTRAINTS: 'constraints',
  ACTION_CONSTRAINT: 'actionConstraints',
  ACTION_CONSTRAINTS: 'actionConstraints',
  SPECIFICATION: 'specification',
  INIT: 'init',
  NEXT: 'next',
  SYMMETRY: 'symmetry',
  VIEW: 'view',
  POSTCONDITION: 'postcondition',
  CHECK_DEADLOCK: 'checkDeadlock',
  ALIAS: 'alias',
  'ACTION-CONSTRAINT': 'actionConstraints',
  'ACTION-CONSTRAINTS': 'actionConstraints',
};

/** Statements that take a single name. */
const SINGLE_NAME_SECTIONS = new Set([
  'specification',
  'init',
  'next',
  'symmetry',
  'view',
  'postcondition',
]);

/** @throws {TlaError} where it is malformed */
export function parseConfig(file: Source): Config {
  const source = embeddedConfig(file) ?? file;
  const tokens = configTokensOf(source);
  let next = 0;
  const locate = () => locationAt(source, tokens[next]?.offset ?? source.text.length);
  const fail = (what: string): never => {
    const found = tokens[next]?.text;
    throw new TlaError(
      'syntax',
      `${what}, found ${found === undefined ? 'the end of the file' : `“${found}”`}`,
      locate(),
    );
  };
  const word = (what: string): Named => {
    const token = tokens[next];
    if (token === undefined || !/^[\w!]+$/.test(token.text)) return fail(`expected ${what}`);
    const at = locate();
    next++;
    return { name: token.text, at };
  };
  const accept = (text: string) => {
    if (tokens[next]?.text !== text) return false;
    next++;
    return true;
  };
  const expect = (text: string) => {
    if (!accept(text)) fail(`expected “${text}”`);
  };
  const operator = (what: string): Named => {
    const text = tokens[next]?.text ?? '';
    const name = ALIASES.get(text) ?? text;
    if (name === '=' || !(INFIX.has(name) || POSTFIX.has(name))) return word(what);
    const at = locate();
    next++;
    return { name, at };
  };
  const valuesUpTo = (end: string): ConfigValue[] => {
    const values: ConfigValue[] = [];
    while (!accept(end)) {
      if (values.length > 0) expect(',');
      values.push(value());
    }
    return values;
  };
  const value = (): ConfigValue => {
    if (accept('{')) return { set: valuesUpTo('}') };
    if (accept('-'))
      return /^\d+$/.test(tokens[next]?.text ?? '')
        ? 0 - Number(word('a number').name)
        : fail('expected a number');
    const text = tokens[next]?.text ?? '';
    if (text.startsWith('"')) {
      next++;
      return { string: lex({ name: source.name, text })[0]?.text ?? '' };
    }
    const { name } = word('a value: a number, a string, a name or a set of them');
    if (/^\d+$/.test(name)) return Number(name);
    return name === 'TRUE' || name === 'FALSE' ? name === 'TRUE' : { model: name };
  };
  const module = (): string | undefined => {
    if (!accept('[')) return undefined;
    const { name } = word('a module');
    expect(']');
    return name;
  };

  const assignments: ConstantAssignment[] = [];
  const overrides: Override[] = [];
  const lists: Record<string, Named[]> = {};
  let checkDeadlock = true;
  let section: Section | undefined;
  while (next < tokens.length) {
    const text = tokens[next]?.text ?? '';
    const found = Object.hasOwn(STATEMENTS, text) ? STATEMENTS[text] : undefined;
    if (found !== undefined) {
      section = found;
      next++;
      continue;
    }
    if (section === undefined)
      fail(
        `expected a statement: ${Object.keys(STATEMENTS)
          .filter((name) => !name.includes('-'))
          .join(', ')}`,
      );
    if (section === 'checkDeadlock' && text !== 'TRUE' && text !== 'FALSE')
      fail('expected TRUE or FALSE');
    const { name, at } = section === 'constants' ? operator('a name') : word('a name');
    if (section === 'constants') {
      if (accept('<-')) {
        const where = module();
        overrides.push({ name, by: operator('a definition').name, module: where, at });
      } else {
        const args = accept('(') ? { args: valuesUpTo(')') } : {};
        if (!accept('=')) fail(`expected = or <- after ${name}`);
        const where = module();
        assignments.push({ name, value: value(), ...args, module: where, at });
      }
    } else if (section === 'checkDeadlock') checkDeadlock = name !== 'FALSE';
    else {
      const key = section as string;
      if (SINGLE_NAME_SECTIONS.has(key) && lists[key] !== undefined) {
        next--;
        fail(`expected a statement, such as ${Object.keys(STATEMENTS).slice(0, 4).join(', ')}`);
      }
      lists[key] = [...(lists[key] ?? []), { name, at }];
    }
  }
  const single = (key: Section): Named | undefined => {
    const all = lists[key] ?? [];
    if (all.length > 1)
      throw new TlaError('syntax', `there can be one ${key}, and this is the second`, all[1]?.at);
    return all[0];
  };
  const specification = single('specification');
  const init = single('init');
  const nextRelation = single('next');
  if (specification !== undefined && (init ?? nextRelation) !== undefined)
    throw new TlaError(
      'syntax',
      'SPECIFICATION already says what INIT and NEXT are: keep one or the other',
      (init ?? nextRelation)?.at,
    );
  return {
    assignments,
    overrides,
    specification,
    init,
    next: nextRelation,
    invariants: lists.invariants ?? [],
    properties: lists.properties ?? [],
    constraints: lists.constraints ?? [],
    actionConstraints: lists.actionConstraints ?? [],
    symmetry: single('symmetry'),
    view: single('view'),
    postcondition: single('postcondition'),
    checkDeadlock,
    alias: single('alias'),
    ignored: lists.alias ?? [],
  };
}
