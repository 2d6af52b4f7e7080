/**
 * Chooses the wrong options of a quiz question so that no blind rule finds the right one. A blind
 * rule sorts the options by something that can be seen without understanding the run, such as their
 * times or lengths, and takes the option at a fixed rank.
 */
import type { Rng } from '../sim/prng.ts';
import { DISTRACTORS_MIN, OPTIONS_MAX } from './question.ts';

export interface ChoiceDraft {
  readonly text: string;
  readonly choice: string;
  readonly wrong: readonly string[];
  /** The right options of the same question in other runs, which students can pass on. */
  readonly usual: readonly string[];
}

/** Gives each option a value by which a rule sorts them. */
type Measure = (option: string, options: readonly string[]) => number;

const WRONG_OPTIONS_MAX = 40;
const HANDS_TRIED = 200;
const DECK_SIZE = 12;
/** By how much the right option may be more often at one rank than chance has it. */
const EXCESS_MAX = 0.09;

/**
 * Builds a deck of hands of wrong options, over which the right option takes each rank about equally
 * often by every measure, and draws one hand. Returns undefined if there is no such deck.
 */
export function dealFairOptions(draft: ChoiceDraft, rng: Rng): string[] | undefined {
  const wrong = [...new Set(draft.wrong)]
    .filter((option) => option !== draft.choice)
    .slice(0, WRONG_OPTIONS_MAX);
  if (wrong.length < DISTRACTORS_MIN) return undefined;
  const measures = measuresOf(draft);
  const hands = handsOf(wrong, rng).map((hand) => {
    const options = [draft.choice, ...hand];
    return { hand, hits: measures.flatMap((measure) => hitsByRank(measure, options)) };
  });
  const chance = 1 / Math.min(OPTIONS_MAX, wrong.length + 1);
  let totals = (hands[0]?.hits ?? []).map(() => 0);
  const deck: string[][] = [];
  while (deck.length < DECK_SIZE) {
    // The cube makes the most successful rule count most.
    const costs = hands.map(({ hits }) =>
      hits.reduce((sum, hit, i) => sum + cube(hit + (totals[i] as number)), 0),
    );
    const best = hands[costs.indexOf(Math.min(...costs))] as (typeof hands)[number];
    totals = totals.map((total, i) => total + (best.hits[i] as number));
    deck.push(best.hand);
  }
  return Math.max(...totals) / DECK_SIZE <= chance + EXCESS_MAX ? rng.pick(deck) : undefined;
}

const cube = (value: number) => value * value * value;

/** Distinct random choices of as many wrong options as a question has. */
function handsOf(wrong: readonly string[], rng: Rng): string[][] {
  const hands = new Map<string, string[]>();
  for (let i = 0; i < HANDS_TRIED; i++) {
    const hand = new Set<string>();
    while (hand.size < Math.min(OPTIONS_MAX - 1, wrong.length)) hand.add(rng.pick(wrong));
    hands.set([...hand].sort().join('\n'), [...hand]);
  }
  return [...hands.values()];
}

/** For each rank, the chance that it holds the first option. Ties are broken by lot. */
function hitsByRank(measure: Measure, options: readonly string[]): number[] {
  const values = options.map((option) => measure(option, options));
  const [own] = values;
  const sorted = values.toSorted((a, b) => Number(a > b) - Number(a < b));
  const tieCount = values.filter((value) => value === own).length;
  return sorted.map((value) => (value === own ? 1 / tieCount : 0));
}

function measuresOf({ text, usual }: ChoiceDraft): Measure[] {
  const wordsOf = cached((phrase) => new Set(phrase.match(/\p{L}[\p{L}\d]*/gu)));
  // Whole numbers keep the ties that the order of the additions would break.
  const sharedPpm = cached((a) =>
    cached((b) => {
      const [own, other] = [wordsOf(a), wordsOf(b)];
      return Math.round((1e6 * own.intersection(other).size) / (own.union(other).size || 1));
    }),
  );
  const likeness = (option: string, others: readonly string[]) =>
    others.reduce((sum, other) => sum + sharedPpm(option)(other), 0);
  // Names that differ only in their numbers have one role, and a proposer stands out among acceptors.
  const rolesOf = cached((option) => option.replace(/\d+/g, ''));
  const figures = usual.flatMap((option) => figureOf(option) ?? []);
  const distanceToUsual = (figure = Number.POSITIVE_INFINITY) =>
    Math.min(...figures.map((other) => Math.abs(figure - other)));
  return [
    cached((option) => figureOf(option) ?? Number.NEGATIVE_INFINITY),
    cached((option) => figureOf(option) ?? Number.POSITIVE_INFINITY),
    cached((option) => distanceToUsual(figureOf(option))),
    cached((option) => option.length),
    cached((option) => likeness(option, [text])),
    cached((option) => likeness(option, usual)),
    cached((option) => likeness(rolesOf(option), usual.map(rolesOf))),
    likeness,
    (option, options) => likeness(rolesOf(option), options.map(rolesOf)),
  ];
}

/** The first time in an option, or else its first number that is not part of a name. */
function figureOf(option: string): number | undefined {
  const [figure] = /\d+\.\d+(?= s\b)/.exec(option) ?? /\b\d+/.exec(option) ?? [];
  return figure === undefined ? undefined : Number(figure);
}

function cached<T>(compute: (text: string) => T): (text: string) => T {
  const values = new Map<string, T>();
  return (text) => values.getOrInsertComputed(text, compute);
}
