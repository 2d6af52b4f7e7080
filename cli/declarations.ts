/** Loads the declarations of all commands, in the order of `lab --help`. */
import { existsSync, readFileSync } from 'node:fs';
import type { CommandDeclaration } from './command.ts';
import { commands } from './commands/index.ts';

type Declarations = Readonly<Record<string, CommandDeclaration>>;

/** `scripts/build.mjs` writes this file, so that parsing the arguments loads no command. */
const STORED_DECLARATIONS = new URL('./declarations.json', import.meta.url);

export async function loadDeclarations(): Promise<Declarations> {
  if (existsSync(STORED_DECLARATIONS))
    return JSON.parse(readFileSync(STORED_DECLARATIONS, 'utf8')) as Declarations;
  return collectDeclarations();
}

export async function collectDeclarations(): Promise<Declarations> {
  const loaders = Object.entries(commands);
  const entries = await Promise.all(
    loaders.map(async ([name, load]) => [name, (await load()).command]),
  );
  return Object.fromEntries(entries);
}
