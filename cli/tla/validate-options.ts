/**
 * Rejects options that would have no effect in the chosen mode. A user who asks for a checkpoint
 * must not find out later that none was written.
 */

import { WORKERS_MAX } from '../../grader/tla/exports/settings.ts';
import { PAGE_SIGNATURE } from '../../grader/viewer/shared/page-signature.ts';
import { UsageError } from '../terminal/errors.ts';
import { requireReplaceable } from '../workspace/output-file.ts';
import type { TlaJob } from './job.ts';

type OptionName = keyof TlaJob['options'];

const DOT_SIGNATURE = /^digraph States \{\nnode \[shape=box,style=rounded\];\n/;
const ENGINES = ['builtin', 'tlc'];
const SEARCH_OPTIONS: readonly OptionName[] = ['checkpoint', 'coverage', 'dumpDot'];
const BUILTIN_OPTIONS: readonly OptionName[] = [...SEARCH_OPTIONS, 'simulate', 'maxStates'];

/** @throws {UsageError} for the first invalid option */
export function validateOptions(job: TlaJob): void {
  const { engine = 'builtin', page, dumpDot, workers = 1 } = job.options;
  if (!ENGINES.includes(engine)) {
    const problem = `there is no engine ${JSON.stringify(engine)}`;
    throw new UsageError({ problem, value: engine, allowed: ENGINES, advice: 'give one of them' });
  }
  if (page !== undefined && /\.(tla|cfg)$/i.test(page))
    throw new UsageError({
      problem: `--page got ${JSON.stringify(page)}, which is a name for a file of a model`,
      advice: 'name the page to write, such as --page trace.html',
    });
  if (dumpDot !== undefined && /\.(tla|cfg)$/i.test(dumpDot))
    throw new UsageError({
      problem: `--dump-dot got ${JSON.stringify(dumpDot)}, which is a name for a file of a model`,
      advice: 'name the file to write, such as --dump-dot states.dot',
    });
  if (page !== undefined) requireReplaceable(page, PAGE_SIGNATURE, '--page');
  if (dumpDot !== undefined) requireReplaceable(dumpDot, DOT_SIGNATURE, '--dump-dot');
  if (engine === 'builtin' && workers > WORKERS_MAX)
    throw new UsageError({
      problem: `--workers got ${workers}, and the built-in engine has at most ${WORKERS_MAX}`,
      advice: 'give no more than this machine has cores',
    });
  const { mode, incompatible } = modeOf(job);
  const unsupported = incompatible.find((name) => job.options[name]);
  if (unsupported === undefined) return;
  const option = `--${unsupported.replace(/[A-Z]/, '-$&').toLowerCase()}`;
  throw new UsageError({
    problem: `${option} does not go with ${mode}`,
    advice: `leave out ${option}`,
  });
}

function modeOf({ task, options }: TlaJob): {
  readonly mode: string;
  readonly incompatible: readonly OptionName[];
} {
  if (task === 'explore')
    return {
      mode: 'lab tla explore',
      incompatible: [...BUILTIN_OPTIONS, 'engine', 'workers', 'tlcOutput', 'json'],
    };
  if (options.tlcOutput !== undefined)
    return { mode: '--tlc-output', incompatible: [...BUILTIN_OPTIONS, 'workers'] };
  if (options.engine === 'tlc') return { mode: '--engine tlc', incompatible: BUILTIN_OPTIONS };
  if (options.simulate !== undefined) return { mode: '--simulate', incompatible: SEARCH_OPTIONS };
  return { mode: 'the built-in engine', incompatible: [] };
}
