/**
 * The questions that count towards a mark. They are about runs with secret seeds, which a student
 * cannot repeat, so they come with the events of those runs.
 */
import { findScenario, type SimulatedLab } from '../lab/lab.ts';
import type { QuestionSet, RunEvent } from '../lab/question.ts';
import { sanitizeLine } from '../results/sanitize.ts';
import { formatBareSeconds } from '../results/text.ts';
import { type Rng, SeededRandom } from '../sim/prng.ts';
import { truncate } from '../text/truncate.ts';
import { readyMadeFor, scriptedScenariosOf } from './default-questions.ts';
import { type Question, questionIdOf } from './question.ts';
import { RecordedRun, type RunSource } from './recorded-run.ts';
import { questionSetsOf } from './sheet.ts';
import { unguessableQuestions } from './unguessable.ts';

export interface QuizRequest {
  /** Questions are only about these scenarios. */
  readonly scenarios: readonly string[];
  /** The student's secret seeds, from which those of the runs follow. */
  readonly seeds: readonly number[];
  readonly count: number;
}

export interface Quiz {
  readonly questions: readonly QuizQuestion[];
  /** The events of each run that is asked about, one on each line, by the name of its file. */
  readonly eventFiles: Readonly<Record<string, string>>;
}

export interface QuizQuestion extends Question {
  /** The title of its scenario. */
  readonly title: string;
  /** The events of the time that it is about; none if they are too many to print. */
  readonly events: readonly string[];
  readonly eventFile: string;
}

/** About a page. */
const PRINTED_EVENTS_MAX = 70;
const EVENT_CHARS_MAX = 200;

/** Each scenario is run with this many secret seeds, which shows the answers that recur. */
const RUNS_PER_SCENARIO = 6;
/** After scenarios with this many events, a sheet repeats a kind of question, which saves time. */
const EVENTS_FOR_MORE_KINDS = 1000;
const EVENTS_FOR_SECOND_KIND = 10_000;
/** Ready-made questions are tried on at most this many scenarios. */
const FURTHER_SCENARIOS_MAX = 8;

/** Up to `count` questions, in the order of the scenarios. The result is deterministic. */
export async function buildQuiz(
  session: RunSource,
  lab: SimulatedLab,
  { scenarios, seeds, count }: QuizRequest,
): Promise<Quiz> {
  const record = (id: string, seed: number) => {
    const scenario = findScenario(lab, id);
    if (scenario === undefined) throw new Error(`${lab.slug} has no scenario ${id}`);
    return RecordedRun.record(session, scenario, seed);
  };
  const streams = seeds.map((seed) => new SeededRandom(seed));
  const rng = new SeededRandom(seeds.reduce((a, b) => a ^ b, 0));
  const secretRunsOf = (scenario: string) =>
    Array.from({ length: RUNS_PER_SCENARIO }, (_, i) => async () => {
      const seed = (streams[i % streams.length] ?? rng).int(0, 0x7fffffff);
      return Object.assign(await record(scenario, seed), { sampler: rng });
    });
  const candidates: Question[] = [];
  const ownIds = new Set<string>();
  let eventCount = 0;
  // A run is held only inside these two functions, so that it is freed before the next is made.
  const open = async ({ scenario, seed = 1, questions }: QuestionSet) => {
    const publicRun = await record(scenario, seed);
    eventCount += publicRun.events.length;
    for (const own of questions) ownIds.add(questionIdOf(publicRun, own));
    const readyMade = readyMadeFor(publicRun).filter(({ id }) => !ownIds.has(`${scenario}.${id}`));
    return { generators: [...questions, ...readyMade], handOver: [publicRun] };
  };
  const print = async (ofRun: readonly Question[], eventFile: string) => {
    const [{ scenario, seed }] = ofRun as [Question];
    const run = await record(scenario, seed);
    const { title } = run.scenario;
    return {
      text: `${run.events.map(formatEvent).join('\n')}\n`,
      printed: ofRun.map((question) => ({
        ...question,
        title,
        events: printedEventsOf(run, question, rng),
        eventFile,
      })),
    };
  };
  for (const set of quizSetsOf(lab, scenarios, rng)) {
    const kindCount = new Set(candidates.map(kindOf)).size;
    const eventsMax = kindCount > 1 ? EVENTS_FOR_MORE_KINDS : EVENTS_FOR_SECOND_KIND;
    if (kindCount >= count || (candidates.length >= count && eventCount > eventsMax)) break;
    const { generators, handOver } = await open(set);
    // `lab explain` gives its verdicts on the public run, so its answers count as known.
    const runs = [() => handOver.pop() as RecordedRun, ...secretRunsOf(set.scenario)];
    const found = await unguessableQuestions(runs, generators, rng);
    candidates.push(...found.filter(({ seed }) => seed !== (set.seed ?? 1)));
  }

  const drawn = draw(rng.shuffle(candidates), count, ownIds).sort(
    (a, b) => scenarios.indexOf(a.scenario) - scenarios.indexOf(b.scenario),
  );
  const questions: QuizQuestion[] = [];
  const eventFiles: Record<string, string> = {};
  for (const ofRun of Map.groupBy(drawn, ({ seed }) => seed).values()) {
    const eventFile = `events-${ofRun[0]?.scenario}-${Object.keys(eventFiles).length + 1}.txt`;
    const { text, printed } = await print(ofRun, eventFile);
    eventFiles[eventFile] = text;
    questions.push(...printed);
  }
  return { questions, eventFiles };
}

