/**
 * From a folder of TypeScript to code that a realm can evaluate, and from places in that code back to the
 * student's files. The bundling itself is done in `bundler/`.
 */
import { SourceMap, type SourceMapPayload } from 'node:module';

export { load } from './loader.ts';

/** The name of the bundle in stack traces. */
export const BUNDLE_NAME = 'submission.js';

/** A submission, ready to be evaluated in any number of realms. Plain data. */
export interface Loaded {
  /** JavaScript of an expression: `(require, module, exports) => …`. */
  readonly code: string;
  /** The same with classes that all lives share, where that can be had: see `kept-code.ts`. */
  readonly keptCode?: string | undefined;
  readonly map: string;
  /** SHA-256 of the code, 16 hex digits. */
  readonly hash: string;
  /** The same with the files of `Lab.shipped` as in the skeleton; for labs that have any. */
  readonly shipped?: Loaded;
  /** The store that a lab on real servers runs beside the servers; see `ServerLab.store`. */
  readonly store?: Loaded;
  /** The files of a specification, by name. It has no code. */
  readonly texts?: Readonly<Record<string, string>>;
}

export interface LoadOptions {
  readonly folder: string;
  readonly entry: string;
  /** The module that a submission may import besides its own files. @default 'faultlab/node' */
  readonly api?: string;
  /** Files that replace those of the submission: name → full path. */
  readonly given: Readonly<Record<string, string>>;
  /** Files whose classes no other file can change. */
  readonly sealed?: readonly string[];
  /** Sibling folders that it may import from, by name: `../raft/raft.ts`. */
  readonly uses?: Readonly<Record<string, UsedFolder>>;
  /** Edits of the loaded text: see {@link applyEdit}. */
  readonly edits?: readonly {
    readonly file: string;
    readonly find: string;
    readonly replace: string;
  }[];
  /** In a process of its own, as it is somebody else's code: slower by the start of a process, once. */
  readonly isApart?: boolean;
}

/** Another lab's submission, or the reference solution in its place. */
export interface UsedFolder {
  readonly folder: string;
  readonly given: Readonly<Record<string, string>>;
}

/**
 * Replaces the only occurrence; an empty `find` stands for the whole text.
 * @throws {Error} when there is none, or more than one
 */
export function applyEdit(
  text: string,
  edit: { readonly file: string; readonly find: string; readonly replace: string },
): string {
  if (edit.find === '') return edit.replace;
  const count = text.split(edit.find).length - 1;
  if (count !== 1) {
    throw new Error(
      `edit of ${edit.file}: the text to find occurs ${count} times, not once:\n${edit.find}`,
    );
  }
  return text.replace(edit.find, () => edit.replace);
}

/** Finds the place in the student's files that a stack trace from a realm points to: `raft.ts:41:7`. */
export function makeLocator(loaded: Loaded): (stack: string) => string | undefined {
  const frames = framesOf(loaded);
  return (stack) => frames(stack)[0];
}

/** All places in the student's files that a stack trace goes through, innermost first. */
export function framesOf(loaded: Loaded): (stack: string) => string[] {
  let map: SourceMap | undefined;
  return (stack) => {
    const places: string[] = [];
    const pattern = new RegExp(`${BUNDLE_NAME.replace('.', '\\.')}:(\\d+):(\\d+)`, 'g');
    for (const [, line, column] of stack.matchAll(pattern)) {
      map ??= new SourceMap(JSON.parse(loaded.map) as SourceMapPayload);
      const entry = map.findEntry(Number(line) - 1, Number(column) - 1);
      if ('originalSource' in entry && entry.originalSource) {
        places.push(
          `${entry.originalSource}:${entry.originalLine + 1}:${entry.originalColumn + 1}`,
        );
      }
    }
    return places;
  };
}

/** The text of the line at a place such as `raft.ts:41:7`; '' when there is none. */
export function sourceLines(loaded: Loaded): (place: string) => string {
  let sources: Map<string, string[]> | undefined;
  return (place) => {
    if (sources === undefined) {
      const map = JSON.parse(loaded.map) as { sources: string[]; sourcesContent: string[] };
      sources = new Map(
        map.sources.map((name, i) => [name, map.sourcesContent[i]?.split('\n') ?? []]),
      );
    }
    const [, file = '', line = '0'] = /^(.*?):(\d+)/.exec(place) ?? [];
    return sources.get(file)?.[Number(line) - 1] ?? '';
  };
}
