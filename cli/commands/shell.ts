/** `lab shell <lab> [node] [command…]`: the client of a cluster that is up, one operation, or a fault. */
import { createInterface } from 'node:readline/promises';
import { findWorkspace } from '../../grader/os/workspace.ts';
import { wrap } from '../../grader/results/text.ts';
import type { ToolResult } from '../../grader/servers/common.ts';
import { FAULTS, isFault } from '../../grader/servers/harness/cluster/faults.ts';
import { NoProgram } from '../../grader/servers/harness/machines/machine.ts';
import type { Shell } from '../../grader/servers/system.ts';
import { loadSystem } from '../../grader/servers/systems.ts';
import { defineCommand } from '../command.ts';
import { findUp, operate, strike, type UpState } from '../servers/keepers.ts';
import { openPsql, showRows } from '../servers/psql.ts';
import { checkCount, helpLines, wordsIn } from '../servers/words.ts';
import { nearest, UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';

type Node = UpState['nodes'][number];

/** Who types, and for which node. */
interface Seat {
  readonly ui: Ui;
  readonly up: UpState;
  readonly node: Node;
}

const SWITCHES = ['start', 'stop', 'restart'];
/** What every node can do besides running programs. */
const OPERATIONS = [...SWITCHES, ...Object.keys(FAULTS), 'help'];
const OF_EVERY_NODE = helpLines({
  [SWITCHES.join(', ')]: { takes: '', help: 'the server' },
  ...FAULTS,
  '<program>': {
    takes: '…',
    help: 'a tool of the system, or cat, cp, ls, mkdir, mv, rm, touch for files of the cluster; the data directory is data, and ARCHIVE is the folder that all nodes reach',
  },
});
/** How a statement begins that was given without `-c`. */
const SQL =
  /^\s*(alter|analyze|begin|call|checkpoint|copy|create|delete|drop|explain|grant|insert|reindex|revoke|select|show|table|truncate|update|vacuum|values|with)\b/i;

export const command = defineCommand({
  summary: 'work on one of them, or break it: psql, etcdctl, stop, kill, cut …',
  arguments: { lab: { type: 'optional' }, node: { type: 'optional' }, command: { type: 'any' } },
  passesOptionsOn: true,
  moreHelp: `
What a node can do:
  (nothing)                   a prompt: psql, etcdctl …
${OF_EVERY_NODE.join('\n')}
  help                        what its system adds: set, base-backup, restore …

On PostgreSQL, options are those of psql: -c 'SELECT 1', -f FILE. Without psql
there is sql <statement>. stop takes smart, fast or immediate, and '$PGDATA' is
the data directory. On other systems, all other words go to the client:
  lab shell postgres-pitr n1 set restore_command 'cp ARCHIVE/%f %p'
  lab shell etcd n1 member list`,
  async run(ui, { lab: slug, node: name, command: words }) {
    const up = findUp(findWorkspace(), slug);
    const seat = { ui, up, node: nodeOf(up, name ?? up.nodes[0]?.name ?? '') };
    return words.length === 0 && !hasPsql(up) ? prompt(seat) : attempt(seat, words);
  },
});

function nodeOf(up: UpState, name: string): Node {
  const node = up.nodes.find((n) => n.name === name);
  if (node) return node;
  const allowed = up.nodes.map((n) => n.name);
  const what = `${up.lab} has no node ${JSON.stringify(name)}`;
  throw new UsageError({ what, value: name, allowed, todo: 'give one of these' });
}

/** psql takes over the terminal, with a prompt of its own. Other clients are run once for each line. */
const hasPsql = ({ system = 'postgres' }: UpState) => system === 'postgres';

const commandOf = ({ ui, up, node }: Seat) => `${ui.command} shell ${up.lab} ${node.name}`;

async function prompt(seat: Seat): Promise<number> {
  seat.ui.err('help says what a node can do; exit quits');
  const lines = createInterface({
    input: process.stdin,
    output: process.stderr,
    prompt: `${seat.node.name}> `,
  });
  let isOpen = true;
  lines.once('close', () => {
    isOpen = false;
  });
  lines.prompt();
  for await (const line of lines) {
    const words = wordsIn(line);
    if (words[0] === 'exit' || words[0] === 'quit') break;
    if (words.length > 0)
      await attempt(seat, words).catch(({ message }: Error) => seat.ui.err(`lab: ${message}`));
    if (isOpen) lines.prompt();
  }
  lines.close();
  return 0;
}

/** Resolves to the exit code. @throws {UsageError} */
async function attempt(seat: Seat, words: readonly string[]): Promise<number> {
  const { ui, up, node } = seat;
  const [first] = words;
  try {
    if (hasPsql(up) && (first === undefined || first === 'psql' || first.startsWith('-'))) {
      const options = first === 'psql' ? words.slice(1) : words;
      return (await isUp(seat)) ? await openPsql(ui, up, node, options) : 1;
    }
    const expand = (word: string) =>
      word
        .replace(/\bARCHIVE\b/g, (name) => up.archiveDir || name)
        .replaceAll('$PGDATA', () => node.dataDir);
    return await operation(seat, words.map(expand));
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const [head = '', ...rest] = wrap((error as Error).message, 75);
    ui.err(`lab: ${head}`, ...rest.map((line) => `     ${line}`));
    return 1;
  }
}

/** Says so when it is not. */
async function isUp(seat: Seat): Promise<boolean> {
  const { ui, up, node } = seat;
  if (await operate(up, node.name, 'isRunning')) return true;
  const files = (await operate(up, node.name, 'list').catch(() => [])) as string[];
  if (files.length === 0) ui.err(`lab: ${node.name} is down, and its data directory is gone`);
  else ui.err(`lab: ${node.name} is down`, `  do: ${commandOf(seat)} start`);
  return false;
}

/** `stop immediate`, `kill`, `pg_controldata …`: what a runbook or a scenario does, from the keyboard. */
async function operation(seat: Seat, words: readonly string[]): Promise<number> {
  const { ui, up } = seat;
  const node = seat.node.name;
  const [op = '', ...args] = words;
  if (SWITCHES.includes(op)) return print(ui, await operate(up, node, op, ...args));
  if (op === 'sql' && hasPsql(up)) return showRows(ui, up, node, args.join(' '));
  if (isFault(op)) {
    checkCount(words, FAULTS[op], commandOf(seat));
    return print(ui, await strike(up, { type: 'fault', fault: op, node, others: args }));
  }
  const { shell } = await loadSystem(up.system ?? 'postgres');
  if (op === 'help') {
    const ofClient = {
      [shell.example]: { takes: '', help: `and all else that ${shell.client} takes` },
    };
    return print(ui, [...OF_EVERY_NODE, ...helpLines({ ...shell.verbs, ...ofClient })].join('\n'));
  }
  const verb = Object.hasOwn(shell.verbs, op) ? shell.verbs[op] : undefined;
  if (verb) {
    checkCount(words, verb, commandOf(seat));
    return print(ui, await operate(up, node, ...verb.request(args)));
  }
  return runTool(seat, words).catch((error) => {
    if (error instanceof NoProgram) return otherWords(seat, shell, words);
    throw error;
  });
}

async function runTool({ ui, up, node }: Seat, words: readonly string[]): Promise<number> {
  const { exitCode, output } = (await operate(up, node.name, 'run', ...words)) as ToolResult;
  print(ui, output);
  return exitCode === 0 ? 0 : 1;
}

async function otherWords(
  seat: Seat,
  { client, verbs }: Shell,
  words: readonly string[],
): Promise<number> {
  const { ui, up } = seat;
  if (!hasPsql(up)) return (await isUp(seat)) ? runTool(seat, [client, ...words]) : 1;
  ui.err(...noProgram(words, commandOf(seat), [...Object.keys(verbs), 'sql', client]));
  return 1;
}

function print(ui: Ui, value: unknown): 0 {
  const pairs = typeof value === 'object' && value !== null ? Object.entries(value) : undefined;
  const text = pairs?.map((pair) => pair.join(' ')).join('\n') ?? String(value ?? '').trimEnd();
  if (text !== '') ui.out(text);
  return 0;
}

/** What to do about a word that is neither an operation nor a program. */
export function noProgram(
  words: readonly string[],
  shell: string,
  verbs: readonly string[],
): string[] {
  const [word = ''] = words;
  if (SQL.test(word)) {
    const statement = words.join(' ').replaceAll("'", `'\\''`);
    return [`lab: SQL goes to psql, by -c`, `  do: ${shell} -c '${statement}'`];
  }
  const near = nearest(word, [...OPERATIONS, ...verbs]);
  const question = near.length === 0 ? '' : `; did you mean ${near.join(' or ')}?`;
  return [
    `lab: a node has no program ${JSON.stringify(word)}${question}`,
    `  do: ${shell} help says what it can do`,
  ];
}
