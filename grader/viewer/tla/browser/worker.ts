/**
 * The model checker inside the page. It runs in a web worker, because an expression can take
 * forever.
 */

import {
  deserializeValue,
  formatUntruncated,
  type SerializedValue,
} from '../../../tla/exports/display.ts';
import { asTlaError, Explorer, explainError, fail } from '../../../tla/exports/explorer.ts';
import {
  type CheckerProblem,
  type CheckerRequest,
  type CheckerResponse,
  type Evaluation,
  type PageModel,
  toPageStep,
} from '../data.ts';

let cachedExplorer: Explorer | undefined;

addEventListener(
  'message',
  ({ data }: MessageEvent<{ model: PageModel; request: CheckerRequest }>) => {
    postMessage(
      catchProblem(() => {
        cachedExplorer ??= createExplorer(data.model);
        return handleRequest(data.request, cachedExplorer);
      }),
    );
  },
);

function createExplorer({ specification, config, modules, variables, seed }: PageModel): Explorer {
  const read = (module: string) => modules.find(({ name }) => name === `${module}.tla`);
  const explorer = new Explorer({ specification, config, read }, { seed });
  if (variables.join() !== explorer.variables.join())
    fail('TLC has printed other fields than the variables: check once more without the ALIAS');
  return explorer;
}

const stateOf = (values: readonly SerializedValue[]) =>
  values.map((value) => deserializeValue(value));

function handleRequest(request: CheckerRequest, explorer: Explorer): CheckerResponse {
  if (request.kind === 'successors') {
    const { from, level, condition } = request;
    const result = explorer.successorsOf(
      from && { values: stateOf(from), level },
      condition || undefined,
    );
    return {
      ...result,
      kind: 'successors',
      successors: result.steps.map((successor) => ({
        ...toPageStep(successor),
        violatedProperty: successor.violation?.name,
        failedConstraint: successor.failedConstraint,
      })),
      errors: result.errors.map((error) => explainError(error).join('\n')),
    };
  }
  const evaluate = explorer.expression(request.expression);
  const states = request.states.map(stateOf);
  const values = states.map((state, i) =>
    catchProblem((): Evaluation => {
      const next = states[i + 1] ?? states[request.loopsTo ?? -1];
      return {
        kind: 'value',
        text: formatUntruncated(evaluate({ values: state, level: i + 1 }, next)),
      };
    }),
  );
  return { kind: 'values', values };
}

function catchProblem<Result>(action: () => Result): Result | CheckerProblem {
  try {
    return action();
  } catch (error) {
    return { kind: 'problem', text: explainError(asTlaError(error)).join('\n') };
  }
}
