/**
 * Bundles the submission of a simulated lab. An outage gets a second bundle, with the skeleton's
 * versions of the shipped files. The caller provides the bundler, so this also runs in a browser.
 */
import type { BundleResult, LoadOptions } from '../bundler/loaded-bundle.ts';
import type { SimulatedLab } from '../lab/lab.ts';

/** The fields of a lab that say what its files are for. They are plain data. */
export type LabLayout = Pick<SimulatedLab, 'entry' | 'program' | 'given' | 'sealed' | 'shipped'>;

export interface SimulatedLoadOptions extends Omit<LoadOptions, 'entry' | 'given' | 'sealed'> {
  /** The path of the grader's own copy of a file of the lab. */
  readonly givenFile: (name: string) => string;
  readonly load: (options: LoadOptions) => Promise<BundleResult>;
}

export async function loadSimulated(
  lab: LabLayout,
  { givenFile, load, ...options }: SimulatedLoadOptions,
): Promise<BundleResult> {
  const { shipped = [] } = lab;
  const entry = lab.program ?? lab.entry;
  const pathsOf = (names: readonly string[]) =>
    Object.fromEntries(names.map((name) => [name, givenFile(name)]));
  // An outage is judged by what its given files report, so these are sealed against changes.
  const sealed = lab.sealed ?? (shipped.length > 0 ? lab.given : []);
  const submission = await load({ ...options, entry, sealed, given: pathsOf(lab.given) });
  if (shipped.length === 0 || 'problems' in submission) return submission;
  const shippedBundle = await load({
    ...options,
    entry,
    sealed: [...sealed, ...shipped],
    given: pathsOf([...lab.given, ...shipped]),
    edits: (options.edits ?? []).filter(({ file }) => !shipped.includes(file)),
  });
  if ('problems' in shippedBundle) return shippedBundle;
  return { loaded: { ...submission.loaded, shipped: shippedBundle.loaded } };
}
