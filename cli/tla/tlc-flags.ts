/** Accepts TLC's flags, so that existing TLC command lines work unchanged. */
import { availableParallelism } from 'node:os';
import { WORKERS_MAX } from '../../grader/tla/exports/settings.ts';
import { UsageError } from '../terminal/errors.ts';

/** TLC simulates until it is stopped; we default to this many runs. */
const RUNS_DEFAULT = 100_000;

const OPTION_BY_TLC_FLAG = new Map([
  ['-config', '--config'],
  ['-deadlock', '--no-deadlock'],
  ['-depth', '--depth'],
  ['-seed', '--seed'],
  ['-workers', '--workers'],
]);

/** Flags that only affect TLC's own files and output, or that request our default behaviour. */
const IGNORED_FLAGS = new Set('-cleanup -difftrace -modelcheck -noGenerateSpecTE'.split(' '));

/**
 * Rewrites TLC's flags as options of `lab tla`, and leaves all other arguments as they are.
 * @throws {UsageError} for a form of `-dump` or `-simulate` that is not supported
 */
export function fromTlcFlags(argv: readonly string[]): string[] {
  const rest = argv.flatMap((arg) => (arg === '--workers=auto' ? arg.split('=') : arg));
  const translated: string[] = [];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const next = rest[0] ?? '';
    if (arg === '-simulate')
      translated.push('--simulate', parseRunCount(next.includes('=') ? rest.shift() : undefined));
    else if (arg === '-coverage') {
      // Skip TLC's argument, the reporting interval in minutes.
      if (/^\d+$/.test(next)) rest.shift();
      translated.push('--coverage');
    } else if (arg === '-dump') {
      if (rest.shift()?.split(',')[0] !== 'dot')
        throw new UsageError({
          problem: `-dump got ${JSON.stringify(next)}, and only the format dot can be written`,
          advice: 'write -dump dot states.dot',
        });
      const file = rest.shift() ?? '';
      translated.push(
        '--dump-dot',
        ...(file === '' ? [] : [file.endsWith('.dot') ? file : `${file}.dot`]),
      );
    } else if (arg === 'auto' && translated.at(-1) === '--workers')
      translated.push(`${Math.min(availableParallelism(), WORKERS_MAX)}`);
    else if (!IGNORED_FLAGS.has(arg)) translated.push(OPTION_BY_TLC_FLAG.get(arg) ?? arg);
  }
  return translated;
}

function parseRunCount(settings: string | undefined): string {
  if (settings === undefined) return `${RUNS_DEFAULT}`;
  if (/^num=[^,]*$/.test(settings)) return settings.slice('num='.length);
  throw new UsageError({
    problem: `-simulate got ${JSON.stringify(settings)}, and only num= is supported`,
    advice: 'write -simulate num=1000',
  });
}
