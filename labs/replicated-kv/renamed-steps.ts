/** Earlier names in the plans of this lab. Saved failures that hold them keep working. */
import type { RenamedSteps } from 'faultlab';

export const renamedSteps: RenamedSteps = {
  actions: {
    full: 'fillDisk',
    fail: 'failFsync',
    slow: 'slowDisk',
    cutOff: 'isolateFor',
    blackout: 'powerFailureFor',
    unseenFor: 'cutFromViewServiceFor',
    starveFor: 'cutInboundFor',
  },
  arguments: {
    fillDisk: { unsynced: 'crashMode' },
    failFsync: { unsynced: 'crashMode', who: 'target' },
    crash: { unsynced: 'crashMode' },
    slowDisk: { unsynced: 'crashMode' },
    crashFor: { unsynced: 'crashMode', who: 'target' },
    isolateFor: { unsynced: 'crashMode', who: 'target' },
    powerFailureFor: { who: 'target', unsynced: 'crashMode' },
    cutFromViewServiceFor: { who: 'target', unsynced: 'crashMode' },
    pauseFor: { who: 'target', unsynced: 'crashMode' },
  },
};
