/** The checker within the page. It has a thread of its own, as an expression can take forever. */
import { asProblem, explainError, fail } from '../../../tla/errors.ts';
import { Explorer } from '../../../tla/explorer.ts';
import { formatWhole } from '../../../tla/values/format.ts';
import { type Portable, revived } from '../../../tla/values/portable.ts';
import {
  type Evaluated,
  type PageModel,
  type Problem,
  pageStep,
  type Question,
  type Reply,
} from '../data.ts';

let loaded: Explorer | undefined;

addEventListener('message', ({ data }: MessageEvent<{ model: PageModel; question: Question }>) => {
  postMessage(
    orProblem(() => {
      loaded ??= load(data.model);
      return replyTo(data.question, loaded);
    }),
  );
});

function load({ specification, config, modules, variables, seed }: PageModel): Explorer {
  const read = (module: string) => modules.find(({ name }) => name === `${module}.tla`);
  const explorer = new Explorer({ specification, config, read }, { seed });
  if (variables.join() !== explorer.variables.join())
    fail('TLC has printed other fields than the variables: check once more without the ALIAS');
  return explorer;
}

const stateOf = (values: readonly Portable[]) => values.map((value) => revived(value));

function replyTo(question: Question, explorer: Explorer): Reply {
  if (question.kind === 'ways') {
    const { from, level, where } = question;
    const found = explorer.waysFrom(from && { values: stateOf(from), level }, where || undefined);
    return {
      ...found,
      kind: 'ways',
      ways: found.ways.map((way) => ({
        ...pageStep(way),
        broken: way.broken?.name,
        bound: way.bound,
      })),
      errors: found.errors.map((error) => explainError(error).join('\n')),
    };
  }
  const evaluate = explorer.expression(question.expression);
  const states = question.states.map(stateOf);
  const values = states.map((state, i) =>
    orProblem((): Evaluated => {
      const next = states[i + 1] ?? states[question.loopsTo ?? -1];
      return { kind: 'value', text: formatWhole(evaluate({ values: state, level: i + 1 }, next)) };
    }),
  );
  return { kind: 'values', values };
}

function orProblem<Result>(attempt: () => Result): Result | Problem {
  try {
    return attempt();
  } catch (error) {
    return { kind: 'problem', text: explainError(asProblem(error)).join('\n') };
  }
}
