/**
 * A store with transactions. It takes no locks: a transaction runs, and then the leader commits or
 * aborts it. Its design says where a transaction runs, what it sees, and which conflicts abort it.
 */
import { sleep } from 'faultlab/node';
import { asyncReplication, forwardToLeader, idsOf, versionsIn } from './background.ts';
import type { Answer, CommitRequest, Entry, Request, StoreConfigOf } from './protocol.ts';
import type { Handlers, Site } from './site.ts';
import { isWrite, resultOf, versionsOf } from './versions.ts';

const ACTION_MS = 20;

export function transactionsStore(
  site: Site,
  { replication, readVisibility, conflictCheck }: StoreConfigOf<'transactions'>,
): Handlers {
  const replica = asyncReplication(site);
  const currentEntries = replication === 'leader' ? replica.issued : replica.visible;

  function commit({ actions, snapshotIds }: CommitRequest): Entry | null {
    const log = replica.issued();
    const concurrentWrites = versionsIn(log.filter(({ id }) => !snapshotIds.includes(id)));
    const conflictSet = { nothing: [], written: actions.filter(isWrite), read: actions }[
      conflictCheck
    ];
    if (conflictSet.some(({ key }) => concurrentWrites.some((version) => version.key === key)))
      return null;
    const id = log.length + 1;
    const dependencies = replication === 'causal-order' ? snapshotIds : idsOf(log).slice(-1);
    const entry = { id, versions: versionsOf(actions, { id, stamp: id }), dependencies };
    replica.issue(entry);
    return entry;
  }

  async function runTransaction(request: Request): Promise<Answer> {
    const isLeader = site.id === site.leader;
    if (replication === 'leader' && !isLeader) return forwardToLeader(site, request);
    const { actions } = request;
    const snapshot = currentEntries();
    const snapshotIds = idsOf(snapshot);
    const writeBuffer = new Map<string, number>();
    const values: (number | null)[] = [];
    for (const action of actions) {
      if (action.kind === 'write') {
        writeBuffer.set(action.key, action.value);
        if (readVisibility === 'uncommitted') commit({ actions: [action], snapshotIds });
      }
      values.push(
        writeBuffer.get(action.key) ??
          resultOf(action, versionsIn(readVisibility === 'snapshot' ? snapshot : currentEntries())),
      );
      await sleep(ACTION_MS);
    }
    if (writeBuffer.size === 0 || readVisibility === 'uncommitted')
      return { outcome: 'ok', values };
    const entry = isLeader
      ? commit({ actions, snapshotIds })
      : await site.call(site.leader, 'commit', { actions, snapshotIds });
    if (!entry) return { outcome: entry === null ? 'fail' : 'unknown' };
    replica.receive(entry);
    return { outcome: 'ok', values };
  }

  return { ask: runTransaction, commit, spread: replica.receive };
}
