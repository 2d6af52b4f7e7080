/** What each further thread of a search does: it compiles the model for itself, and drafts the states that it claims. */
import { loadModel } from '../model.ts';
import { Expander } from '../search/expander.ts';
import type { SharedValues } from '../search/interner.ts';
import { Machine } from '../search/machine.ts';
import type { SearchOptions } from '../search/meter.ts';
import { Space, type SpaceMemory } from '../search/space.ts';
import type { Source } from '../source.ts';
import { Board } from './board.ts';
import { type Drafted, Drafter } from './draft.ts';

/** The sources of a model, as plain data. */
export interface Texts {
  readonly specification: Source;
  readonly config: Source;
  readonly modules: ReadonlyMap<string, Source | undefined>;
}

/** All that a helper is told. */
export interface Brief extends Pick<SearchOptions, 'seed' | 'environment'> {
  readonly texts: Texts;
  readonly isTemporal: boolean;
  readonly workers: number;
  readonly board: Int32Array;
  readonly values: SharedValues | undefined;
  readonly space: SpaceMemory;
}

export function drafterFor({ texts, space: memory, ...options }: Brief): Drafter {
  const model = loadModel({ ...texts, read: (module) => texts.modules.get(module) });
  const machine = new Machine(model, options);
  const space = new Space(machine, memory);
  return new Drafter(new Expander(machine, space), space);
}

/** Works until it has to refuse a slice, or its thread is ended. */
export function help(brief: Brief, send: (drafted: Drafted) => void): void {
  const board = new Board(brief.workers, brief.board);
  const drafter = drafterFor(brief);
  board.join();
  for (;;) {
    board.awaitOffer();
    const slice = board.claim(drafter.pace.statesMax);
    if (slice === undefined) continue;
    const drafted = drafter.draft(slice);
    send(drafted);
    board.noteSent();
    if (drafted.kind === 'refused') return;
  }
}
