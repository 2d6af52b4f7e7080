/**
 * Options of the translation. Those in the file apply wherever it is translated:
 *
 *     \* PlusCal options (-termination, -lineWidth 100)
 */
import { TlaError } from '../errors.ts';
import { placeAt, type Source } from '../source.ts';

export interface TranslationOptions {
  /** What `Spec` assumes of processes that do not say it: `nof` is nothing, `wfNext` that steps go on. */
  readonly fairness?: 'wf' | 'sf' | 'wfNext' | 'nof' | undefined;
  /** The algorithm is meant to end: `fairness` is `wf`, unless something else is said. */
  readonly termination?: boolean | undefined;
  /** Add missing labels, although there are some. */
  readonly label?: boolean | undefined;
  /** What added labels begin with. */
  readonly labelRoot?: string | undefined;
  readonly lineWidth?: number | undefined;
  /** `Next` has no disjunct for the end: where all is done, TLC sees a deadlock. */
  readonly noDoneDisjunct?: boolean | undefined;
}

const STATEMENT = /\bPlusCal\s+options\b\s*(?:\(([^)]*)\))?/;
const ALLOWED =
  'termination, wf, sf, wfNext, nof, label, labelRoot NAME, lineWidth NUMBER, noDoneDisjunct, version NUMBER';
/** The language did not change since. */
const OLDEST_VERSION = 1.5;

/** @throws {TlaError} for an option that does not exist */
export function optionsIn(source: Source, given: TranslationOptions = {}): TranslationOptions {
  const statement = STATEMENT.exec(source.text);
  if (statement === null) return given;
  const refuse = (what: string): never => {
    const place = placeAt(source, statement.index);
    throw new TlaError('syntax', `${what}; PlusCal options can be: ${ALLOWED}`, place);
  };
  if (statement[1] === undefined) refuse('these options need parentheses, as in (-termination)');
  const words = (statement[1] ?? '').split(/[\s,]+/).filter((word) => word !== '');
  const options: { -readonly [Name in keyof TranslationOptions]: TranslationOptions[Name] } = {};
  while (words.length > 0) {
    const option = words.shift() ?? '';
    const name = option.replace(/^-/, '');
    switch (name) {
      case 'wf':
      case 'sf':
      case 'wfNext':
      case 'nof':
        if (options.fairness !== undefined)
          refuse(`${options.fairness} and ${name} exclude each other`);
        options.fairness = name;
        break;
      case 'termination':
      case 'label':
      case 'noDoneDisjunct':
        options[name] = true;
        break;
      case 'labelRoot': {
        const root = words.shift() ?? '';
        if (!/^[A-Za-z]\w*$/.test(root))
          refuse(`labelRoot needs a name, not ${JSON.stringify(root)}`);
        options.labelRoot = root;
        break;
      }
      case 'lineWidth': {
        const width = words.shift() ?? '';
        if (!/^\d+$/.test(width) || Number(width) < 60)
          refuse(`lineWidth needs a number from 60 on, not ${JSON.stringify(width)}`);
        options.lineWidth = Number(width);
        break;
      }
      case 'version': {
        const version = words.shift() ?? '';
        if (!(Number(version) >= OLDEST_VERSION))
          refuse(
            `version needs a number from ${OLDEST_VERSION} on, not ${JSON.stringify(version)}`,
          );
        break;
      }
      // They say which other files the Java program writes.
      case 'noold':
      case 'nocfg':
        break;
      default:
        refuse(`${JSON.stringify(option)} is no option`);
    }
  }
  return { ...given, ...options };
}

/** What the options say about fairness in the end. */
export function fairnessOf({ fairness, termination }: TranslationOptions) {
  return fairness ?? (termination ? 'wf' : undefined);
}
