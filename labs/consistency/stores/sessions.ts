/**
 * A store whose nodes answer from their own copies. It keeps a session guarantee by waiting until the node has the
 * writes that the guarantee is about (Terry et al. 1994). With all four it is causal. If one node also puts all writes
 * into one log, it is sequential.
 */
import { askLeader, asyncReplication, idsOf, versionsIn } from './background.ts';
import type { Answer, DesignOf, Request, SessionGuarantee } from './protocol.ts';
import type { Handlers, Site } from './site.ts';
import { isWrite, newest, okFrom, stampAfter, versionsOf } from './versions.ts';

export function sessionsStore(site: Site, { keeps, hasOneLog }: DesignOf<'sessions'>): Handlers {
  const replica = asyncReplication(site);
  const needed = (guarantee: SessionGuarantee, ids: readonly number[]) =>
    keeps.includes(guarantee) ? ids : [];

  async function read({ actions, session: { wrote, saw } }: Request): Promise<Answer> {
    await replica.waitFor([
      ...needed('read-your-writes', wrote),
      ...needed('monotonic-reads', saw),
    ]);
    const versions = versionsIn(replica.visible());
    const seen = actions.flatMap(({ key }) => newest(versions, key)?.id ?? []);
    return {
      ...okFrom(actions, versions),
      session: { wrote, saw: [...new Set([...saw, ...seen])] },
    };
  }

  async function write(request: Request): Promise<Answer> {
    if (hasOneLog && site.id !== site.leader) return askLeader(site, request);
    const { id, actions, session } = request;
    const causes = [
      ...needed('monotonic-writes', session.wrote),
      ...needed('writes-follow-reads', session.saw),
    ];
    await replica.waitFor(causes);
    const versions = versionsOf(actions, { id, stamp: stampAfter(versionsIn(replica.visible())) });
    const entry = { id, versions, after: hasOneLog ? idsOf(replica.issued()).slice(-1) : causes };
    replica.issue(entry);
    replica.receive(entry);
    return { ...okFrom(actions, versions), session: { ...session, wrote: [...session.wrote, id] } };
  }

  // A crash may have come between the two saves of a write.
  for (const entry of replica.issued()) replica.receive(entry);

  return {
    ask: (request) => (request.actions.some(isWrite) ? write(request) : read(request)),
    spread: replica.receive,
  };
}
