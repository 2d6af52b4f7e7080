/**
 * Turns control into data: each step becomes an action that waits for its label in `pc`, and says in `pc`
 * which label is next. Calls and returns work on `stack`.
 */
import { TlaError } from '../errors.ts';
import { NOTHING, type Piece, phrase } from './piece.ts';
import {
  type Assignment,
  type Block,
  hasSteps,
  type Routine,
  type Spot,
  type Statement,
  type StatementOf,
  type Step,
} from './tree.ts';

/** The end of a step. */
export interface Ending {
  readonly statements: readonly Statement[];
  /** Steps from inside of its last statement. */
  readonly steps: readonly Step[];
  /** Whether `pc` has yet to be set. */
  readonly isOpen: boolean;
}

export class Flow {
  readonly #procedures: ReadonlyMap<string, Routine>;
  readonly #usesPc: boolean;
  #routine: Routine | undefined;

  constructor(procedures: readonly Routine[], usesPc: boolean) {
    this.#procedures = new Map(procedures.map((procedure) => [procedure.name, procedure]));
    this.#usesPc = usesPc;
  }

  /** The actions of a routine. */
  actions(routine: Routine): Step[] {
    this.enter(routine);
    return this.#sequence(routine.body.steps, endOf(routine));
  }

  /** Says whose steps come next: a `return` belongs to a procedure. */
  enter(routine: Routine): void {
    this.#routine = routine;
  }

  get routineName(): string {
    return this.#routine?.name ?? '';
  }

  #sequence(steps: readonly Step[], next: string): Step[] {
    return steps.flatMap((step, index) => this.#step(step, steps[index + 1]?.label ?? next));
  }

  #step(step: Step, next: string): Step[] {
    const [first, ...rest] = step.statements;
    if (first?.kind === 'while') return this.#loop(step, first, rest, next);
    const { statements, steps } = this.closed(step.statements, next);
    return [this.#action(step, statements), ...steps];
  }

  #action(step: Step, statements: readonly Statement[]): Step {
    if (!this.#usesPc) return { ...step, statements };
    const test: Statement = { kind: 'await', at: step.at, value: phrase(`pc = "${step.label}"`) };
    return { ...step, statements: [test, ...statements] };
  }

