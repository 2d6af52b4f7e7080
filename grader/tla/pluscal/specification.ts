/**
 * Writes the translation of an algorithm: variables, Init, the actions, Next, Spec and Termination.
 */
import { TlaError } from '../errors.ts';
import { ActionWriter, indent, needsParentheses, withPrimesAndSelf } from './actions.ts';
import { ControlFlow, firstLabelOf, initialValue, isTrue } from './control-flow.ts';
import { fairnessConjunct } from './fairness.ts';
import { fairnessOf, type TranslationOptions } from './options.ts';
import { concat, generateSnippet, join, type Snippet, textOf } from './snippet.ts';
import {
  type Algorithm,
  type Block,
  containsLabel,
  type Process,
  processesOf,
  type Routine,
  type VariableDeclaration,
} from './tree.ts';

export const LINE_WIDTH = 78;

/** The optional parts of a translation. An algorithm that is one infinite loop needs neither. */
export interface TranslationFeatures {
  readonly pc: boolean;
  readonly canTerminate: boolean;
}

export function featuresOf(algorithm: Algorithm): TranslationFeatures {
  const { threads, procedures, jumps } = algorithm;
  const shapes = threads.map(({ body }) => classifyBody(body));
  const hasFairLabels = [...threads, ...procedures].some(
    ({ strongLabels, unfairLabels }) => strongLabels.length + unfairLabels.length > 0,
  );
  return {
    pc:
      jumps !== 'none' ||
      procedures.length > 0 ||
      hasFairLabels ||
      shapes.some((shape) => shape !== 'singleStepLoop'),
    canTerminate: jumps === 'done' || shapes.every((shape) => shape === 'mayTerminate'),
  };
}

function classifyBody({ steps }: Block): 'mayTerminate' | 'multiStepLoop' | 'singleStepLoop' {
  const [step, second] = steps;
  const [loop, afterLoop] = step?.statements ?? [];
  if (
    second ||
    afterLoop ||
    loop?.kind !== 'while' ||
    !isTrue(loop.test) ||
    loop.test.flat().length > 1
  )
    return 'mayTerminate';
  const [body] = loop.blocks;
  return body.steps.length > 0 || body.statements.some(containsLabel)
    ? 'multiStepLoop'
    : 'singleStepLoop';
}

/** @param pcLast declares `pc` after the algorithm's variables, as the tools did until 2024 */
export function writeSpecification(
  algorithm: Algorithm,
  options: TranslationOptions,
  pcLast: boolean,
): string[] {
  return new SpecificationWriter(algorithm, options, pcLast).lines();
}

const INIT = 'Init == ';
const NEXT = 'Next == ';
const SPEC = 'Spec == /\\ ';
const SELF = generateSnippet('self');

const isProcessSet = ({ relation }: Process) => relation === '\\in';

class SpecificationWriter {
  readonly #algorithm: Algorithm;
  readonly #options: TranslationOptions;
  readonly #width: number;
  readonly #features: TranslationFeatures;
  readonly #processes: readonly Process[];
  readonly #isMultiprocess: boolean;
  /** Variables of the algorithm, and those of its procedures and processes. */
  readonly #globalVariables: readonly string[];
  readonly #routineVariables: readonly string[];
  readonly #localVariables: ReadonlySet<string>;

