/**
 * A store whose nodes answer from their own copies. It keeps a session guarantee by waiting until
 * the node has the writes that the guarantee is about (Terry et al. 1994). With all four it is
 * causal. If one node also puts all writes into one log, it is sequential.
 */
import { asyncReplication, forwardToLeader, idsOf, versionsIn } from './background.ts';
import type { Answer, Request, SessionGuarantee, StoreConfigOf } from './protocol.ts';
import type { Handlers, Site } from './site.ts';
import { isWrite, newestVersion, nextStamp, okAnswer, versionsOf } from './versions.ts';

export function sessionsStore(
  site: Site,
  { guarantees, hasTotalOrder }: StoreConfigOf<'sessions'>,
): Handlers {
  const replica = asyncReplication(site);
  const requiredWrites = (guarantee: SessionGuarantee, ids: readonly number[]) =>
    guarantees.includes(guarantee) ? ids : [];

  async function read({ actions, session: { writeSet, readSet } }: Request): Promise<Answer> {
    await replica.waitFor([
      ...requiredWrites('read-your-writes', writeSet),
      ...requiredWrites('monotonic-reads', readSet),
    ]);
    const versions = versionsIn(replica.visible());
    const observedIds = actions.flatMap(({ key }) => newestVersion(versions, key)?.id ?? []);
    return {
      ...okAnswer(actions, versions),
      session: { writeSet, readSet: [...new Set([...readSet, ...observedIds])] },
    };
  }

  async function write(request: Request): Promise<Answer> {
    if (hasTotalOrder && site.id !== site.leader) return forwardToLeader(site, request);
    const { id, actions, session } = request;
    const dependencies = [
      ...requiredWrites('monotonic-writes', session.writeSet),
      ...requiredWrites('writes-follow-reads', session.readSet),
    ];
    await replica.waitFor(dependencies);
    const versions = versionsOf(actions, { id, stamp: nextStamp(versionsIn(replica.visible())) });
    const entry = {
      id,
      versions,
      dependencies: hasTotalOrder ? idsOf(replica.issued()).slice(-1) : dependencies,
    };
    replica.issue(entry);
    replica.receive(entry);
    return {
      ...okAnswer(actions, versions),
      session: { ...session, writeSet: [...session.writeSet, id] },
    };
  }

  // A crash may have come between the two saves of a write.
  for (const entry of replica.issued()) replica.receive(entry);

  return {
    ask: (request) => (request.actions.some(isWrite) ? write(request) : read(request)),
    spread: replica.receive,
  };
}
