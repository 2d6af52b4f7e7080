/** Loads a model whose PlusCal translations are up to date, with a note for each that is missing. */
import { TlaError } from '../errors.ts';
import { loadModel, type Model, type ModelSources } from '../model.ts';
import type { Source } from '../source.ts';
import { missingTranslationNotes, requireCurrentTranslation } from './status.ts';

const COMMENT = /\(\*[\s\S]*?(?:\*\)|$)|\\\*.*/g;
const IMPORT = /\b(?:EXTENDS|INSTANCE)\s+(\w+(?:\s*,\s*\w+)*)/g;

/**
 * @throws {TlaError} for an outdated translation, and as `loadModel` does; a missing translation is
 * often the reason
 */
export function loadModelWithNotes(sources: ModelSources): Model {
  const notes: string[] = [];
  const admit = (source: Source) => {
    requireCurrentTranslation(source);
    notes.push(...missingTranslationNotes(source));
    return source;
  };
  const read = (name: string) => {
    const source = sources.read(name);
    return source && admit(source);
  };
  try {
    const model = loadModel({ ...sources, specification: admit(sources.specification), read });
    return { ...model, notes: [...model.notes, ...notes] };
  } catch (error) {
    if (error instanceof TlaError) error.notes.push(...notes);
    throw error;
  }
}

/**
 * For a model that goes to TLC. It finds the modules by their text, as only TLC may be able to load
 * them.
 * @throws {TlaError} for an outdated translation
 */
export function requireCurrentTranslations({ specification, read }: ModelSources): void {
  const modules = new Map([[specification.name, specification]]);
  for (const source of modules.values()) {
    requireCurrentTranslation(source);
    for (const [, names = ''] of source.text.replace(COMMENT, ' ').matchAll(IMPORT))
      for (const imported of names.split(/\s*,\s*/).flatMap((name) => read(name) ?? []))
        modules.set(imported.name, imported);
  }
}
