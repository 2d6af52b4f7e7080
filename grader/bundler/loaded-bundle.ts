/**
 * A bundled submission as plain data, the options that produce it, and the mapping from stack
 * traces back to the student's source files. `loader.ts` does the bundling.
 */
import { decode } from '@jridgewell/sourcemap-codec';
import type { BuildProblem } from '../results/report.ts';

/** The name of the bundle in stack traces. */
export const BUNDLE_NAME = 'submission.js';

/** The function that a bundle for a browser calls at each step; see `step-counting.ts`. */
export const STEP_FUNCTION = 'faultlab$step';

/** A place at which a bundle for a browser counts a step. */
export interface StepSite {
  /** The position in the bundle, as a stack trace has it: `submission.js:12:3`. */
  readonly frame: string;
  /** True for a loop body, false for a function body. */
  readonly isLoop: boolean;
}

/** A submission, ready to be evaluated in any number of realms. Plain data. */
export interface LoadedBundle {
  /** A JavaScript expression of the form `(require, module, exports) => …`. */
  readonly code: string;
  /** Browser bundles only. Each call of `STEP_FUNCTION` passes an index into this list. */
  readonly stepSites?: readonly StepSite[];
  readonly map: string;
  /** Node bundles only. The student's files that were read; `map` lacks those without code. */
  readonly ownFiles?: readonly string[];
  /** SHA-256 of the code, 16 hex digits. */
  readonly hash: string;
  /** The bundle with the skeleton's versions of `Lab.shipped`, for labs that have such files. */
  readonly shipped?: LoadedBundle;
  /** The store that a lab on real servers runs beside the servers; see `ServerLab.store`. */
  readonly store?: LoadedBundle;
  /** The files of a TLA+ specification, by name. Such a submission has no code. */
  readonly specificationFiles?: Readonly<Record<string, string>>;
  /** A program in another language; see `languages/`. Such a submission has no code either. */
  readonly foreign?: ForeignProgram;
  /** The nodes that run TypeScript beside a foreign program; see `SimulatedLab.givenNodes`. */
  readonly givenNodes?: { readonly kinds: readonly string[]; readonly loaded: LoadedBundle };
}

export type ForeignProgram =
  { readonly type: 'go'; readonly wasmBase64: string } | PythonProgram | ProcessProgram;

export interface PythonProgram {
  readonly type: 'python';
  /** The compressed memory of an interpreter that has none of the student's code. */
  readonly snapshotBase64: string;
  /** The `.pyc` files that the snapshot lacks, with one character for each byte. */
  readonly compiledFiles: Readonly<Record<string, string>>;
  /** The standard modules that the student's files import. */
  readonly libraries: readonly string[];
}

/** A command for a shell, whose process speaks the line protocol. */
export interface ProcessProgram {
  readonly type: 'process';
  readonly command: string;
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}

export function foreignBundle(foreign: ForeignProgram, sha256: string): LoadedBundle {
  const map = JSON.stringify({ sources: [], sourcesContent: [], mappings: '' });
  return { foreign, code: '', map, hash: sha256.slice(0, 16) };
}

export type BundleResult =
  { readonly loaded: LoadedBundle } | { readonly problems: readonly BuildProblem[] };

export interface LoadOptions {
  readonly folder: string;
  readonly entry: string;
  /** The module that a submission may import besides its own files. @default 'faultlab/node' */
  readonly api?: string;
  /** Files that replace those of the submission: name → full path. */
  readonly given: Readonly<Record<string, string>>;
  /** Files whose classes are frozen, so that no other file can change them. */
  readonly sealed?: readonly string[];
  /** Sibling folders that it may import from, by name: `../raft/raft.ts`. */
  readonly uses?: Readonly<Record<string, DependencyFolder>>;
  /** Edits to apply to the source files as they are read; see {@link applyEdit}. */
  readonly edits?: readonly {
    readonly file: string;
    readonly find: string;
    readonly replace: string;
  }[];
  /** Where the code will run. A browser needs it rewritten for `realm/scope/`. @default 'node' */
  readonly target?: 'node' | 'browser' | undefined;
  /** Bundles in a child process, for untrusted code. Starting that process is a one-time cost. */
  readonly isUntrusted?: boolean;
}

/** Another lab's submission, or the reference solution in its place. */
export interface DependencyFolder {
  readonly folder: string;
  readonly given: Readonly<Record<string, string>>;
}

/**
 * Replaces the only occurrence of `find`. An empty `find` matches the whole text.
 * @throws {Error} when it occurs less or more than once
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

/**
 * Returns a function that maps a stack trace from a realm to its innermost source location:
 * `raft.ts:41:7`.
 */
export function createSourceLocator(
  loaded: Pick<LoadedBundle, 'map'>,
): (stack: string) => string | undefined {
  const frames = createStackMapper(loaded);
  return (stack) => frames(stack)[0];
}

/** Returns a function that maps a stack trace to all its source locations, innermost first. */
export function createStackMapper(loaded: Pick<LoadedBundle, 'map'>): (stack: string) => string[] {
  let map: ReturnType<typeof parseSourceMap> | undefined;
  const pattern = new RegExp(`${RegExp.escape(BUNDLE_NAME)}:(\\d+):(\\d+)`, 'g');
  return (stack) => {
    const locations: string[] = [];
    for (const [, line, column] of stack.matchAll(pattern)) {
      map ??= parseSourceMap(loaded.map);
      const segment = segmentAt(map.lines, Number(line) - 1, Number(column) - 1);
      if (segment === undefined) continue;
      const [, source, sourceLine, sourceColumn] = segment;
      locations.push(`${map.sources[source]}:${sourceLine + 1}:${sourceColumn + 1}`);
    }
    return locations;
  };
}

function parseSourceMap(json: string) {
  const { sources, mappings } = JSON.parse(json) as { sources: string[]; mappings: string };
  const lines = decode(mappings).map((line) => line.filter((segment) => segment.length !== 1));
  return { sources, lines };
}

/** The last segment at or before a position, which may be in an earlier line. Both count from 0. */
function segmentAt(
  lines: ReturnType<typeof parseSourceMap>['lines'],
  line: number,
  column: number,
) {
  return (
    lines[line]?.findLast(([start]) => start <= column) ??
    lines.findLast((segments, i) => i < line && segments.length > 0)?.at(-1)
  );
}

/** The text of each file of a bundle, by the name that locations use. */
export function sourcesOf(loaded: Pick<LoadedBundle, 'map'>): Record<string, string> {
  const map = JSON.parse(loaded.map) as { sources: string[]; sourcesContent: string[] };
  return Object.fromEntries(map.sources.map((name, i) => [name, map.sourcesContent[i] ?? '']));
}

/** Returns a function that gives the source line at a location, or '' if there is none. */
export function createSourceLineReader(
  loaded: Pick<LoadedBundle, 'map'>,
): (location: string) => string {
  let sources: Map<string, string[]> | undefined;
  return (location) => {
    sources ??= new Map(
      Object.entries(sourcesOf(loaded)).map(([name, text]) => [name, text.split('\n')]),
    );
    const [, file = '', line = '0'] = /^(.*?):(\d+)/.exec(location) ?? [];
    return sources.get(file)?.[Number(line) - 1] ?? '';
  };
}
