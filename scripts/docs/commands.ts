/** Generates the command reference from each command's `--help`. */

import { codeBlock, escapeCell, table } from '../../cli/authoring/markdown.ts';
import { collectDeclarations, main } from '../../cli/main.ts';

export async function commandReference(): Promise<string> {
  const listedCommands = Object.entries(await collectDeclarations()).flatMap(
    ([name, { summary }]) => (summary === undefined ? [] : [{ name, summary }]),
  );
  const rows = listedCommands.map(({ name, summary }) => [
    `[\`${name}\`](#lab-${name})`,
    escapeCell(summary),
  ]);
  const sections = [table(['Command', 'What it does'], rows)];
  for (const { name } of listedCommands) sections.push(`## lab ${name}`, await helpOf(name));
  return sections.join('\n\n');
}

async function helpOf(command: string): Promise<string> {
  let help = '';
  const append = (text: string) => {
    help += text;
  };
  const exitCode = await main([command, '--help'], { out: append, err: append });
  if (exitCode !== 0) throw new Error(`lab ${command} --help failed: ${help}`);
  // Every command has this option, and the page says so once.
  const lines = help.replace(/^ +-h, --help.*\n/m, '').replace(/\nOptions:\n(?! )/, '');
  return codeBlock('text', [lines.trimEnd()]);
}
