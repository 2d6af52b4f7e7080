import type { Scenario } from 'faultlab';
import { pickBySeed } from 'faultlab/kit';

export const repeats = (id: string, text: string, points: number): Scenario => ({
  id,
  title: 'a text comes back',
  points,
  nodes: 1,
  seeds: { test: 1, grade: 1 },
  hint: 'what does repeat return?',
  run(cluster) {
    cluster.run(1);
    const answer = cluster.invoke(pickBySeed(cluster, cluster.nodes), 'repeat', text);
    cluster.check(
      answer === text,
      { id: 'repeats', kind: 'liveness', text: 'A text comes back' },
      `the answer was ${String(answer)}`,
    );
  },
});
