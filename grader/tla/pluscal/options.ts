/**
 * Options of the translation. Those in the file apply wherever it is translated:
 *
 *     \* PlusCal options (-termination, -lineWidth 100)
 */
import { TlaError } from '../errors.ts';
import { locationAt, type Source } from '../source.ts';

export interface TranslationOptions {
  /** The default fairness of processes. `nof` is none; `wfNext` is weak fairness of `Next`. */
  readonly fairness?: 'wf' | 'sf' | 'wfNext' | 'nof' | undefined;
  /** The algorithm should terminate, so `fairness` defaults to `wf`. */
  readonly termination?: boolean | undefined;
  /** Adds missing labels even if the algorithm has some. */
  readonly label?: boolean | undefined;
  /** The prefix of added labels. */
  readonly labelRoot?: string | undefined;
  readonly lineWidth?: number | undefined;
  /** Omits `Terminating` from `Next`, so that TLC reports termination as a deadlock. */
  readonly noDoneDisjunct?: boolean | undefined;
}

const OPTIONS_PATTERN = /\bPlusCal\s+options\b\s*(?:\(([^)]*)\))?/;
const ALLOWED_OPTIONS =
  'termination, wf, sf, wfNext, nof, label, labelRoot NAME, lineWidth NUMBER, noDoneDisjunct, version NUMBER';
/** The language has not changed since this version. */
const OLDEST_VERSION = 1.5;

/** @throws {TlaError} for an option that does not exist */
export function parseOptions(
  source: Source,
  defaults: TranslationOptions = {},
): TranslationOptions {
  const statement = OPTIONS_PATTERN.exec(source.text);
  if (statement === null) return defaults;
  const fail = (message: string): never => {
    const location = locationAt(source, statement.index);
    throw new TlaError(
      'syntax',
      `${message}; PlusCal options can be: ${ALLOWED_OPTIONS}`,
      location,
    );
  };
  if (statement[1] === undefined) fail('these options need parentheses, as in (-termination)');
  const tokens = (statement[1] ?? '')
    .split(/[\s,]+/)
    .filter((token) => token !== '')
    .reverse();
  const options: { -readonly [Name in keyof TranslationOptions]: TranslationOptions[Name] } = {};
  while (tokens.length > 0) {
    const option = tokens.pop() ?? '';
    const name = option.replace(/^-/, '');
    switch (name) {
      case 'wf':
      case 'sf':
      case 'wfNext':
      case 'nof':
        if (options.fairness !== undefined)
          fail(`${options.fairness} and ${name} exclude each other`);
        options.fairness = name;
        break;
      case 'termination':
      case 'label':
      case 'noDoneDisjunct':
        options[name] = true;
        break;
      case 'labelRoot': {
        const root = tokens.pop() ?? '';
        if (!/^[A-Za-z]\w*$/.test(root))
          fail(`labelRoot needs a name, not ${JSON.stringify(root)}`);
        options.labelRoot = root;
        break;
      }
      case 'lineWidth': {
        const width = tokens.pop() ?? '';
        if (!/^\d+$/.test(width) || Number(width) < 60)
          fail(`lineWidth needs a number from 60 on, not ${JSON.stringify(width)}`);
        options.lineWidth = Number(width);
        break;
      }
      case 'version': {
        const version = tokens.pop() ?? '';
        if (!(Number(version) >= OLDEST_VERSION))
          fail(`version needs a number from ${OLDEST_VERSION} on, not ${JSON.stringify(version)}`);
        break;
      }
      // These only control which other files the official translator writes.
      case 'noold':
      case 'nocfg':
        break;
      default:
        fail(`${JSON.stringify(option)} is no option`);
    }
  }
  return { ...defaults, ...options };
}

/**
 * Adds the options that decide fairness to those of the file, or else to a new line at `offset`.
 * Without them there, the translation would look like that of an algorithm which has lost a `fair`.
 */
export function recordOptions(
  text: string,
  { termination, fairness }: TranslationOptions,
  { offset, newline }: { readonly offset: number; readonly newline: string },
): string {
  const recorded = parseOptions({ name: '', text });
  const missing = [
    ...(termination && !recorded.termination ? ['-termination'] : []),
    ...(fairness && !recorded.fairness ? [`-${fairness}`] : []),
  ].join(', ');
  if (missing === '') return text;
  if (OPTIONS_PATTERN.test(text))
    return text.replace(OPTIONS_PATTERN, (statement) => statement.replace('(', `(${missing} `));
  return `${text.slice(0, offset)}\\* PlusCal options (${missing})${newline}${text.slice(offset)}`;
}

/** The effective fairness option. */
export function fairnessOf({ fairness, termination }: TranslationOptions) {
  return fairness ?? (termination ? 'wf' : undefined);
}
