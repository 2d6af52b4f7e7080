/** The contract: what a trigger must show, and what a repair must keep. */

import { defineClauses } from 'faultlab';
import { percent } from '../../../labs/kit/format.ts';
import { IN_FIX, IN_REPRODUCTION } from '../../../labs/kit/outages.ts';
import { CAPACITY_FACTOR, DOWN_SHARE, RECOVERY_MS } from './limits.ts';

const IN_NORMAL_OPERATION =
  'In normal operation, which resumes two minutes after a cut, with memberships of the usual size';

export const clauses = defineClauses({
  staysDown: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: 'For three minutes, starting a minute after the trigger is over, **at most 5 %** of the servers are in service, though nothing is broken. Four times the capacity alone does not help. Adding it during a pause of a minute does.',
    rules: {
      collapse: {
        text: `The goal: the trigger takes the region down: at most ${percent(DOWN_SHARE)} of the servers in service.`,
        hint: 'how many servers must ask at the same moment before the answers come too late?',
      },
      persistence: {
        text: `The goal: with nothing broken any more, the region stays down for three minutes: at most ${percent(DOWN_SHARE)} of the servers in service.`,
        hint: 'the servers came back: from how many more questions would the line not have recovered?',
      },
      capacityCures: {
        text: `The goal: ${CAPACITY_FACTOR} × the capacity alone does not bring the region back: at most ${percent(DOWN_SHARE)} of the servers in service.`,
        hint: 'how many questions a second do all servers together ask when none is answered?',
      },
      noWayBack: {
        text: 'The goal: a pause in which capacity is added ends the outage, as it did in 2015.',
        hint: 'what is still broken when the questions are let in again?',
      },
    },
  },
  retryStorm: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: 'Only the network failed. The servers do the rest: they ask at **ten times** the usual rate or more, the metadata service is **at least 95 % busy**, and **at most 5 %** of its answers come in time.',
    rules: {
      otherCause: {
        text: 'The goal: only the network failed in 2015.',
        hint: 'who asks for its membership after a failure of the network, and when?',
      },
      amplification: {
        text: 'The goal: questions are asked at ten times the usual rate or more.',
        hint: 'how often does one server ask while nobody answers?',
      },
      workForNobody: {
        text: 'The goal: the metadata service is busy, and nearly all of its answers are late.',
        hint: 'what does an answer cost, and what is it worth after a second?',
      },
    },
  },
  staleMembership: {
    when: IN_FIX,
    text: 'A server whose membership is older than two periods (`ServerHandle.maxAgeMs`) is **never** in service.',
    hint: 'who calls `leave` in time, even while this server sleeps or waits for an answer?',
  },
  recovery: {
    when: IN_FIX,
    kind: 'liveness',
    text: 'From **60 s** after the network is back, at least 99 % of the servers are in service.',
    hint: 'what keeps the servers that are out of service from coming back?',
  },
  loneServer: {
    when: IN_FIX,
    kind: 'liveness',
    text: 'A server that is cut off alone takes no other out of service, and is back within 60 s.',
    rules: {
      othersSuffer: {
        text: 'A server that is cut off alone takes nobody else out of service.',
        hint: 'why did that server leave, and has it anything to do with the one that was cut off?',
      },
      givesUp: {
        text: `A server that was cut off alone is back within ${RECOVERY_MS / 1000} s.`,
        hint: 'when does this server ask next, and is it answered?',
      },
    },
  },
  calmLatency: {
    when: IN_NORMAL_OPERATION,
    kind: 'liveness',
    text: 'All servers are in service, and 99 % of the answers come within 1 s.',
    headline:
      'In normal operation all servers are in service, and 99 % of the answers come within 1 s.',
    hint: 'which questions were answered late or not at all, and what did their servers do then?',
  },
  calmCost: {
    when: IN_NORMAL_OPERATION,
    kind: 'liveness',
    text: 'The servers ask once a period, ±20 %.',
    headline: 'In normal operation a server asks once a period, ±20 %.',
    hint: 'what makes a server ask, and how often does each of these causes occur?',
  },
});
