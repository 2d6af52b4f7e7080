/** What `lab explain raft-membership` asks: about a change that is undone, and one that is finished. */
import {
  citeEvent,
  type Explain,
  question,
  type RunEvent,
  type RunRecord,
  whatCaused,
  whatHappenedBefore,
  whatIfLost,
  whichLine,
} from 'faultlab';
import { formatConfiguration, isJoint, isSame } from '../checks/configurations.ts';
import type { Configuration, RaftState } from '../contract.ts';

const isElected = ({ details }: RunEvent) => details.role === 'leader';

const isConfigurationApplied = ({ details: { emitted } }: RunEvent) =>
  emitted?.name === 'apply' && 'configuration' in Object(emitted.value);

/** The changes of one server's configuration, in order. */
function historyOf(run: RunRecord, node: string) {
  const history: { event: RunEvent; configuration: Configuration }[] = [];
  for (const event of run.events.filter((each) => each.node === node)) {
    const state = run.stateAfter(node, event.number) as Partial<RaftState> | undefined;
    // A server that has not read its disk yet has an empty log.
    const configuration = state?.lastLogIndex ? state.configuration : undefined;
    const last = history.at(-1)?.configuration;
    if (configuration && !(last && isSame(last, configuration)))
      history.push({ event, configuration });
  }
  return history;
}

/** Asks why a server goes back to a configuration that it has had before. */
const undoneQuestion = question('undone', (run) => {
  for (const node of run.nodes) {
    const history = historyOf(run, node);
    const i = history.findIndex(({ configuration }, at) => {
      const earlier = at > 2 ? history[at - 2]?.configuration : undefined;
      return earlier !== undefined && isSame(earlier, configuration);
    });
    const [lost, back] = [history[i - 1], history[i]];
    if (lost === undefined || back === undefined) continue;
    return {
      text: `${citeEvent(back.event)}. ${node} goes from ${formatConfiguration(lost.configuration)} back to ${formatConfiguration(back.configuration)}, and nobody has asked for that. Why?`,
      fact: `${node} had acted on that configuration since #${lost.event.number}. No server has applied it by then.`,
      about: [lost.event, back.event],
      answer: {
        choice: 'its entry was not committed, and a later leader has replaced it',
        wrong: [
          'a new leader always undoes the last change of its predecessor',
          'the change has timed out, and the server has taken it back by itself',
          'its entry was committed, and a later leader has appended the old configuration again',
        ],
      },
    };
  }
  return undefined;
});

const majorityOf = (voters: readonly string[]) => Math.floor(voters.length / 2) + 1;

/** Asks for the smallest quorum of a joint configuration of C2, whose two sets have no voter in common. */
const quorumQuestion = question('quorum', (run) => {
  const [first] = run.nodes
    .flatMap(
      (node) => historyOf(run, node).find(({ configuration }) => isJoint(configuration)) ?? [],
    )
    .sort((a, b) => a.event.number - b.event.number);
  if (first === undefined) return undefined;
  const { event, configuration: joint } = first;
  const [old, next] = [majorityOf(joint.oldVoters), majorityOf(joint.voters)];
  return {
    text: `${citeEvent(event)}. On how many servers, at the least, must the entry with ${formatConfiguration(joint)} be before it is committed?`,
    fact: `${old} of the old voters and ${next} of the new ones: a configuration is committed by its own quorum.`,
    about: [event],
    answer: { number: old + next, tolerance: 0, unit: 'servers' },
  };
});

export const explain: readonly Explain[] = [
  {
    scenario: 'B4',
    questions: [
      undoneQuestion,
      whatCaused({ pick: isConfigurationApplied }),
      whichLine({ method: 'appendEntries' }),
    ],
  },
  {
    scenario: 'C2',
    questions: [
      quorumQuestion,
      whatHappenedBefore({ pick: isElected }),
      whatIfLost({ pick: isConfigurationApplied }),
    ],
  },
];
