/** Part C: drives the replicas of a text: makes edits on them, and sends edits between them. */

import type { Actions, NodeId } from 'faultlab';
import { MAX_LATENCY_MS, restartEmpty } from './steps.ts';
import { TextSpecification } from './text-specification.ts';
import type { CrdtCluster } from './types.ts';

/** The time between two keystrokes. */
const KEYSTROKE_MS = 5;

const charactersFrom = (first: string, length: number) =>
  Array.from({ length }, (_, i) => String.fromCodePoint((first.codePointAt(0) ?? 0) + i));

const VOWELS = 'aeiouy';
const LETTERS = [...`${VOWELS}bcdfghjklmnpqrstvwxz`];
/** These characters are used once `LETTERS` is exhausted, and then the accented ones. */
const SPARE_LETTERS = [...'ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789αβγδεζηθικλμνξπρσςτυφχψω'];
const ACCENTED_LETTERS = charactersFrom('Ā', 128);
const EMOJI = charactersFrom('😀', 64);

export class TextChecker {
  readonly #cluster: CrdtCluster;
  readonly #alphabet: readonly string[];
  readonly #snapshots = new Map<NodeId, unknown>();
  #specification: TextSpecification;
  #unusedLetters: string[];
  #usedEmojiCount = 0;
  #lastId = 0;

  constructor(cluster: CrdtCluster) {
    const { rng } = cluster;
    this.#cluster = cluster;
    this.#alphabet = [...rng.shuffle(LETTERS), ...rng.shuffle(SPARE_LETTERS), ...ACCENTED_LETTERS];
    this.#unusedLetters = [...this.#alphabet];
    this.#specification = new TextSpecification(cluster);
    cluster.onBoot((node) => this.#specification.onBoot(node));
    cluster.onEmit((node, name, report) => {
      if (name === 'edits') this.#specification.onEdit(node, report);
      if (name === 'applies') this.#specification.onApply(node, report);
    });
  }

  /** Begins an independent history: these replicas restart empty, and nothing was ever typed. */
  reset(nodes: readonly NodeId[]): void {
    if (this.#lastId === 0) return;
    restartEmpty(this.#cluster, nodes);
    this.#specification = new TextSpecification(this.#cluster);
    this.#unusedLetters = [...this.#alphabet];
    this.#snapshots.clear();
  }

  /** Returns a word of unused letters. It is shorter than `length` if too few are left. */
  freshWord(length: number): string {
    const takeLetter = (isVowel: boolean) => {
      const index = this.#unusedLetters.findIndex((letter) => VOWELS.includes(letter) === isVowel);
      return this.#unusedLetters.splice(Math.max(0, index), 1)[0] ?? '';
    };
    return Array.from({ length }, (_, i) => takeLetter(i % 2 === 1)).join('');
  }

  /** Returns an unused emoji, or '' if none is left. */
  freshEmoji(): string {
    return EMOJI[this.#usedEmojiCount++] ?? '';
  }

  textOf(node: NodeId): string {
    return this.#specification.textOf(node);
  }

  diagram(): string[] {
    return this.#specification.diagram();
  }

  insert(node: NodeId, at: number, text: string): void {
    this.#cluster.invoke(node, 'insert', ++this.#lastId, at, text);
  }

  /** Inserts a string one character at a time, as a typing user would. */
  type(node: NodeId, at: number, text: string): void {
    let position = at;
    for (const character of text) {
      this.insert(node, position, character);
      position += character.length;
      this.#cluster.run(KEYSTROKE_MS);
    }
  }

  delete(node: NodeId, at: number, count: number): void {
    this.#cluster.invoke(node, 'delete', ++this.#lastId, at, count);
  }

  /** Sends all edits that this replica knows; they may get lost, or arrive late or twice. */
  send(from: NodeId, to: NodeId): void {
    this.#cluster.invoke(from, 'send', to);
  }

  /** Sends all edits that a replica knows, and waits until they have arrived. */
  sync(from: NodeId, to: NodeId): void {
    this.send(from, to);
    this.#cluster.run(MAX_LATENCY_MS);
  }

  /** Sends all edits to all replicas, whose texts must then be the same. */
  syncAll(): void {
    const { nodes } = this.#cluster;
    for (const from of nodes) for (const to of nodes) if (from !== to) this.send(from, to);
    this.#cluster.run(MAX_LATENCY_MS);
    const counts = nodes.map((node) => this.#specification.knownEditCountOf(node));
    this.#cluster.sometimes(
      'all replicas know all edits',
      counts.every((count) => count > 0 && count === counts[0]),
    );
  }

  save(node: NodeId): void {
    const edits = this.#cluster.invoke(node, 'save');
    if (edits !== undefined) this.#snapshots.set(node, edits);
  }

  /** Crashes a replica and restarts it from its last saved edits. */
  restartFromSnapshot(node: NodeId): void {
    this.#cluster.crash(node);
    this.#cluster.restart(node);
    this.#cluster.invoke(node, 'load', this.#snapshots.get(node) ?? []);
  }
}

/** A position in a replica's text, as a fraction of its length: 0 is the start, and 1 the end. */
interface TextPosition {
  readonly node: NodeId;
  readonly positionFraction: number;
}

export interface InsertArgs extends TextPosition {
  readonly letterCount: number;
  /** Types the letters one by one instead of pasting them. */
  readonly isKeyByKey?: boolean;
  /** Types emoji, or the same letter every time, instead of unused letters. */
  readonly alphabet?: 'emoji' | 'repeated';
}

const utf16LengthOf = (characters: readonly string[]) => characters.join('').length;

/** The actions of random plans. They count code points, so that none splits an emoji. */
export const actions = {
  type(cluster, { node, positionFraction, letterCount, isKeyByKey = false, alphabet }: InsertArgs) {
    const checker = textChecker(cluster);
    const characters = [...checker.textOf(node)];
    let at = utf16LengthOf(characters.slice(0, Math.round(positionFraction * characters.length)));
    const wordGenerators = {
      unused: () => checker.freshWord(letterCount),
      emoji: () => checker.freshEmoji() + checker.freshWord(letterCount - 1),
      repeated: () => 'a'.repeat(letterCount),
    };
    const word = wordGenerators[alphabet ?? 'unused']();
    if (word === '') return;
    for (const chunk of isKeyByKey ? word : [word]) {
      checker.insert(node, at, chunk);
      at += chunk.length;
    }
  },
  delete(
    cluster,
    { node, positionFraction, letterCount = 1 }: TextPosition & { letterCount?: number },
  ) {
    const checker = textChecker(cluster);
    const characters = [...checker.textOf(node)];
    if (characters.length === 0) return;
    const first = Math.min(characters.length - 1, Math.floor(positionFraction * characters.length));
    const count = utf16LengthOf(characters.slice(first, first + letterCount));
    checker.delete(node, utf16LengthOf(characters.slice(0, first)), count);
  },
  send: (cluster, { from, to }: { from: NodeId; to: NodeId }) =>
    textChecker(cluster).send(from, to),
  save: (cluster, { node }: { node: NodeId }) => textChecker(cluster).save(node),
  restartFromSnapshot: (cluster, { node }: { node: NodeId }) =>
    textChecker(cluster).restartFromSnapshot(node),
} satisfies Actions;

export const textChecker = (cluster: CrdtCluster): TextChecker =>
  cluster.state('texts', () => new TextChecker(cluster));
