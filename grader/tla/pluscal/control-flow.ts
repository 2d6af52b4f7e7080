/**
 * Makes control flow explicit: each step becomes an action that is guarded by its label in `pc` and
 * assigns the next label to `pc`. Calls and returns operate on `stack`.
 */
import { TlaError } from '../errors.ts';
import { EMPTY_SNIPPET, generated, type Snippet } from './snippet.ts';
import {
  type Block,
  hasSteps,
  type LabelledStep,
  type PcalLocation,
  type PlusCalAssignment,
  type Routine,
  type Statement,
  type StatementOf,
} from './tree.ts';

/** The statements of a step, with their control flow made explicit. */
export interface StepEnding {
  readonly statements: readonly Statement[];
  /** The steps that are nested in its last statement. */
  readonly steps: readonly LabelledStep[];
  /** Whether `pc` has yet to be set. */
  readonly isOpen: boolean;
}

export class ControlFlow {
  readonly #procedures: ReadonlyMap<string, Routine>;
  readonly #usesPc: boolean;
  #routine: Routine | undefined;

  constructor(procedures: readonly Routine[], usesPc: boolean) {
    this.#procedures = new Map(procedures.map((procedure) => [procedure.name, procedure]));
    this.#usesPc = usesPc;
  }

  /** The actions of a routine. */
  actions(routine: Routine): LabelledStep[] {
    this.enter(routine);
    return this.#sequence(routine.body.steps, endOf(routine));
  }

  /** Sets the current routine, which a `return` needs to know. */
  enter(routine: Routine): void {
    this.#routine = routine;
  }

  get routineName(): string {
    return this.#routine?.name ?? '';
  }

  #sequence(steps: readonly LabelledStep[], next: string): LabelledStep[] {
    return steps.flatMap((step, index) => this.#step(step, steps[index + 1]?.label ?? next));
  }

  #step(step: LabelledStep, next: string): LabelledStep[] {
    const [first, ...rest] = step.statements;
    if (first?.kind === 'while') return this.#loop(step, first, rest, next);
    const { statements, steps } = this.closed(step.statements, next);
    return [this.#action(step, statements), ...steps];
  }

  #action(step: LabelledStep, statements: readonly Statement[]): LabelledStep {
    if (!this.#usesPc) return { ...step, statements };
    const test: Statement = {
      kind: 'await',
      at: step.at,
      value: generated(`pc = "${step.label}"`),
    };
    return { ...step, statements: [test, ...statements] };
  }