  #loop(step: Step, loop: StatementOf<'while'>, after: readonly Statement[], next: string): Step[] {
    const [body] = loop.blocks;
    const inside = this.closed(body.statements, startOf(body) ?? step.label);
    const outside = this.closed(after, next);
    const isEndless = isTrue(loop.test);
    const whole: Statement = {
      kind: 'if',
      at: loop.at,
      test: loop.test,
      blocks: [asBlock(inside), asBlock(outside)],
    };
    return [
      this.#action(step, isEndless ? inside.statements : [whole]),
      ...this.#sequence(body.steps, step.label),
      ...inside.steps,
      ...(isEndless ? [] : outside.steps),
    ];
  }

  /** The end of a step that goes on at `next`. */
  closed(statements: readonly Statement[], next: string): Ending {
    const ending = this.ending(statements, next);
    if (!ending.isOpen) return ending;
    return { ...ending, statements: [...ending.statements, goTo(next)], isOpen: false };
  }

  /** Only the last statement of a step can lead elsewhere. */
  ending(statements: readonly Statement[], next: string): Ending {
    const before = statements.slice(0, -1);
    const last = statements.at(-1);
    if (last === undefined) return { statements, steps: [], isOpen: this.#usesPc };
    const ending = this.#last(last, next);
    return { ...ending, statements: [...before, ...ending.statements] };
  }

  #last(last: Statement, next: string): Ending {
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
        return hasSteps(last) ? this.#divided(last, next) : this.#branches(last, next);
      case 'with': {
        const { statements, steps, isOpen } = this.ending(last.blocks[0].statements, next);
        const whole: Statement = { ...last, blocks: [{ statements, steps: [] }] };
        return { statements: [whole], steps, isOpen };
      }
      default:
        return { statements: [last], steps: [], isOpen: this.#usesPc };
    }
  }

  /** Branches without labels: `pc` is set behind them, unless one of them sets it. */
  #branches(statement: StatementOf<'if'> | StatementOf<'either'>, next: string): Ending {
    const endings = statement.blocks.map((block) => this.ending(block.statements, next));
    const isOpen = endings.every((ending) => ending.isOpen);
    const blocks = endings.map((ending) => ({
      statements: ending.isOpen && !isOpen ? [...ending.statements, goTo(next)] : ending.statements,
      steps: [],
    }));
    const whole = { ...statement, blocks } as Statement;
    return { statements: [whole], steps: endings.flatMap(({ steps }) => steps), isOpen };
  }

  #divided(statement: StatementOf<'if'> | StatementOf<'either'>, next: string): Ending {
    const parts = statement.blocks.map((block) => ({
      ending: this.closed(block.statements, startOf(block) ?? next),
      steps: this.#sequence(block.steps, next),
    }));
    const whole = { ...statement, blocks: parts.map(({ ending }) => asBlock(ending)) } as Statement;
    // The order is that of the TLA+ tools.
    const steps =
      statement.kind === 'if'
        ? [...parts.flatMap((part) => part.steps), ...parts.flatMap(({ ending }) => ending.steps)]
        : parts.flatMap((part) => [...part.ending.steps, ...part.steps]);
    return { statements: [whole], steps, isOpen: false };
  }

  #owner(at: Spot): Routine {
    if (this.#routine?.kind === 'procedure') return this.#routine;
    throw new TlaError('meaning', 'only a procedure can return; "goto Done" ends a process', at);
  }

  #return(at: Spot): Statement[] {
    const { variables, params } = this.#owner(at);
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
    const assignments: Assignment[] = [];
    if (after === 'return') {
      const caller = this.#owner(at);
      // A procedure that ends with a call of itself can keep its place on the stack.
      if (caller !== callee && caller.name !== name)
        assignments.push(
          ...caller.variables.map((own) => part(own.name, phrase(`Head(stack).${own.name}`))),
          part('stack', frame(callee, 'Head(stack).pc', 'Tail(stack)')),
        );
    } else {
      const back = after === 'next' ? next : after.to;
      assignments.push(part('stack', frame(callee, `"${back}"`, 'stack')));
    }
    assignments.push(...params.map((param, index) => part(param.name, args[index] ?? NOTHING)));
    return [
      { kind: 'assign', at, assignments },
      ...variables.map(
        (own): Statement => ({
          kind: 'assign',
          at,
          assignments: [part(own.name, initialValue(own))],
        }),
      ),
      goTo(callee.body.steps[0]?.label ?? 'Error', at),
    ];
  }
}

const NOWHERE = { source: { name: '', text: '' }, line: 0, column: 0, indent: 0 };

const part = (name: string, value: Piece): Assignment => ({ name, part: NOTHING, value });

const set = (at: Spot, name: string, value: string): Statement => ({
  kind: 'assign',
  at,
  assignments: [part(name, phrase(value))],
});

const goTo = (label: string, at: Spot = NOWHERE) => set(at, 'pc', `"${label}"`);

const asBlock = ({ statements }: Ending): Block => ({ statements, steps: [] });

export const startOf = ({ steps }: Block): string | undefined => steps[0]?.label;

/** Where a routine goes on behind its last step; a procedure may not get there. */
export const endOf = ({ kind }: Routine): string => (kind === 'procedure' ? 'Error' : 'Done');

export const initialValue = ({ value }: { readonly value: Piece | undefined }): Piece =>
  value ?? phrase('defaultInitValue');

export function isTrue(test: Piece): boolean {
  const text = test
    .flat()
    .map((word) => word.text)
    .join('');
  return text === 'TRUE' || text === '(TRUE)';
}

/** The stack with the place and the variables that a `return` brings back. */
function frame({ name, variables, params }: Routine, pc: string, below: string): Piece {
  const fields = [
    ['procedure', `"${name}"`],
    ['pc', pc],
    ...[...variables, ...params].map((own) => [own.name, own.name]),
  ];
  const lines = fields.map(([field = '', value], index) => {
    const end = index === fields.length - 1 ? ' ] >>' : ',';
    return `${index === 0 ? '<< [ ' : '     '}${field.padEnd(9)} |->  ${value}${end}`;
  });
  return phrase(...lines, ` \\o ${below}`);
}
