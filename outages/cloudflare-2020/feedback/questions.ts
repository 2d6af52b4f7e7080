/**
 * The questions of `lab explain` about the run of the student's own trigger: which member began the
 * churn, how a member deposes a leader that it cannot reach, and what would have happened
 * otherwise.
 */
import { type Cluster, outputs, question, type RunEvent, type RunRecord, seconds } from 'faultlab';
import type { MemberOutputs, RequestVoteArgs } from '../contract.ts';

interface TermEvent {
  readonly event: RunEvent;
  readonly name: string;
  readonly term: number;
}

const termEvents = (run: RunRecord, output: keyof MemberOutputs): readonly TermEvent[] =>
  outputs<{ readonly term: number }>(run, output).map(({ event, value: { term } }) => {
    return { event, name: event.node ?? '', term };
  });

interface KeyEvents {
  /** The election of the member that led when the links failed. */
  readonly leader: TermEvent;
  /** The first campaign against it. */
  readonly first: TermEvent;
  readonly deposed: TermEvent;
  readonly next: TermEvent;
}

function keyEventsOf(run: RunRecord): KeyEvents | undefined {
  const [deposed] = termEvents(run, 'deposed');
  if (deposed === undefined) return undefined;
  const before = ({ event }: TermEvent) => event.number < deposed.event.number;
  const leader = termEvents(run, 'leads').findLast(before);
  const first = termEvents(run, 'campaigns').find(({ term }) => term > (leader?.term ?? 0));
  const next = termEvents(run, 'leads').find(({ event }) => event.number > deposed.event.number);
  if (leader === undefined || first === undefined || next === undefined) return undefined;
  return { leader, first, deposed, next };
}

const MEMBERS = ['n1', 'n2', 'n3', 'n4', 'n5'];

const firstCandidate = question('began', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { leader, first } = keyEvents;
  return {
    text: `${leader.name} led in term ${leader.term}, and a majority heard it to the end. Which member was the first to campaign against it?`,
    fact: `${first.name}, in term ${first.term}, at #${first.event.number}: nothing from ${leader.name} had reached it for an election timeout.`,
    about: [first.event],
    answer: {
      choice: first.name,
      wrong: MEMBERS.filter((name) => name !== first.name && name !== leader.name),
      inOrder: true,
    },
  };
});

/**
 * The message that told the leader of the higher term: the last one to arrive before it was
 * deposed.
 */
function deposingMessageOf(
  run: RunRecord,
  { deposed }: KeyEvents,
): { send: RunEvent; arrival: RunEvent } | undefined {
  const sends = run
    .all('send')
    .filter((send) => send.number < deposed.event.number && termOf(send) === deposed.term);
  const arrivals = sends.flatMap((send) => {
    const arrival = run.arrival(send);
    const hasArrived = arrival?.node === deposed.name && arrival.number < deposed.event.number;
    return hasArrived ? [{ send, arrival }] : [];
  });
  return arrivals.sort((a, b) => b.arrival.number - a.arrival.number)[0];
}

const termOf = (send: RunEvent) => (send.facts.wire?.body as Partial<RequestVoteArgs> | null)?.term;

const deposingMessage = question('teller', (run) => {
  const keyEvents = keyEventsOf(run);
  const found = keyEvents && deposingMessageOf(run, keyEvents);
  if (keyEvents === undefined || found === undefined) return undefined;
  const { send, arrival } = found;
  const { deposed, first } = keyEvents;
  return {
    text: `${deposed.name} stopped leading at ${seconds(deposed.event.atMs)}, because it had learnt of term ${deposed.term}. Which message told it?`,
    fact: `#${send.number}, from ${send.node}${send.node === first.name ? '' : `, which had it from ${first.name}`}: whoever sees a higher term adopts it and passes it on, whether it votes or not.`,
    about: [arrival, deposed.event],
    answer: { event: send, orAlso: [arrival] },
  };
});

const gap = question('gap', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const ms = Math.round(keyEvents.next.event.atMs - keyEvents.deposed.event.atMs);
  return {
    text: `${keyEvents.deposed.name} stopped leading at ${seconds(keyEvents.deposed.event.atMs)}. For how many ms did nobody lead?`,
    fact: `${ms} ms, until ${keyEvents.next.name} led in term ${keyEvents.next.term}. Everybody waited that long, as though ${keyEvents.deposed.name} had died; it had not.`,
    about: [keyEvents.deposed.event, keyEvents.next.event],
    answer: { number: ms, tolerance: 5, unit: 'ms' },
  };
});

