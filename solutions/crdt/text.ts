/**
 * RGA (Roh et al. 2011): each character has an id, and is anchored to the character after which it
 * was typed. Where several have the same anchor, the latest comes first. Deleted
 * characters stay as tombstones, because concurrent insertions may use them as anchors.
 */
import type { TextLike } from './contract.ts';
import { newIncarnation } from './incarnation.ts';

/** A Lamport timestamp: a replica's new ids are above those of all characters that it has seen. */
interface Id {
  readonly time: number;
  readonly site: string;
}

type Operation =
  /** The characters of `text` have consecutive ids, starting at `id`. */
  | { readonly after: Id | null; readonly id: Id; readonly text: string }
  | { readonly deleted: readonly Id[] };

interface Character {
  readonly id: Id;
  readonly text: string;
  isDeleted: boolean;
}

const isSame = (a: Id, b: Id) => a.time === b.time && a.site === b.site;
const isLater = (a: Id, b: Id) => (a.time === b.time ? a.site > b.site : a.time > b.time);

export default class Text implements TextLike<Operation> {
  readonly #incarnation: string;
  #time = 0;
  readonly #characters: Character[] = [];

  constructor(replica: string) {
    this.#incarnation = newIncarnation(replica);
  }

  value(): string {
    return this.#visible.map(({ text }) => text).join('');
  }

  insert(at: number, text: string): Operation {
    const after = this.#visible[at - 1]?.id ?? null;
    const operation = { after, id: { time: this.#time + 1, site: this.#incarnation }, text };
    this.apply(operation);
    return operation;
  }

  delete(at: number, count: number): Operation {
    const deleted = this.#visible.slice(at, at + count).map(({ id }) => id);
    this.apply({ deleted });
    return { deleted };
  }

  apply(operation: Operation): void {
    if ('deleted' in operation) {
      for (const id of operation.deleted) this.#byId(id).isDeleted = true;
      return;
    }
    let { after } = operation;
    for (const [i, text] of operation.text.split('').entries()) {
      const id = { time: operation.id.time + i, site: operation.id.site };
      this.#insert({ id, text, isDeleted: false }, after);
      after = id;
    }
  }

  get #visible(): readonly Character[] {
    return this.#characters.filter(({ isDeleted }) => !isDeleted);
  }

  #byId(id: Id): Character {
    return this.#characters.find((character) => isSame(character.id, id)) as Character;
  }

  #insert(character: Character, after: Id | null): void {
    const all = this.#characters;
    let index = after === null ? 0 : all.indexOf(this.#byId(after)) + 1;
    while (index < all.length && isLater((all[index] as Character).id, character.id)) index++;
    all.splice(index, 0, character);
    this.#time = Math.max(this.#time, character.id.time);
  }
}
