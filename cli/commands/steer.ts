/**
 * `lab steer [lab] [scenario]`: pauses the simulation, and lets the student choose each next event.
 */
import { problemLines } from '../../grader/report/terminal.ts';
import { steer } from '../../grader/steering/steer.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { defineCommand } from '../command.ts';
import { SERVE_OPTIONS } from '../open/options.ts';
import { RUN_OPTIONS } from '../runs/choose-run.ts';
import { loadSteerableLab, ProgramCache } from '../steering/program.ts';
import { steerAtPrompt } from '../steering/prompt.ts';
import { saveScenario } from '../steering/save.ts';
import { resolveSteeringStart, type StartChoice } from '../steering/start.ts';
import { UsageError } from '../terminal/errors.ts';
import { resolveLab } from '../workspace/select.ts';
import { findWorkspace } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'choose each message, timer and fault by hand, and keep the run as a test',
  arguments: {
    lab: { type: 'optional', help: 'default: the lab that you worked on last' },
    scenario: { type: 'optional', help: 'begin within its run (default: with an empty cluster)' },
  },
  options: {
    terminal: { type: 'flag', help: 'type the choices, or pipe them in, instead of using a page' },
    part: {
      type: 'text',
      value: 'letter',
      help: 'the part whose rules and faults apply (default: the last in which you have points)',
    },
    nodes: { type: 'text', value: 'size', help: 'the size of the empty cluster: 5, or n=3,c=2' },
    from: {
      type: 'count',
      value: 'ms',
      min: 0,
      help: 'begin at this virtual time of the scenario (default: just before its last event)',
    },
    seed: RUN_OPTIONS.seed,
    whole: { type: 'flag', help: 'the whole run, not the smallest plan that still fails' },
    solution: RUN_OPTIONS.solution,
    mutant: RUN_OPTIONS.mutant,
    ...SERVE_OPTIONS,
  },
  async run(ui, { lab: slug, scenario, terminal, from, whole, port, open, ...options }) {
    const root = findWorkspace();
    const lab = await loadSteerableLab((await resolveLab(root, slug)).slug);
    rejectInapplicableOptions(scenario, { ...options, from, whole });
    const choice: StartChoice = {
      ...options,
      lab: lab.slug,
      scenario,
      isShrunk: !whole,
      atMs: from,
    };
    const programs = new ProgramCache(root);
    try {
      const { script } = await resolveSteeringStart(root, programs, choice);
      if (terminal)
        return await steerAtPrompt(ui, {
          lab: lab.slug,
          script,
          async runScript(nextScript) {
            const { session, labs } = await programs.open(choice);
            return steer(session, nextScript, labs);
          },
          save: (steeredScenario) => saveScenario(root, lab, steeredScenario),
          input: process.stdin,
        });
      programs.close();
      const { serveApp } = await import('../open/serve.ts');
      const { seed = 1, basedOn } = script;
      const run =
        scenario === undefined
          ? undefined
          : { scenario: scenario.toUpperCase(), seed, isShrunk: !whole };
      const start = { ...options, atMs: from, ...(run === undefined && { part: basedOn }) };
      return await serveApp(ui, {
        route: { page: 'steer', lab: lab.slug, run, start },
        port,
        open,
      });
    } catch (error) {
      if (!(error instanceof SubmissionBuildError)) throw error;
      ui.out(...problemLines(error.problems, ui.style));
      return 1;
    } finally {
      programs.close();
    }
  },
});

/**
 * `--part` and `--nodes` apply only to an empty cluster; `--from` and `--whole` only to a scenario.
 */
function rejectInapplicableOptions(
  scenario: string | undefined,
  options: Readonly<Record<string, unknown>>,
): void {
  const inapplicableOptions = scenario === undefined ? ['from', 'whole'] : ['part', 'nodes'];
  const name = inapplicableOptions.find((option) => options[option] !== undefined);
  if (name === undefined) return;
  throw new UsageError(
    scenario === undefined
      ? {
          problem: `--${name} is about the run of a scenario`,
          advice: 'name one after the lab, such as A1',
        }
      : {
          problem: `--${name} is about an empty cluster`,
          advice: `leave out --${name} or ${scenario}`,
        },
  );
}
