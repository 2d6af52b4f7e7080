/**
 * Gives keys and similar names a different spelling in each run, such as `tomi1` for `k1`, so that
 * a submission cannot special-case the keys that a scenario uses. The letters become a random word
 * and the number stays, so related keys still look alike in messages.
 */
import type { Cluster } from '../cluster/interface.ts';
import { kindOf } from '../sim/names.ts';
import { ChoiceKind, keyedBits } from '../sim/prng.ts';
import { hashOf } from '../trace/hash.ts';

/** Any two or three syllables of these letters are pronounceable and inoffensive. */
const CONSONANTS = 'bdlmnrstv';
const VOWELS = 'aeiou';

/**
 * Returns this run's alias for a key, a lock or a value: `k1` may become `tomi1`. A name has the
 * same alias throughout a run, and no two names share one.
 */
export function randomName(cluster: Pick<Cluster, 'seed' | 'state'>, name: string): string {
  const aliasesByPrefix = cluster.state('aliases', () => new Map<string, string>());
  const prefix = kindOf(name);
  let alias = aliasesByPrefix.get(prefix);
  if (alias === undefined) {
    const usedAliases = cluster.state('aliases taken', () => new Set<string>());
    let attempt = 0;
    do
      alias = aliasFromBits(
        keyedBits(cluster.seed, ChoiceKind.alias, hashOf(prefix), 0, attempt++),
      );
    while (usedAliases.has(alias));
    aliasesByPrefix.set(prefix, alias);
    usedAliases.add(alias);
  }
  return `${alias}${name.slice(prefix.length)}`;
}

function aliasFromBits(bits: number): string {
  let remainingBits = bits >>> 1;
  const pickLetter = (letters: string) => {
    const letter = letters[remainingBits % letters.length];
    remainingBits = Math.floor(remainingBits / letters.length);
    return letter;
  };
  const syllables = bits % 4 === 0 ? 3 : 2;
  let alias = '';
  for (let i = 0; i < syllables; i++) alias += `${pickLetter(CONSONANTS)}${pickLetter(VOWELS)}`;
  return alias;
}