/** Terms in which somebody campaigned and nobody led. */
const leaderlessTerms = question('in-vain', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { first } = keyEvents;
  const terms = [...new Set(termEvents(run, 'campaigns').map(({ term }) => term))];
  const since = terms.filter((term) => term >= first.term);
  const led = new Set(termEvents(run, 'leads').map(({ term }) => term));
  const leaderless = since.filter((term) => !led.has(term)).length;
  return {
    text: `From #${first.event.number} on, members campaigned in ${since.length} different terms. In how many of these did nobody lead?`,
    fact: `${leaderless}. A member that hears nobody has nothing new in its log either, and does not win. It raises the term all the same.`,
    about: [first.event],
    answer: { number: leaderless, tolerance: 0, unit: '' },
  };
});

/** Reruns with all vote requests of the first campaign lost. */
const campaignLost = question('campaign-lost', async (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { first, deposed } = keyEvents;
  const sends = run
    .all('send', first.name)
    .filter(({ facts }) => facts.method === 'requestVote' && facts.wire?.kind === 'request')
    .filter((send) => termOf(send) === first.term);
  if (sends.length === 0) return undefined;
  const again = await run.rerun({ drop: sends.map(({ facts }) => facts.message ?? 0) });
  const other = keyEventsOf(again);
  const laterMs = Math.round((other?.deposed.event.atMs ?? 0) - deposed.event.atMs);
  if (other === undefined || laterMs <= 0) return undefined;
  const next = termEvents(again, 'campaigns').find(({ term }) => term === other.deposed.term);
  return {
    text: `If the network had lost all that ${first.name} sent in its first campaign, in term ${first.term}, how many ms longer would ${deposed.name} have led?`,
    fact: `Run again that way: ${laterMs} ms. Then the campaign of ${next?.name ?? first.name} deposes it; a lost message is a delay, not a cure.`,
    about: [sends[0] as RunEvent, deposed.event],
    answer: { number: laterMs, tolerance: 50, unit: 'ms' },
  };
});

/** Reruns with the members' clocks three times as slow, which triples every timeout. */
const slowerClocks = question('slower-clocks', async (run) => {
  const before = (cluster: Cluster) => {
    for (const name of MEMBERS) cluster.clockRate(name, 1 / 3);
  };
  const other = await run.rerun({ before });
  const writtenPercent = (record: RunRecord) => {
    const [ok, failed] = [outputs(record, 'reported').length, outputs(record, 'failed').length];
    return Math.round((100 * ok) / Math.max(1, ok + failed));
  };
  const [actual, rerun] = [writtenPercent(run), writtenPercent(other)];
  const answer =
    rerun >= 95
      ? 'nearly all'
      : rerun > actual + 10
        ? 'more, not all'
        : rerun < actual - 10
          ? 'fewer'
          : 'about as many';
  return {
    text: `In this run ${actual} % of the reports were written. If all timeouts of the members had been three times as long, heartbeats too, how many would have been?`,
    fact: `Run again that way: ${rerun} %. Leaders are deposed less often, and each time it takes longer until somebody leads again.`,
    about: termEvents(run, 'leads')
      .slice(0, 1)
      .map(({ event }) => event),
    answer: {
      choice: answer,
      wrong: ['nearly all', 'more, not all', 'about as many', 'fewer'].filter((a) => a !== answer),
      inOrder: true,
    },
  };
});

/** Reruns with the link between the leader and the first candidate intact. */
const linkIntact = question('link-whole', async (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { leader, first } = keyEvents;
  const pair = [leader.name, first.name];
  const before = (cluster: Cluster) => {
    const { cut } = cluster;
    cluster.cut = (from, to) => {
      if (![from, to].flat().every((name) => pair.includes(name))) cut.call(cluster, from, to);
    };
  };
  const laterLeaders = (record: RunRecord) =>
    termEvents(record, 'leads').filter(({ term }) => term > leader.term).length;
  const [actual, rerun] = [laterLeaders(run), laterLeaders(await run.rerun({ before }))];
  if (rerun === actual) return undefined;
  const wrong = [...new Set([actual, Math.ceil(actual / 2), 0, 1, 2])].filter((n) => n !== rerun);
  return {
    text: `${actual} leaders were elected after ${leader.name}. If the link between ${pair.join(' and ')} had stayed whole, how many would have been?`,
    fact: `Run again that way: ${rerun}. Then there is a member that all others hear, and elections go on only until it wins one.`,
    about: [first.event],
    answer: { choice: String(rerun), wrong: wrong.slice(0, 3).map(String), inOrder: true },
  };
});

export const questions = [
  firstCandidate,
  deposingMessage,
  gap,
  leaderlessTerms,
  campaignLost,
  slowerClocks,
  linkIntact,
];
