/**
 * A store whose nodes answer from their own copies. It keeps a session guarantee by waiting until the node has the
 * writes that the guarantee is about (Terry et al. 1994). With all four it is causal. If one node also puts all writes
 * into one log, it is sequential.
 */
import { asyncReplication, forwardToLeader, idsOf, versionsIn } from './background.ts';
import type { Answer, DesignOf, Request, SessionGuarantee } from './protocol.ts';
import type { Handlers, Site } from './site.ts';
import { isWrite, newestVersion, nextStamp, okAnswer, versionsOf } from './versions.ts';

export function sessionsStore(site: Site, { keeps, hasOneLog }: DesignOf<'sessions'>): Handlers {
  const replica = asyncReplication(site);
  const requiredWrites = (guarantee: SessionGuarantee, ids: readonly number[]) =>
    keeps.includes(guarantee) ? ids : [];

  async function read({ actions, session: { wrote, saw } }: Request): Promise<Answer> {
    await replica.waitFor([
      ...requiredWrites('read-your-writes', wrote),
      ...requiredWrites('monotonic-reads', saw),
    ]);
    const versions = versionsIn(replica.visible());
    const observedIds = actions.flatMap(({ key }) => newestVersion(versions, key)?.id ?? []);
    return {
      ...okAnswer(actions, versions),
      session: { wrote, saw: [...new Set([...saw, ...observedIds])] },
    };
  }

  async function write(request: Request): Promise<Answer> {
    if (hasOneLog && site.id !== site.leader) return forwardToLeader(site, request);
    const { id, actions, session } = request;
    const dependencies = [
      ...requiredWrites('monotonic-writes', session.wrote),
      ...requiredWrites('writes-follow-reads', session.saw),
    ];
    await replica.waitFor(dependencies);
    const versions = versionsOf(actions, { id, stamp: nextStamp(versionsIn(replica.visible())) });
    const entry = {
      id,
      versions,
      after: hasOneLog ? idsOf(replica.issued()).slice(-1) : dependencies,
    };
    replica.issue(entry);
    replica.receive(entry);
    return {
      ...okAnswer(actions, versions),
      session: { ...session, wrote: [...session.wrote, id] },
    };
  }

  // A crash may have come between the two saves of a write.
  for (const entry of replica.issued()) replica.receive(entry);

  return {
    ask: (request) => (request.actions.some(isWrite) ? write(request) : read(request)),
    spread: replica.receive,
  };
}
