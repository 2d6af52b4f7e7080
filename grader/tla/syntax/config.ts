/** Parses a configuration: the `.cfg` file of a specification, in TLC's format. */
import { TlaError } from '../errors.ts';
import { locationAt, type Source, type TlaLocation } from '../source.ts';
import { configTokensOf, embeddedConfig } from './config-tokens.ts';
import { lex } from './lex.ts';
import { NestingLimit } from './nesting.ts';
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

export interface NameReference {
  readonly name: string;
  readonly at: TlaLocation;
}

export interface Config {
  readonly assignments: readonly ConstantAssignment[];
  readonly overrides: readonly Override[];
  readonly specification: NameReference | undefined;
  readonly init: NameReference | undefined;
  readonly next: NameReference | undefined;
  readonly invariants: readonly NameReference[];
  readonly properties: readonly NameReference[];
  readonly constraints: readonly NameReference[];
  readonly actionConstraints: readonly NameReference[];
  readonly symmetry: NameReference | undefined;
  readonly view: NameReference | undefined;
  readonly postcondition: NameReference | undefined;
  readonly checkDeadlock: boolean;
  readonly alias: NameReference | undefined;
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
  const currentLocation = () => locationAt(source, tokens[next]?.offset ?? source.text.length);
  const fail = (message: string): never => {
    const found = tokens[next]?.text;
    throw new TlaError(
      'syntax',
      `${message}, found ${found === undefined ? 'the end of the file' : `“${found}”`}`,
      currentLocation(),
    );
  };
  const parseName = (expected: string): NameReference => {
    const token = tokens[next];
    if (token === undefined || !/^[\w!]+$/.test(token.text)) return fail(`expected ${expected}`);
    const at = currentLocation();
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
  const parseOperator = (expected: string): NameReference => {
    const text = tokens[next]?.text ?? '';
    const name = ALIASES.get(text) ?? text;
    if (name === '=' || !(INFIX.has(name) || POSTFIX.has(name))) return parseName(expected);
    const at = currentLocation();
    next++;
    return { name, at };
  };
  const parseValuesUntil = (end: string): ConfigValue[] => {
    const values: ConfigValue[] = [];
    while (!accept(end)) {
      if (values.length > 0) expect(',');
      values.push(parseValue());
    }
    return values;
  };
  const parseNumber = (): number => {
    const text = tokens[next]?.text ?? '';
    if (!/^\d+$/.test(text)) fail('expected a number');
    if (!Number.isSafeInteger(Number(text))) fail('expected an integer below 2^53');
    next++;
    return Number(text);
  };
  const parseString = (): string => {
    const at = currentLocation();
    try {
      return lex({ name: source.name, text: tokens[next++]?.text ?? '' })[0]?.text ?? '';
    } catch (error) {
      throw error instanceof TlaError ? new TlaError('syntax', error.message, at) : error;
    }
  };
  const nesting = new NestingLimit();
  const parseValue = (): ConfigValue => {
    const at = currentLocation();
    if (accept('{')) return { set: nesting.descend(at, () => parseValuesUntil('}')) };
    if (accept('-')) return 0 - parseNumber();
    const text = tokens[next]?.text ?? '';
    if (text.startsWith('"')) return { string: parseString() };
    if (/^\d+$/.test(text)) return parseNumber();
    const { name } = parseName('a value: a number, a string, a name or a set of them');
    return name === 'TRUE' || name === 'FALSE' ? name === 'TRUE' : { model: name };
  };
  const parseModuleQualifier = (): string | undefined => {
    if (!accept('[')) return undefined;
    const { name } = parseName('a module');
    expect(']');
    return name;
  };

  const assignments: ConstantAssignment[] = [];
  const overrides: Override[] = [];
  const namesBySection: Record<string, NameReference[]> = {};
  let checkDeadlock = true;
  let section: Section | undefined;
  while (next < tokens.length) {
    const text = tokens[next]?.text ?? '';
    const newSection = Object.hasOwn(STATEMENTS, text) ? STATEMENTS[text] : undefined;
    if (newSection !== undefined) {
      section = newSection;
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
    const { name, at } = section === 'constants' ? parseOperator('a name') : parseName('a name');
    if (section === 'constants') {
      if (accept('<-')) {
        const moduleName = parseModuleQualifier();
        overrides.push({ name, by: parseOperator('a definition').name, module: moduleName, at });
      } else {
        const args = accept('(') ? { args: parseValuesUntil(')') } : {};
        if (!accept('=')) fail(`expected = or <- after ${name}`);
        const moduleName = parseModuleQualifier();
        assignments.push({ name, value: parseValue(), ...args, module: moduleName, at });
      }
    } else if (section === 'checkDeadlock') checkDeadlock = name !== 'FALSE';
    else {
      const key = section as string;
      if (SINGLE_NAME_SECTIONS.has(key) && namesBySection[key] !== undefined) {
        next--;
        fail(`expected a statement, such as ${Object.keys(STATEMENTS).slice(0, 4).join(', ')}`);
      }
      namesBySection[key] ??= [];
      namesBySection[key].push({ name, at });
    }
  }
  const singleNameOf = (key: Section): NameReference | undefined => {
    const names = namesBySection[key] ?? [];
    if (names.length > 1)
      throw new TlaError('syntax', `there can be one ${key}, and this is the second`, names[1]?.at);
    return names[0];
  };
  const specification = singleNameOf('specification');
  const init = singleNameOf('init');
  const nextRelation = singleNameOf('next');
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
    invariants: namesBySection.invariants ?? [],
    properties: namesBySection.properties ?? [],
    constraints: namesBySection.constraints ?? [],
    actionConstraints: namesBySection.actionConstraints ?? [],
    symmetry: singleNameOf('symmetry'),
    view: singleNameOf('view'),
    postcondition: singleNameOf('postcondition'),
    checkDeadlock,
    alias: singleNameOf('alias'),
  };
}
