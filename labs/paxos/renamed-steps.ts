/** Earlier names in the plans of this lab. Saved failures that hold them keep working. */
import type { RenamedSteps } from 'faultlab';

export const renamedSteps: RenamedSteps = {
  actions: {
    asleep: 'paused',
    alone: 'isolated',
    withOne: 'reachesOneAcceptor',
    blackout: 'crashAndRestartAll',
  },
  arguments: {
    paused: { isAimed: 'targetsLeader' },
    isolated: { isAimed: 'targetsLeader' },
    reachesOneAcceptor: { isAimed: 'targetsLeader' },
    down: { isAimed: 'targetsLeader' },
  },
};
