/** Loads a model, and adds a note for each module whose PlusCal translation is missing or stale. */
import { TlaError } from '../errors.ts';
import { loadModel, type Model, type ModelSources } from '../model.ts';
import type { Source } from '../source.ts';
import { translationNotes } from './status.ts';

/** @throws {TlaError} as `loadModel` does; a missing translation is often the reason */
export function loadModelWithNotes(sources: ModelSources): Model {
  const modules: Source[] = [sources.specification];
  const read = (name: string) => {
    const source = sources.read(name);
    if (source !== undefined) modules.push(source);
    return source;
  };
  try {
    const model = loadModel({ ...sources, read });
    return { ...model, notes: [...model.notes, ...modules.flatMap(translationNotes)] };
  } catch (error) {
    if (error instanceof TlaError) error.notes.push(...modules.flatMap(translationNotes));
    throw error;
  }
}
