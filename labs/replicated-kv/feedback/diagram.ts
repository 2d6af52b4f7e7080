/** The logs of the replicas, for the page of a run. */
import type { StateDiagram } from 'faultlab';
import { LogDiagram } from '../../kit/log-diagram.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';
import type { AppendReply, ReplicaState } from '../contract.ts';

export const stateDiagram = (): StateDiagram =>
  new LogDiagram<ReplicaState, ReplicatedKvContract>({
    termName: 'epoch',
    leaderRole: 'primary',
    statusOf: ({ role = 'follower', epoch = 0, lastIndex, commit = 0 }) =>
      lastIndex === undefined ? undefined : { role, term: epoch, lastIndex, commitIndex: commit },
    transferOf({ method, args }) {
      if (method === 'install') {
        const { index, epoch } = args.snapshot;
        return { prevIndex: index, prevTerm: epoch, entries: 'snapshot' };
      }
      if (method !== 'append') return undefined;
      const { prev, entries } = args;
      return {
        prevIndex: prev.index,
        prevTerm: prev.epoch,
        entries: entries.map(({ epoch, key, value }) => ({
          term: epoch,
          command: key === null ? 'no-op' : `${key}=${value}`,
        })),
      };
    },
    isAccepted: ({ body }) => (body as AppendReply).ok,
  });
