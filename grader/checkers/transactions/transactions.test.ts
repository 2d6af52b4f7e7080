import { describe, expect, test } from 'vitest';
import {
  blindWriteHistory,
  bruteForce,
  changedWriteHistory,
  randomHistory,
  type WriteKind,
} from '../testing/brute-force.ts';
import { checkListAppend, checkRwRegister } from './check.ts';
import { type Level, levelsImpliedBy } from './levels.ts';

const HISTORIES = Number(process.env.HISTORIES ?? 3000);

/** Returns "level verdict" for each level. Throws if brute force disagrees with the checker. */
function compareWithBruteForce(
  seed: number,
  write: WriteKind,
  history = randomHistory(seed, write),
): string[] {
  const check = write === 'append' ? checkListAppend : checkRwRegister;
  const { ruledOut, holds, anomalies } = check(history);
  return Object.entries(bruteForce(history, write)).map(([name, legal]) => {
    const level = name as Level;
    const isRuledOut = ruledOut.some((weaker) => levelsImpliedBy(level).includes(weaker));
    const isProven = holds.some((stronger) => levelsImpliedBy(stronger).includes(level));
    if (!isRuledOut && !isProven) return `${level} undecided`;
    if (legal === isProven) return `${level} ${isProven ? 'ok' : 'violated'}`;
    throw new Error(
      `seed ${seed}: ${level} is ${legal ? 'legal' : 'violated'}, the checker says ` +
        `${isProven ? 'ok' : `violated (${anomalies.map((a) => a.name)})`}\n` +
        history.map((operation) => JSON.stringify(operation)).join('\n'),
    );
  });
}

describe.each(['append', 'w'] as const)('random histories of %s', (write) => {
  test('have the verdicts of trying all runs, for each level', { timeout: 600_000 }, () => {
    const outcomeCounts = new Map<string, number>();
    for (let seed = 1; seed <= HISTORIES; seed++)
      for (const outcome of compareWithBruteForce(seed, write))
        outcomeCounts.set(outcome, (outcomeCounts.get(outcome) ?? 0) + 1);
    const fractionOf = (outcome: string) => (outcomeCounts.get(outcome) ?? 0) / HISTORIES;
    // Every level that brute force knows is decided.
    expect([...outcomeCounts.keys()].filter((outcome) => outcome.endsWith('undecided'))).toEqual(
      [],
    );
    for (const level of ['strict-serializable', 'serializable', 'snapshot-isolation']) {
      expect(fractionOf(`${level} ok`)).toBeGreaterThan(0.2);
      expect(fractionOf(`${level} violated`)).toBeGreaterThan(0.1);
    }
  });

  test('are refused if a write comes back with another value', () => {
    const check = write === 'append' ? checkListAppend : checkRwRegister;
    for (let seed = 1; seed <= HISTORIES / 30; seed++) {
      const history = changedWriteHistory(seed, write);
      if (history) expect(() => check(history), `seed ${seed}`).toThrow('came back as');
    }
  });
});

test('tangles of blind writes have the verdicts of trying all runs', {
  tags: ['long'],
  timeout: 0,
}, () => {
  const outcomes = new Set<string>();
  for (let seed = 1; seed <= Math.min(HISTORIES / 10, 1500); seed++)
    for (const outcome of compareWithBruteForce(seed, 'w', blindWriteHistory(seed)))
      outcomes.add(outcome);
  // Each of the seven levels is sometimes ok and sometimes violated, and never undecided.
  expect([...outcomes].filter((outcome) => !outcome.endsWith('undecided'))).toHaveLength(14);
  expect(outcomes.size).toBe(14);
});
