/** The output streams of a command, and what it may assume about its terminal. */
import { styleText } from 'node:util';
import type { Style } from '../../grader/report/terminal.ts';
import { wrap } from '../../grader/results/text.ts';
import { coloursOf } from '../../grader/text/colours.ts';
import { commandName } from './command-name.ts';

export interface Ui {
  /** Prints results on stdout. */
  out(...lines: readonly string[]): void;
  /** Prints progress and warnings on stderr. */
  err(...lines: readonly string[]): void;
  /** Whether a user is there to answer prompts and press keys. */
  readonly interactive: boolean;
  readonly style: Style;
  /** How the user invoked the CLI, so that suggested commands can be pasted. */
  readonly command: string;
}

export function createUi(): Ui {
  const { stdin, stdout } = process;
  const command = commandName();
  return {
    out: (...lines) => void stdout.write(lines.map((line) => `${line}\n`).join('')),
    err: (...lines) => void process.stderr.write(lines.map((line) => `${line}\n`).join('')),
    interactive: Boolean(stdin.isTTY && stdout.isTTY),
    style: { colours: coloursOf((colour, text) => styleText(colour, text)), command },
    command,
  };
}

/** Shows a prompt with these options of enquirer. Returns undefined after Ctrl-C or Escape. */
export async function prompt<Value>(options: {
  type: string;
  message: string;
  [name: string]: unknown;
}): Promise<Value | undefined> {
  const { default: enquirer } = await import('enquirer');
  // Readline would close on Ctrl-C and Ctrl-D, and then throw when enquirer pauses it.
  const hideFromReadline = (text: string | undefined, key: { ctrl: boolean }) => {
    if (text === '\x03' || text === '\x04') key.ctrl = false;
  };
  process.stdin.prependListener('keypress', hideFromReadline);
  const answer = await enquirer
    .prompt<{ value: Value }>({ ...options, name: 'value' })
    .catch(() => undefined);
  process.stdin.off('keypress', hideFromReadline);
  return answer?.value;
}

/** Asks a yes/no question; Ctrl-C and Escape count as no. */
export const confirm = async (message: string): Promise<boolean> =>
  (await prompt({ type: 'confirm', message, initial: false })) === true;

const LABEL_COLUMNS = 11;

/** Formats one entry of a list of files or steps: `  new      a.ts, b.ts`. */
export const formatLabelledRow = (label: string, text: string): string[] =>
  wrap(text, 80 - LABEL_COLUMNS).map(
    (line, i) => (i === 0 ? `  ${label}` : '').padEnd(LABEL_COLUMNS) + line,
  );
