/** The simulator's benchmark workload: Raft without invariant checks. */
import type { Scenario, SimulatedLab } from 'faultlab';

export const lab: SimulatedLab = {
  slug: 'raft',
  title: 'Raft',
  summary: '',
  entry: 'raft.ts',
  given: ['contract.ts'],
  methods: ['start', 'propose', 'inspect'],
  hours: '',
  parts: [],
  invariants: () => [],
};

/**
 * Ten virtual seconds of five nodes, `perSecond` commands a second; the leader crashes every two
 * seconds.
 */
export const workload = (perSecond: number): Scenario => ({
  id: 'bench',
  title: 'five nodes, proposals, crashes',
  points: 1,
  nodes: 5,
  hint: '',
  run(cluster) {
    const leader = () =>
      cluster.nodes.find((node) => (cluster.inspect(node) as { role?: string })?.role === 'leader');
    for (let tick = 0; tick < 500; tick++) {
      cluster.run(20);
      const node = leader();
      if (node === undefined) continue;
      if (tick % (50 / perSecond) === 0) cluster.invoke(node, 'propose', `command ${tick}`);
      if (tick % 100 === 50) {
        cluster.crash(node);
        cluster.after(500, () => cluster.restart(node));
      }
    }
  },
});
