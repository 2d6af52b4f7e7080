/**
 * The specification of the text of part C, checked after each edit that a replica makes or applies.
 * As long as no character is typed twice, each one can be tracked: its order relative to every
 * other, and the word that it belongs to. Here a character is a code point, so an emoji is one.
 */
import { type Failure, failureOf, type NodeId, StrongConvergence } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Reports } from '../contract.ts';
import { clauses } from './clauses.ts';
import { quote } from './format.ts';
import { drawTexts, type Frame } from './text-diagram.ts';
import type { CrdtCluster } from './types.ts';

interface Edit {
  readonly node: NodeId;
  readonly atMs: number;
  readonly typed: string;
  readonly deleted: string;
  /** The ids of the edits that its replica knew. */
  readonly knownEditIds: ReadonlySet<number>;
}

interface Replica {
  text: string;
  /** The ids of the edits that it knows. */
  readonly knownEditIds: Set<number>;
  /** How often these edits have typed and deleted each character. */
  readonly counts: Map<string, { typed: number; deleted: number }>;
  /** The character that was typed here last, unless another edit has happened since. */
  lastTyped: string | undefined;
}

export class TextSpecification {
  readonly #cluster: CrdtCluster;
  readonly #edits = new Map<number, Edit>();
  readonly #replicas = new Map<NodeId, Replica>();
  readonly #frames: Frame[] = [];
  readonly #convergence = new StrongConvergence();
  /** The id of the edit that typed each character. */
  readonly #editIdByCharacter = new Map<string, number>();
  /** For each character, the characters that have appeared after it on any replica. */
  readonly #successors = new Map<string, Set<string>>();
  /** For each character, the next one of the word that was typed in one go. */
  readonly #nextInWord = new Map<string, string>();
  #hasRepeatedCharacter = false;

  constructor(cluster: CrdtCluster) {
    this.#cluster = cluster;
  }

  textOf(node: NodeId): string {
    return this.#replicaOf(node).text;
  }

  knownEditCountOf(node: NodeId): number {
    return this.#replicaOf(node).knownEditIds.size;
  }

