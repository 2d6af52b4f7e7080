/**
 * Makes control flow explicit: each step becomes an action that is guarded by its label in `pc` and
 * assigns the next label to `pc`. Calls and returns operate on `stack`.
 */
import { TlaError } from '../errors.ts';
import { EMPTY_SNIPPET, generateSnippet, type Snippet } from './snippet.ts';
import {
  type Block,
  containsLabel,
  type LabelledStep,
  type PcalLocation,
  type PlusCalAssignment,
  type Routine,
  type Statement,
  type StatementOf,
} from './tree.ts';

/** The statements of a step, with their control flow made explicit. */
export interface LoweredStatements {
  readonly statements: readonly Statement[];
  /** The steps that are nested in its last statement. */
  readonly steps: readonly LabelledStep[];
  /** Whether `pc` has yet to be set. */
  readonly fallsThrough: boolean;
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
    return this.#lowerSteps(routine.body.steps, exitLabelOf(routine));
  }

  /** Sets the current routine, which a `return` needs to know. */
  enter(routine: Routine): void {
    this.#routine = routine;
  }

  get routineName(): string {
    return this.#routine?.name ?? '';
  }

  #lowerSteps(steps: readonly LabelledStep[], next: string): LabelledStep[] {
    return steps.flatMap((step, index) => this.#lowerStep(step, steps[index + 1]?.label ?? next));
  }

  #lowerStep(step: LabelledStep, next: string): LabelledStep[] {
    const [first, ...rest] = step.statements;
    if (first?.kind === 'while') return this.#lowerWhile(step, first, rest, next);
    const { statements, steps } = this.lowerWithJump(step.statements, next);
    return [this.#guardedAction(step, statements), ...steps];
  }

  #guardedAction(step: LabelledStep, statements: readonly Statement[]): LabelledStep {
    if (!this.#usesPc) return { ...step, statements };
    const test: Statement = {
      kind: 'await',
      at: step.at,
      value: generateSnippet(`pc = "${step.label}"`),
    };
    return { ...step, statements: [test, ...statements] };
  }

  #lowerWhile(
    step: LabelledStep,
    loop: StatementOf<'while'>,
    followingStatements: readonly Statement[],
    next: string,
  ): LabelledStep[] {
    const [body] = loop.blocks;
    const loopBody = this.lowerWithJump(body.statements, firstLabelOf(body) ?? step.label);
    const loopExit = this.lowerWithJump(followingStatements, next);
    const isInfinite = isTrue(loop.test);
    const rewritten: Statement = {
      kind: 'if',
      at: loop.at,
      test: loop.test,
      blocks: [asBlock(loopBody), asBlock(loopExit)],
    };
    return [
      this.#guardedAction(step, isInfinite ? loopBody.statements : [rewritten]),
      ...this.#lowerSteps(body.steps, step.label),
      ...loopBody.steps,
      ...(isInfinite ? [] : loopExit.steps),
    ];
  }

  /** Like `lower`, but jumps to `next` if the statements do not set `pc`. */
  lowerWithJump(statements: readonly Statement[], next: string): LoweredStatements {
    const lowered = this.lower(statements, next);
    if (!lowered.fallsThrough) return lowered;
    return { ...lowered, statements: this.#withJump(lowered, next), fallsThrough: false };
  }

  /** The jump has the place of the statement before it, for an error about an assignment to `pc`. */
  #withJump({ statements }: LoweredStatements, next: string): Statement[] {
    const { at } = statements.at(-1) ?? (this.#routine as Routine);
    return [...statements, goTo(next, at)];
  }

  /** Rewrites the last statement, the only one in a step that can transfer control. */
  lower(statements: readonly Statement[], next: string): LoweredStatements {
    const leadingStatements = statements.slice(0, -1);
    const last = statements.at(-1);
    if (last === undefined) return { statements, steps: [], fallsThrough: this.#usesPc };
    const lowered = this.#lowerLastStatement(last, next);
    return { ...lowered, statements: [...leadingStatements, ...lowered.statements] };
  }

  #lowerLastStatement(last: Statement, next: string): LoweredStatements {
    const asJump = (statements: readonly Statement[]) => ({
      statements,
      steps: [],
      fallsThrough: false,
    });
    switch (last.kind) {
      case 'goto':
        return asJump([goTo(last.to, last.at)]);
      case 'return':
        return asJump(this.#lowerReturn(last.at));
      case 'call':
        return asJump(this.#lowerCall(last, next));
      case 'if':
      case 'either':
        return containsLabel(last)
          ? this.#branchesWithLabels(last, next)
          : this.#branchesWithoutLabels(last, next);
      case 'with': {
        const { statements, steps, fallsThrough } = this.lower(last.blocks[0].statements, next);
        const rewritten: Statement = { ...last, blocks: [{ statements, steps: [] }] };
        return { statements: [rewritten], steps, fallsThrough };
      }
      default:
        return { statements: [last], steps: [], fallsThrough: this.#usesPc };
    }
  }

  /** `pc` is set after the branches, unless one of them sets it. */
  #branchesWithoutLabels(
    statement: StatementOf<'if'> | StatementOf<'either'>,
    next: string,
  ): LoweredStatements {
    const branches = statement.blocks.map((block) => this.lower(block.statements, next));
    const fallsThrough = branches.every((lowered) => lowered.fallsThrough);
    const blocks = branches.map((lowered) => ({
      statements:
        lowered.fallsThrough && !fallsThrough ? this.#withJump(lowered, next) : lowered.statements,
      steps: [],
    }));
    const rewritten = { ...statement, blocks } as Statement;
    return { statements: [rewritten], steps: branches.flatMap(({ steps }) => steps), fallsThrough };
  }

  #branchesWithLabels(
    statement: StatementOf<'if'> | StatementOf<'either'>,
    next: string,
  ): LoweredStatements {
    const parts = statement.blocks.map((block) => ({
      lowered: this.lowerWithJump(block.statements, firstLabelOf(block) ?? next),
      steps: this.#lowerSteps(block.steps, next),
    }));
    const rewritten = {
      ...statement,
      blocks: parts.map(({ lowered }) => asBlock(lowered)),
    } as Statement;
    // The order is that of the TLA+ tools.
    const steps =
      statement.kind === 'if'
        ? [...parts.flatMap((part) => part.steps), ...parts.flatMap(({ lowered }) => lowered.steps)]
        : parts.flatMap((part) => [...part.lowered.steps, ...part.steps]);
    return { statements: [rewritten], steps, fallsThrough: false };
  }

  #enclosingProcedure(at: PcalLocation): Routine {
    if (this.#routine?.kind === 'procedure') return this.#routine;
    throw new TlaError('meaning', 'only a procedure can return; "goto Done" ends a process', at);
  }

  #lowerReturn(at: PcalLocation): Statement[] {
    const { variables, params } = this.#enclosingProcedure(at);
    const restored = [...variables, ...params].map(({ name }) =>
      assignStatement(at, name, `Head(stack).${name}`),
    );
    return [
      assignStatement(at, 'pc', 'Head(stack).pc'),
      ...restored,
      assignStatement(at, 'stack', 'Tail(stack)'),
    ];
  }

  #lowerCall({ at, name, args, followedBy }: StatementOf<'call'>, next: string): Statement[] {
    const callee = this.#procedures.get(name) as Routine;
    const { params, variables } = callee;
    if (params.length !== args.length)
      throw new TlaError(
        'meaning',
        `${name} has ${params.length} parameter${params.length === 1 ? '' : 's'}, and is called with ${args.length}`,
        at,
      );
    const assignments: PlusCalAssignment[] = [];
    if (followedBy === 'return') {
      const caller = this.#enclosingProcedure(at);
      // A recursive tail call reuses its stack frame.
      if (caller !== callee && caller.name !== name)
        assignments.push(
          ...caller.variables.map((variable) =>
            assignmentOf(variable.name, generateSnippet(`Head(stack).${variable.name}`)),
          ),
          assignmentOf('stack', pushFrame(callee, 'Head(stack).pc', 'Tail(stack)')),
        );
    } else {
      const returnLabel = followedBy === 'next' ? next : followedBy.to;
      assignments.push(assignmentOf('stack', pushFrame(callee, `"${returnLabel}"`, 'stack')));
    }
    assignments.push(
      ...params.map((param, index) => assignmentOf(param.name, args[index] ?? EMPTY_SNIPPET)),
    );
    return [
      { kind: 'assign', at, assignments },
      ...variables.map(
        (variable): Statement => ({
          kind: 'assign',
          at,
          assignments: [assignmentOf(variable.name, initialValue(variable))],
        }),
      ),
      goTo(callee.body.steps[0]?.label ?? 'Error', at),
    ];
  }
}

