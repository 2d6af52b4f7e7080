/**
 * A store with a leader, which answers once another node has confirmed its log. The others forward to it. One that
 * gets no reply has itself elected, and performs the operation itself. There are no heartbeats.
 * Without a flaw it is linearizable.
 */
import type { Answer, DesignOf, Log, Request } from './protocol.ts';
import type { Handlers, Site } from './site.ts';
import { okFrom, stampAfter, versionsOf } from './versions.ts';

const FORWARD_MS = 150;
const ATTEMPTS = 4;

const isNewer = (a: Log, b: Log) => (a.term - b.term || a.versions.length - b.versions.length) > 0;

export function leaderStore(site: Site, { flaw }: DesignOf<'leader'>): Handlers {
  // Terms are assigned to the nodes round-robin, so no term has two leaders.
  const nodes = [site.id, ...site.peers].sort();
  const ownerOf = (term: number) => nodes[term % nodes.length]!;
  const firstTerm = nodes.indexOf(site.leader);
  const term = () => site.state.term ?? firstTerm;
  const log = () => site.state.log ?? { term: firstTerm, versions: [] };
  const leads = () => ownerOf(term()) === site.id && log().term === term();

  function observeTerm(seenTerm: number): void {
    if (seenTerm > term()) site.save({ term: seenTerm });
  }

  async function campaign(): Promise<void> {
    let next = term() + 1;
    while (ownerOf(next) !== site.id) next++;
    const reply = await site.callAny('vote', next);
    if (reply?.log !== undefined && next > term()) {
      const { versions } = isNewer(reply.log, log()) ? reply.log : log();
      site.save({ term: next, log: { term: next, versions } });
    } else if (reply !== undefined) observeTerm(reply.term);
  }

  async function executeAsLeader({ id, actions }: Request): Promise<Answer | { term: number }> {
    if (!leads()) return { term: term() };
    const { versions } = log();
    const writes = versionsOf(actions, { id, stamp: stampAfter(versions) });
    const isRepeat = flaw !== 'blind-retry' && versions.some((version) => version.id === id);
    if (writes.length > 0 && !isRepeat)
      site.save({ log: { term: term(), versions: [...versions, ...writes] } });
    const sent = log();
    const answer = okFrom(actions, sent.versions);
    if (flaw === 'local-reads' && writes.length === 0) return answer;
    const confirmed = site.callAny('copy', sent, (reply) => {
      observeTerm(reply.term);
      return reply.term === sent.term;
    });
    if (flaw === 'early-ack' && writes.length > 0) return answer;
    return (await confirmed) ? answer : { term: term() };
  }

  async function ask(request: Request): Promise<Answer> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const tried = term();
      const leader = ownerOf(tried);
      const reply = await (leader === site.id
        ? executeAsLeader(request)
        : site.call(leader, 'forward', request, FORWARD_MS));
      if (reply !== undefined && 'outcome' in reply) return reply;
      observeTerm(reply?.term ?? tried);
      if (term() === tried && !leads()) await campaign();
      if (term() === tried) break;
    }
    return { outcome: 'unknown' };
  }

  return {
    ask,
    forward: executeAsLeader,
    vote(asked) {
      observeTerm(asked);
      return asked === term() ? { term: asked, log: log() } : { term: term() };
    },
    copy(sent) {
      observeTerm(sent.term);
      if (sent.term === term() && isNewer(sent, log())) site.save({ log: sent });
      return { term: term() };
    },
  };
}