  diagram(): string[] {
    return drawTexts(this.#cluster.nodes, this.#frames);
  }

  onBoot(node: NodeId): void {
    this.#replicas.delete(node);
    this.#convergence.reset(node);
  }

  onEdit(
    node: NodeId,
    { id, at, text = '', count = 0, shows: actualText }: Reports['edits'],
  ): void {
    this.#expectString(node, actualText);
    const replica = this.#replicaOf(node);
    const previousText = replica.text;
    const expected = previousText.slice(0, at) + text + previousText.slice(at + count);
    const atMs = this.#cluster.nowMs;
    if (actualText !== expected)
      this.#fail(
        failureOf(
          clauses.elsewhere,
          `${node} showed ${quote(previousText)} at ${formatSeconds(atMs)}, where somebody ${count > 0 ? `deleted ${count}` : `typed ${quote(text)}`} at ${at}; now it shows ${quote(actualText)}, not ${quote(expected)}`,
          {
            hint: hasEmoji(previousText)
              ? 'an emoji takes two positions, as in text.length: how many does it take in your code?'
              : 'which of the characters typed after the same one comes first, and does this replica know all of them?',
          },
        ),
      );
    const deleted = previousText.slice(at, at + count);
    this.#edits.set(id, {
      node,
      atMs,
      typed: text,
      deleted,
      knownEditIds: new Set(replica.knownEditIds),
    });
    const continuesWord = previousText.slice(0, at).endsWith(replica.lastTyped ?? '');
    let previous = continuesWord ? replica.lastTyped : undefined;
    for (const character of text) {
      if (this.#editIdByCharacter.has(character)) this.#hasRepeatedCharacter = true;
      this.#editIdByCharacter.set(character, id);
      if (previous !== undefined) this.#nextInWord.set(previous, character);
      previous = character;
    }
    this.onApply(node, { id, shows: actualText });
    replica.lastTyped = text === '' ? undefined : previous;
  }

  onApply(node: NodeId, { id, shows: text }: Reports['applies']): void {
    this.#expectString(node, text);
    const replica = this.#replicaOf(node);
    const previousText = replica.text;
    if (text !== previousText) this.#frames.push({ atMs: this.#cluster.nowMs, node, text });
    replica.text = text;
    replica.lastTyped = undefined;
    this.#recordEdit(replica, id);
    this.#expectCharacters(node, replica);
    if (!this.#hasRepeatedCharacter) {
      this.#expectOrder(node, [...previousText], [...text]);
      this.#expectNoInterleaving(node, [...text]);
    }
    const divergence = this.#convergence.deliver(node, String(id), text);
    if (divergence !== undefined)
      this.#fail(
        failureOf(clauses.textsDiffer, `at ${formatSeconds(this.#cluster.nowMs)} ${divergence}`),
      );
  }

  #replicaOf(node: NodeId): Replica {
    return this.#replicas.getOrInsertComputed(node, () => ({
      text: '',
      knownEditIds: new Set(),
      counts: new Map(),
      lastTyped: undefined,
    }));
  }

  #recordEdit({ knownEditIds, counts }: Replica, id: number): void {
    knownEditIds.add(id);
    for (const kind of ['typed', 'deleted'] as const)
      for (const character of this.#edits.get(id)?.[kind] ?? '') {
        const count = counts.get(character) ?? { typed: 0, deleted: 0 };
        count[kind]++;
        counts.set(character, count);
      }
  }

  #expectString(node: NodeId, actualText: unknown): void {
    if (typeof actualText === 'string') return;
    this.#cluster.violate(
      clauses.noValue,
      `${node} shows ${JSON.stringify(actualText)} at ${formatSeconds(this.#cluster.nowMs)}`,
    );
  }

  /**
   * Checks each character's count against a range, as concurrent deletions may hit the same
   * occurrence.
   */
  #expectCharacters(node: NodeId, { text, counts }: Replica): void {
    const actualCounts = new Map<string, number>();
    for (const character of text)
      actualCounts.set(character, (actualCounts.get(character) ?? 0) + 1);
    for (const [character, { typed, deleted }] of counts)
      if ((actualCounts.get(character) ?? 0) < typed - deleted)
        this.#failCharacter(node, character, 'without');
    for (const [character, count] of actualCounts) {
      const { typed = 0, deleted = 0 } = counts.get(character) ?? {};
      if (count > typed - Math.min(1, deleted)) this.#failCharacter(node, character, 'with');
    }
  }

  #failCharacter(node: NodeId, character: string, preposition: 'with' | 'without'): never {
    const { text, knownEditIds } = this.#replicaOf(node);
    const edits = [...knownEditIds].flatMap((id) => this.#edits.get(id) ?? []);
    const details = (['typed', 'deleted'] as const).map((kind) => {
      const events = edits
        .filter((edit) => edit[kind].includes(character))
        .map((edit) => `${edit.node} ${kind} it at ${formatSeconds(edit.atMs)}`);
      return events.slice(-3).join(', ') || `nobody has ${kind} it`;
    });
    const quantity = preposition === 'with' ? 'once too often' : 'once too seldom';
    const discrepancy = this.#hasRepeatedCharacter
      ? `with ${quote(character)} ${quantity}`
      : `${preposition} ${quote(character)}`;
    return this.#fail(
      failureOf(
        clauses.characters,
        `${node} shows ${quote(text)} at ${formatSeconds(this.#cluster.nowMs)}, ${discrepancy}; ${details.join(', and ')}`,
      ),
    );
  }

  /**
   * Any two characters have the same relative order at all times and on all replicas (Attiya et
   * al. 2016). If the old characters have kept their order, only pairs with a new character need
   * checking.
   */
  #expectOrder(
    node: NodeId,
    previousText: readonly string[],
    currentText: readonly string[],
  ): void {
    const positions = new Map(previousText.map((character, i) => [character, i]));
    const oldPositions = currentText
      .map((character) => positions.get(character))
      .filter((i) => i !== undefined);
    const hasKeptOrder = oldPositions.every(
      (position, i) => position > (oldPositions[i - 1] ?? -1),
    );
    for (const [i, character] of currentText.entries()) {
      if (hasKeptOrder && positions.has(character)) continue;
      for (const other of currentText.slice(0, i)) this.#recordOrder(node, other, character);
      for (const other of currentText.slice(i + 1)) this.#recordOrder(node, character, other);
    }
  }

  #recordOrder(node: NodeId, first: string, second: string): void {
    const successors = this.#successors.get(first) ?? new Set();
    this.#successors.set(first, successors.add(second));
    if (!this.#successors.get(second)?.has(first)) return;
    const frame = this.#frames.find(
      ({ text }) => text.includes(second) && text.indexOf(second) < text.indexOf(first),
    );
    this.#fail(
      failureOf(
        clauses.sides,
        `${node} shows ${quote(this.textOf(node))} at ${formatSeconds(this.#cluster.nowMs)}, with ${quote(first)} before ${quote(second)}; ${frame?.node} showed ${quote(frame?.text)} at ${formatSeconds(frame?.atMs ?? 0)}`,
      ),
    );
  }

  /** An edit may split a word only if its author had seen the character before the split. */
  #expectNoInterleaving(node: NodeId, text: readonly string[]): void {
    for (const [i, character] of text.entries()) {
      const next = this.#nextInWord.get(character);
      if (next === undefined || next === text[i + 1]) continue;
      const id = this.#editIdByCharacter.get(character) ?? 0;
      const interleaved = text
        .slice(i + 1, Math.max(0, text.indexOf(next)))
        .find((other) => !this.#editOf(other)?.knownEditIds.has(id));
      if (interleaved === undefined) continue;
      this.#fail(
        failureOf(
          clauses.torn,
          `${node} shows ${quote(text.join(''))} at ${formatSeconds(this.#cluster.nowMs)}; ${this.#editOf(character)?.node} typed ${quote(`${character}${next}`)} in one go, and ${this.#editOf(interleaved)?.node} had not seen that when it typed ${quote(interleaved)}`,
        ),
      );
    }
  }

  #editOf(character: string): Edit | undefined {
    return this.#edits.get(this.#editIdByCharacter.get(character) ?? 0);
  }

  #fail(failure: Omit<Failure, 'kind' | 'diagram'>): never {
    return this.#cluster.fail({ kind: 'safety', ...failure, diagram: this.diagram() });
  }
}

const hasEmoji = (text: string) => [...text].length < text.length;
