/**
 * The questions of `lab explain crdt`: how fast an operation spreads, and which edits a replica had
 * seen. Protocols and data types are the student's own, so the questions are about what is
 * reported, and about the order of messages.
 */
import {
  citeEvent,
  formatList,
  type Measurement,
  predictMetric,
  type QuestionSet,
  question,
  type RunEvent,
  type RunRecord,
  seconds,
  whatChanged,
  whatHappenedBefore,
  whatIfLost,
  whichLine,
} from 'faultlab';
import type { CrdtContract } from '../checks/types.ts';
import type { Reports } from '../contract.ts';

const isOutputNamed = (name: keyof Reports) => (event: RunEvent) =>
  event.details.emitted?.name === name;

/** The time from the first delivery of the run's first operation to its last delivery. */
function propagationTimes(run: RunRecord): Measurement[] {
  const deliveries = run.events.filter(isOutputNamed('delivers'));
  const [first] = deliveries;
  const deliveriesOfFirst = deliveries.filter(
    ({ details }) => details.emitted?.value === first?.details.emitted?.value,
  );
  const last = deliveriesOfFirst.at(-1);
  return first && last && last !== first
    ? [{ value: last.atMs - first.atMs, about: [first, last] }]
    : [];
}

/** The character that an edit inserted, or undefined unless it inserted exactly one. */
function insertedCharacterOf({ details: { emitted } }: RunEvent<CrdtContract>): string | undefined {
  const text = emitted?.name === 'edits' ? emitted.value?.text : undefined;
  return text?.length === 1 ? text : undefined;
}

/** Asks which edit a replica had not seen, although it happened earlier in real time. */
const unseenEditQuestion = question('unseen', (run) => {
  const insertions = run.events.filter(insertedCharacterOf);
  const candidates = insertions.flatMap((event) => {
    const earlierEdits = insertions.filter(
      (other) => other.number < event.number && other.node !== event.node,
    );
    const seenEdits = earlierEdits
      .filter((other) => run.order(other, event) === 'before')
      .slice(-3);
    // Choose a concurrent edit that is older than a known one, so that timestamps mislead.
    const concurrentEdit = earlierEdits.findLast(
      (other) =>
        run.order(other, event) === 'concurrent' && other.number < (seenEdits[2]?.number ?? 0),
    );
    return concurrentEdit && seenEdits.length === 3 ? [{ event, seenEdits, concurrentEdit }] : [];
  });
  const last = candidates.at(-1);
  if (last === undefined) return undefined;
  const { event, seenEdits, concurrentEdit } = last;
  const format = (other: RunEvent) =>
    `"${insertedCharacterOf(other)}", which ${other.node} typed at ${seconds(other.atMs)}`;
  return {
    text: `${citeEvent(event)}. Which of these characters had not reached ${event.node} by then?`,
    fact: `${concurrentEdit.node} typed "${insertedCharacterOf(concurrentEdit)}" earlier, but no message with it had arrived at ${event.node}. ${formatList(seenEdits.map((other) => `"${insertedCharacterOf(other)}"`))} had arrived.`,
    about: [concurrentEdit, event],
    answer: { choice: format(concurrentEdit), wrong: seenEdits.map(format), inOrder: true },
  };
});

export const explain: readonly QuestionSet[] = [
  {
    scenario: 'B1',
    questions: [
      predictMetric({
        id: 'fewer-nodes',
        measure: propagationTimes,
        isExpectedChange: () => true,
        describeBaseline: (ms, [first]) =>
          `${first ? citeEvent(first) : ''}, and ${ms} ms later all 32 nodes have delivered it.`,
        change: { nodes: { g: 8 } },
        prompt: 'How many would it be with eight nodes?',
        unit: 'ms',
        relativeTolerance: 0.35,
        explanation:
          'In each round, everybody who has it tells others. So the number of rounds grows much more slowly than the number of nodes.',
      }),
    ],
  },
  {
    scenario: 'B2',
    questions: [
      whatHappenedBefore({ pick: isOutputNamed('delivers') }),
      whatIfLost({ pick: isOutputNamed('delivers') }),
      whichLine(),
    ],
  },
  {
    scenario: 'C6',
    questions: [
      unseenEditQuestion,
      whatHappenedBefore({ pick: isOutputNamed('edits') }),
      whatChanged({ fields: ['text'] }),
    ],
  },
];
