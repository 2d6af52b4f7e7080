/**
 * A store with transactions. It takes no locks: a transaction runs, and then the leader commits or aborts it.
 * Its design says where a transaction runs, what it sees, and which conflicts abort it.
 */
import { sleep } from 'faultlab/node';
import { asyncReplication, forwardToLeader, idsOf, versionsIn } from './background.ts';
import type { Answer, Commit, DesignOf, Entry, Request } from './protocol.ts';
import type { Handlers, Site } from './site.ts';
import { isWrite, resultOf, versionsOf } from './versions.ts';

const ACTION_MS = 20;

export function transactionsStore(
  site: Site,
  { copies, sees, guards }: DesignOf<'transactions'>,
): Handlers {
  const replica = asyncReplication(site);
  const currentEntries = copies === 'leader' ? replica.issued : replica.visible;

  function commit({ actions, seen }: Commit): Entry | null {
    const log = replica.issued();
    const concurrentWrites = versionsIn(log.filter(({ id }) => !seen.includes(id)));
    const conflictSet = { nothing: [], written: actions.filter(isWrite), read: actions }[guards];
    if (conflictSet.some(({ key }) => concurrentWrites.some((version) => version.key === key)))
      return null;
    const id = log.length + 1;
    const after = copies === 'causal-order' ? seen : idsOf(log).slice(-1);
    const entry = { id, versions: versionsOf(actions, { id, stamp: id }), after };
    replica.issue(entry);
    return entry;
  }

  async function runTransaction(request: Request): Promise<Answer> {
    const isLeader = site.id === site.leader;
    if (copies === 'leader' && !isLeader) return forwardToLeader(site, request);
    const { actions } = request;
    const snapshot = currentEntries();
    const seen = idsOf(snapshot);
    const writeBuffer = new Map<string, number>();
    const values: (number | null)[] = [];
    for (const action of actions) {
      if (action.kind === 'write') {
        writeBuffer.set(action.key, action.value);
        if (sees === 'uncommitted') commit({ actions: [action], seen });
      }
      values.push(
        writeBuffer.get(action.key) ??
          resultOf(action, versionsIn(sees === 'snapshot' ? snapshot : currentEntries())),
      );
      await sleep(ACTION_MS);
    }
    if (writeBuffer.size === 0 || sees === 'uncommitted') return { outcome: 'ok', values };
    const entry = isLeader
      ? commit({ actions, seen })
      : await site.call(site.leader, 'commit', { actions, seen });
    if (!entry) return { outcome: entry === null ? 'fail' : 'unknown' };
    replica.receive(entry);
    return { outcome: 'ok', values };
  }

  return { ask: runTransaction, commit, spread: replica.receive };
}
