/**
 * The model checker inside the page. It runs in a web worker, because an expression can take
 * forever.
 */
import { asProblem, explainError, fail } from '../../../tla/errors.ts';
import { Explorer } from '../../../tla/explorer.ts';
import { formatWhole } from '../../../tla/values/format.ts';
import { type Portable, revived } from '../../../tla/values/portable.ts';
import {
  type CheckerProblem,
  type CheckerRequest,
  type CheckerResponse,
  type Evaluation,
  type PageModel,
  pageStep,
} from '../data.ts';

let loaded: Explorer | undefined;

addEventListener(
  'message',
  ({ data }: MessageEvent<{ model: PageModel; request: CheckerRequest }>) => {
    postMessage(
      catchProblem(() => {
        loaded ??= load(data.model);
        return replyTo(data.request, loaded);
      }),
    );
  },
);

function load({ specification, config, modules, variables, seed }: PageModel): Explorer {
  const read = (module: string) => modules.find(({ name }) => name === `${module}.tla`);
  const explorer = new Explorer({ specification, config, read }, { seed });
  if (variables.join() !== explorer.variables.join())
    fail('TLC has printed other fields than the variables: check once more without the ALIAS');
  return explorer;
}

const stateOf = (values: readonly Portable[]) => values.map((value) => revived(value));

function replyTo(request: CheckerRequest, explorer: Explorer): CheckerResponse {
  if (request.kind === 'successors') {
    const { from, level, condition } = request;
    const found = explorer.waysFrom(
      from && { values: stateOf(from), level },
      condition || undefined,
    );
    return {
      ...found,
      kind: 'successors',
      successors: found.ways.map((successor) => ({
        ...pageStep(successor),
        broken: successor.broken?.name,
        bound: successor.bound,
      })),
      errors: found.errors.map((error) => explainError(error).join('\n')),
    };
  }
  const evaluate = explorer.expression(request.expression);
  const states = request.states.map(stateOf);
  const values = states.map((state, i) =>
    catchProblem((): Evaluation => {
      const next = states[i + 1] ?? states[request.loopsTo ?? -1];
      return { kind: 'value', text: formatWhole(evaluate({ values: state, level: i + 1 }, next)) };
    }),
  );
  return { kind: 'values', values };
}

function catchProblem<Result>(attempt: () => Result): Result | CheckerProblem {
  try {
    return attempt();
  } catch (error) {
    return { kind: 'problem', text: explainError(asProblem(error)).join('\n') };
  }
}