  #loop(
    step: LabelledStep,
    loop: StatementOf<'while'>,
    after: readonly Statement[],
    next: string,
  ): LabelledStep[] {
    const [body] = loop.blocks;
    const inside = this.closed(body.statements, startOf(body) ?? step.label);
    const outside = this.closed(after, next);
    const isEndless = isTrue(loop.test);
    const rewritten: Statement = {
      kind: 'if',
      at: loop.at,
      test: loop.test,
      blocks: [asBlock(inside), asBlock(outside)],
    };
    return [
      this.#action(step, isEndless ? inside.statements : [rewritten]),
      ...this.#sequence(body.steps, step.label),
      ...inside.steps,
      ...(isEndless ? [] : outside.steps),
    ];
  }

  /** Like `ending`, but jumps to `next` if the statements do not set `pc`. */
  closed(statements: readonly Statement[], next: string): StepEnding {
    const ending = this.ending(statements, next);
    if (!ending.isOpen) return ending;
    return { ...ending, statements: [...ending.statements, goTo(next)], isOpen: false };
  }

  /** Rewrites the last statement, the only one in a step that can transfer control. */
  ending(statements: readonly Statement[], next: string): StepEnding {
    const before = statements.slice(0, -1);
    const last = statements.at(-1);
    if (last === undefined) return { statements, steps: [], isOpen: this.#usesPc };
    const ending = this.#last(last, next);
    return { ...ending, statements: [...before, ...ending.statements] };
  }

  #last(last: Statement, next: string): StepEnding {
    const closed = (statements: readonly Statement[]) => ({ statements, steps: [], isOpen: false });
    switch (last.kind) {
      case 'goto':
        return closed([goTo(last.to)]);
      case 'return':
        return closed(this.#return(last.at));
      case 'call':
        return closed(this.#call(last, next));
      case 'if':
      case 'either':
        return hasSteps(last)
          ? this.#branchesWithLabels(last, next)
          : this.#branchesWithoutLabels(last, next);
      case 'with': {
        const { statements, steps, isOpen } = this.ending(last.blocks[0].statements, next);
        const rewritten: Statement = { ...last, blocks: [{ statements, steps: [] }] };
        return { statements: [rewritten], steps, isOpen };
      }
      default:
        return { statements: [last], steps: [], isOpen: this.#usesPc };
    }
  }

  /** `pc` is set after the branches, unless one of them sets it. */
  #branchesWithoutLabels(
    statement: StatementOf<'if'> | StatementOf<'either'>,
    next: string,
  ): StepEnding {
    const endings = statement.blocks.map((block) => this.ending(block.statements, next));
    const isOpen = endings.every((ending) => ending.isOpen);
    const blocks = endings.map((ending) => ({
      statements: ending.isOpen && !isOpen ? [...ending.statements, goTo(next)] : ending.statements,
      steps: [],
    }));
    const rewritten = { ...statement, blocks } as Statement;
    return { statements: [rewritten], steps: endings.flatMap(({ steps }) => steps), isOpen };
  }

  #branchesWithLabels(
    statement: StatementOf<'if'> | StatementOf<'either'>,
    next: string,
  ): StepEnding {
    const parts = statement.blocks.map((block) => ({
      ending: this.closed(block.statements, startOf(block) ?? next),
      steps: this.#sequence(block.steps, next),
    }));
    const rewritten = {
      ...statement,
      blocks: parts.map(({ ending }) => asBlock(ending)),
    } as Statement;
    // The order is that of the TLA+ tools.
    const steps =
      statement.kind === 'if'
        ? [...parts.flatMap((part) => part.steps), ...parts.flatMap(({ ending }) => ending.steps)]
        : parts.flatMap((part) => [...part.ending.steps, ...part.steps]);
    return { statements: [rewritten], steps, isOpen: false };
  }

  #enclosingProcedure(at: PcalLocation): Routine {
    if (this.#routine?.kind === 'procedure') return this.#routine;
    throw new TlaError('meaning', 'only a procedure can return; "goto Done" ends a process', at);
  }

  #return(at: PcalLocation): Statement[] {
    const { variables, params } = this.#enclosingProcedure(at);
    const restored = [...variables, ...params].map(({ name }) =>
      set(at, name, `Head(stack).${name}`),
    );
    return [set(at, 'pc', 'Head(stack).pc'), ...restored, set(at, 'stack', 'Tail(stack)')];
  }

  #call({ at, name, args, after }: StatementOf<'call'>, next: string): Statement[] {
    const callee = this.#procedures.get(name) as Routine;
    const { params, variables } = callee;
    if (params.length !== args.length)
      throw new TlaError(
        'meaning',
        `${name} has ${params.length} parameter${params.length === 1 ? '' : 's'}, and is called with ${args.length}`,
        at,
      );
    const assignments: PlusCalAssignment[] = [];
    if (after === 'return') {
      const caller = this.#enclosingProcedure(at);
      // A recursive tail call reuses its stack frame.
      if (caller !== callee && caller.name !== name)
        assignments.push(
          ...caller.variables.map((variable) =>
            part(variable.name, generated(`Head(stack).${variable.name}`)),
          ),
          part('stack', frame(callee, 'Head(stack).pc', 'Tail(stack)')),
        );
    } else {
      const back = after === 'next' ? next : after.to;
      assignments.push(part('stack', frame(callee, `"${back}"`, 'stack')));
    }
    assignments.push(
      ...params.map((param, index) => part(param.name, args[index] ?? EMPTY_SNIPPET)),
    );
    return [
      { kind: 'assign', at, assignments },
      ...variables.map(
        (variable): Statement => ({
          kind: 'assign',
          at,
          assignments: [part(variable.name, initialValue(variable))],
        }),
      ),
      goTo(callee.body.steps[0]?.label ?? 'Error', at),
    ];
  }
}

const NO_LOCATION = { source: { name: '', text: '' }, line: 0, column: 0, indent: 0 };

const part = (name: string, value: Snippet): PlusCalAssignment => ({
  name,
  part: EMPTY_SNIPPET,
  value,
});

const set = (at: PcalLocation, name: string, value: string): Statement => ({
  kind: 'assign',
  at,
  assignments: [part(name, generated(value))],
});

const goTo = (label: string, at: PcalLocation = NO_LOCATION) => set(at, 'pc', `"${label}"`);

const asBlock = ({ statements }: StepEnding): Block => ({ statements, steps: [] });

export const startOf = ({ steps }: Block): string | undefined => steps[0]?.label;

/** The label after a routine's last step. A procedure must return before it gets there. */
export const endOf = ({ kind }: Routine): string => (kind === 'procedure' ? 'Error' : 'Done');

export const initialValue = ({ value }: { readonly value: Snippet | undefined }): Snippet =>
  value ?? generated('defaultInitValue');

export function isTrue(test: Snippet): boolean {
  const text = test
    .flat()
    .map((word) => word.text)
    .join('');
  return text === 'TRUE' || text === '(TRUE)';
}

/** The stack with a new frame: the return address and the variables to restore. */
function frame({ name, variables, params }: Routine, pc: string, below: string): Snippet {
  const fields = [
    ['procedure', `"${name}"`],
    ['pc', pc],
    ...[...variables, ...params].map((variable) => [variable.name, variable.name]),
  ];
  const lines = fields.map(([field = '', value], index) => {
    const end = index === fields.length - 1 ? ' ] >>' : ',';
    return `${index === 0 ? '<< [ ' : '     '}${field.padEnd(9)} |->  ${value}${end}`;
  });
  return generated(...lines, ` \\o ${below}`);
}
