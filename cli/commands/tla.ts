/** `lab tla`: checks a TLA+ specification, makes a page to explore it, or translates its PlusCal algorithm. */
import { basename, join } from 'node:path';
import { writeWhole } from '../../grader/os/files.ts';
import { defaultMemoryLimitMb } from '../../grader/os/limits.ts';
import type { PageData } from '../../grader/viewer/tla/data.ts';
import { defineCommand } from '../command.ts';
import { openInBrowser } from '../terminal/browser.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { runApart } from '../tla/apart.ts';
import { type Ending, type Job, OPTIONS } from '../tla/job.ts';
import { refuseMisfits } from '../tla/misfits.ts';
import { isFile } from '../tla/sources.ts';

const TRANSLATE_OPTIONS = {
  termination: { type: 'flag', help: 'translate: the algorithm has to end, with fair processes' },
  label: { type: 'flag', help: 'translate: add the labels that are missing' },
} as const;

export const command = defineCommand({
  summary: 'check a TLA+ specification, or translate PlusCal; needs no Java',
  arguments: {
    task: { type: 'required', help: 'check, explore or translate' },
    spec: { type: 'required', help: 'Spec.tla, with its configuration in Spec.cfg' },
  },
  options: { ...OPTIONS, ...TRANSLATE_OPTIONS },
  moreHelp: `
check explores all states that the specification can reach, and says what is
violated, with the shortest way to it.
explore opens a page in which you choose each step yourself.
translate puts the translation of a PlusCal algorithm behind it, in its file.
Exit codes: 0 holds, 1 violated, 2 a mistake in the specification, 3 undecided`,
  async run(ui, { task, spec, termination, label, ...options }) {
    // What only some calls need is loaded by them: a small check takes less time than loading it all.
    if (task === 'translate') {
      const { tlaTranslate } = await import('../tla/translate.ts');
      return tlaTranslate(ui, specificationFile(spec), { termination, label });
    }
    if (task !== 'check' && task !== 'explore')
      throw new UsageError({
        what: `lab tla cannot ${JSON.stringify(task)}`,
        value: task,
        allowed: ['check', 'explore', 'translate'],
        todo: 'lab tla check Spec.tla',
      });
    const file = specificationFile(spec);
    const config = configFile(options.config ?? file.replace(/\.tla$/, '.cfg'));
    const job: Job = {
      task,
      file,
      config,
      options,
      memoryMb: options.memory ?? defaultMemoryLimitMb(),
    };
    refuseMisfits(job);
    const { lines, code, page } = await work(ui, job);
    ui.out(...lines);
    if (page !== undefined) await writePage(ui, job, page);
    else if (code === 1 && ui.interactive)
      ui.err('  to step through it in a browser, add --page trace.html');
    return code;
  },
});

async function work(ui: Ui, job: Job): Promise<Ending> {
  const { engine, tlcOutput } = job.options;
  if (engine !== 'tlc' && tlcOutput === undefined) return runApart(ui, job);
  const { readTlcOutput, runTlc } = await import('../tla/tlc.ts');
  return tlcOutput === undefined ? runTlc(ui, job) : readTlcOutput(job, tlcOutput);
}

async function writePage(ui: Ui, { file, options }: Job, data: PageData): Promise<void> {
  const { pageOf } = await import('../../grader/viewer/tla/page.ts');
  const { findWorkspace, shown } = await import('../workspace/workspace.ts');
  const path =
    options.page ?? shown(join(findWorkspace(), '.lab', 'view', `${basename(file, '.tla')}.html`));
  writeWhole(path, await pageOf(data));
  ui[options.json ? 'err' : 'out'](`  page  ${path}`);
  if (options.page === undefined && ui.interactive) openInBrowser(path);
}

function specificationFile(spec: string): string {
  const file = isFile(spec) || spec.endsWith('.tla') ? spec : `${spec}.tla`;
  if (isFile(file)) return file;
  throw new UsageError({
    what: `there is no file ${JSON.stringify(file)}`,
    todo: 'give the path of a specification, such as lab tla check Spec.tla',
  });
}

function configFile(config: string): string {
  if (isFile(config)) return config;
  throw new UsageError({
    what: `there is no configuration ${JSON.stringify(config)}`,
    todo: 'write one that names what to check, for example:\n        SPECIFICATION Spec\n        INVARIANT TypeOK\n      or give another file with --config',
  });
}
