/**
 * Finds the questions about one scenario that cannot be answered without reading the run. Each
 * question is asked about several runs. One whose answer recurs is dropped, since students can pass
 * that answer on, and so is one whose options cannot be dealt fairly.
 */
import type { DraftAnswer, QuestionDraft, QuestionGenerator, RunEvent } from '../lab/question.ts';
import type { Rng } from '../sim/prng.ts';
import { dealFairOptions } from './fair-options.ts';
import { buildQuestion, isCorrect, type Question, type RunName } from './question.ts';
import type { RecordedRun } from './recorded-run.ts';

/** A question that samples its subject is drafted this often, unless it needs costly reruns. */
const DRAFTS_PER_RUN = 8;
/** A kind of question is given up if this many runs have offered no fair one. */
const TRIAL_RUNS = 3;
/** Fewer runs do not show whether an answer recurs. */
const RUNS_MIN = 4;
/** A kind of question is dropped if one answer is right in more runs than this. */
const RECURRING_RUNS_MAX = 2;
/** One question is dropped if more than this share of the other runs' drafts have its answer. */
const RECURRING_SHARE_MAX = 0.06;

interface Drafted {
  /** Not the whole run: the events of several long ones would fill the memory. */
  readonly run: RunName;
  /** All drafts about that run. The first stands for the run when runs are counted. */
  readonly drafts: readonly [QuestionDraft, ...QuestionDraft[]];
}

/**
 * At most one question of each generator for each of the runs that pass.
 *
 * @param runs each gives a run when it is needed, as two of an outage may fill a worker's memory
 */
export async function unguessableQuestions(
  runs: readonly (() => RecordedRun | Promise<RecordedRun>)[],
  generators: readonly QuestionGenerator[],
  rng: Rng,
): Promise<Question[]> {
  const pool = new Map(generators.map((generator) => [generator, [] as Drafted[]]));
  const draftAbout = async (getRun: (typeof runs)[number]) => {
    const run = await getRun();
    for (const [generator, drafted] of run.result.verdict === 'passed' ? pool : []) {
      const [first, ...rest] = await draftsOf(run, generator);
      if (first === undefined) continue;
      drafted.push({ run: { scenario: run.scenario, seed: run.seed }, drafts: [first, ...rest] });
      const isHopeless =
        drafted.length === TRIAL_RUNS &&
        !drafted.some((own) => firstFairQuestion(own, [], generator, rng));
      if (isHopeless || hasRecurringAnswer(drafted, generator)) pool.delete(generator);
    }
  };
  for (const getRun of runs) if (pool.size > 0) await draftAbout(getRun);
  return [...pool]
    .filter(([, drafted]) => drafted.length >= RUNS_MIN)
    .flatMap(([generator, drafted]) =>
      drafted.flatMap((own) => {
        const usual = drafted.flatMap((other) => (other === own ? [] : other.drafts));
        return firstFairQuestion(own, usual, generator, rng) ?? [];
      }),
    );
}

async function draftsOf(run: RecordedRun, generator: QuestionGenerator): Promise<QuestionDraft[]> {
  const drafts = new Map<string, QuestionDraft>();
  const { samples, reruns } = run.counts;
  try {
    for (let i = 0; i < DRAFTS_PER_RUN; i++) {
      const draft = await generator.make(run);
      if (draft !== undefined) drafts.set(draft.text, withoutRun(draft));
      if (!run.sampler || run.counts.samples === samples || run.counts.reruns > reruns) break;
    }
  } catch {
    // `lab explain` reports a generator that throws. A quiz does without its question.
  }
  return [...drafts.values()];
}

/** An event keeps its whole run in memory, and a question needs only its number and its time. */
function withoutRun({ text, fact, about, answer, typedAnswer }: QuestionDraft): QuestionDraft {
  const bare = ({ number, atMs }: RunEvent) => ({ number, atMs }) as RunEvent;
  const bareAnswer = (given: DraftAnswer): DraftAnswer =>
    'event' in given ? { event: bare(given.event), orAlso: given.orAlso?.map(bare) ?? [] } : given;
  return {
    text,
    fact,
    about: about.map(bare),
    answer: bareAnswer(answer),
    typedAnswer: typedAnswer && bareAnswer(typedAnswer),
  };
}

const hasRecurringAnswer = (drafted: readonly Drafted[], generator: QuestionGenerator) =>
  drafted.some(
    ({ drafts: [known] }) =>
      drafted.filter(({ run, drafts }) => isRightFor(known, drafts[0], run, generator)).length >
      RECURRING_RUNS_MAX,
  );

/** @param usual the same question about other runs */
function firstFairQuestion(
  { run, drafts }: Drafted,
  usual: readonly QuestionDraft[],
  generator: QuestionGenerator,
  rng: Rng,
): Question | undefined {
  const usualChoices = usual.flatMap(({ answer }) => ('choice' in answer ? answer.choice : []));
  const recurs = (draft: QuestionDraft, others: readonly QuestionDraft[]) =>
    others.filter((known) => isRightFor(known, draft, run, generator)).length >
    RECURRING_SHARE_MAX * others.length;
  for (const draft of drafts) {
    if (recurs(draft, usual)) continue;
    if (!('choice' in draft.answer)) return buildQuestion(run, generator, draft);
    const { choice, wrong, spare = [] } = draft.answer;
    const hand = dealFairOptions(
      { text: draft.text, choice, wrong: [...wrong, ...spare], usual: usualChoices },
      rng,
    );
    if (hand) return buildQuestion(run, generator, { ...draft, answer: { choice, wrong: hand } });
    const [typed] = asTyped(draft);
    if (typed && !recurs(typed, usual.flatMap(asTyped)))
      return buildQuestion(run, generator, typed);
  }
  return undefined;
}

const asTyped = (draft: QuestionDraft): QuestionDraft[] =>
  draft.typedAnswer ? [{ ...draft, answer: draft.typedAnswer }] : [];

/** Whether the answer to `known` is also right for `draft`. */
function isRightFor(
  known: QuestionDraft,
  draft: QuestionDraft,
  run: RunName,
  generator: QuestionGenerator,
): boolean {
  if ('choice' in known.answer || 'choice' in draft.answer)
    return (
      'choice' in known.answer &&
      'choice' in draft.answer &&
      withRoughTimes(known.answer.choice) === withRoughTimes(draft.answer.choice)
    );
  const [answer = ''] = buildQuestion(run, generator, known)?.answers ?? [];
  return isCorrect(buildQuestion(run, generator, draft) as Question, answer);
}

/** Whoever is told "at 1.004 s" also finds "at 1.007 s". */
const withRoughTimes = (option: string) =>
  option.replace(/\d+\.\d+(?= s\b)/g, (time) => Number(time).toFixed(1));
