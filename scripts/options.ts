/**
 * Command-line options of the repository's scripts. An unknown name is refused with a list of the
 * known ones, because a check that selects nothing would pass.
 */
import { type ParseArgsConfig, parseArgs } from 'node:util';

type OptionsConfig = NonNullable<ParseArgsConfig['options']>;

/** Parses the options of `npm run <script> -- …`. */
export function parseOptions<const Config extends OptionsConfig>(script: string, options: Config) {
  try {
    return parseArgs({ options }).values;
  } catch (error) {
    const usage = Object.entries(options).map(([option, { type }]) =>
      type === 'string' ? `--${option} …` : `--${option}`,
    );
    const [problem = ''] = (error as Error).message.split('. ');
    return exitWithUsage(problem, `npm run ${script} -- [${usage.join('] [')}]`);
  }
}

/**
 * Splits a list such as `A1,B2`, whose names must be in `knownNames`. Without a list, selects all
 * of them.
 */
export function selectNames(
  kind: string,
  knownNames: readonly string[],
  list: string | undefined,
): ReadonlySet<string> {
  const names = list?.split(',') ?? knownNames;
  const unknownName = names.find((name) => !knownNames.includes(name));
  if (unknownName !== undefined)
    exitWithUsage(`there is no ${kind} "${unknownName}"`, knownNames.join(', '));
  return new Set(names);
}

/** Parses a count, which may be 0. */
export function parseWholeNumber(option: string, text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  return exitWithUsage(`--${option} is "${text}"`, 'whole numbers');
}

function exitWithUsage(problem: string, allowed: string): never {
  console.error(`${problem}\n  allowed: ${allowed}`);
  process.exit(2);
}
