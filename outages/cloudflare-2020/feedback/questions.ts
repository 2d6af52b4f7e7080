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
  /** The first election that another member started against that leader. */
  readonly firstCampaign: TermEvent;
  readonly stepDown: TermEvent;
  readonly nextLeader: TermEvent;
}

function keyEventsOf(run: RunRecord): KeyEvents | undefined {
  const [stepDown] = termEvents(run, 'deposed');
  if (stepDown === undefined) return undefined;
  const isBeforeStepDown = ({ event }: TermEvent) => event.number < stepDown.event.number;
  const leader = termEvents(run, 'leads').findLast(isBeforeStepDown);
  const firstCampaign = termEvents(run, 'campaigns').find(({ term }) => term > (leader?.term ?? 0));
  const nextLeader = termEvents(run, 'leads').find(
    ({ event }) => event.number > stepDown.event.number,
  );
  if (leader === undefined || firstCampaign === undefined || nextLeader === undefined)
    return undefined;
  return { leader, firstCampaign, stepDown, nextLeader };
}

const MEMBERS = ['n1', 'n2', 'n3', 'n4', 'n5'];

const firstCandidate = question('began', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { leader, firstCampaign } = keyEvents;
  return {
    text: `${leader.name} led in term ${leader.term}, and a majority heard it to the end. Which member was the first to campaign against it?`,
    fact: `${firstCampaign.name}, in term ${firstCampaign.term}, at #${firstCampaign.event.number}: nothing from ${leader.name} had reached it for an election timeout.`,
    about: [firstCampaign.event],
    answer: {
      choice: firstCampaign.name,
      wrong: MEMBERS.filter((name) => name !== firstCampaign.name && name !== leader.name),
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
  { stepDown }: KeyEvents,
): { send: RunEvent; arrival: RunEvent } | undefined {
  const sends = run
    .all('send')
    .filter((send) => send.number < stepDown.event.number && termOf(send) === stepDown.term);
  const arrivals = sends.flatMap((send) => {
    const arrival = run.arrival(send);
    const hasArrived = arrival?.node === stepDown.name && arrival.number < stepDown.event.number;
    return hasArrived ? [{ send, arrival }] : [];
  });
  return arrivals.sort((a, b) => b.arrival.number - a.arrival.number)[0];
}

const termOf = (send: RunEvent) =>
  (send.details.wire?.body as Partial<RequestVoteArgs> | null)?.term;

const deposingMessage = question('teller', (run) => {
  const keyEvents = keyEventsOf(run);
  const message = keyEvents && deposingMessageOf(run, keyEvents);
  if (keyEvents === undefined || message === undefined) return undefined;
  const { send, arrival } = message;
  const { stepDown, firstCampaign } = keyEvents;
  return {
    text: `${stepDown.name} stopped leading at ${seconds(stepDown.event.atMs)}, because it had learnt of term ${stepDown.term}. Which message told it?`,
    fact: `#${send.number}, from ${send.node}${send.node === firstCampaign.name ? '' : `, which had it from ${firstCampaign.name}`}: whoever sees a higher term adopts it and passes it on, whether it votes or not.`,
    about: [arrival, stepDown.event],
    answer: { event: send, orAlso: [arrival] },
  };
});

const leaderlessGap = question('gap', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const ms = Math.round(keyEvents.nextLeader.event.atMs - keyEvents.stepDown.event.atMs);
  return {
    text: `${keyEvents.stepDown.name} stopped leading at ${seconds(keyEvents.stepDown.event.atMs)}. For how many ms did nobody lead?`,
    fact: `${ms} ms, until ${keyEvents.nextLeader.name} led in term ${keyEvents.nextLeader.term}. Everybody waited that long, as though ${keyEvents.stepDown.name} had died; it had not.`,
    about: [keyEvents.stepDown.event, keyEvents.nextLeader.event],
    answer: { number: ms, tolerance: 5, unit: 'ms' },
  };
});

/** Asks how many terms had a candidate but no leader. */
const leaderlessTerms = question('in-vain', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { firstCampaign } = keyEvents;
  const terms = [...new Set(termEvents(run, 'campaigns').map(({ term }) => term))];
  const laterTerms = terms.filter((term) => term >= firstCampaign.term);
  const termsWithLeader = new Set(termEvents(run, 'leads').map(({ term }) => term));
  const leaderlessCount = laterTerms.filter((term) => !termsWithLeader.has(term)).length;
  return {
    text: `From #${firstCampaign.event.number} on, members campaigned in ${laterTerms.length} different terms. In how many of these did nobody lead?`,
    fact: `${leaderlessCount}. A member that hears nobody has nothing new in its log either, and does not win. It raises the term all the same.`,
    about: [firstCampaign.event],
    answer: { number: leaderlessCount, tolerance: 0, unit: '' },
  };
});

