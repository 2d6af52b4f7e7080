/**
 * Rewrites a handout or a hint for a site, where a reader has buttons and no terminal. Commands
 * without a button stay in blocks of `sh` or `console`, which the page labels as needing a terminal.
 */

const BUTTONS = new Map([
  ['test', 'Test'],
  ['replay', 'View the run'],
  ['view', 'View the run'],
  ['hint', 'Hint'],
  ['explain', 'Questions'],
  ['steer', 'Steer'],
  ['tla check', 'Check'],
]);
/** The page has something for these options. With any other, a command needs a terminal. */
const OPTION_OF_PAGE = /^--(part|scenario|seed|watch|node|full|whole|from|until|answer)$/;

const COMMAND = /^(?:npx )?lab ((?:tla )?[a-z-]+)/;
/** A block of code, or else a command within a sentence, where it may span two lines. */
const CODE = /^```(\w*)\n([\s\S]*?)^```\n|(\b[Rr]un\s)?`((?:lab|npx|npm)\s[^`]+)`/gm;
/** A part or a scenario among the arguments. */
const SELECTION = /(?<= )[A-Z]\d*(?= |$)/g;

export function withButtons(markdown: string): string {
  return markdown.replace(CODE, (block, language, code: string, verb = '', inline?: string) => {
    if (inline !== undefined) {
      const phrase = phraseFor(inline);
      const press = verb.replace('run', 'press').replace('Run', 'Press');
      return phrase === undefined ? `${block} (in a terminal)` : press + phrase;
    }
    const lines = code.trimEnd().split('\n');
    if (language === 'sh') return sentencesFor(lines);
    if (language !== 'text') return block;
    // What a command printed is also what its button shows.
    const shown = lines.filter((line) => !(line.startsWith('$ ') && buttonFor(line.slice(2))));
    const hasCommand = shown.some((line) => /^\$ |\bnpx lab /.test(line));
    return blockOf(hasCommand ? 'console' : 'text', shown);
  });
}

const blockOf = (language: string, lines: readonly string[]) =>
  `\`\`\`${language}\n${lines.join('\n')}\n\`\`\`\n`;

const withoutComment = (command: string) => command.replace(/#.*/, '').replaceAll(/\s+/g, ' ');

function buttonFor(text: string): string | undefined {
  const command = withoutComment(text);
  const options = command.match(/--[a-z-]+/g) ?? [];
  if (!options.every((option) => OPTION_OF_PAGE.test(option))) return undefined;
  return BUTTONS.get(COMMAND.exec(command)?.[1] ?? '');
}

function phraseFor(command: string): string | undefined {
  const button = buttonFor(command);
  const selection = withoutComment(command).match(SELECTION);
  return button && `**${button}**${selection ? ` of ${selection.join(', ')}` : ''}`;
}

function sentencesFor(commands: readonly string[]): string {
  // A lab starts when it is opened.
  const needed = commands.filter((command) => COMMAND.exec(command)?.[1] !== 'start');
  const buttons = new Set(needed.flatMap((command) => buttonFor(command) ?? []));
  const others = needed.filter((command) => buttonFor(command) === undefined);
  const presses = [...buttons].map((name) => `**${name}**`).join(', then ');
  return [presses && `Press ${presses}.\n`, others.length > 0 && blockOf('sh', others)]
    .filter(Boolean)
    .join('\n');
}
