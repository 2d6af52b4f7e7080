/**
 * Divides routines into steps at their labels, and adds missing ones. A label is required where a
 * step would assign a variable twice and where control can arrive from elsewhere (section 3.7 of
 * the PlusCal manual).
 */
import { TlaError } from '../errors.ts';
import { formatLocation } from '../source.ts';
import {
  type Algorithm,
  type Block,
  type LabelledStep,
  mapBlocks,
  type PcalLocation,
  type Process,
  type Routine,
  type Statement,
} from './tree.ts';

export interface AddedLabel {
  readonly label: string;
  readonly at: PcalLocation;
  /** Why the statement needs a label, such as `it is a loop`. */
  readonly why: string;
}

/** @throws {TlaError} if labels are missing and may not be added */
export function divideIntoSteps(
  algorithm: Algorithm,
  { label, labelRoot = 'Lbl_' }: { readonly label?: boolean; readonly labelRoot?: string },
): { readonly algorithm: Algorithm; readonly added: readonly AddedLabel[] } {
  const labeller = new Labeller(algorithm, labelRoot);
  const divide = <Kind extends Routine>(routine: Kind): Kind => ({
    ...routine,
    body: groupIntoSteps({ statements: labeller.labelRoutine(routine), steps: [] }),
  });
  // Labels are numbered in this order by the translator of the TLA+ tools.
  const hasProcesses = algorithm.threads[0]?.kind === 'process';
  const divideThreads = () => (algorithm.threads as readonly Process[]).map(divide);
  const dividedProcesses = hasProcesses ? divideThreads() : undefined;
  const procedures = algorithm.procedures.map(divide);
  const threads = dividedProcesses ?? divideThreads();
  const { added } = labeller;
  if (added.length > 0 && !label && (hasProcesses || algorithm.hasLabels))
    throw missingLabelsError(added);
  return { algorithm: { ...algorithm, procedures, threads }, added };
}

function missingLabelsError(added: readonly AddedLabel[]): TlaError {
  const [first, ...others] = added;
  const locationLines = others.map(({ at, why }) => `  ${formatLocation(at)}: ${why}`);
  const extraLines =
    locationLines.length === 0 ? [] : ['so do the statements at', ...locationLines];
  const remedy = 'write one, as in "a: x := 1", or have them added with the option --label';
  return new TlaError(
    'meaning',
    [`this statement needs a label, as ${first?.why}: ${remedy}`, ...extraLines].join('\n'),
    first?.at,
  );
}

type Names = ReadonlySet<string>;

interface Context {
  /** Why the first statement needs a label, if it does. */
  readonly labelReason: string | undefined;
  /** Whether this is inside a `with`, which cannot contain labels. */
  readonly inWith: boolean;
  /** Variables that the step has assigned to so far. */
  readonly assigned: Names;
}

interface SequenceResult {
  readonly statements: Statement[];
  readonly assigned: Names;
  /** Why the next statement needs a label, if it does. */
  readonly labelReason: string | undefined;
}

interface StatementResult {
  /** The statement with its nested labels added. */
  readonly statement: Statement;
  /** The variables that it assigns, which its step must not have assigned already. */
  readonly targets: Names;
  /**
   * The step's assigned variables after this statement. By default, the earlier ones plus
   * `targets`.
   */
  readonly assignedAfter?: Names;
  readonly labelReason?: string | undefined;
}

const NO_NAMES: Names = new Set();

const firstCommon = (names: Names, others: Names) => [...others].find((name) => names.has(name));

class Labeller {
  readonly added: AddedLabel[] = [];
  readonly #labelPrefix: string;
  readonly #usedLabels: Names;
  readonly #procedureVariables: readonly string[];
  #nextLabelNumber = 1;
  #routine: Routine | undefined;

