/**
 * The `lab` command. It builds its parser from the declarations of the commands and loads only the
 * one that runs, so `lab --help` costs little more than starting Node.
 */

import { CommanderError, Command as Parser } from 'commander';
import { LanguageUnavailableError } from '../grader/lab/language.ts';
import { IsolationUnavailableError } from '../grader/os/isolation.ts';
import type { AnyCommand, Argument, CommandDeclaration, Option } from './command.ts';
import { commands, FIRST_COMMANDS, HELP_HEADINGS } from './commands/index.ts';
import { loadDeclarations } from './declarations.ts';
import { commandName } from './terminal/command-name.ts';
import {
  closestMatches,
  durationParser,
  isUserError,
  UsageError,
  wholeNumberParser,
} from './terminal/errors.ts';
import { VERSION } from './version.ts';

export { collectDeclarations } from './declarations.ts';

/**
 * Runs one command and returns the exit code: 0 passed, 1 failed, 2 usage, 3 the grader or the
 * machine is at fault. Internal errors are thrown.
 */
export async function main(
  argv: readonly string[],
  write: { out(text: string): void; err(text: string): void } = {
    out: (text) => void process.stdout.write(text),
    err: (text) => void process.stderr.write(text),
  },
): Promise<number> {
  let code = 0;
  const program = buildProgram(await loadDeclarations(), async (name, args) => {
    const load: () => Promise<{ command: AnyCommand }> = commands[name as keyof typeof commands];
    const [{ command }, { createUi }] = await Promise.all([load(), import('./terminal/ui.ts')]);
    code = await command.run(createUi(), args);
  });
  const asksForAll =
    argv.includes('--all') && argv.every((arg) => /^(--all|--help|-h|help)$/.test(arg));
  configureHelp(program, asksForAll);
  program.configureOutput({
    writeOut: write.out,
    writeErr: () => {},
    getOutHelpWidth: () => HELP_COLUMNS,
  });
  for (const command of program.commands) command.copyInheritedSettings(program);
  try {
    const normalizedArgv =
      argv[0] === 'tla'
        ? (await import('./tla/tlc-flags.ts')).fromTlcFlags(argv)
        : asksForAll
          ? ['--help']
          : argv;
    await program.parseAsync(normalizedArgv.length === 0 ? ['home'] : [...normalizedArgv], {
      from: 'user',
    });
  } catch (error) {
    if (error instanceof CommanderError) {
      if (error.exitCode === 0) return 0;
      write.err(`lab: ${withCommandName(toUsageError(error, program, argv).message, program)}\n`);
      return 2;
    }
    if (error instanceof LanguageUnavailableError || error instanceof IsolationUnavailableError) {
      write.err(`lab: ${error.message}\n`);
      return 3;
    }
    if (!isUserError(error)) throw error;
    write.err(`lab: ${withCommandName(error.message, program)}\n`);
    return 2;
  }
  return code;
}

/** The help has the same width as all other output. */
const HELP_COLUMNS = 80;

type RunCommand = (name: string, args: never) => Promise<void>;

