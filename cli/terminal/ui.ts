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

/** Asks a yes/no question; Ctrl-C and Escape count as no. */
export async function confirm(message: string): Promise<boolean> {
  const { default: enquirer } = await import('enquirer');
  try {
    const answer = await enquirer.prompt<{ yes: boolean }>({
      type: 'confirm',
      name: 'yes',
      message,
      initial: false,
    });
    return answer.yes;
  } catch {
    return false;
  }
}

const LABEL_COLUMNS = 11;

/** Formats one entry of a list of files or steps: `  new      a.ts, b.ts`. */
export const formatLabelledRow = (label: string, text: string): string[] =>
  wrap(text, 80 - LABEL_COLUMNS).map(
    (line, i) => (i === 0 ? `  ${label}` : '').padEnd(LABEL_COLUMNS) + line,
  );