  constructor(algorithm: Algorithm, options: TranslationOptions, pcLast: boolean) {
    const { variables, procedures, threads } = algorithm;
    this.#algorithm = algorithm;
    this.#options = options;
    this.#width = options.lineWidth ?? LINE_WIDTH;
    this.#features = featuresOf(algorithm);
    this.#processes = processesOf(algorithm);
    this.#isMultiprocess = this.#processes.length > 0;
    const names = (declarations: readonly VariableDeclaration[]) =>
      declarations.map(({ name }) => name);
    const pc = this.#features.pc ? ['pc'] : [];
    this.#globalVariables = [
      ...(pcLast ? [] : pc),
      ...names(variables),
      ...(pcLast ? pc : []),
      ...(procedures.length > 0 ? ['stack'] : []),
    ];
    const procedureVariables = procedures.flatMap((procedure) => [
      ...names(procedure.params),
      ...names(procedure.variables),
    ]);
    this.#routineVariables = [
      ...procedureVariables,
      ...threads.flatMap((thread) => names(thread.variables)),
    ];
    const processSetVariables = this.#processes
      .filter(isProcessSet)
      .flatMap((process) => names(process.variables));
    this.#localVariables = new Set(
      this.#isMultiprocess ? [...procedureVariables, ...processSetVariables] : [],
    );
  }

  lines(): string[] {
    return [
      ...this.#writeVariables(),
      ...this.#writeProcSet(),
      ...this.#writeInit(),
      ...this.#writeActions(),
      ...this.#writeNext(),
      ...this.#writeSpec(),
      ...this.#writeTermination(),
    ];
  }

  // --- variables

  #writeVariables(): string[] {
    const { definitions, variables, procedures, threads, name } = this.#algorithm;
    const allVariables = [...this.#globalVariables, ...this.#routineVariables];
    if (allVariables.length === 0)
      throw new TlaError(
        'meaning',
        `${name} has no variables, so there is nothing that it could do`,
        threads[0]?.at,
      );
    const routines = [...procedures, ...threads];
    const declared = [
      ...variables,
      ...routines.flatMap((routine) => [...routine.params, ...routine.variables]),
    ];
    const needsDefaultValue = declared.some(({ value }) => value === undefined);
    const declarations =
      definitions.length === 0
        ? this.#declare(allVariables)
        : [
            ...this.#declare(this.#globalVariables),
            '',
            '(* define statement *)',
            ...textOf(definitions),
            '',
            ...this.#declare(this.#routineVariables),
          ];
    const tuple = this.#wrapNames('vars == << ', allVariables);
    const last = tuple.pop() ?? '';
    const isLineFull = last.length + 4 > this.#width;
    const end = isLineFull ? [last, `${indent('vars =='.length)} >>`] : [`${last} >>`];
    return [
      ...(needsDefaultValue ? ['CONSTANT defaultInitValue'] : []),
      ...declarations,
      '',
      ...tuple,
      ...end,
      '',
    ];
  }

  #declare(names: readonly string[]): string[] {
    if (names.length === 0) return [];
    return this.#wrapNames(names.length > 1 ? 'VARIABLES ' : 'VARIABLE ', names);
  }

  /** Lists names after a prefix, wrapped to the line width. */
  #wrapNames(start: string, names: readonly string[]): string[] {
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

  #writeProcSet(): string[] {
    if (!this.#isMultiprocess) return [];
    const sets = this.#processes.flatMap((process, index) => {
      const [open, close] = isProcessSet(process) ? ['(', ')'] : ['{', '}'];
      return [`${index > 0 ? ' \\cup ' : ''}${open}`, process.id, close];
    });
    return [...join('ProcSet == ', ...sets), ''];
  }

  // --- Init

  #writeInit(): string[] {
    const { variables, procedures } = this.#algorithm;
    const conjuncts = [
      ...(variables.length > 0 ? ['(* Global variables *)'] : []),
      ...variables.flatMap((declaration) => this.#initVariable(declaration)),
      ...procedures.flatMap((procedure) => this.#initProcedure(procedure)),
      ...this.#processes.flatMap((process) => this.#initProcess(process)),
      ...(procedures.length === 0
        ? []
        : [
            this.#isMultiprocess
              ? '/\\ stack = [self \\in ProcSet |-> << >>]'
              : '/\\ stack = << >>',
          ]),
      ...(this.#features.pc ? this.#initPc() : []),
    ];
    return [
      ...conjuncts.map((line, index) => (index === 0 ? INIT : indent(INIT.length)) + line),
      '',
    ];
  }

  #initVariable(declaration: VariableDeclaration): string[] {
    const { name, relation } = declaration;
    const value = initialValue(declaration);
    const [open, close] = needsParentheses(value) ? ['(', ')'] : ['', ''];
    return join(`/\\ ${name} ${relation} ${open}`, value, close);
  }

  #initProcedure({ name, params, variables }: Routine): string[] {
    const declarations = [...params, ...variables];
    if (declarations.length === 0) return [];
    const lines = declarations.flatMap((declaration) =>
      this.#isMultiprocess
        ? join(
            `/\\ ${declaration.name} = [ self \\in ProcSet |-> `,
            this.#subscriptLocals(initialValue(declaration), SELF),
            ']',
          )
        : this.#initVariable(declaration),
    );
    return [`(* Procedure ${name} *)`, ...lines];
  }

  #initProcess(process: Process): string[] {
    const { name, variables, id } = process;
    if (variables.length === 0) return [];
    const lines = variables.flatMap((declaration) => {
      const value = initialValue(declaration);
      const start = `/\\ ${declaration.name} `;
      if (!isProcessSet(process)) return join(`${start}${declaration.relation} `, value);
      if (declaration.relation === '=')
        return join(`${start}= [self \\in `, id, ' |-> ', this.#subscriptLocals(value, SELF), ']');
      // The set is the same for all processes, so any one of them will do.
      const anyProcess = concat(
        concat(generateSnippet('CHOOSE self \\in'), id, 2),
        generateSnippet(': TRUE'),
        1,
      );
      return join(`${start}\\in [`, id, ' -> ', this.#subscriptLocals(value, anyProcess), ']');
    });
    return [`(* Process ${name} *)`, ...lines];
  }

  #subscriptLocals(value: Snippet, self: Snippet): Snippet {
    return withPrimesAndSelf(value, new Set(), this.#localVariables, self);
  }

  #initPc(): string[] {
    const { threads } = this.#algorithm;
    const [firstThread] = threads;
    if (!this.#isMultiprocess) return [`/\\ pc = "${firstLabelOf((firstThread as Routine).body)}"`];
    const start = '/\\ pc = [self \\in ProcSet |-> ';
    if (threads.length === 1) return [`${start}"${firstLabelOf((firstThread as Routine).body)}"]`];
    const cases = `${start}CASE `;
    return this.#processes.flatMap((process, index) => {
      const prefix = index === 0 ? cases : `${indent(cases.length - 3)}[] `;
      const end = index === this.#processes.length - 1 ? ']' : '';
      return join(
        `${prefix}self ${process.relation} `,
        process.id,
        ` -> "${firstLabelOf(process.body)}"${end}`,
      );
    });
  }

  // --- actions and Next

  #writeActions(): string[] {
    const { procedures, threads } = this.#algorithm;
    const flow = new ControlFlow(procedures, this.#features.pc);
    return [...procedures, ...(threads as readonly Routine[])].flatMap((routine) => {
      const process = this.#processes.find((candidate) => candidate === routine);
      const isSingleProcess = process !== undefined && !isProcessSet(process);
      const argument = this.#isMultiprocess && !isSingleProcess ? '(self)' : '';
      const self = isSingleProcess ? process.id : SELF;
      const writer = new ActionWriter({
        variables: [...this.#globalVariables, ...this.#routineVariables],
        localVariables: this.#localVariables,
        lineWidth: this.#width,
        self: this.#isMultiprocess ? self : undefined,
      });
      const steps = flow.actions(routine);
      const name = routine.kind === 'main' ? 'Next' : routine.name;
      const actions = steps.flatMap((step) =>
        writer.writeAction((this.#features.pc ? step.label : name) + argument, step),
      );
      if (routine.kind === 'main' || !this.#features.pc) return actions;
      const labels = steps.map(({ label }) => label + argument);
      return [...actions, ...this.#disjunction(`${name}${argument} == `, labels), ''];
    });
  }

  /** `P == a \/ b`, in as many lines as it needs. */
  #disjunction(start: string, names: readonly string[]): string[] {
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

  #writeNext(): string[] {
    if (!this.#features.pc && !this.#isMultiprocess) return [];
    const { procedures, threads } = this.#algorithm;
    const hasTerminating = this.#features.canTerminate && !this.#options.noDoneDisjunct;
    const terminating = this.#isMultiprocess
      ? [
          'Terminating == /\\ \\A self \\in ProcSet: pc[self] = "Done"',
          '               /\\ UNCHANGED vars',
        ]
      : ['Terminating == pc = "Done" /\\ UNCHANGED vars'];
    const names = this.#isMultiprocess
      ? this.#processes.filter((process) => !isProcessSet(process)).map(({ name }) => name)
      : [...procedures.map(({ name }) => name), ...this.#labels(threads[0] as Routine)];
    const disjunctPrefix = `${indent(NEXT.length + 2)} \\/ `;
    const parts: ((prefix: string) => string[])[] = this.#chunks(names, `${NEXT}\\/ `).map(
      (chunk) => (prefix) => [prefix + chunk],
    );
    if (this.#isMultiprocess && procedures.length > 0)
      parts.push((prefix) => {
        const start = `${prefix}(\\E self \\in ProcSet: `;
        const calls = procedures.map(({ name }) => `${name}(self)`);
        const chunks = this.#chunks(calls, `${NEXT}\\/ (\\E self \\in ProcSet: \\/ `);
        return chunks.map((chunk, index) => {
          const linePrefix = index === 0 ? start : indent(start.length);
          const close = index === chunks.length - 1 ? ')' : '';
          return `${linePrefix}${chunks.length > 1 ? ' \\/ ' : ''}${chunk}${close}`;
        });
      });
    for (const { id, name } of this.#processes.filter(isProcessSet))
      parts.push((prefix) => join(`${prefix}(\\E self \\in `, id, `: ${name}(self))`));
    if (hasTerminating) parts.push((prefix) => [`${prefix}Terminating`]);
    return [
      ...(hasTerminating
        ? [
            '(* Allow infinite stuttering to prevent deadlock on termination. *)',
            ...terminating,
            '',
          ]
        : []),
      ...parts.flatMap((part, index) => part(index === 0 ? NEXT : disjunctPrefix)),
      '',
    ];
  }

  #labels(routine: Routine): string[] {
    const flow = new ControlFlow(this.#algorithm.procedures, this.#features.pc);
    return flow.actions(routine).map(({ label }) => label);
  }

  /** Splits a disjunction into chunks that fit on a line after `start`. */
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

  // --- Spec and Termination

  #writeSpec(): string[] {
    const { isFair } = this.#algorithm;
    const fairnessOption = fairnessOf(this.#options);
    const safety = 'Init /\\ [][Next]_vars';
    const isSingleProcess = !this.#isMultiprocess;
    const isSafetyOnly = fairnessOption === 'nof' && !(isFair && isSingleProcess);
    const nextIsFair =
      isFair ||
      fairnessOption === 'wfNext' ||
      (isSingleProcess && (fairnessOption === 'wf' || fairnessOption === 'sf'));
    const fairProcesses = this.#processes.filter(({ fairness }) => fairness !== 'unfair');
    if (isSafetyOnly || !(nextIsFair || fairProcesses.length > 0)) return [`Spec == ${safety}`, ''];
    const bullet = `${indent(SPEC.length - 3)}/\\ `;
    return [
      SPEC + safety,
      ...(nextIsFair ? [`${bullet}WF_vars(Next)`] : []),
      ...fairProcesses.flatMap((process) => {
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

  #writeTermination(): string[] {
    if (!this.#features.pc || !this.#features.canTerminate) return [];
    const pcExpression = this.#isMultiprocess ? '\\A self \\in ProcSet: pc[self]' : 'pc';
    return [`Termination == <>(${pcExpression} = "Done")`, ''];
  }
}
