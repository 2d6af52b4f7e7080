/**
 * What a scenario calls `k1` has another name in each run, such as `tomi1`: a submission that knew in
 * advance which keys are used could take care of these alone. Letters become a word, numbers stay, so
 * that keys that belong together look alike, in messages too.
 */
import type { Cluster } from '../cluster/interface.ts';
import { Choice, keyedBits } from '../sim/prng.ts';
import { hashOf } from '../trace/hash.ts';

/** Any two or three of their syllables can be read aloud, and none of them offends anybody. */
const CONSONANTS = 'bdlmnrstv';
const VOWELS = 'aeiou';

/** The name of a key, a lock or a client's value in this run; two names never get the same. */
export function randomName(cluster: Pick<Cluster, 'seed' | 'state'>, name: string): string {
  const words = cluster.state('aliases', () => new Map<string, string>());
  const letters = name.replace(/\d+$/, '');
  let word = words.get(letters);
  if (word === undefined) {
    const taken = cluster.state('aliases taken', () => new Set<string>());
    let attempt = 0;
    do word = wordFrom(keyedBits(cluster.seed, Choice.alias, hashOf(letters), 0, attempt++));
    while (taken.has(word));
    words.set(letters, word);
    taken.add(word);
  }
  return `${word}${name.slice(letters.length)}`;
}

function wordFrom(bits: number): string {
  let left = bits >>> 1;
  const take = (letters: string) => {
    const letter = letters[left % letters.length];
    left = Math.floor(left / letters.length);
    return letter;
  };
  const syllables = bits % 4 === 0 ? 3 : 2;
  let word = '';
  for (let i = 0; i < syllables; i++) word += `${take(CONSONANTS)}${take(VOWELS)}`;
  return word;
}
