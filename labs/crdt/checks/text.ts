/**
 * Part C: checks a collaborative text. Except in the simplest scenario, no character is typed
 * twice. So each one can be tracked: whether it may be present, and its order relative to every
 * other.
 */

import { type Actions, type Failure, type NodeId, StrongConvergence } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Reports } from '../contract.ts';
import type { CrdtCluster } from './types.ts';

const ARRIVAL_MS = 25;
/** The time between two keystrokes. */
const KEYSTROKE_MS = 5;
/** The size of the picture in a failure report. */
const COLUMNS = 78;
const ROWS = 14;
/** This many of the last changes are drawn individually; earlier ones are collapsed. */
const DETAILED_FRAMES = 4;

const VOWELS = 'aeiouy';
const LETTERS = [...`${VOWELS}bcdfghjklmnpqrstvwxz`];
/** These characters are used once `LETTERS` is exhausted. */
const SPARE_LETTERS = [...'ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789αβγδεζηθικλμνξπρσςτυφχψω'];

const ORDER_HINT =
  'what decides about the order of two characters that were typed in the same place?';

/** An upper bound on the number of distinct characters. */
const CHARACTERS_MAX = 128;

interface Edit {
  readonly node: NodeId;
  readonly atMs: number;
  readonly typed: string;
  readonly deleted: string;
}

interface Frame {
  readonly atMs: number;
  readonly node: NodeId;
  readonly text: string;
}

export class TextChecker {
  readonly #cluster: CrdtCluster;
  readonly #edits = new Map<number, Edit>();
  /** The ids of the edits that each replica knows. */
  readonly #known = new Map<NodeId, Set<number>>();
  readonly #texts = new Map<NodeId, string>();
  readonly #frames: Frame[] = [];
  readonly #convergence = new StrongConvergence();
  /** An index for each character that was typed. */
  readonly #characterIndexes = new Map<string, number>();
  /** A matrix: `TYPED_MAX * a + b` is 1 once character `a` has been seen before character `b`. */
  readonly #order = new Uint8Array(CHARACTERS_MAX ** 2);
  #hasRepeatedCharacter = false;
  #unusedLetters: string[];
  #saved = new Map<NodeId, unknown>();
  #lastId = 0;