function buildProgram(
  declarations: Readonly<Record<string, CommandDeclaration>>,
  run: RunCommand,
): Parser {
  const program = new Parser('lab')
    .description('Distributed systems, learned by building them and watching them break.')
    .version(VERSION, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print this help')
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .enablePositionalOptions()
    .exitOverride();
  for (const [name, declaration] of Object.entries(declarations)) {
    const { summary, alias, helpFooter, passThroughOptions } = declaration;
    const heading = HELP_HEADINGS[name];
    if (heading !== undefined) program.commandsGroup(heading);
    const parser = program.command(name, { hidden: summary === undefined });
    if (summary !== undefined) parser.description(summary);
    if (alias !== undefined) parser.alias(alias);
    if (helpFooter !== undefined) parser.addHelpText('after', helpFooter);
    if (passThroughOptions) parser.passThroughOptions();
    const positionals = Object.entries(declaration.arguments ?? {});
    for (const [argumentName, argument] of positionals)
      parser.argument(formatArgumentUsage(argumentName, argument), argument.help);
    for (const [key, option] of Object.entries(declaration.options ?? {}))
      addOption(parser, key, option);
    parser.action((...values) => {
      const args = positionals.map(([argumentName], i) => [argumentName, values[i]]);
      return run(name, Object.fromEntries([...args, ...Object.entries(parser.opts())]) as never);
    });
  }
  return program
    .commandsGroup('Learn more:')
    .helpCommand('help [command]', 'print the arguments and options of a command');
}

/** The short help has neither options nor exit codes. */
function configureHelp(program: Parser, showsAll: boolean): void {
  program.addHelpText(
    'after',
    showsAll
      ? '\nExit codes: 0 all passed, 1 something failed, 2 usage or a missing file,\n            3 the grader or the machine is at fault'
      : `\nMore: ${commandName()} help <command>, or ${commandName()} --help --all for all commands`,
  );
  if (showsAll) return;
  const first = program.commands.filter((command) => FIRST_COMMANDS.includes(command.name()));
  const formatGroup = ([heading, group]: [string, Parser[]]) =>
    `${heading}\n${group.map((each) => `  ${each.name().padEnd(9)}${each.description()}\n`).join('')}`;
  const groups = Map.groupBy(first, (command) => command.helpGroup());
  program.helpInformation = () => [...groups].map(formatGroup).join('\n');
}

function formatArgumentUsage(argumentName: string, { type }: Argument): string {
  const text = type === 'oneOrMore' || type === 'zeroOrMore' ? `${argumentName}...` : argumentName;
  return type === 'required' || type === 'oneOrMore' ? `<${text}>` : `[${text}]`;
}

function addOption(parser: Parser, key: string, option: Option): void {
  const name = key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  const { type, help } = option;
  const flag = `--${name}`;
  if (type === 'flag') parser.option(flag, help);
  else if (type === 'negatable') parser.option(`--no-${name}`, help);
  else if (type === 'optionalText') parser.option(`${flag} [${option.value}]`, help);
  else if (type === 'variadic') parser.option(`${flag} <${option.value}...>`, help);
  else {
    const syntax = `${flag} <${option.value}>`;
    if (type === 'count')
      parser.option(syntax, help, wholeNumberParser(flag, option.min, option.max), option.default);
    else if (type === 'duration') parser.option(syntax, help, durationParser(flag));
    else if (type === 'repeatable')
      parser.option(syntax, help, (text: string, previousValues: string[] = []) => [
        ...previousValues,
        text,
      ]);
    else if (option.isRequired) parser.requiredOption(syntax, help);
    else parser.option(syntax, help, option.default);
  }
}

/** The names and aliases of all commands, except the hidden `home`. */
const commandNamesOf = ({ commands }: Parser) =>
  commands.flatMap((c) => (c.name() === 'home' ? [] : [c.name(), ...c.aliases()]));

/** Rewrites each `lab start` in a message to the form that works here, such as `npx lab start`. */
function withCommandName(text: string, program: Parser): string {
  const names = commandNamesOf(program).join('|');
  return text.replaceAll(
    new RegExp(`(?<!npx )\\blab (?=(?:${names}|--help)\\b)`, 'g'),
    `${commandName()} `,
  );
}

/** Converts an error of Commander, and suggests the nearest valid names. */
function toUsageError(error: CommanderError, program: Parser, argv: readonly string[]): UsageError {
  const command = program.commands.find((c) => [c.name(), ...c.aliases()].includes(argv[0] ?? ''));
  // Commander reports `lab help <unknown command>` with this code.
  const isHelp = error.code === 'commander.help';
  const offendingName = isHelp ? argv[1] : /'([^']*)'/.exec(error.message)?.[1]?.split(/[ ,]/)[0];
  const value = offendingName ?? '';
  const help = command ? `lab ${command.name()} --help` : 'lab --help';
  if (isHelp || error.code === 'commander.unknownCommand') {
    const problem = `there is no command ${JSON.stringify(value)}`;
    return new UsageError({ problem, value, allowed: commandNamesOf(program), advice: help });
  }
  if (error.code === 'commander.unknownOption') {
    const options = [...(command ?? program).options.map((o) => o.long ?? ''), '--help'];
    const problem = `there is no option ${value}${command ? ` of "lab ${command.name()}"` : ''}`;
    const allowed = closestMatches(value, options).length > 0 ? options : [...options].sort();
    return new UsageError({ problem, value, allowed, advice: help });
  }
  return new UsageError({ problem: error.message.replace(/^error: /, ''), advice: help });
}
