/**
 * The path that a program took through its own code in one event: the statements that ran, and how each
 * condition came out. `bundler/path-probes.ts` instruments the code, and `realm/path-recorder.ts` records.
 */

/** The comparisons whose operands are recorded, by the number that a probe passes. */
export const COMPARISONS = ['===', '!==', '<', '<=', '>', '>=', '==', '!='] as const;

/** A statement, or a condition without `&&`, `||` or `!`. */
export interface Site {
  /** The number that its probe passes. */
  readonly id: number;
  readonly file: string;
  readonly line: number;
  /** From 0. */
  readonly column: number;
  /** The innermost named function around it. */
  readonly functionName: string;
  /** The source text, if it is a condition or the value of a `switch`. */
  readonly condition?: string;
}

/** A site that was reached. A condition has an entry for each way in which it came out. */
export interface PathEntry {
  readonly site: Site;
  readonly outcome: boolean | undefined;
  /** Both sides of `<` or the like were equal, which is where an error by one shows. */
  readonly isTie: boolean;
  /** Both sides of a comparison, or the value of another condition, when it first came out so. */
  readonly operands: readonly string[];
  readonly count: number;
}

/** The entries are in the order in which they were first reached. */
export type Path = readonly PathEntry[];

/** A site, then 0 if a statement ran, 1 for true, 2 for false, 3 and 4 for these in a tie, a count, and the operands. */
export type RecordedEntry = [
  site: number,
  outcome: 0 | 1 | 2 | 3 | 4,
  count: number,
  ...operands: string[],
];

/** A program can call the probes itself, so an entry may name no site. */
export const pathOf = (entries: readonly RecordedEntry[], sites: readonly Site[]): Path =>
  entries.flatMap(([id, code, count, ...operands]) => {
    const [site, outcome] = [sites[id], code === 0 ? undefined : code % 2 === 1];
    return site ? { site, outcome, isTie: code > 2, count, operands } : [];
  });

export function entryOf({ outcome, isTie, count, operands }: PathEntry, id: number): RecordedEntry {
  const code = isTie ? (outcome ? 3 : 4) : outcome ? 1 : 2;
  return [id, outcome === undefined ? 0 : code, count, ...operands];
}

/**
 * The place that stands for a path: the last line of the function that has handled the event. The end of a
 * disk operation first wakes the code for files, so there it is the last function. Otherwise it is the first that
 * does more than half as much as any, which skips the callback of `serve` and other wrappers.
 */
export function placeOf(path: Path, { isAfterDisk = false } = {}): Site | undefined {
  if (isAfterDisk) return path.at(-1)?.site;
  const functions = [
    ...Map.groupBy(path, ({ site }) => `${site.file} ${site.functionName}`).values(),
  ];
  const entriesMax = Math.max(...functions.map(({ length }) => length));
  const handler =
    entriesMax > 1 ? functions.find(({ length }) => length > entriesMax / 2) : functions.at(-1);
  return handler?.at(-1)?.site;
}

export const formatSite = ({ file, line }: Site): string => `${file}:${line}`;

/** `false (1, 2)`, `true`, `ran`, or the value of a `switch`. */
export function formatOutcome({
  outcome,
  operands,
}: Pick<PathEntry, 'outcome' | 'operands'>): string {
  if (outcome === undefined) return operands[0] ?? 'ran';
  const isTelling = operands.length > 0 && operands.join() !== String(outcome);
  return isTelling ? `${outcome} (${operands.join(', ')})` : String(outcome);
}