const assignmentOf = (name: string, value: Snippet): PlusCalAssignment => ({
  name,
  subscript: EMPTY_SNIPPET,
  value,
});

const assignStatement = (at: PcalLocation, name: string, value: string): Statement => ({
  kind: 'assign',
  at,
  assignments: [assignmentOf(name, generateSnippet(value))],
});

const goTo = (label: string, at: PcalLocation) => assignStatement(at, 'pc', `"${label}"`);

const asBlock = ({ statements }: LoweredStatements): Block => ({ statements, steps: [] });

export const firstLabelOf = ({ steps }: Block): string | undefined => steps[0]?.label;

/** The label after a routine's last step. A procedure must return before it gets there. */
export const exitLabelOf = ({ kind }: Routine): string => (kind === 'procedure' ? 'Error' : 'Done');

export const initialValue = ({ value }: { readonly value: Snippet | undefined }): Snippet =>
  value ?? generateSnippet('defaultInitValue');

export function isTrue(test: Snippet): boolean {
  const text = test
    .flat()
    .map((token) => token.text)
    .join('');
  return text === 'TRUE' || text === '(TRUE)';
}

/** The stack with a new frame: the return address and the variables to restore. */
function pushFrame({ name, variables, params }: Routine, pc: string, restOfStack: string): Snippet {
  const fields = [
    ['procedure', `"${name}"`],
    ['pc', pc],
    ...[...variables, ...params].map((variable) => [variable.name, variable.name]),
  ];
  const lines = fields.map(([field = '', value], index) => {
    const end = index === fields.length - 1 ? ' ] >>' : ',';
    return `${index === 0 ? '<< [ ' : '     '}${field.padEnd(9)} |->  ${value}${end}`;
  });
  return generateSnippet(...lines, ` \\o ${restOfStack}`);
}
