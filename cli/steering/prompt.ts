/**
 * `lab steer --terminal`: reads one command per line. Interactive sessions print the state after
 * each step, and continue after an error. With piped input the first failing line aborts, because
 * later lines depend on it.
 */
import { createInterface } from 'node:readline';
import type { SteeringScript } from '../../grader/lab/steering-script.ts';
import { problemLines } from '../../grader/report/terminal.ts';
import { sanitize } from '../../grader/results/sanitize.ts';
import { wrap } from '../../grader/results/text.ts';
import {
  appliedStepsOf,
  historyOf,
  moveToPosition,
  switchToBranch,
} from '../../grader/steering/history.ts';
import {
  replayToPosition,
  type ScriptRunner,
  type SteeringState,
  takeStep,
} from '../../grader/steering/navigation.ts';
import type { SteeringView } from '../../grader/steering/view.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { isUserError, UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import {
  branchLines,
  helpLines,
  historyLines,
  outcomeLines,
  stateLines,
  stepLines,
} from './lines.ts';
import { type PromptInput, parseLine } from './parse.ts';
import type { SavedScenario } from './save.ts';

/** Only the newest messages are printed after a step, so that the nodes stay on screen. */
const MESSAGES_SHOWN = 8;

interface Frame {
  readonly view: SteeringView;
}

export interface PromptOptions {
  readonly lab: string;
  readonly script: SteeringScript;
  readonly runScript: ScriptRunner<Frame>;
  readonly save: (scenario: SteeringScript & { readonly title: string }) => Promise<SavedScenario>;
  readonly input: NodeJS.ReadableStream;
}

/** Returns the exit code for the final state of the run. */
export async function steerAtPrompt(ui: Ui, options: PromptOptions): Promise<number> {
  const { runScript, script, input } = options;
  const prompt = new Prompt(
    ui,
    options,
    await replayToPosition(runScript, script, historyOf(script.steps)),
  );
  if (ui.interactive || script.steps.length > 0) prompt.printCurrentStep();
  if (ui.interactive) ui.out('', 'Type a choice, or "help".');
  const lines = createInterface({ input, output: ui.interactive ? process.stdout : undefined });
  let isOpen = true;
  lines.once('close', () => {
    isOpen = false;
  });
  lines.prompt();
  let lineNumber = 0;
  for await (const line of lines) {
    lineNumber++;
    try {
      if (!(await prompt.handleLine(line))) break;
    } catch (error) {
      if (ui.interactive) showError(ui, error);
      else if (error instanceof UsageError)
        throw new UsageError(`line ${lineNumber}: ${error.message}`);
      else throw error;
    }
    // The input can end while lines are still queued, and Node then refuses a prompt.
    if (isOpen) lines.prompt();
  }
  lines.close();
  return prompt.exitCode();
}

function showError(ui: Ui, error: unknown): void {
  if (error instanceof SubmissionBuildError) ui.out(...problemLines(error.problems, ui.style));
  else if (isUserError(error)) ui.out(error.message);
  else throw error;
}

class Prompt {
  readonly #ui: Ui;
  readonly #options: PromptOptions;
  #state: SteeringState<Frame>;

  constructor(ui: Ui, options: PromptOptions, state: SteeringState<Frame>) {
    this.#ui = ui;
    this.#options = options;
    this.#state = state;
  }

  get #view(): SteeringView {
    return this.#state.frame.view;
  }

  /** Returns whether to read another line. @throws {UsageError} for an invalid line */
  async handleLine(line: string): Promise<boolean> {
    const input = parseLine(line, this.#view);
    if (input === undefined) return true;
    if (input.kind === 'quit') return false;
    const nextState = await this.#navigate(input);
    if (nextState === undefined) {
      this.#ui.out(...(await this.#runCommand(input)));
      return true;
    }
    const isUnchanged = nextState.frame === this.#state.frame;
    this.#state = nextState;
    if (isUnchanged) this.#showRefusal();
    else this.printCurrentStep();
    return this.#ui.interactive || nextState.refusal === undefined;
  }

  /** Returns undefined for an input that does not move through the history. */
  async #navigate(input: PromptInput): Promise<SteeringState<Frame> | undefined> {
    const { runScript, script } = this.#options;
    const { history } = this.#state;
    if (input.kind === 'step') return takeStep(runScript, this.#state, input.step);
    if (input.kind === 'move')
      return replayToPosition(
        runScript,
        script,
        moveToPosition(history, history.position + input.stepDelta),
      );
    if (input.kind !== 'branch' || input.number === undefined) return undefined;
    if (input.number > history.branches.length)
      throw new UsageError({ problem: `there is no branch ${input.number}`, advice: 'branch' });
    return replayToPosition(runScript, script, switchToBranch(history, input.number - 1));
  }

  async #runCommand(input: PromptInput): Promise<string[]> {
    const { history } = this.#state;
    if (input.kind === 'help') return helpLines(this.#view);
    if (input.kind === 'steps') return historyLines(this.#view, history);
    if (input.kind === 'branch') return branchLines(this.#view, history);
    if (input.kind !== 'save') return stateLines(this.#view);
    const { lab, script, save } = this.#options;
    const { id, file } = await save({
      title: input.title,
      ...script,
      steps: appliedStepsOf(history),
    });
    return [`Saved as ${id} in ${file}. Run it: ${this.#ui.command} test ${lab} ${id}`];
  }

  printCurrentStep(): void {
    const ui = this.#ui;
    const view = this.#view;
    const showsState = ui.interactive && view.outcome.kind === 'open';
    ui.out(...stepLines(view), ...(showsState ? stateLines(view, MESSAGES_SHOWN) : []));
    ui.out(...outcomeLines(view, ui.style));
    this.#showRefusal();
  }

  #showRefusal(): void {
    const { refusal } = this.#state;
    if (refusal !== undefined) this.#ui.out(...wrap(sanitize(refusal), 80));
  }

  exitCode(): number {
    const { kind } = this.#view.outcome;
    if (kind === 'failed') return 1;
    const isAborted = !this.#ui.interactive && this.#state.refusal !== undefined;
    return isAborted || kind === 'undecided' ? 3 : 0;
  }
}
