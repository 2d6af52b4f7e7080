/** Exports the state graph as plain data and as Graphviz DOT. */
import { formatUntruncated } from '../values/format.ts';
import type { Value } from '../values/value.ts';
import { actionInstanceOf } from './evaluator.ts';
import { type ActionInstance, runUntilStopped } from './finding.ts';
import type { Search } from './search.ts';

export interface GraphState {
  /** Counted from 0, in the order of discovery. */
  readonly index: number;
  readonly isInitial: boolean;
  readonly values: readonly Value[];
  /** The steps to states that the search has found; none if it has not expanded this state. */
  readonly steps: readonly { readonly action: ActionInstance | undefined; readonly to: number }[];
}

export interface StateGraphData {
  readonly variables: readonly string[];
  /** Iterating regenerates the steps, so consume this before the check continues. */
  readonly states: Iterable<GraphState>;
}

export function stateGraphOf(search: Search): StateGraphData {
  return { variables: search.evaluator.model.variables, states: statesOf(search) };
}

function* statesOf({ evaluator, expander, stateSpace }: Search): Iterable<GraphState> {
  const { stats } = evaluator;
  const levels = stateSpace.levels();
  for (let index = 0; index < stats.distinct; index++) {
    const steps: GraphState['steps'][number][] = [];
    stats.level = levels[index] as number;
    if (index <= stats.expanded)
      // Expanding the state at which the search stopped may fail. Keep the steps found so far.
      runUntilStopped(
        () =>
          void expander.visitSteps(index, (to, _, source) =>
            steps.push({ action: actionInstanceOf(source), to }),
          ),
      );
    const values = evaluator.valuesOf(stateSpace.state(index));
    yield { index, isInitial: index < stateSpace.initialCount, values, steps };
  }
}

const quote = (text: string) => `"${text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`;

/** The lines of a DOT file. As with TLC, initial states are filled. */
export function* dotLinesOf({ variables, states }: StateGraphData): Iterable<string> {
  yield 'digraph States {';
  yield 'node [shape=box,style=rounded];';
  for (const { index, isInitial, values, steps } of states) {
    const label = variables.map((name, i) => `/\\ ${name} = ${formatUntruncated(values[i])}`);
    yield `${index} [label=${quote(label.join('\n'))}${isInitial ? ',style=filled' : ''}];`;
    yield* new Set(
      steps.map(({ action, to }) => `${index} -> ${to} [label=${quote(action?.name ?? '')}];`),
    );
  }
  yield '}';
}
