/**
 * What `lab explain paxos` asks: when a value is chosen, which no node observes, and which slots
 * were chosen before a new leader started.
 */
import {
  outputs,
  type QuestionSet,
  question,
  type RunEvent,
  type RunRecord,
  seconds,
  whatHappenedBefore,
  whatIfLost,
} from 'faultlab';
import { formatProposal } from '../checks/format.ts';
import { keyOf } from '../checks/history.ts';
import type { PaxosContract } from '../checks/types.ts';
import { acceptorsIn, type Outputs } from '../contract.ts';

/** The ok replies to accept, in the order in which they were sent or delivered. */
const acceptancesOf = (run: RunRecord<PaxosContract>, kind: 'send' | 'deliver') =>
  run.all(kind).flatMap((event) => {
    const { wire } = event.details;
    if (wire?.kind !== 'reply' || wire.method !== 'accept' || !wire.body?.ok) return [];
    return [{ event, acceptor: wire.from, proposal: wire.args }];
  });

/** The ok that first makes a majority for a proposal in this slot. */
function decidingAcceptance(run: RunRecord, kind: 'send' | 'deliver', slot: number) {
  const votes = new Map<string, Set<string>>();
  return acceptancesOf(run, kind).find(({ acceptor, proposal }) => {
    const voters = (votes.get(keyOf(proposal)) ?? new Set()).add(acceptor);
    votes.set(keyOf(proposal), voters);
    return proposal.slot === slot && 2 * voters.size > acceptorsIn(run.nodes).length;
  });
}

const whenChosenQuestion = question('when-chosen', (run) => {
  const [quorumSent, quorumDelivered] = [
    decidingAcceptance(run, 'send', 0),
    decidingAcceptance(run, 'deliver', 0),
  ];
  const [firstAcceptance] = acceptancesOf(run, 'send');
  const lastReturn = run.all('return').at(-1);
  if (!quorumSent || !quorumDelivered || !firstAcceptance || !lastReturn) return undefined;
  const firstAcceptSends = run
    .all('send')
    .filter(({ details }) => details.method === 'accept')
    .slice(0, 1);
  const format = ({ number }: { number: number }) => `#${number}`;
  return {
    text: 'Which of these events is the first that proves to you, who see the whole run, that a value is chosen?',
    fact: `With the ok of ${quorumSent.acceptor} at ${seconds(quorumSent.event.atMs)}, a majority had accepted ${formatProposal(quorumSent.proposal)}. Its proposer heard of that only at ${seconds(quorumDelivered.event.atMs)}.`,
    about: [quorumSent.event, quorumDelivered.event],
    answer: {
      choice: format(quorumSent.event),
      wrong: [firstAcceptance.event, quorumDelivered.event, ...firstAcceptSends, lastReturn].map(
        format,
      ),
    },
  };
});

const chosenBeforeQuestion = question('chosen-before', (run) => {
  const slots = [
    ...new Set(outputs<Outputs['apply']>(run, 'apply').map(({ value }) => value.slot)),
  ];
  const earlyChoices = slots
    .flatMap((slot) => decidingAcceptance(run, 'send', slot) ?? [])
    .filter(({ proposal }) => proposal.ballot.node === 't1');
  if (earlyChoices.length === 0) return undefined;
  const format = (slotList: readonly number[]) =>
    `slots ${[...new Set(slotList)].sort((a, b) => a - b).join(', ')}`;
  const inheritedSlots = acceptancesOf(run, 'send').flatMap(({ proposal }) =>
    proposal.ballot.node === 't1' ? proposal.slot : [],
  );
  const repeatedSlots = inheritedSlots.filter((slot, i) => inheritedSlots.indexOf(slot) < i);
  return {
    text: 't1 plays the earlier leaders. In which slots was a value chosen before any of your replicas had started?',
    fact: `Chosen were ${earlyChoices.map(({ proposal }) => formatProposal(proposal)).join(', and ')}. With one acceptor down, your leader could not tell these from the slots that were still open.`,
    about: earlyChoices.map(({ event }) => event),
    answer: {
      choice: format(earlyChoices.map(({ proposal }) => proposal.slot)),
      wrong: ['in none', format(inheritedSlots), format(repeatedSlots)],
    },
  };
});

const isDecision = ({ kind }: RunEvent) => kind === 'return';
const isApplied = ({ kind }: RunEvent) => kind === 'emit';

export const explain: readonly QuestionSet[] = [
  {
    scenario: 'B1',
    questions: [
      whenChosenQuestion,
      whatHappenedBefore({ pick: isDecision }),
      whatIfLost({ pick: isDecision }),
    ],
  },
  {
    scenario: 'C3',
    questions: [
      chosenBeforeQuestion,
      whatHappenedBefore({ pick: isApplied }),
      whatIfLost({ pick: isApplied }),
    ],
  },
];
