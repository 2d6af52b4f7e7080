import { defineMutants, mutantsIn } from 'faultlab';

const mutant = mutantsIn('example-lab.ts');

export default defineMutants([
  mutant('does-not-wait', {
    bug: 'A put resolves before the primary has the value.',
    killedBy: 'A1',
    common: true,
    find: "await this.#context.call(this.#primary, 'write', { key, value })",
    replace: "this.#context.call(this.#primary, 'write', { key, value }).catch(() => {})",
  }),
  mutant('impatient', {
    bug: 'A call times out before a slow reply can arrive.',
    killedBy: 'A1',
    find: "'read', { key })",
    replace: "'read', { key }, { timeoutMs: 100 })",
  }),
  mutant('guesses', {
    bug: 'A get that hears nothing answers that there is no value.',
    killedBy: 'A2',
    common: true,
    find: "'read', { key })",
    replace: "'read', { key }).catch(() => '')",
  }),
]);