/** Reruns with all vote requests of the first campaign lost. */
const campaignLost = question('campaign-lost', async (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { firstCampaign, stepDown } = keyEvents;
  const sends = run
    .all('send', firstCampaign.name)
    .filter(({ details }) => details.method === 'requestVote' && details.wire?.kind === 'request')
    .filter((send) => termOf(send) === firstCampaign.term);
  if (sends.length === 0) return undefined;
  const rerun = await run.rerun({ drop: sends.map(({ details }) => details.message ?? 0) });
  const counterfactual = keyEventsOf(rerun);
  const delayMs = Math.round((counterfactual?.stepDown.event.atMs ?? 0) - stepDown.event.atMs);
  if (counterfactual === undefined || delayMs <= 0) return undefined;
  const nextCampaign = termEvents(rerun, 'campaigns').find(
    ({ term }) => term === counterfactual.stepDown.term,
  );
  return {
    text: `If the network had lost all that ${firstCampaign.name} sent in its first campaign, in term ${firstCampaign.term}, how many ms longer would ${stepDown.name} have led?`,
    fact: `Run again that way: ${delayMs} ms. Then the campaign of ${nextCampaign?.name ?? firstCampaign.name} deposes it; a lost message is a delay, not a cure.`,
    about: [sends[0] as RunEvent, stepDown.event],
    answer: { number: delayMs, tolerance: 50, unit: 'ms' },
  };
});

/** Reruns with the members' clocks three times as slow, which triples every timeout. */
const slowerClocks = question('slower-clocks', async (run) => {
  const intervene = (cluster: Cluster) => {
    for (const name of MEMBERS) cluster.clockRate(name, 1 / 3);
  };
  const counterfactual = await run.rerun({ before: intervene });
  const writtenPercent = (record: RunRecord) => {
    const [ok, failed] = [outputs(record, 'reported').length, outputs(record, 'failed').length];
    return Math.round((100 * ok) / Math.max(1, ok + failed));
  };
  const [actual, rerun] = [writtenPercent(run), writtenPercent(counterfactual)];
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
  const { leader, firstCampaign } = keyEvents;
  const pair = [leader.name, firstCampaign.name];
  const intervene = (cluster: Cluster) => {
    const { cut } = cluster;
    cluster.cut = (from, to) => {
      if (![from, to].flat().every((name) => pair.includes(name))) cut.call(cluster, from, to);
    };
  };
  const countLaterLeaders = (record: RunRecord) =>
    termEvents(record, 'leads').filter(({ term }) => term > leader.term).length;
  const [actual, rerun] = [
    countLaterLeaders(run),
    countLaterLeaders(await run.rerun({ before: intervene })),
  ];
  if (rerun === actual) return undefined;
  const wrongCounts = [...new Set([actual, Math.ceil(actual / 2), 0, 1, 2])].filter(
    (n) => n !== rerun,
  );
  return {
    text: `${actual} leaders were elected after ${leader.name}. If the link between ${pair.join(' and ')} had stayed whole, how many would have been?`,
    fact: `Run again that way: ${rerun}. Then there is a member that all others hear, and elections go on only until it wins one.`,
    about: [firstCampaign.event],
    answer: { choice: String(rerun), wrong: wrongCounts.slice(0, 3).map(String), inOrder: true },
  };
});

export const questions = [
  firstCandidate,
  deposingMessage,
  leaderlessGap,
  leaderlessTerms,
  campaignLost,
  slowerClocks,
  linkIntact,
];
