/** Writes the translation of an algorithm: variables, Init, the actions, Next, Spec and Termination. */
import { TlaError } from '../errors.ts';
import { fairnessConjunct } from './fairness.ts';
import { Flow, initialValue, isTrue, startOf } from './flow.ts';
import { fairnessOf, type TranslationOptions } from './options.ts';
import { followed, join, type Piece, phrase, textOf } from './piece.ts';
import {
  type Algorithm,
  type Block,
  type Declaration,
  hasSteps,
  type Process,
  processesOf,
  type Routine,
} from './tree.ts';
import { ActionWriter, indent, inState, needsParentheses } from './write.ts';

export const LINE_WIDTH = 78;

/** What the translation can do without, as an algorithm may be one loop without end. */
export interface Parts {
  readonly pc: boolean;
  readonly end: boolean;
}

export function partsOf(algorithm: Algorithm): Parts {
  const { threads, procedures, jumps } = algorithm;
  const shapes = threads.map(({ body }) => shapeOf(body));
  const hasFairLabels = [...threads, ...procedures].some(
    ({ plus, minus }) => plus.length + minus.length > 0,
  );
  return {
    pc:
      jumps !== 'none' ||
      procedures.length > 0 ||
      hasFairLabels ||
      shapes.some((shape) => shape !== 'one loop'),
    end: jumps === 'done' || shapes.every((shape) => shape === 'ends'),
  };
}

function shapeOf({ steps }: Block): 'ends' | 'loops' | 'one loop' {
  const [step, second] = steps;
  const [loop, after] = step?.statements ?? [];
  if (
    second ||
    after ||
    loop?.kind !== 'while' ||
    !isTrue(loop.test) ||
    loop.test.flat().length > 1
  )
    return 'ends';
  const [body] = loop.blocks;
  return body.steps.length > 0 || body.statements.some(hasSteps) ? 'loops' : 'one loop';
}

/** @param pcLast whether `pc` stands after the variables of the algorithm, as it did until 2024 */
export function writeSpecification(
  algorithm: Algorithm,
  options: TranslationOptions,
  pcLast: boolean,
): string[] {
  return new Writer(algorithm, options, pcLast).lines();
}

const INIT = 'Init == ';
const NEXT = 'Next == ';
const SPEC = 'Spec == /\\ ';
const SELF = phrase('self');

const isGroup = ({ relation }: Process) => relation === '\\in';

class Writer {
  readonly #algorithm: Algorithm;
  readonly #options: TranslationOptions;
  readonly #width: number;
  readonly #parts: Parts;
  readonly #processes: readonly Process[];
  readonly #isMulti: boolean;
  /** Variables of the algorithm, and those of its procedures and processes. */
  readonly #global: readonly string[];
  readonly #own: readonly string[];
  readonly #local: ReadonlySet<string>;

