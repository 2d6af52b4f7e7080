/** A multi-value register (Shapiro et al. 2011): concurrent writes are all kept. */
import type { RegisterLike } from './contract.ts';
import { DotStore, type State } from './dots.ts';

export default class Register implements RegisterLike<State<string>> {
  readonly #dots: DotStore<string>;

  constructor(replica: string) {
    this.#dots = new DotStore(replica);
  }

  write(value: string): void {
    this.#dots.update(() => true, value);
  }

  all(): readonly string[] {
    return [...new Set(this.#dots.values)];
  }

  value(): string | null {
    return this.#dots.sortedValues[0] ?? null;
  }

  state(): State<string> {
    return this.#dots.state();
  }

  merge(state: State<string>): void {
    this.#dots.merge(state);
  }
}
