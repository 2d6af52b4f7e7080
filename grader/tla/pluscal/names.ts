/**
 * Gives every variable, label and procedure a name of its own, as all of them are global in TLA+. Where a name
 * is taken, it gets `_` and letters of its process or procedure, by the rules of the TLA+ tools: old and new
 * translations have the same names.
 */
import { TlaError } from '../errors.ts';
import { namesIn, type Piece, phrase, substitute } from './piece.ts';
import {
  type Algorithm,
  type Block,
  type Declaration,
  isProcess,
  mapBlocks,
  mapPieces,
  type Process,
  type Routine,
  type Spot,
  type Statement,
} from './tree.ts';

/** In the order in which names are given. */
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

interface Symbol {
  readonly kind: Kind;
  readonly name: string;
  /** The process or procedure that it belongs to. */
  readonly routine: Routine | undefined;
  readonly at: Spot | undefined;
  given: string;
}

export interface Renamed {
  readonly algorithm: Algorithm;
  /** What was renamed, as comments for the translation. */
  readonly comments: readonly string[];
}

/** @throws {TlaError} for a name that is declared twice, or a label that does not exist */
export function uniqueNames(algorithm: Algorithm): Renamed {
  const symbols = symbolsOf(algorithm);
  giveNames(symbols);
  const renamed = symbols.filter(({ name, given }) => name !== given);
  const renamer = new Renamer(symbols);
  const routine = <Kind extends Routine>(old: Kind) => renamer.routine(old);
  return {
    algorithm: {
      ...algorithm,
      procedures: algorithm.procedures.map(routine),
      threads: (algorithm.threads as readonly Process[]).map(routine),
    },
    comments: KINDS.flatMap((kind) =>
      renamed.filter((symbol) => symbol.kind === kind).map(commentOf),
    ),
  };
}

function commentOf({ kind, name, routine, at, given }: Symbol): string {
  const owner =
    routine === undefined || routine.kind === 'main' ? '' : ` of ${routine.kind} ${routine.name}`;
  return `\\* ${kind} ${name}${owner} at line ${at?.line} col ${at?.indent} changed to ${given}`;
}

function symbolsOf({ variables, procedures, threads }: Algorithm): Symbol[] {
  const symbols: Symbol[] = [];
  const isVariable = (kind: Kind) => kind.endsWith('ariable') || kind === 'Parameter';
  const add = (kind: Kind, name: string, at?: Spot, routine?: Routine) => {
    const old = symbols.find(
      (symbol) =>
        symbol.name === name &&
        ((symbol.routine === routine &&
          (symbol.kind === kind || (isVariable(kind) && isVariable(symbol.kind)))) ||
          (symbol.kind === 'Global variable' && isVariable(kind))),
    );
    if (old !== undefined && at !== undefined) {
      const where = old.at === undefined ? 'a variable of the translation' : `line ${old.at.line}`;
      throw new TlaError(
        'meaning',
        `${name} is declared twice, here and ${old.at === undefined ? 'as' : 'on'} ${where}: rename one`,
        at,
      );
    }
    symbols.push({ kind, name, routine, at, given: name });
  };
  const declare = (kind: Kind, declarations: readonly Declaration[], routine?: Routine) => {
    for (const { name, at } of declarations) add(kind, name, at, routine);
  };
  const labels = ({ statements, steps }: Block, routine: Routine) => {
    const inner = (statement: Statement) => {
      for (const block of 'blocks' in statement ? statement.blocks : []) labels(block, routine);
    };
    statements.forEach(inner);
    for (const step of steps) {
      add('Label', step.label, step.at, routine);
      step.statements.forEach(inner);
    }
  };
  add('Global variable', 'pc');
  if (procedures.length > 0) add('Global variable', 'stack');
  declare('Global variable', variables);
  for (const procedure of procedures) {
    add('Procedure', procedure.name, procedure.at);
    declare('Procedure variable', procedure.variables, procedure);
    declare('Parameter', procedure.params, procedure);
    labels(procedure.body, procedure);
  }
  for (const thread of threads) {
    if (isProcess(thread)) add('Process', thread.name, thread.at);
    declare('Process variable', thread.variables, thread);
    labels(thread.body, thread);
  }
  return symbols;
}