  constructor(algorithm: Algorithm, options: TranslationOptions, pcLast: boolean) {
    const { variables, procedures, threads } = algorithm;
    this.#algorithm = algorithm;
    this.#options = options;
    this.#width = options.lineWidth ?? LINE_WIDTH;
    this.#parts = partsOf(algorithm);
    this.#processes = processesOf(algorithm);
    this.#isMulti = this.#processes.length > 0;
    const names = (declarations: readonly Declaration[]) => declarations.map(({ name }) => name);
    const pc = this.#parts.pc ? ['pc'] : [];
    this.#global = [
      ...(pcLast ? [] : pc),
      ...names(variables),
      ...(pcLast ? pc : []),
      ...(procedures.length > 0 ? ['stack'] : []),
    ];
    const ofProcedures = procedures.flatMap((procedure) => [
      ...names(procedure.params),
      ...names(procedure.variables),
    ]);
    this.#own = [...ofProcedures, ...threads.flatMap((thread) => names(thread.variables))];
    const ofGroups = this.#processes.filter(isGroup).flatMap((process) => names(process.variables));
    this.#local = new Set(this.#isMulti ? [...ofProcedures, ...ofGroups] : []);
  }

  lines(): string[] {
    return [
      ...this.#variables(),
      ...this.#processSet(),
      ...this.#init(),
      ...this.#actions(),
      ...this.#next(),
      ...this.#spec(),
      ...this.#termination(),
    ];
  }

  // --- variables

  #variables(): string[] {
    const { definitions, variables, procedures, threads, name } = this.#algorithm;
    const all = [...this.#global, ...this.#own];
    if (all.length === 0)
      throw new TlaError(
        'meaning',
        `${name} has no variables, so there is nothing that it could do`,
        threads[0]?.at,
      );
    const routines = [...procedures, ...threads];
    const declared = [
      ...variables,
      ...routines.flatMap((own) => [...own.params, ...own.variables]),
    ];
    const isOpen = declared.some(({ value }) => value === undefined);
    const declarations =
      definitions.length === 0
        ? this.#declare(all)
        : [
            ...this.#declare(this.#global),
            '',
            '(* define statement *)',
            ...textOf(definitions),
            '',
            ...this.#declare(this.#own),
          ];
    const tuple = this.#filled('vars == << ', all);
    const last = tuple.pop() ?? '';
    const isFull = last.length + 4 > this.#width;
    const end = isFull ? [last, `${indent('vars =='.length)} >>`] : [`${last} >>`];
    return [
      ...(isOpen ? ['CONSTANT defaultInitValue'] : []),
      ...declarations,
      '',
      ...tuple,
      ...end,
      '',
    ];
  }

  #declare(names: readonly string[]): string[] {
    if (names.length === 0) return [];
    return this.#filled(names.length > 1 ? 'VARIABLES ' : 'VARIABLE ', names);
  }

  /** Names behind a beginning, in as many lines as they need. */
  #filled(start: string, names: readonly string[]): string[] {
    const lines: string[] = [];
    let line = start;
    for (const [index, name] of names.entries()) {
      if (index > 0) line += ', ';
      if (line.length + name.length + 1 > this.#width) {
        lines.push(line);
        line = indent(start.length);
      }
      line += name;
    }
    return [...lines, line];
  }

  #processSet(): string[] {
    if (!this.#isMulti) return [];
    const sets = this.#processes.flatMap((process, index) => {
      const [open, close] = isGroup(process) ? ['(', ')'] : ['{', '}'];
      return [`${index > 0 ? ' \\cup ' : ''}${open}`, process.id, close];
    });
    return [...join('ProcSet == ', ...sets), ''];
  }

  // --- the beginning

  #init(): string[] {
    const { variables, procedures } = this.#algorithm;
    const conjuncts = [
      ...(variables.length > 0 ? ['(* Global variables *)'] : []),
      ...variables.flatMap((declaration) => this.#initial(declaration)),
      ...procedures.flatMap((procedure) => this.#initialOfProcedure(procedure)),
      ...this.#processes.flatMap((process) => this.#initialOfProcess(process)),
      ...(procedures.length === 0
        ? []
        : [this.#isMulti ? '/\\ stack = [self \\in ProcSet |-> << >>]' : '/\\ stack = << >>']),
      ...(this.#parts.pc ? this.#initialPc() : []),
    ];
    return [
      ...conjuncts.map((line, index) => (index === 0 ? INIT : indent(INIT.length)) + line),
      '',
    ];
  }

  #initial(declaration: Declaration): string[] {
    const { name, relation } = declaration;
    const value = initialValue(declaration);
    const [open, close] = needsParentheses(value) ? ['(', ')'] : ['', ''];
    return join(`/\\ ${name} ${relation} ${open}`, value, close);
  }

  #initialOfProcedure({ name, params, variables }: Routine): string[] {
    const declarations = [...params, ...variables];
    if (declarations.length === 0) return [];
    const lines = declarations.flatMap((declaration) =>
      this.#isMulti
        ? join(
            `/\\ ${declaration.name} = [ self \\in ProcSet |-> `,
            this.#ofSelf(initialValue(declaration), SELF),
            ']',
          )
        : this.#initial(declaration),
    );
    return [`(* Procedure ${name} *)`, ...lines];
  }

  #initialOfProcess(process: Process): string[] {
    const { name, variables, id } = process;
    if (variables.length === 0) return [];
    const lines = variables.flatMap((declaration) => {
      const value = initialValue(declaration);
      const start = `/\\ ${declaration.name} `;
      if (!isGroup(process)) return join(`${start}${declaration.relation} `, value);
      if (declaration.relation === '=')
        return join(`${start}= [self \\in `, id, ' |-> ', this.#ofSelf(value, SELF), ']');
      // The set is the same for all, so that of any process will do.
      const any = followed(followed(phrase('CHOOSE self \\in'), id, 2), phrase(': TRUE'), 1);
      return join(`${start}\\in [`, id, ' -> ', this.#ofSelf(value, any), ']');
    });
    return [`(* Process ${name} *)`, ...lines];
  }

  #ofSelf(value: Piece, self: Piece): Piece {
    return inState(value, new Set(), this.#local, self);
  }

  #initialPc(): string[] {
    const { threads } = this.#algorithm;
    const [only] = threads;
    if (!this.#isMulti) return [`/\\ pc = "${startOf((only as Routine).body)}"`];
    const start = '/\\ pc = [self \\in ProcSet |-> ';
    if (threads.length === 1) return [`${start}"${startOf((only as Routine).body)}"]`];
    const cases = `${start}CASE `;
    return this.#processes.flatMap((process, index) => {
      const prefix = index === 0 ? cases : `${indent(cases.length - 3)}[] `;
      const end = index === this.#processes.length - 1 ? ']' : '';
      return join(
        `${prefix}self ${process.relation} `,
        process.id,
        ` -> "${startOf(process.body)}"${end}`,
      );
    });
  }

  // --- what happens

  #actions(): string[] {
    const { procedures, threads } = this.#algorithm;
    const flow = new Flow(procedures, this.#parts.pc);
    return [...procedures, ...(threads as readonly Routine[])].flatMap((routine) => {
      const process = this.#processes.find((candidate) => candidate === routine);
      const isAlone = process !== undefined && !isGroup(process);
      const argument = this.#isMulti && !isAlone ? '(self)' : '';
      const self = isAlone ? process.id : SELF;
      const writer = new ActionWriter({
        variables: [...this.#global, ...this.#own],
        local: this.#local,
        lineWidth: this.#width,
        self: this.#isMulti ? self : undefined,
      });
      const steps = flow.actions(routine);
      const name = routine.kind === 'main' ? 'Next' : routine.name;
      const actions = steps.flatMap((step) =>
        writer.action((this.#parts.pc ? step.label : name) + argument, step),
      );
      if (routine.kind === 'main' || !this.#parts.pc) return actions;
      const labels = steps.map(({ label }) => label + argument);
      return [...actions, ...this.#any(`${name}${argument} == `, labels), ''];
    });
  }

  /** `P == a \/ b`, in as many lines as it needs. */
  #any(start: string, names: readonly string[]): string[] {
    const lines: string[] = [];
    let line = start;
    for (const [index, name] of names.entries()) {
      if (index > 0 && line.length + name.length + 7 > this.#width) {
        lines.push(line);
        line = indent(start.length + 2);
      }
      line += index > 0 ? ` \\/ ${name}` : name;
    }
    return [...lines, line];
  }

  #next(): string[] {
    if (!this.#parts.pc && !this.#isMulti) return [];
    const { procedures, threads } = this.#algorithm;
    const ends = this.#parts.end && !this.#options.noDoneDisjunct;
    const terminating = this.#isMulti
      ? [
          'Terminating == /\\ \\A self \\in ProcSet: pc[self] = "Done"',
          '               /\\ UNCHANGED vars',
        ]
      : ['Terminating == pc = "Done" /\\ UNCHANGED vars'];
    const names = this.#isMulti
      ? this.#processes.filter((process) => !isGroup(process)).map(({ name }) => name)
      : [...procedures.map(({ name }) => name), ...this.#labels(threads[0] as Routine)];
    const or = `${indent(NEXT.length + 2)} \\/ `;
    const parts: ((prefix: string) => string[])[] = this.#chunks(names, `${NEXT}\\/ `).map(
      (chunk) => (prefix) => [prefix + chunk],
    );
    if (this.#isMulti && procedures.length > 0)
      parts.push((prefix) => {
        const start = `${prefix}(\\E self \\in ProcSet: `;
        const calls = procedures.map(({ name }) => `${name}(self)`);
        const chunks = this.#chunks(calls, `${NEXT}\\/ (\\E self \\in ProcSet: \\/ `);
        return chunks.map((chunk, index) => {
          const before = index === 0 ? start : indent(start.length);
          const close = index === chunks.length - 1 ? ')' : '';
          return `${before}${chunks.length > 1 ? ' \\/ ' : ''}${chunk}${close}`;
        });
      });
    for (const { id, name } of this.#processes.filter(isGroup))
      parts.push((prefix) => join(`${prefix}(\\E self \\in `, id, `: ${name}(self))`));
    if (ends) parts.push((prefix) => [`${prefix}Terminating`]);
    return [
      ...(ends
        ? [
            '(* Allow infinite stuttering to prevent deadlock on termination. *)',
            ...terminating,
            '',
          ]
        : []),
      ...parts.flatMap((part, index) => part(index === 0 ? NEXT : or)),
      '',
    ];
  }

  #labels(routine: Routine): string[] {
    const flow = new Flow(this.#algorithm.procedures, this.#parts.pc);
    return flow.actions(routine).map(({ label }) => label);
  }

  /** Disjunctions that fit behind a beginning. */
  #chunks(names: readonly string[], start: string): string[] {
    const chunks: string[] = [];
    for (const name of names) {
      const last = chunks.at(-1);
      if (last === undefined || last.length + name.length + 4 > this.#width - start.length)
        chunks.push(name);
      else chunks[chunks.length - 1] = `${last} \\/ ${name}`;
    }
    return chunks;
  }

  // --- the whole

  #spec(): string[] {
    const { isFair } = this.#algorithm;
    const given = fairnessOf(this.#options);
    const safety = 'Init /\\ [][Next]_vars';
    const isAlone = !this.#isMulti;
    const isSafety = given === 'nof' && !(isFair && isAlone);
    const nextIsFair =
      isFair || given === 'wfNext' || (isAlone && (given === 'wf' || given === 'sf'));
    const fair = this.#processes.filter(({ fairness }) => fairness !== 'unfair');
    if (isSafety || !(nextIsFair || fair.length > 0)) return [`Spec == ${safety}`, ''];
    const bullet = `${indent(SPEC.length - 3)}/\\ `;
    return [
      SPEC + safety,
      ...(nextIsFair ? [`${bullet}WF_vars(Next)`] : []),
      ...fair.flatMap((process) => {
        const { procedures } = this.#algorithm;
        const [first = '', ...rest] = fairnessConjunct(
          process,
          procedures,
          SPEC.length,
          this.#width,
        );
        return [bullet + first, ...rest];
      }),
      '',
    ];
  }

  #termination(): string[] {
    if (!this.#parts.pc || !this.#parts.end) return [];
    const all = this.#isMulti ? '\\A self \\in ProcSet: pc[self]' : 'pc';
    return [`Termination == <>(${all} = "Done")`, ''];
  }
}
