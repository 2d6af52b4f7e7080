/** The questions of a lab that names none: the ready-made ones, about two of its scripted runs. */
import { isHiddenPart } from '../lab/hidden.ts';
import type { SimulatedLab } from '../lab/lab.ts';
import type { QuestionGenerator, QuestionSet, RunEvent, RunRecord } from '../lab/question.ts';
import { whatCaused, whichLine } from './code-questions.ts';
import { whatChanged, whatHappenedBefore, whatValue, whatWasKnown } from './order-questions.ts';
import { whatIfCrashed, whatIfLost } from './what-if.ts';

const pick = ({ kind }: RunEvent) => kind === 'emit' || kind === 'return';

const whatWas = [whichLine(), whatChanged(), whatCaused({ pick }), whatHappenedBefore({ pick })];
/** These repeat a run many times, so they suit only short ones. */
const whatIf = [whatIfLost({ pick }), whatIfCrashed({ pick })];
const SHORT_RUN_EVENTS_MAX = 300;
/** Some questions search the whole run for each event that they consider. */
const MEDIUM_RUN_EVENTS_MAX = 5000;

const isSendOrResult = (event: RunEvent) => event.kind === 'send' || pick(event);

/** What a quiz can ask about any run. A program has too few lines that send for `whichLine`. */
export const readyMadeFor = ({ events }: RunRecord): QuestionGenerator[] => [
  whatCaused({ pick: isSendOrResult }),
  whatWasKnown(),
  ...(events.length <= MEDIUM_RUN_EVENTS_MAX
    ? [whatValue(), whatChanged(), whatHappenedBefore({ pick: isSendOrResult })]
    : []),
  ...(events.length <= SHORT_RUN_EVENTS_MAX ? whatIf : []),
];

/**
 * The scenarios that ready-made questions suit. Students and graders must choose alike, so hidden
 * parts are left out, and a student's own scenarios, which have no points.
 */
export const scriptedScenariosOf = ({ parts }: SimulatedLab): string[] =>
  parts
    .filter((part) => !isHiddenPart(part))
    .flatMap(({ scenarios }) => scenarios)
    .filter(({ points, plan, shipped }) => points > 0 && plan === undefined && !shipped)
    .map(({ id }) => id);

/** The first scenario is the plainest and shortest, and the last has the most to trace back. */
export function defaultQuestionSets(lab: SimulatedLab): QuestionSet[] {
  return scriptedScenariosOf(lab)
    .filter((_, i, ids) => i === 0 || i === ids.length - 1)
    .map((scenario, i) => ({
      scenario,
      questions: [...whatWas, ...(i === 0 ? whatIf : [])],
    }));
}
