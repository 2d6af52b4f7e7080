/**
 * Makes the names of variables, labels and procedures unique, since all are global in TLA+. A name
 * that clashes gets `_` and letters of its process or procedure appended. The rules are the
 * official translator's, so both produce the same names.
 */
import { TlaError } from '../errors.ts';
import { NAMES_MAX } from './limits.ts';
import { generateSnippet, namesIn, type Snippet, substitute } from './snippet.ts';
import {
  type Algorithm,
  type Block,
  isProcess,
  mapBlocks,
  mapSnippets,
  type PcalLocation,
  type Process,
  type Routine,
  type Statement,
  type VariableDeclaration,
} from './tree.ts';

/** The kinds of symbols, in the order in which they are renamed. */
const KINDS = [
  'Global variable',
  'Label',
  'Procedure',
  'Process',
  'Process variable',
  'Procedure variable',
  'Parameter',
] as const;
type Kind = (typeof KINDS)[number];

interface PcalSymbol {
  readonly kind: Kind;
  readonly name: string;
  /** The process or procedure that it belongs to. */
  readonly routine: Routine | undefined;
  readonly at: PcalLocation | undefined;
  uniqueName: string;
}

export interface RenamedAlgorithm {
  readonly algorithm: Algorithm;
  /** What was renamed, as comments for the translation. */
  readonly comments: readonly string[];
}

/** @throws {TlaError} for a name that is declared twice, or a label that does not exist */
export function makeNamesUnique(algorithm: Algorithm): RenamedAlgorithm {
  const symbols = symbolsOf(algorithm);
  assignUniqueNames(symbols);
  const renamed = symbols.filter(({ name, uniqueName }) => name !== uniqueName);
  const renamer = new Renamer(symbols);
  const renameRoutine = <Kind extends Routine>(original: Kind) => renamer.renameRoutine(original);
  return {
    algorithm: {
      ...algorithm,
      procedures: algorithm.procedures.map(renameRoutine),
      threads: (algorithm.threads as readonly Process[]).map(renameRoutine),
    },
    comments: KINDS.flatMap((kind) =>
      renamed.filter((symbol) => symbol.kind === kind).map(commentOf),
    ),
  };
}

function commentOf({ kind, name, routine, at, uniqueName }: PcalSymbol): string {
  const owner =
    routine === undefined || routine.kind === 'main' ? '' : ` of ${routine.kind} ${routine.name}`;
  return `\\* ${kind} ${name}${owner} at line ${at?.line} col ${at?.indent} changed to ${uniqueName}`;
}

function symbolsOf({ variables, procedures, threads }: Algorithm): PcalSymbol[] {
  const symbols: PcalSymbol[] = [];
  const isVariable = (kind: Kind) => kind.endsWith('ariable') || kind === 'Parameter';
  const add = (kind: Kind, name: string, at?: PcalLocation, routine?: Routine) => {
    if (symbols.length === NAMES_MAX)
      throw new TlaError(
        'meaning',
        `an algorithm can have ${NAMES_MAX} variables, labels, procedures and processes, and ${name} is one more`,
        at,
      );
    const duplicate = symbols.find(
      (symbol) =>
        symbol.name === name &&
        ((symbol.routine === routine &&
          (symbol.kind === kind || (isVariable(kind) && isVariable(symbol.kind)))) ||
          (symbol.kind === 'Global variable' && isVariable(kind))),
    );
    if (duplicate !== undefined && at !== undefined) {
      const firstDeclaration =
        duplicate.at === undefined ? 'a variable of the translation' : `line ${duplicate.at.line}`;
      throw new TlaError(
        'meaning',
        `${name} is declared twice, here and ${duplicate.at === undefined ? 'as' : 'on'} ${firstDeclaration}: rename one`,
        at,
      );
    }
    symbols.push({ kind, name, routine, at, uniqueName: name });
  };
  const declare = (kind: Kind, declarations: readonly VariableDeclaration[], routine?: Routine) => {
    for (const { name, at } of declarations) add(kind, name, at, routine);
  };
  const addLabels = ({ statements, steps }: Block, routine: Routine) => {
    const addNestedLabels = (statement: Statement) => {
      for (const block of 'blocks' in statement ? statement.blocks : []) addLabels(block, routine);
    };
    statements.forEach(addNestedLabels);
    for (const step of steps) {
      add('Label', step.label, step.at, routine);
      step.statements.forEach(addNestedLabels);
    }
  };
  add('Global variable', 'pc');
  if (procedures.length > 0) add('Global variable', 'stack');
  declare('Global variable', variables);
  for (const procedure of procedures) {
    add('Procedure', procedure.name, procedure.at);
    declare('Procedure variable', procedure.variables, procedure);
    declare('Parameter', procedure.params, procedure);
    addLabels(procedure.body, procedure);
  }
  for (const thread of threads) {
    if (isProcess(thread)) add('Process', thread.name, thread.at);
    declare('Process variable', thread.variables, thread);
    addLabels(thread.body, thread);
  }
  return symbols;
}

