/**
 * Finds sections for a query. The whole course is about a megabyte of text, so scanning it is
 * quicker than loading an inverted index.
 */
import type { SearchEntry } from '../course.ts';

const MATCHES_MAX = 20;
const EXCERPT_CONTEXT_CHARS = 40;
const EXCERPT_CHARS = 170;

export interface SearchMatch {
  readonly entry: SearchEntry;
  /** Text around the first hit. The parts at odd indices are hits. */
  readonly excerpt: readonly string[];
}

/** The sections that have every word of the query, best first. Headings count most, and so do the words as typed. */
export function findMatches(entries: readonly SearchEntry[], query: string): SearchMatch[] {
  const typedWords = query.split(/\s+/).filter(Boolean);
  const words = typedWords.map(patternOf);
  if (words.length === 0) return [];
  const [patterns, exactPatterns] = [words, typedWords.map(RegExp.escape)].map((sources) =>
    sources.map((source) => new RegExp(source, 'gi')),
  ) as [RegExp[], RegExp[]];
  const phrase = new RegExp(words.join(' '), 'i');
  const anyWord = new RegExp(`(${words.join('|')})`, 'i');
  return entries
    .map((entry) => ({
      entry,
      score: scoreOf(entry, patterns, phrase) + 2 * scoreOf(entry, exactPatterns, phrase),
    }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .slice(0, MATCHES_MAX)
    .map(({ entry }) => ({ entry, excerpt: excerptOf(entry.text, phrase, anyWord) }));
}

function scoreOf({ page, heading, text }: SearchEntry, patterns: RegExp[], phrase: RegExp): number {
  const title = heading || page;
  let score = (phrase.test(title) ? 8 : 0) + (phrase.test(text) ? 2 : 0);
  for (const pattern of patterns) {
    const countIn = (field: string) => field.match(pattern)?.length ?? 0;
    const textScore = Math.log2(1 + countIn(text));
    const wordScore = (countIn(title) > 0 ? 6 : 0) + (countIn(page) > 0 ? 2 : 0) + textScore;
    if (wordScore === 0) return 0;
    score += wordScore;
  }
  return score;
}

function excerptOf(text: string, phrase: RegExp, anyWord: RegExp): string[] {
  const matchIndex = text.search(phrase.test(text) ? phrase : anyWord);
  const from =
    matchIndex <= EXCERPT_CONTEXT_CHARS
      ? 0
      : text.lastIndexOf(' ', matchIndex - EXCERPT_CONTEXT_CHARS) + 1;
  const to = Math.max(from + EXCERPT_CHARS, matchIndex + EXCERPT_CONTEXT_CHARS);
  return `${from > 0 ? '…' : ''}${text.slice(from, to)}${to < text.length ? '…' : ''}`.split(
    anyWord,
  );
}

/** Matches the other forms of a word too: "fencing" finds "fence", and "leases" finds "leased". */
function patternOf(word: string): string {
  const stem = /^([a-z]{4,}?)(?:ing|ed|es|e|s)$/i.exec(word)?.[1];
  return stem === undefined ? RegExp.escape(word) : `${stem}(?:ing|ed|es|e|s|\\b)`;
}