  constructor({ procedures, threads }: Algorithm, labelPrefix: string) {
    this.#labelPrefix = labelPrefix;
    this.#usedLabels = new Set([...procedures, ...threads].flatMap(({ body }) => labelsIn(body)));
    this.#procedureVariables = procedures.flatMap(({ params, variables }) =>
      [...params, ...variables].map(({ name }) => name),
    );
  }

  labelRoutine(routine: Routine): Statement[] {
    this.#routine = routine;
    const routineKind = routine.kind === 'main' ? 'algorithm' : routine.kind;
    const labelReason = `the ${routineKind} begins with it`;
    return this.#labelSequence(routine.body.statements, {
      labelReason,
      inWith: false,
      assigned: NO_NAMES,
    }).statements;
  }

  #labelSequence(input: readonly Statement[], context: Context): SequenceResult {
    const { inWith } = context;
    let { labelReason, assigned } = context;
    const statements: Statement[] = [];
    let hasLabel = false;
    for (const unlabelled of input) {
      let statement = unlabelled;
      if (statement.label !== undefined && inWith)
        throw new TlaError(
          'meaning',
          'a label cannot be in a "with", which is one step',
          statement.at,
        );
      if (labelReason !== undefined && inWith)
        throw new TlaError(
          'meaning',
          `this statement would need a label, as ${labelReason}, but it is in a "with", which is one step`,
          statement.at,
        );
      const reason = labelReason ?? (statement.kind === 'while' ? 'it is a loop' : undefined);
      if (reason !== undefined) statement = this.#ensureLabel(statement, reason);
      if (statement.label !== undefined) assigned = NO_NAMES;
      const inner = this.#labelNested(statement, inWith, assigned);
      // The official translator requires a label here even if one has intervened, and both
      // translators should accept the same files.
      const isOuterWith = statement.kind === 'with' && !inWith;
      const reassigned =
        firstCommon(assigned, inner.targets) ??
        (isOuterWith ? firstCommon(context.assigned, inner.targets) : undefined);
      if (reassigned !== undefined) {
        const reassignmentReason = `its step has assigned to ${reassigned} already`;
        if (inWith) {
          const remedy = 'which is one step: assign once, with || for several parts';
          throw new TlaError(
            'meaning',
            `${reassignmentReason}, and is in a "with", ${remedy}`,
            statement.at,
          );
        }
        statement = this.#ensureLabel(statement, reassignmentReason);
        assigned = NO_NAMES;
      }
      assigned = inner.assignedAfter ?? new Set([...assigned, ...inner.targets]);
      labelReason = inner.labelReason;
      hasLabel ||= statement.label !== undefined;
      statements.push({ ...statement, ...inner.statement, label: statement.label } as Statement);
    }
    const nestedLabelReason = hasLabel ? 'a statement before it has a label inside' : undefined;
    return { statements, assigned, labelReason: labelReason ?? nestedLabelReason };
  }

  #labelNested(statement: Statement, inWith: boolean, assigned: Names): StatementResult {
    const result = { statement, targets: NO_NAMES };
    switch (statement.kind) {
      case 'assign':
        return { statement, targets: new Set(statement.assignments.map(({ name }) => name)) };
      case 'goto':
        return { ...result, labelReason: 'it follows a "goto"' };
      case 'return':
      case 'call': {
        const labelReason = `it follows a "${statement.kind}"`;
        return { statement, targets: this.#assignedBy(statement), labelReason };
      }
      case 'while': {
        const { rewritten } = this.#labelBlocks(statement, { inWith, assigned: NO_NAMES });
        // The statements after the loop run in the same step as its failing test.
        return { ...result, statement: rewritten, assignedAfter: NO_NAMES };
      }
      case 'if':
      case 'either': {
        const { rewritten, assignedAfter, labelReason } = this.#labelBlocks(statement, {
          inWith,
          assigned,
        });
        return { ...result, statement: rewritten, assignedAfter, labelReason };
      }
      case 'with': {
        const start = inWith ? assigned : NO_NAMES;
        const { rewritten, assignedAfter, labelReason } = this.#labelBlocks(statement, {
          inWith: true,
          assigned: start,
        });
        return inWith
          ? { ...result, statement: rewritten, assignedAfter, labelReason }
          : { statement: rewritten, targets: assignedAfter, labelReason };
      }
      default:
        return result;
    }
  }

  #labelBlocks(statement: Statement, context: Omit<Context, 'labelReason'>) {
    const outcomes: SequenceResult[] = [];
    const rewritten = mapBlocks(statement, ({ statements }) => {
      const outcome = this.#labelSequence(statements, { ...context, labelReason: undefined });
      outcomes.push(outcome);
      return { statements: outcome.statements, steps: [] };
    });
    return {
      rewritten,
      assignedAfter: new Set(outcomes.flatMap(({ assigned }) => [...assigned])),
      labelReason: outcomes.find(({ labelReason }) => labelReason !== undefined)?.labelReason,
    };
  }

  /** A call assigns `stack`. Returns, tail calls and recursion also assign procedure variables. */
  #assignedBy(statement: Statement): Names {
    const assignsProcedureVariables =
      statement.kind === 'return' ||
      (statement.kind === 'call' &&
        (statement.followedBy === 'return' || statement.name === this.#routine?.name));
    return new Set(['stack', ...(assignsProcedureVariables ? this.#procedureVariables : [])]);
  }

  #ensureLabel(statement: Statement, why: string): Statement {
    if (statement.label !== undefined) return statement;
    let label: string;
    do label = `${this.#labelPrefix}${this.#nextLabelNumber++}`;
    while (this.#usedLabels.has(label));
    this.added.push({ label, at: statement.at, why });
    return { ...statement, label };
  }
}

function labelsIn({ statements }: Block): string[] {
  return statements.flatMap((statement) => [
    ...(statement.label === undefined ? [] : [statement.label]),
    ...('blocks' in statement ? statement.blocks.flatMap(labelsIn) : []),
  ]);
}

/** Groups each label with the statements that follow it. */
function groupIntoSteps({ statements }: Block): Block {
  const inner = statements.map((statement) => mapBlocks(statement, groupIntoSteps));
  const first = inner.findIndex(({ label }) => label !== undefined);
  if (first < 0) return { statements: inner, steps: [] };
  const steps: (LabelledStep & { readonly statements: Statement[] })[] = [];
  for (const statement of inner.slice(first)) {
    const { label, at } = statement;
    if (label === undefined) steps.at(-1)?.statements.push(statement);
    else steps.push({ label, at, statements: [statement] });
  }
  return { statements: inner.slice(0, first), steps };
}
