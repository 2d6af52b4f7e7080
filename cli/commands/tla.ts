/**
 * `lab tla`: checks a TLA+ specification, makes a page to explore it, or translates its PlusCal
 * algorithm.
 */
import { basename, dirname, join } from 'node:path';
import { writeAtomically } from '../../grader/os/files.ts';
import { defaultMemoryLimitMb } from '../../grader/os/limits.ts';
import type { TlaPageData } from '../../grader/viewer/tla/data.ts';
import { defineCommand } from '../command.ts';
import { openInBrowser } from '../terminal/browser.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { CHECK_OPTIONS, type JobOutput, type TlaJob } from '../tla/job.ts';
import { runInWorker } from '../tla/run-in-worker.ts';
import { hasEmbeddedConfig, isFile } from '../tla/sources.ts';
import { validateOptions } from '../tla/validate-options.ts';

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
  options: { ...CHECK_OPTIONS, ...TRANSLATE_OPTIONS },
  helpFooter: `
check explores all states that the specification can reach, and says what is
violated, with the shortest way to it.
explore opens a page in which you choose each step yourself.
translate puts the translation of a PlusCal algorithm behind it, in its file.
TLC's -config, -deadlock, -workers, -simulate, -depth and -dump dot work, too.
Exit codes: 0 holds, 1 violated, 2 a mistake in the specification, 3 undecided`,
  async run(ui, { task, spec, termination, label, ...options }) {
    // Modules are imported lazily, because a small check takes less time than loading them all.
    if (task === 'translate') {
      const { tlaTranslate } = await import('../tla/translate.ts');
      return tlaTranslate(ui, resolveSpecFile(spec), { termination, label });
    }
    if (task !== 'check' && task !== 'explore')
      throw new UsageError({
        problem: `lab tla cannot ${JSON.stringify(task)}`,
        value: task,
        allowed: ['check', 'explore', 'translate'],
        advice: 'lab tla check Spec.tla',
      });
    const file = resolveSpecFile(spec);
    const config = resolveConfigFile(file, options.config);
    const job: TlaJob = {
      task,
      file,
      config,
      options,
      memoryMb: options.memory ?? defaultMemoryLimitMb(),
    };
    validateOptions(job);
    const { lines, code, page } = await runJob(ui, job);
    ui.out(...lines);
    if (page !== undefined) await writePage(ui, job, page);
    else if (code === 1 && ui.interactive)
      ui.err('  to step through it in a browser, add --page trace.html');
    return code;
  },
});

async function runJob(ui: Ui, job: TlaJob): Promise<JobOutput> {
  const { engine, tlcOutput } = job.options;
  if (engine !== 'tlc' && tlcOutput === undefined) return runInWorker(ui, job);
  const { readTlcOutput, runTlc } = await import('../tla/tlc.ts');
  return tlcOutput === undefined ? runTlc(ui, job) : readTlcOutput(job, tlcOutput);
}

async function writePage(ui: Ui, { file, options }: TlaJob, data: TlaPageData): Promise<void> {
  const { buildTlaPage } = await import('../../grader/viewer/tla/page.ts');
  const workspace = await import('../workspace/workspace.ts');
  const path =
    options.page ??
    workspace.displayPath(
      join(workspace.findWorkspace(), '.lab', 'view', `${basename(file, '.tla')}.html`),
    );
  writeAtomically(path, await buildTlaPage(data));
  ui[options.json ? 'err' : 'out'](`  page  ${path}`);
  if (options.page === undefined && ui.interactive) openInBrowser(path);
}

function resolveSpecFile(spec: string): string {
  const file = isFile(spec) || spec.endsWith('.tla') ? spec : `${spec}.tla`;
  if (isFile(file)) return file;
  throw new UsageError({
    problem: `there is no file ${JSON.stringify(file)}`,
    advice: 'give the path of a specification, such as lab tla check Spec.tla',
  });
}

/** As with TLC, `--config` may omit the extension, and be relative to the specification. */
function resolveConfigFile(file: string, configOption: string | undefined): string {
  const config = configOption ?? file.replace(/(\.tla)?$/, '.cfg');
  const names = [config, `${config}.cfg`];
  const configPath = [...names, ...names.map((name) => join(dirname(file), name))].find(isFile);
  if (configPath !== undefined) return configPath;
  if (configOption === undefined && hasEmbeddedConfig(file)) return file;
  throw new UsageError({
    problem: `there is no configuration ${JSON.stringify(config)}`,
    advice:
      'write one that names what to check, for example:\n        SPECIFICATION Spec\n        INVARIANT TypeOK\n      or give another file with --config',
  });
}
