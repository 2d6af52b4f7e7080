/** Scripts for the tests and the benchmark of steering. */
import type { SteeringStep } from '../lab/steering-script.ts';
import type { Rng } from '../sim/prng.ts';
import type { SteeringView } from '../steering/view.ts';

const goalStep = (goal: string, node: string, ...peers: string[]): SteeringStep => ({
  do: 'reach',
  goal,
  node,
  with: peers,
});
const propose = (node: string): SteeringStep => ({ do: 'begin', operation: 'propose', node });

/** Figure 8 of the Raft paper, from (a) to (d), on five nodes. */
export const FIGURE_8: readonly SteeringStep[] = [
  goalStep('elect', 'n1', 'n2', 'n3'),
  goalStep('replicate', 'n1', 'n2', 'n3', 'n4', 'n5'),
  propose('n1'),
  goalStep('replicate', 'n1', 'n2'),
  { do: 'crash', node: 'n1' },
  goalStep('elect', 'n5', 'n3', 'n4'),
  propose('n5'),
  { do: 'crash', node: 'n5' },
  { do: 'restart', node: 'n1' },
  goalStep('elect', 'n1', 'n2', 'n3'),
  goalStep('replicate', 'n1', 'n3'),
  goalStep('heartbeat', 'n1', 'n2'),
  { do: 'crash', node: 'n1' },
  { do: 'restart', node: 'n5' },
  goalStep('elect', 'n5', 'n2', 'n4'),
  goalStep('replicate', 'n5', 'n2', 'n3', 'n4'),
];

/** Draws one of the steps that a view offers. Each group of steps is equally likely. */
export function drawStep(view: SteeringView, rng: Rng): SteeringStep {
  const randomSubset = (nodes: readonly string[]) => nodes.filter(() => rng.chance(0.6));
  const messages = view.messages.flatMap(({ selector, actions }) =>
    actions.map((action): SteeringStep => ({ do: action, ...selector })),
  );
  const operations = view.operations.map(({ name, nodes, inputs }): SteeringStep => {
    const input = Object.entries(inputs).map(([key, values]) => [key, rng.pick(values)]);
    const node = nodes && rng.pick(nodes);
    return { do: 'begin', operation: name, node, input: Object.fromEntries(input) };
  });
  const groups: readonly (readonly SteeringStep[])[] = [
    messages,
    messages,
    operations,
    operations,
    view.nodes.flatMap(({ id, actions }) => actions.map((action) => ({ do: action, node: id }))),
    view.goals.map(({ name, nodes, peers }) => {
      const node = nodes && rng.pick(nodes);
      return {
        do: 'reach',
        goal: name,
        node,
        with: randomSubset(peers).filter((id) => id !== node),
      };
    }),
    [{ do: 'exchange' }, { do: 'exchange', among: randomSubset(view.nodes.map(({ id }) => id)) }],
    [{ do: 'wait' }, { do: 'wait', ms: 1000 }, { do: 'run', ms: 100 }, { do: 'heal' }],
  ];
  return rng.pick(rng.pick(groups.filter((group) => group.length > 0)));
}
