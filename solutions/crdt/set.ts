/** An add-wins observed-remove set: a removal undoes only the additions that it has seen. */
import type { SetLike } from './contract.ts';
import { DotStore, type State } from './dots.ts';

export default class ReplicatedSet implements SetLike<State<string>> {
  readonly #dots: DotStore<string>;

  constructor(replica: string) {
    this.#dots = new DotStore(replica);
  }

  add(element: string): void {
    this.#dots.update((other) => other === element, element);
  }

  remove(element: string): void {
    this.#dots.update((other) => other === element);
  }

  clear(): void {
    this.#dots.update(() => true);
  }

  value(): readonly string[] {
    return [...new Set(this.#dots.values)];
  }

  state(): State<string> {
    return this.#dots.state();
  }

  merge(state: State<string>): void {
    this.#dots.merge(state);
  }
}
