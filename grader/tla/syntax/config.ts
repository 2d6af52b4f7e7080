/** Parses a configuration: the `.cfg` file of a specification, in TLC's format. */
import { TlaError } from '../errors.ts';
import { locationAt, type Source, type TlaLocation } from '../source.ts';

export type ConfigValue =
  | number
  | boolean
  | { readonly string: string }
  | { readonly model: string }
  | { readonly set: readonly ConfigValue[] };

export interface ConstantAssignment {
  readonly name: string;
  readonly value: ConfigValue;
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
  /** Statements that only change what TLC prints. */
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
  | 'ignored';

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
  ALIAS: 'ignored',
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

const TOKEN = /\(\*[\s\S]*?\*\)|\\\*.*|"[^"\n]*"|<-|[\w!]+|[{}[\],=-]|\S/g;

/** @throws {TlaError} where it is malformed */
export function parseConfig(source: Source): Config {
  const tokens = [...source.text.matchAll(TOKEN)].flatMap(([text], i, all) =>
    text.startsWith('(*') || text.startsWith('\\*') ? [] : [{ text, offset: all[i]?.index ?? 0 }],
  );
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
  const value = (): ConfigValue => {
    if (accept('{')) {
      const set: ConfigValue[] = [];
      while (!accept('}')) {
        if (set.length > 0) expect(',');
        set.push(value());
      }
      return { set };
    }
    if (accept('-')) return -Number(word('a number').name);
    const text = tokens[next]?.text ?? '';
    if (text.startsWith('"')) {
      next++;
      return { string: text.slice(1, -1) };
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
    if (section === undefined) fail(`expected a statement: ${Object.keys(STATEMENTS).join(', ')}`);
    const { name, at } = word('a name');
    if (section === 'constants') {
      if (accept('<-')) {
        const where = module();
        overrides.push({ name, by: word('a definition').name, module: where, at });
      } else {
        if (!accept('=')) fail(`expected = or <- after ${name}`);
        const where = module();
        assignments.push({ name, value: value(), module: where, at });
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
    ignored: lists.ignored ?? [],
  };
}
