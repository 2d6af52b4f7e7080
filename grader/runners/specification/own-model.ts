/**
 * Checks a student's specification against their own configuration, as `lab tla check` does, but
 * from texts in memory and on one thread, so that it runs in a browser.
 */
import { checkWith } from '../../tla/exports/checking.ts';
import { embeddedConfig } from '../../tla/exports/settings.ts';
import { explainError, formatResult, type Source, TlaError } from '../../tla/index.ts';
import { startNoHelper } from './check.ts';

export interface OwnModel {
  readonly files: Readonly<Record<string, string>>;
  /** The name of a specification, or of its configuration. */
  readonly file: string;
}

export interface ModelCheckOutput {
  readonly verdict: 'passed' | 'failed' | 'undecided';
  /** What `lab tla check` prints. */
  readonly lines: readonly string[];
}

/** A tab cannot measure its memory, and crashes if it takes too much. */
const STATES_MAX = 2_000_000;
const PRINTED_LINES_MAX = 200;

export function checkOwnModel(
  { files, file }: OwnModel,
  onProgress: (distinctStates: number) => void,
): ModelCheckOutput {
  const sourceOf = (name: string): Source | undefined =>
    files[name] === undefined ? undefined : { name, text: files[name] };
  const read = (module: string) => sourceOf(`${module}.tla`);
  const module = file.replace(/\.\w+$/, '');
  const specification = read(module);
  if (specification === undefined)
    return failure(`There is no specification ${module}.tla. Add it, or open another file.`);
  const config = sourceOf(`${module}.cfg`) ?? embeddedConfig(specification);
  if (config === undefined)
    return failure(
      `${module}.tla has no configuration. Add a file ${module}.cfg that names what to check:`,
      '  SPECIFICATION Spec',
      '  INVARIANT TypeOK',
    );
  const printed: string[] = [];
  try {
    const result = checkWith(
      startNoHelper,
      { specification, config, read },
      {
        limits: { statesMax: STATES_MAX },
        onProgress: ({ distinct }) => onProgress(distinct),
        onPrint(text) {
          if (printed.length < PRINTED_LINES_MAX) printed.push(text);
          else printed[PRINTED_LINES_MAX] = '… and more was printed';
        },
      },
    );
    const verdicts = { holds: 'passed', found: 'failed', undecided: 'undecided' } as const;
    return { verdict: verdicts[result.outcome.kind], lines: [...printed, ...formatResult(result)] };
  } catch (error) {
    if (error instanceof TlaError) return failure(...printed, ...explainError(error));
    throw error;
  }
}

const failure = (...lines: string[]): ModelCheckOutput => ({ verdict: 'failed', lines });