/** The lab's own sets about these scenarios, and then empty ones about some others. */
function quizSetsOf(lab: SimulatedLab, ids: readonly string[], rng: Rng): QuestionSet[] {
  const ownSets = questionSetsOf(lab).filter(({ scenario }) => ids.includes(scenario));
  const further = scriptedScenariosOf(lab)
    .filter((id) => ids.includes(id) && !ownSets.some(({ scenario }) => scenario === id))
    .map((scenario) => ({ scenario, questions: [] }));
  return [...rng.shuffle(ownSets), ...rng.shuffle(further).slice(0, FURTHER_SCENARIOS_MAX)];
}

const kindOf = ({ id, scenario }: Question) => id.slice(scenario.length);

/** Prefers a kind that is not drawn yet, then the lab's own questions, then a run that is drawn. */
function draw(
  candidates: readonly Question[],
  count: number,
  ownIds: ReadonlySet<string>,
): Question[] {
  const drawn: Question[] = [];
  const rankOf = (question: Question) =>
    4 * drawn.filter((other) => kindOf(other) === kindOf(question)).length +
    2 * Number(!ownIds.has(question.id)) +
    Number(!drawn.some(({ seed }) => seed === question.seed));
  const rest = [...candidates];
  while (drawn.length < count) {
    const next = rest.sort((a, b) => rankOf(a) - rankOf(b)).shift();
    if (next === undefined) break;
    drawn.push(next);
  }
  return drawn;
}

/**
 * The events of a question's time and those that its options cite. The page is filled up on both
 * sides by lot, or its first line would often be the answer.
 */
function printedEventsOf({ events }: RecordedRun, question: Question, rng: Rng): string[] {
  const { fromMs = 0, untilMs = Number.POSITIVE_INFINITY } = question.timeRange ?? {};
  const cited = question.options.flatMap(({ text }) => /^#(\d+)/.exec(text)?.[1] ?? []).map(Number);
  const isNeeded = ({ atMs, number }: RunEvent) =>
    (atMs >= fromMs && atMs <= untilMs) || cited.includes(number);
  const [first, last] = [events.findIndex(isNeeded), events.findLastIndex(isNeeded)];
  const freeLines = PRINTED_EVENTS_MAX - (last - first + 1);
  if (freeLines < 0) return [];
  const start = Math.max(0, first - rng.int(0, freeLines));
  return events.slice(start, start + PRINTED_EVENTS_MAX).map(formatEvent);
}

function formatEvent({ number, atMs, node = '', kind, text }: RunEvent): string {
  const head = `${`#${number}`.padStart(6)} ${formatBareSeconds(atMs)} ${node.padEnd(3)} ${kind.padEnd(8)}`;
  return `${head} ${truncate(sanitizeLine(text), EVENT_CHARS_MAX)}`;
}
