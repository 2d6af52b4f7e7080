/** The memory of runs in a static site. It lasts as long as the page, and so as one grader. */
import type { Memory, Shelf } from '../../../grading/memory.ts';

/** A version of the work takes one or two. */
const SHELVES_MAX = 40;

/** By the whole text that each is about, the one that was used last at the end. */
const shelves = new Map<string, Map<string, string>>();

function shelfOf(...subject: unknown[]): Shelf {
  const name = JSON.stringify(subject);
  const texts = shelves.get(name) ?? new Map<string, string>();
  shelves.delete(name);
  shelves.set(name, texts);
  for (const oldName of [...shelves.keys()].slice(0, -SHELVES_MAX)) shelves.delete(oldName);
  return {
    get: (key) => JSON.parse(texts.get(key) ?? 'null') ?? undefined,
    set: (key, value) => void texts.set(key, JSON.stringify(value)),
  };
}

/** `submission` is plain data that holds all sources, as a bundle does in its source map. */
export const memoryOf = (lab: string, submission: object): Memory => ({
  ofSources: shelfOf(lab, submission),
  ofCode: (code) => shelfOf(lab, code),
  isCurrent: () => true,
  // A student's own scenarios are steered ones here, which are data.
  covers: () => true,
});
