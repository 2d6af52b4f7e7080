import { expect, test } from 'vitest';
import { randomName } from './random-name.ts';

/** The part of a cluster that `randomName` uses. */
function fakeCluster(seed: number) {
  const states = new Map<string, unknown>();
  const state = <T>(name: string, make: () => T): T => {
    if (!states.has(name)) states.set(name, make());
    return states.get(name) as T;
  };
  return { seed, state };
}

test('a name has one alias in a run, which no other name has', () => {
  for (let seed = 1; seed <= 10; seed++) {
    const run = fakeCluster(seed);
    const names = Array.from({ length: 100 }, (_, i) => 'x'.repeat(i + 1));
    const aliases = names.map((name) => randomName(run, name));
    expect(new Set(aliases).size).toBe(100);
    expect(names.map((name) => randomName(run, name))).toEqual(aliases);
    for (const alias of aliases) expect(alias).toMatch(/^([bdlmnrstv][aeiou]){2,3}$/);
  }
});

test('numbers stay, and another seed has other words', () => {
  const run = fakeCluster(1);
  const alias = randomName(run, 'k');
  expect([randomName(run, 'k1'), randomName(run, 'k12')]).toEqual([`${alias}1`, `${alias}12`]);
  const aliasesOfOtherSeeds = Array.from({ length: 50 }, (_, i) =>
    randomName(fakeCluster(i + 2), 'k'),
  );
  expect(new Set(aliasesOfOtherSeeds).size).toBeGreaterThan(45);
});