function giveNames(symbols: readonly Symbol[]): void {
  const isTaken = (name: string) => symbols.filter(({ given }) => given === name).length > 1;
  for (const [rank, kind] of KINDS.entries()) {
    if (rank === 0) continue;
    for (const symbol of symbols) {
      if (symbol.kind !== kind) continue;
      const letters = [...(symbol.routine?.name ?? '')];
      for (let length = 0; isTaken(symbol.given); length++)
        symbol.given += length === 0 ? '_' : (letters[length - 1] ?? `${rank}`);
    }
  }
}

class Renamer {
  readonly #symbols: readonly Symbol[];
  readonly #procedures: ReadonlyMap<string, string>;
  #variables: ReadonlyMap<string, string> = new Map();
  #labels: ReadonlyMap<string, string> = new Map();

  constructor(symbols: readonly Symbol[]) {
    this.#symbols = symbols;
    this.#procedures = this.#names((symbol) => symbol.kind === 'Procedure');
  }

  #names(isMeant: (symbol: Symbol) => boolean): ReadonlyMap<string, string> {
    return new Map(this.#symbols.filter(isMeant).map(({ name, given }) => [name, given]));
  }

  routine<Kind extends Routine>(routine: Kind): Kind {
    const own = (symbol: Symbol) => symbol.routine === routine;
    this.#labels = this.#names((symbol) => own(symbol) && symbol.kind === 'Label');
    this.#variables = this.#names((symbol) => own(symbol) && symbol.kind !== 'Label');
    const name =
      this.#symbols.find(({ at }) => at === routine.at && routine.kind !== 'main')?.given ?? '';
    const declared = (declarations: readonly Declaration[]) =>
      declarations.map((declaration) => ({
        ...declaration,
        name: this.#variable(declaration.name),
        value: declaration.value && this.#piece(declaration.value),
      }));
    const labels = (names: readonly string[]) => names.map((label) => this.#label(label));
    return {
      ...routine,
      name,
      params: declared(routine.params),
      variables: declared(routine.variables),
      body: this.#block(routine.body),
      plus: labels(routine.plus),
      minus: labels(routine.minus),
      calls: routine.calls.map((procedure) => this.#procedures.get(procedure) ?? procedure),
    };
  }

  #variable(name: string): string {
    return this.#variables.get(name) ?? name;
  }

  #label(name: string): string {
    return this.#labels.get(name) ?? name;
  }

  #piece(piece: Piece): Piece {
    const changed = new Map<string, Piece>();
    for (const { text } of namesIn(piece)) {
      const given = this.#variable(text);
      if (given !== text) changed.set(text, phrase(given));
    }
    return changed.size === 0 ? piece : substitute(piece, changed, { parentheses: false });
  }

  #block({ statements, steps }: Block): Block {
    return {
      statements: statements.map((statement) => this.#statement(statement)),
      steps: steps.map((step) => ({
        ...step,
        label: this.#label(step.label),
        statements: step.statements.map((statement) => this.#statement(statement)),
      })),
    };
  }

  #statement(statement: Statement): Statement {
    const inner = mapBlocks(
      mapPieces(statement, (piece) => this.#piece(piece)),
      (block) => this.#block(block),
    );
    switch (inner.kind) {
      case 'assign': {
        const assignments = inner.assignments.map((assignment) => ({
          ...assignment,
          name: this.#variable(assignment.name),
        }));
        return { ...inner, assignments };
      }
      case 'goto':
        return { ...inner, to: this.#target(inner.to, inner.at) };
      case 'call': {
        const name = this.#procedures.get(inner.name);
        if (name === undefined)
          throw new TlaError('meaning', `there is no procedure ${inner.name}`, inner.at);
        const { after } = inner;
        if (typeof after === 'string') return { ...inner, name };
        return { ...inner, name, after: { to: this.#target(after.to, inner.at) } };
      }
      default:
        return inner;
    }
  }

  #target(label: string, at: Spot): string {
    if (label !== 'Done' && !this.#labels.has(label)) {
      const allowed = [...this.#labels.keys(), 'Done'].join(', ');
      throw new TlaError('meaning', `there is no label ${label} here, only ${allowed}`, at);
    }
    return this.#label(label);
  }
}