  constructor(cluster: CrdtCluster) {
    this.#cluster = cluster;
    this.#unusedLetters = [
      ...cluster.draw.shuffle(LETTERS),
      ...cluster.draw.shuffle(SPARE_LETTERS),
    ];
    cluster.onBoot((node) => {
      this.#known.set(node, new Set());
      this.#texts.set(node, '');
      this.#convergence.reset(node);
    });
    cluster.onEmit((node, name, value) => {
      if (name !== 'edits' && name !== 'applies') return;
      const report = value;
      this.#expectText(node, report.shows);
      if ('at' in report) this.#onEdit(node, report);
      else this.#checkText(node, report.id, report.shows);
    });
  }

  // ── Edits ─────────────────────────────────────────────────────────────────────────────────────

  /** Returns a word of unused letters. It is shorter than `length` if too few are left. */
  freshWord(length: number): string {
    const take = (isVowel: boolean) => {
      const found = this.#unusedLetters.findIndex((letter) => VOWELS.includes(letter) === isVowel);
      return this.#unusedLetters.splice(Math.max(0, found), 1)[0] ?? '';
    };
    return Array.from({ length }, (_, i) => take(i % 2 === 1)).join('');
  }

  textOf(node: NodeId): string {
    return this.#texts.get(node) ?? '';
  }

  insert(node: NodeId, at: number, text: string): void {
    this.#cluster.invoke(node, 'insert', ++this.#lastId, at, text);
  }

  /** Inserts a string one character at a time, as a typing user would. */
  type(node: NodeId, at: number, text: string): void {
    for (const [i, letter] of [...text].entries()) {
      this.insert(node, at + i, letter);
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
    this.#cluster.run(ARRIVAL_MS);
  }

  /** Sends all edits to all replicas. {@link #checkText} fails the run if the texts then differ. */
  syncAll(): void {
    const { nodes } = this.#cluster;
    for (const from of nodes) for (const to of nodes) if (from !== to) this.send(from, to);
    this.#cluster.run(ARRIVAL_MS);
    const counts = nodes.map((node) => this.#known.get(node)?.size ?? 0);
    this.#cluster.sometimes(
      'all replicas know all edits',
      counts.every((count) => count > 0 && count === counts[0]),
    );
  }

  save(node: NodeId): void {
    const edits = this.#cluster.invoke(node, 'save');
    if (edits !== undefined) this.#saved.set(node, edits);
  }

  /** Crashes a replica and restarts it from its last saved edits. */
  restartFromSaved(node: NodeId): void {
    this.#cluster.crash(node);
    this.#cluster.restart(node);
    this.#cluster.invoke(node, 'load', this.#saved.get(node) ?? []);
  }

  // ── Checks ────────────────────────────────────────────────────────────────────────────────────

  #expectText(node: NodeId, shows: unknown): void {
    this.#cluster.expect(typeof shows === 'string', {
      kind: 'contract',
      ruleId: 'no-value',
      rule: 'The value of a text is a string (contract, TextLike.value)',
      evidence: `${node} shows ${JSON.stringify(shows)} at ${formatSeconds(this.#cluster.nowMs)}`,
      lookAt: 'what does value return here?',
    });
  }

  #onEdit(node: NodeId, { id, at, text, count = 0, shows }: Reports['edits']): void {
    const before = this.textOf(node);
    const expected = before.slice(0, at) + (text ?? '') + before.slice(at + count);
    const editText = text === undefined ? `deleted ${count}` : `typed "${text}"`;
    if (shows !== expected)
      this.#fail({
        ruleId: 'elsewhere',
        rule: 'What somebody types or deletes is where they do it (contract, TextLike.insert and delete)',
        evidence: `${node} showed "${before}" at ${formatSeconds(this.#cluster.nowMs)}, where somebody ${editText} at ${at}; now it shows "${shows}", not "${expected}"`,
        lookAt:
          'which of the characters behind the same one comes first, and does this replica know all of them?',
      });
    const deleted = before.slice(at, at + count);
    this.#edits.set(id, { node, atMs: this.#cluster.nowMs, typed: text ?? '', deleted });
    for (const letter of text ?? '') {
      if (this.#characterIndexes.has(letter)) this.#hasRepeatedCharacter = true;
      this.#characterIndexes.set(letter, this.#characterIndexes.size);
    }
    this.#checkText(node, id, shows);
  }

  #checkText(node: NodeId, id: number, text: string): void {
    this.#known.get(node)?.add(id);
    if (text !== this.textOf(node)) this.#frames.push({ atMs: this.#cluster.nowMs, node, text });
    this.#texts.set(node, text);
    if (!this.#hasRepeatedCharacter) this.#expectCharacters(node, text);
    if (!this.#hasRepeatedCharacter) this.#expectOrder(node, text);
    const divergence = this.#convergence.deliver(node, String(id), text);
    if (divergence !== undefined)
      this.#fail({
        ruleId: 'texts-differ',
        rule: 'Replicas that know the same edits show the same text (contract, TextLike)',
        evidence: `at ${formatSeconds(this.#cluster.nowMs)} ${divergence}`,
        ...(this.#hasRepeatedCharacter ? {} : { lookAt: ORDER_HINT }),
      });
  }

  /** The text must hold exactly the characters that were typed and not deleted. */
  #expectCharacters(node: NodeId, text: string): void {
    const edits = [...(this.#known.get(node) ?? [])].flatMap((id) => this.#edits.get(id) ?? []);
    const deleted = new Set(edits.flatMap((edit) => [...edit.deleted]));
    const expected = new Set(
      edits.flatMap((edit) => [...edit.typed]).filter((c) => !deleted.has(c)),
    );
    const lost = [...expected].find((letter) => !text.includes(letter));
    const [extra] = [...text].filter(
      (letter, i) => !expected.has(letter) || text.indexOf(letter) < i,
    );
    const wrong = lost ?? extra;
    if (wrong === undefined) return;
    const typedBy = edits.find(({ typed }) => typed.includes(wrong));
    const deletedBy = edits.find((edit) => edit.deleted.includes(wrong));
    const facts = [
      typedBy
        ? `${typedBy.node} typed it at ${formatSeconds(typedBy.atMs)}`
        : 'nobody has typed it',
      deletedBy
        ? `${deletedBy.node} deleted it at ${formatSeconds(deletedBy.atMs)}`
        : 'nobody has deleted it',
    ];
    this.#fail({
      ruleId: 'characters',
      rule: 'A text has the characters that were typed and not deleted, each once (contract, TextLike)',
      evidence: `${node} shows "${text}" at ${formatSeconds(this.#cluster.nowMs)}, ${lost === undefined ? 'with' : 'without'} "${wrong}"; ${facts.join(', and ')}`,
      lookAt: 'behind which character was it typed, and is that one still there?',
    });
  }

  /**
   * Checks that any two characters have the same relative order at all times and on all replicas
   * (Attiya et al. 2016).
   */
  #expectOrder(node: NodeId, text: string): void {
    const indexes = [...text].map((letter) => this.#characterIndexes.get(letter) ?? 0);
    for (const [i, first] of indexes.entries()) {
      for (let j = i + 1; j < indexes.length; j++) {
        const other = indexes[j] as number;
        this.#order[CHARACTERS_MAX * first + other] = 1;
        if (this.#order[CHARACTERS_MAX * other + first] === 1)
          this.#failReordered(node, text, i, j);
      }
    }
  }

  #failReordered(node: NodeId, text: string, i: number, j: number): never {
    const [first, other] = [text.charAt(i), text.charAt(j)];
    const frame = this.#frames.find((each) => isBefore(each.text, other, first)) as Frame;
    return this.#fail({
      ruleId: 'sides',
      rule: 'Two characters never change sides (Attiya et al. 2016; handout, The contract)',
      evidence: `${node} shows "${text}" at ${formatSeconds(this.#cluster.nowMs)}, with "${first}" before "${other}"; ${frame.node} showed "${frame.text}" at ${formatSeconds(frame.atMs)}`,
      lookAt: 'does the order of two characters depend on what else has arrived by then?',
    });
  }

  /** A word that was typed in one go must not be interleaved with concurrent insertions. */
  expectNoInterleaving(...words: readonly string[]): void {
    for (const node of this.#cluster.nodes) {
      const text = this.textOf(node);
      const interleavedWord = words.find((word) => !text.includes(word));
      if (interleavedWord !== undefined)
        this.#fail({
          ruleId: 'torn',
          rule: 'What somebody types from left to right stays together (handout, The contract)',
          evidence: `${node} shows "${text}" at ${formatSeconds(this.#cluster.nowMs)}; "${interleavedWord}" was typed in one go, and others typed in the same place at the same time`,
          lookAt: 'what does the second character of a word stand behind?',
        });
    }
  }

  /** Fails with a picture. It is drawn only now, because drawing costs more than all checks. */
  #fail(failure: Omit<Failure, 'kind' | 'picture'>): never {
    return this.#cluster.fail({ kind: 'safety', ...failure, picture: this.picture() });
  }

  /** Draws the texts over time: a column per replica, and a row per run of changes on one. */
  picture(): string[] {
    const { nodes } = this.#cluster;
    const isDrawn = (frame: Frame, i: number) =>
      frame.node !== this.#frames[i + 1]?.node || i > this.#frames.length - DETAILED_FRAMES;
    const drawn = this.#frames.filter(isDrawn);
    const longest = Math.max(
      ...drawn.slice(-ROWS).map(({ text }) => text.length),
      '(empty)'.length,
    );
    const width = Math.min(longest, Math.floor((COLUMNS - 9) / nodes.length) - 2);
    const cell = (text: string) =>
      (text.length > width ? `${text.slice(0, width - 1)}…` : text).padEnd(width + 2);
    const rows = drawn.map(({ atMs, node, text }) => {
      const cells = nodes.map((each) => cell(each === node ? text || '(empty)' : ''));
      return `${formatSeconds(atMs).padStart(7)}  ${cells.join('')}`.trimEnd();
    });
    const omittedRows = rows.length - ROWS;
    const head =
      `${omittedRows > 0 ? '      ⋮' : '       '}  ${nodes.map(cell).join('')}`.trimEnd();
    return [head, ...rows.slice(-ROWS)];
  }
}

const isBefore = (text: string, first: string, other: string) =>
  text.includes(first) && text.indexOf(first) < text.indexOf(other);

/**
 * The actions of random plans. `where` is a fraction of the text: 0 is its start, and 1 its end.
 */
export const actions = {
  type(cluster, { node, where, letters }: { node: NodeId; where: number; letters: number }) {
    const replicas = textChecker(cluster);
    const word = replicas.freshWord(letters);
    if (word !== '') replicas.insert(node, Math.round(where * replicas.textOf(node).length), word);
  },
  erase(cluster, { node, where }: { node: NodeId; where: number }) {
    const replicas = textChecker(cluster);
    const { length } = replicas.textOf(node);
    if (length > 0) replicas.delete(node, Math.min(length - 1, Math.floor(where * length)), 1);
  },
  tell: (cluster, { from, to }: { from: NodeId; to: NodeId }) =>
    textChecker(cluster).send(from, to),
  save: (cluster, { node }: { node: NodeId }) => textChecker(cluster).save(node),
  revive: (cluster, { node }: { node: NodeId }) => textChecker(cluster).restartFromSaved(node),
} satisfies Actions;

export const textChecker = (cluster: CrdtCluster): TextChecker =>
  cluster.state('texts', () => new TextChecker(cluster));
