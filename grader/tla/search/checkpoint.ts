/**
 * Lets a search go on in another process. What a search knows only grows, so a checkpoint holds what is new since
 * the last one, and costs no more late in a search than early.
 */
import { type Portable, portable, revived } from '../values/portable.ts';
import type { Coverage } from './coverage.ts';
import type { Machine } from './machine.ts';
import { rowsIn } from './rows.ts';
import type { Space } from './space.ts';

/** Plain data, as `structuredClone` and `v8.serialize` take it. Only a search needs to look into it. */
export interface Checkpoint {
  /** Tells apart the two searches of a model with a symmetry and temporal properties. */
  readonly isTemporal: boolean;
  readonly values: Int32Array;
  readonly states: Int32Array;
  /** Undefined when they are the states. */
  readonly keys: Int32Array | undefined;
  readonly parents: Int32Array;
  readonly edgeStarts: Int32Array | undefined;
  readonly edgeEnds: Int32Array | undefined;
  readonly levelEnd: number;
  readonly counts: Readonly<
    Record<'distinct' | 'generated' | 'depth' | 'level' | 'expanded', number>
  >;
  readonly coverage: Float64Array;
  readonly registers: readonly (readonly [Portable, Portable])[];
}

export interface Checkpoints {
  /** What earlier checks of the same sources have saved, in that order. The last ones may be missing. */
  saved(): Iterable<Checkpoint>;
  save(checkpoint: Checkpoint): void;
}

/** The work that a crash may cost. */
const APART_SECONDS = 10;
/** New states and values: a checkpoint is a copy, for which there has to be room. */
const NEWS_MAX = 200_000;

interface Searched {
  readonly machine: Machine;
  readonly space: Space;
  readonly coverage: Coverage;
}

/** Saves one search, and knows how much of it is saved. */
export class Saver {
  readonly #search: Searched;
  readonly #checkpoints: Checkpoints;
  #saved: ReturnType<typeof extentOf>;

  /** Puts what was saved before into a search that has not begun. */
  constructor(search: Searched, checkpoints: Checkpoints) {
    this.#search = search;
    this.#checkpoints = checkpoints;
    for (const checkpoint of checkpoints.saved())
      if (checkpoint.isTemporal === search.machine.isTemporal) restore(search, checkpoint);
    this.#saved = extentOf(search);
  }

  get isDue(): boolean {
    const [now, then] = [extentOf(this.#search), this.#saved];
    const news = now.states - then.states + now.values - then.values;
    return news >= NEWS_MAX || now.seconds - then.seconds >= APART_SECONDS;
  }

  /** Only between two states, when no state has some of its successors and lacks others. */
  save(): void {
    const { machine, space, coverage } = this.#search;
    const { distinct, generated, depth, level, expanded } = machine.meter;
    const from = this.#saved;
    machine.interner.rows.catchUp();
    this.#checkpoints.save({
      isTemporal: machine.isTemporal,
      values: machine.interner.rows.since(from.values),
      states: space.states.since(from.states),
      keys: space.keys === space.states ? undefined : space.keys.since(from.states),
      parents: space.parents.since(from.states),
      edgeStarts: space.edges?.starts.since(from.expanded),
      edgeEnds: space.edges?.ends.since(from.edges),
      levelEnd: space.levelEnd,
      counts: { distinct, generated, depth, level, expanded },
      coverage: coverage.counts.slice(),
      registers: [...machine.registers].map(([key, value]) => [portable(key), portable(value)]),
    });
    this.#saved = extentOf(this.#search);
  }
}

function extentOf({ machine, space }: Searched) {
  const { distinct: states, expanded, seconds } = machine.meter;
  const edges = space.edges?.ends.length ?? 0;
  return { values: machine.interner.rows.length, states, expanded, edges, seconds };
}

function restore({ machine, space, coverage }: Searched, checkpoint: Checkpoint): void {
  const { parents, counts } = checkpoint;
  if (space.states.length + parents.length !== counts.distinct)
    throw new Error('a checkpoint is missing, or is there twice: give them in the order of saving');
  // In this order each value gets the id that it had.
  for (const row of rowsIn(checkpoint.values)) machine.interner.idOfRow(row, row.length);
  const states = rowsIn(checkpoint.states);
  const keys = checkpoint.keys === undefined ? states : rowsIn(checkpoint.keys);
  keys.forEach((key, i) => {
    space.keys.find(key, key.length);
    space.add(key, states[i] as Int32Array, parents[i] as number);
  });
  for (const start of checkpoint.edgeStarts ?? []) space.edges?.starts.push(start);
  for (const end of checkpoint.edgeEnds ?? []) space.edges?.ends.push(end);
  for (const [key, value] of checkpoint.registers)
    machine.registers.set(revived(key), revived(value));
  space.levelEnd = checkpoint.levelEnd;
  coverage.counts.set(checkpoint.coverage);
  Object.assign(machine.meter, counts);
}
