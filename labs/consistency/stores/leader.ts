/**
 * A store with a leader, which answers once another node has confirmed its log. The others forward
 * to it. A node that gets no reply stands for election and, if it wins, performs the operation
 * itself. There are no heartbeats.
 * Without a flaw it is linearizable.
 */
import type { Answer, Log, Request, StoreConfigOf } from './protocol.ts';
import type { Handlers, Site } from './site.ts';
import { nextStamp, okAnswer, versionsOf } from './versions.ts';

const FORWARD_TIMEOUT_MS = 150;
const ATTEMPTS_MAX = 4;

const isNewer = (a: Log, b: Log) => (a.term - b.term || a.versions.length - b.versions.length) > 0;

export function leaderStore(site: Site, { flaw }: StoreConfigOf<'leader'>): Handlers {
  // Terms are assigned to the nodes round-robin, so no term has two leaders.
  const nodes = [site.id, ...site.peers].sort();
  const leaderOf = (term: number) => nodes[term % nodes.length]!;
  const firstTerm = nodes.indexOf(site.leader);
  const term = () => site.state.term ?? firstTerm;
  const log = () => site.state.log ?? { term: firstTerm, versions: [] };
  const isLeader = () => leaderOf(term()) === site.id && log().term === term();

  function observeTerm(seenTerm: number): void {
    if (seenTerm > term()) site.save({ term: seenTerm });
  }

  async function campaign(): Promise<void> {
    let nextTerm = term() + 1;
    while (leaderOf(nextTerm) !== site.id) nextTerm++;
    const reply = await site.callAny('vote', nextTerm);
    if (reply?.log !== undefined && nextTerm > term()) {
      const { versions } = isNewer(reply.log, log()) ? reply.log : log();
      site.save({ term: nextTerm, log: { term: nextTerm, versions } });
    } else if (reply !== undefined) observeTerm(reply.term);
  }

  async function executeAsLeader({ id, actions }: Request): Promise<Answer | { term: number }> {
    if (!isLeader()) return { term: term() };
    const { versions } = log();
    const writes = versionsOf(actions, { id, stamp: nextStamp(versions) });
    const isDuplicate = flaw !== 'blind-retry' && versions.some((version) => version.id === id);
    if (writes.length > 0 && !isDuplicate)
      site.save({ log: { term: term(), versions: [...versions, ...writes] } });
    const leaderLog = log();
    const answer = okAnswer(actions, leaderLog.versions);
    if (flaw === 'local-reads' && writes.length === 0) return answer;
    const quorumAck = site.callAny('copy', leaderLog, (reply) => {
      observeTerm(reply.term);
      return reply.term === leaderLog.term;
    });
    if (flaw === 'early-ack' && writes.length > 0) return answer;
    return (await quorumAck) ? answer : { term: term() };
  }

  async function handleRequest(request: Request): Promise<Answer> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const attemptTerm = term();
      const leader = leaderOf(attemptTerm);
      const reply = await (leader === site.id
        ? executeAsLeader(request)
        : site.call(leader, 'forward', request, FORWARD_TIMEOUT_MS));
      if (reply !== undefined && 'outcome' in reply) return reply;
      observeTerm(reply?.term ?? attemptTerm);
      if (term() === attemptTerm && !isLeader()) await campaign();
      if (term() === attemptTerm) break;
    }
    return { outcome: 'unknown' };
  }

  return {
    ask: handleRequest,
    forward: executeAsLeader,
    vote(candidateTerm) {
      observeTerm(candidateTerm);
      return candidateTerm === term() ? { term: candidateTerm, log: log() } : { term: term() };
    },
    copy(leaderLog) {
      observeTerm(leaderLog.term);
      if (leaderLog.term === term() && isNewer(leaderLog, log())) site.save({ log: leaderLog });
      return { term: term() };
    },
  };
}
