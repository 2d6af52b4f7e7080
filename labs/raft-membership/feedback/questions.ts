/**
 * What `lab explain raft-membership` asks: about a change that is undone, and one that is finished.
 */
import {
  citeEvent,
  type QuestionSet,
  question,
  type RunEvent,
  type RunRecord,
  whatCaused,
  whatHappenedBefore,
  whatIfLost,
  whichLine,
} from 'faultlab';
import { formatConfiguration, isJoint, isSameConfiguration } from '../checks/configurations.ts';
import type { RaftContract } from '../checks/types.ts';
import type { Configuration } from '../contract.ts';

const isElected = ({ details }: RunEvent) => details.role === 'leader';

const isConfigurationApplied = ({ details: { emitted } }: RunEvent) =>
  emitted?.name === 'apply' && 'configuration' in Object(emitted.value);

/** The changes of one server's configuration, in order. */
function configurationHistory(run: RunRecord<RaftContract>, node: string) {
  const history: { event: RunEvent; configuration: Configuration }[] = [];
  for (const event of run.events.filter((candidate) => candidate.node === node)) {
    const state = run.stateAfter(node, event.number);
    // A server that has not read its disk yet has an empty log.
    const configuration = state?.lastLogIndex ? state.configuration : undefined;
    const last = history.at(-1)?.configuration;
    if (configuration && !(last && isSameConfiguration(last, configuration)))
      history.push({ event, configuration });
  }
  return history;
}

/** Asks why a server goes back to a configuration that it has had before. */
const rollbackQuestion = question('undone', (run) => {
  for (const node of run.nodes) {
    const history = configurationHistory(run, node);
    const i = history.findIndex(({ configuration }, position) => {
      const earlier = position > 2 ? history[position - 2]?.configuration : undefined;
      return earlier !== undefined && isSameConfiguration(earlier, configuration);
    });
    const [revertedChange, rollback] = [history[i - 1], history[i]];
    if (revertedChange === undefined || rollback === undefined) continue;
    return {
      text: `${citeEvent(rollback.event)}. ${node} goes from ${formatConfiguration(revertedChange.configuration)} back to ${formatConfiguration(rollback.configuration)}, and nobody has asked for that. Why?`,
      fact: `${node} had acted on that configuration since #${revertedChange.event.number}. No server has applied it by then.`,
      about: [revertedChange.event, rollback.event],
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

/**
 * Asks for the smallest quorum of a joint configuration of C2, whose two sets have no voter in
 * common.
 */
const quorumQuestion = question('quorum', (run) => {
  const [first] = run.nodes
    .flatMap(
      (node) =>
        configurationHistory(run, node).find(({ configuration }) => isJoint(configuration)) ?? [],
    )
    .sort((a, b) => a.event.number - b.event.number);
  if (first === undefined) return undefined;
  const { event, configuration: joint } = first;
  const [oldMajority, newMajority] = [majorityOf(joint.oldVoters), majorityOf(joint.voters)];
  return {
    text: `${citeEvent(event)}. On how many servers, at the least, must the entry with ${formatConfiguration(joint)} be before it is committed?`,
    fact: `${oldMajority} of the old voters and ${newMajority} of the new ones: a configuration is committed by its own quorum.`,
    about: [event],
    answer: { number: oldMajority + newMajority, tolerance: 0, unit: 'servers' },
  };
});

export const explain: readonly QuestionSet[] = [
  {
    scenario: 'B4',
    questions: [
      rollbackQuestion,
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
