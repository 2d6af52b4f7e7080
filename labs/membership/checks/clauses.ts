/** What a submission must keep: the text of CONTRACT.md, and the wording of each failure. */
import { defineClauses } from 'faultlab';
import {
  CONVERGE_MS,
  CONVERGE_PARTITIONED_MS,
  LEAVE_MS,
  MESSAGES_MAX,
  PHI_THRESHOLD,
  TOLERATED_SILENCE_MS,
} from '../contract.ts';
import { formatTimeLimit } from './format.ts';
import {
  CONCURRENT_FAILURES_MAX,
  GRADUAL_RISE,
  LONG_SILENCE_INTERVALS,
  RATE_WINDOW_MS,
  SHORT_SILENCE_INTERVALS,
  SLOW_MEMBER,
} from './limits.ts';

const DETECTOR_HEADING = 'The detector (part A)';
const REPORTS_HEADING = 'Each report of a member, when it is made';
const PROGRESS_HEADING = 'The group';

export const clauses = defineClauses({
  noView: {
    kind: 'contract',
    when: REPORTS_HEADING,
    text: 'It names a member, and one of the four states.',
    headline: 'A view has the name of a member and one of four states',
    source: 'contract, MemberOutputs',
    hint: 'which names and which states does the contract have?',
  },
  falseDeath: {
    when: REPORTS_HEADING,
    text: `A member that others can reach is not declared dead, even if it is silent for up to ${formatTimeLimit(TOLERATED_SILENCE_MS)} at a time.`,
    source: `contract, TOLERATED_SILENCE_MS`,
    hint: 'which message or timer led to this report?',
  },
  risen: {
    when: REPORTS_HEADING,
    text: `Old news does not bring back a member that has been gone for ${formatTimeLimit(CONVERGE_MS)}, however late it arrives.`,
    hint: 'how old is this news, and what did this member still know of the one it is about?',
  },
  falseLeave: {
    when: REPORTS_HEADING,
    text: 'Only a member that has called `leave` is reported as `left`.',
    source: 'contract, MemberState',
    hint: 'which message or timer led to this report?',
  },
  leaverDead: {
    when: REPORTS_HEADING,
    text: 'A member that has left is not declared dead, even if others crash while it leaves.',
    hint: 'what had this member heard of the one that left?',
  },
  needlessDoubt: {
    when: REPORTS_HEADING,
    text: 'If no message is lost, a few cut links do not make a member a suspect. Of any three helpers, one can reach it.',
    headline: 'A member that others can reach is not suspected',
    source: 'SWIM §3; CONTRACT.md',
    hint: 'which other members did it ask, and what did they find out?',
  },
  blamesOthers: {
    when: REPORTS_HEADING,
    text: `A slow member, whose messages take ${formatTimeLimit(SLOW_MEMBER.latencyMs)} each way, suspects others at most ${SLOW_MEMBER.suspicionsMax} times in ${formatTimeLimit(SLOW_MEMBER.forMs)}.`,
    hint: 'what does this member know about its own delays when a probe fails?',
  },
  agreement: {
    kind: 'liveness',
    when: PROGRESS_HEADING,
    text: `All agree within ${formatTimeLimit(CONVERGE_MS)} after a member crashes, restarts, joins or leaves, or a cut ends. When more than ${CONCURRENT_FAILURES_MAX} members die at once, they have ${formatTimeLimit(CONVERGE_PARTITIONED_MS)}.`,
    rules: {
      notDetected: {
        text: `A member that is gone is dead for all others in time.`,
        hint: 'which member finds it out first, and how does the news reach the others?',
      },
      notBack: {
        text: `A member that is back is alive for all others in time.`,
        hint: 'what has this member said of itself since it came back, and what did the others make of that?',
      },
      notKnown: {
        text: `A newcomer is known to all in time.`,
        hint: 'which member does a newcomer contact, and how does the news reach the others?',
      },
      leaveLost: {
        text: `That a member has left is known to all in time.`,
        hint: 'which members knew that it leaves when it was switched off?',
      },
    },
  },
  cutUnnoticed: {
    kind: 'liveness',
    when: PROGRESS_HEADING,
    text: `While the network is cut in parts, the members of each part agree within ${formatTimeLimit(CONVERGE_PARTITIONED_MS)}.`,
    hint: 'what does this member wait for, and can its own part of the network provide it?',
  },
  leaveHangs: {
    kind: 'liveness',
    when: PROGRESS_HEADING,
    text: `\`leave\` resolves within ${formatTimeLimit(LEAVE_MS)}, also just after any number of others have crashed.`,
    source: `contract, LEAVE_MS`,
    hint: 'how does leave end, on each of its paths?',
  },
  chatty: {
    kind: 'contract',
    when: PROGRESS_HEADING,
    text: `While nothing changes, each member sends at most ${MESSAGES_MAX} messages a second, requests and replies, on average over ${formatTimeLimit(RATE_WINDOW_MS)} or longer.`,
    headline: `A member sends at most ${MESSAGES_MAX} messages a second`,
    source: `contract, MESSAGES_MAX`,
    hint: 'which of these messages are too many: its own requests, or its replies to many others?',
  },
  noLevel: {
    kind: 'contract',
    when: DETECTOR_HEADING,
    text: 'A suspicion is a number from 0 on; `Infinity` is allowed.',
    source: 'contract, DetectorLike.suspicion',
    hint: 'what is divided by zero, or was never set?',
  },
  falseAlarm: {
    when: DETECTOR_HEADING,
    text: `After a silence of less than ${SHORT_SILENCE_INTERVALS} usual intervals, it is below ${PHI_THRESHOLD}.`,
    headline: `A silence of less than ${SHORT_SILENCE_INTERVALS} usual intervals is no death`,
    hint: 'from which intervals was this level computed?',
  },
  overlooked: {
    kind: 'liveness',
    when: DETECTOR_HEADING,
    text: `After a silence of ${LONG_SILENCE_INTERVALS} usual intervals, it is at least ${PHI_THRESHOLD}.`,
    headline: `A silence of ${LONG_SILENCE_INTERVALS} usual intervals is a death`,
    hint: 'from which intervals was this level computed?',
  },
  suspicionFalls: {
    when: DETECTOR_HEADING,
    text: 'It does not fall while the sender is silent.',
    headline: 'While a node is silent, its suspicion does not fall',
    hint: 'what but a heartbeat makes a suspicion smaller here?',
  },
  askingChanges: {
    when: DETECTOR_HEADING,
    text: 'Asking for it does not change it.',
    headline: 'Asking for a suspicion changes nothing',
    source: 'contract, DetectorLike.suspicion',
    hint: 'what does suspicion store?',
  },
  noDegrees: {
    when: DETECTOR_HEADING,
    text: `When a sender that beats every ${GRADUAL_RISE.intervalMs} ms falls silent, it is above 1 at least ${GRADUAL_RISE.riseMs} ms before it reaches ${PHI_THRESHOLD}.`,
    headline: `Suspicion grows by degrees: it passes 1 at least ${GRADUAL_RISE.riseMs} ms before ${PHI_THRESHOLD}`,
    hint: 'does the detector measure, or does it decide?',
  },
});
