/** Options that would do nothing where they stand. Whoever asks for a checkpoint must not learn later that there is none. */
import { WORKERS_MAX } from '../../grader/tla/workers/limits.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Job } from './job.ts';

type Name = keyof Job['options'];

const ENGINES = ['builtin', 'tlc'];
const OF_SEARCH: readonly Name[] = ['checkpoint', 'coverage'];
const OF_BUILTIN: readonly Name[] = [...OF_SEARCH, 'simulate', 'maxStates'];

/** @throws {UsageError} for the first */
export function refuseMisfits(job: Job): void {
  const { engine = 'builtin', page, workers = 1 } = job.options;
  if (!ENGINES.includes(engine)) {
    const what = `there is no engine ${JSON.stringify(engine)}`;
    throw new UsageError({ what, value: engine, allowed: ENGINES, todo: 'give one of them' });
  }
  if (page !== undefined && /\.(tla|cfg)$/i.test(page))
    throw new UsageError({
      what: `--page got ${JSON.stringify(page)}, which is a name for a file of a model`,
      todo: 'name the page to write, such as --page trace.html',
    });
  if (engine === 'builtin' && workers > WORKERS_MAX)
    throw new UsageError({
      what: `--workers got ${workers}, and the built-in engine has at most ${WORKERS_MAX}`,
      todo: 'give no more than this machine has cores',
    });
  const { mode, refused } = modeOf(job);
  const misfit = refused.find((name) => job.options[name]);
  if (misfit === undefined) return;
  const option = `--${misfit.replace(/[A-Z]/, '-$&').toLowerCase()}`;
  throw new UsageError({ what: `${option} does not go with ${mode}`, todo: `leave out ${option}` });
}

function modeOf({ task, options }: Job): {
  readonly mode: string;
  readonly refused: readonly Name[];
} {
  if (task === 'explore')
    return {
      mode: 'lab tla explore',
      refused: [...OF_BUILTIN, 'engine', 'workers', 'tlcOutput', 'json'],
    };
  if (options.tlcOutput !== undefined)
    return { mode: '--tlc-output', refused: [...OF_BUILTIN, 'workers'] };
  if (options.engine === 'tlc') return { mode: '--engine tlc', refused: OF_BUILTIN };
  if (options.simulate !== undefined)
    return { mode: '--simulate', refused: [...OF_SEARCH, 'workers'] };
  return { mode: 'the built-in engine', refused: [] };
}
