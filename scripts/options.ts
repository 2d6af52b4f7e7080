/**
 * Command-line options of the repository's scripts. An unknown name is refused with a list of the
 * known ones, because a check that selects nothing would pass.
 */
import { type ParseArgsConfig, parseArgs } from 'node:util';
import { wrap } from '../grader/results/text.ts';

type OptionsConfig = NonNullable<ParseArgsConfig['options']>;

/** Parses the arguments of `npm run <script> -- …`. */
export function parseArguments<const Config extends OptionsConfig>(
  script: string,
  options: Config,
  { allowPositionals = false } = {},
) {
  try {
    return parseArgs({ options, allowPositionals });
  } catch (error) {
    const usage = Object.entries(options).map(([option, { type }]) =>
      type === 'string' ? `--${option} …` : `--${option}`,
    );
    const [problem = ''] = (error as Error).message.split('. ');
    return exitWithUsage(problem, `npm run ${script} -- [${usage.join('] [')}]`);
  }
}

/** The items that a list such as `A1,B2` names by their `key`. Without a list, all of them. */
export function selectItems<Key extends string, Item extends Readonly<Record<Key, string>>>(
  kind: string,
  items: readonly Item[],
  key: Key,
  list: string | undefined,
): Item[] {
  const knownNames: string[] = items.map((item) => item[key]);
  const names = list?.split(',') ?? knownNames;
  const unknownName = names.find((name) => !knownNames.includes(name));
  if (unknownName !== undefined)
    exitWithUsage(`there is no ${kind} "${unknownName}"`, knownNames.join(', '));
  return items.filter((item) => names.includes(item[key]));
}

export function parsePositiveInteger(option: string, text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  return exitWithUsage(`--${option} is "${text}"`, 'whole numbers from 1 to 999999999');
}

export function exitWithUsage(problem: string, allowed: string): never {
  console.error([problem, ...wrap(`allowed: ${allowed}`, 78)].join('\n  '));
  process.exit(2);
}
