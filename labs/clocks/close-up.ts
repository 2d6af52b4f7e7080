/** A node has entered out of turn: what it had sent and heard since it asked, and what its rival had asked with. */
import type { Diagnosis, FailedRun, NodeId, TimelineEntry } from 'faultlab';
import { timeOf, valueWords } from '../kit/calls.ts';
import { between, type Exchange, exchangesOf } from '../kit/exchanges.ts';

const wordsOf = ({ args }: Exchange) => valueWords((args as { message: unknown }).message);

export function closeUp({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  if (!['mutual-exclusion', 'request-order'].includes(finding.ruleId)) return undefined;
  const [rival, node] = about.nodes as [NodeId, NodeId];
  const askedMs = (who: NodeId) =>
    trace.findLast((one) => one.node === who && one.facts.emitted?.name === 'wants')?.atMs ?? 0;
  const links = firstCopies(exchangesOf(trace, (method) => method === 'link'));
  const asked = (who: NodeId) =>
    links.filter(({ from, atMs }) => from === who && atMs === askedMs(who));
  const isSince = between(askedMs(node));
  const heard = links.filter(({ to, arrivedMs }) => to === node && arrivedMs !== undefined);
  const lastOfEach = new Map(heard.map((one) => [one.from, one]));
  const peers = [...new Set(trace.flatMap((one) => one.node ?? []))].filter((one) => one !== node);
  const silent = peers.filter((peer) => !heard.some((one) => one.from === peer && isSince(one)));
  const arrivals = [...heard.filter((one) => one.from === rival).slice(-3), ...lastOfEach.values()];
  return {
    title: `How ${rival} and ${node} asked, and what ${node} had heard last`,
    moments: [
      ...sendings(asked(rival)),
      ...sendings(asked(node)),
      ...[...new Set(arrivals)].map(toldArrival),
    ],
    lookAt:
      silent.length > 0
        ? `${node} has heard nothing from ${silent.join(', ')} that was sent since it asked: from whom must it have heard before it enters, and what?`
        : `${node} has heard from all: which times do the two requests have, where do these come from, and how does each node order them?`,
  };
}

/** Of what a link sends again and again, the copy that arrived first. */
function firstCopies(exchanges: readonly Exchange[]): Exchange[] {
  const firsts = new Map<string, Exchange>();
  for (const one of exchanges) {
    const key = `${one.from} ${one.to} ${(one.args as { number: number }).number}`;
    const first = firsts.get(key) ?? { ...one };
    if ((one.arrivedMs ?? Infinity) < (first.arrivedMs ?? Infinity))
      first.arrivedMs = one.arrivedMs as number;
    firsts.set(key, first);
  }
  return [...firsts.values()];
}

/** The same message to several nodes is one row. */
function sendings(sent: readonly Exchange[]): TimelineEntry[] {
  return [...new Set(sent.map(wordsOf))].map((words) => {
    const same = sent.filter((one) => wordsOf(one) === words);
    const { atMs, from } = same[0] as Exchange;
    return { atMs, text: `${from} → ${same.map(({ to }) => to)} ${words}` };
  });
}

const toldArrival = (one: Exchange): TimelineEntry => ({
  atMs: one.arrivedMs ?? 0,
  text: `${one.to} gets ${wordsOf(one)}, sent at ${timeOf(one.atMs)}`,
});
