/** Earlier names in the plans of this lab. Saved failures that hold them keep working. */
import type { RenamedSteps } from 'faultlab';

export const renamedSteps: RenamedSteps = {
  actions: {
    deafLeader: 'cutLinksToLeader',
    hinder: 'dropOrDelayMessages',
    leaderWithOne: 'isolateLeaderWithFollower',
    reign: 'changeLeader',
    revive: 'restartCrashedNodes',
    setClocks: 'jumpClocks',
  },
  arguments: {
    isolateLeaderWithFollower: { friend: 'followerIndex' },
    changeLeader: {
      reached: 'entryRecipients',
      awayRate: 'isolatedClockRate',
      lateMs: 'ackDelayMs',
    },
    dropOrDelayMessages: { lateMs: 'delayMs' },
  },
};