function assignUniqueNames(symbols: readonly PcalSymbol[]): void {
  const counts = new Map<string, number>();
  const count = (name: string, change: number) =>
    counts.set(name, (counts.get(name) ?? 0) + change);
  for (const { name } of symbols) count(name, 1);
  for (const [rank, kind] of KINDS.entries()) {
    if (rank === 0) continue;
    for (const symbol of symbols) {
      if (symbol.kind !== kind) continue;
      const letters = [...(symbol.routine?.name ?? '')];
      for (let length = 0; counts.get(symbol.uniqueName) !== 1; length++) {
        count(symbol.uniqueName, -1);
        symbol.uniqueName += length === 0 ? '_' : (letters[length - 1] ?? `${rank}`);
        count(symbol.uniqueName, 1);
      }
    }
  }
}

class Renamer {
  readonly #symbols: readonly PcalSymbol[];
  readonly #procedures: ReadonlyMap<string, string>;
  #variables: ReadonlyMap<string, string> = new Map();
  #labels: ReadonlyMap<string, string> = new Map();

  constructor(symbols: readonly PcalSymbol[]) {
    this.#symbols = symbols;
    this.#procedures = this.#uniqueNamesOf((symbol) => symbol.kind === 'Procedure');
  }

  #uniqueNamesOf(matches: (symbol: PcalSymbol) => boolean): ReadonlyMap<string, string> {
    return new Map(this.#symbols.filter(matches).map(({ name, uniqueName }) => [name, uniqueName]));
  }

  renameRoutine<Kind extends Routine>(routine: Kind): Kind {
    const isInRoutine = (symbol: PcalSymbol) => symbol.routine === routine;
    this.#labels = this.#uniqueNamesOf((symbol) => isInRoutine(symbol) && symbol.kind === 'Label');
    this.#variables = this.#uniqueNamesOf(
      (symbol) => isInRoutine(symbol) && symbol.kind !== 'Label',
    );
    const name =
      this.#symbols.find(({ at }) => at === routine.at && routine.kind !== 'main')?.uniqueName ??
      '';
    const renameDeclarations = (declarations: readonly VariableDeclaration[]) =>
      declarations.map((declaration) => ({
        ...declaration,
        name: this.#renameVariable(declaration.name),
        value: declaration.value && this.#renameInSnippet(declaration.value),
      }));
    const renameLabels = (names: readonly string[]) =>
      names.map((label) => this.#renameLabel(label));
    return {
      ...routine,
      name,
      params: renameDeclarations(routine.params),
      variables: renameDeclarations(routine.variables),
      body: this.#renameInBlock(routine.body),
      strongLabels: renameLabels(routine.strongLabels),
      unfairLabels: renameLabels(routine.unfairLabels),
      calls: routine.calls.map((procedure) => this.#procedures.get(procedure) ?? procedure),
    };
  }

  #renameVariable(name: string): string {
    return this.#variables.get(name) ?? name;
  }

  #renameLabel(name: string): string {
    return this.#labels.get(name) ?? name;
  }

  #renameInSnippet(snippet: Snippet): Snippet {
    const replacements = new Map<string, Snippet>();
    for (const { text } of namesIn(snippet)) {
      const uniqueName = this.#renameVariable(text);
      if (uniqueName !== text) replacements.set(text, generateSnippet(uniqueName));
    }
    return replacements.size === 0
      ? snippet
      : substitute(snippet, replacements, { parentheses: false });
  }

  #renameInBlock({ statements, steps }: Block): Block {
    return {
      statements: statements.map((statement) => this.#renameInStatement(statement)),
      steps: steps.map((step) => ({
        ...step,
        label: this.#renameLabel(step.label),
        statements: step.statements.map((statement) => this.#renameInStatement(statement)),
      })),
    };
  }

  #renameInStatement(statement: Statement): Statement {
    const inner = mapBlocks(
      mapSnippets(statement, (snippet) => this.#renameInSnippet(snippet)),
      (block) => this.#renameInBlock(block),
    );
    switch (inner.kind) {
      case 'assign': {
        const assignments = inner.assignments.map((assignment) => ({
          ...assignment,
          name: this.#renameVariable(assignment.name),
        }));
        return { ...inner, assignments };
      }
      case 'goto':
        return { ...inner, to: this.#renameJumpTarget(inner.to, inner.at) };
      case 'call': {
        const name = this.#procedures.get(inner.name);
        if (name === undefined)
          throw new TlaError('meaning', `there is no procedure ${inner.name}`, inner.at);
        const { followedBy } = inner;
        if (typeof followedBy === 'string') return { ...inner, name };
        return {
          ...inner,
          name,
          followedBy: { to: this.#renameJumpTarget(followedBy.to, inner.at) },
        };
      }
      default:
        return inner;
    }
  }

  #renameJumpTarget(label: string, at: PcalLocation): string {
    if (label !== 'Done' && !this.#labels.has(label)) {
      const allowed = [...this.#labels.keys(), 'Done'].join(', ');
      throw new TlaError('meaning', `there is no label ${label} here, only ${allowed}`, at);
    }
    return this.#renameLabel(label);
  }
}
