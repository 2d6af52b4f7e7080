/** psql on a node, or as much of it as a machine without PostgreSQL's programs needs. */

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { plural } from '../../grader/results/text.ts';
import type { SqlResult } from '../../grader/servers/systems/postgres/api.ts';
import { localFolders } from '../../grader/servers/systems/postgres/binaries.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { operate, type UpState } from './keepers.ts';

/** psql with these options, on the terminal; resolves to the exit code of the command. */
export async function openPsql(
  ui: Ui,
  up: UpState,
  node: UpState['nodes'][number],
  options: readonly string[],
): Promise<number> {
  const psql = await findPsql();
  const { passFile } = up;
  if (psql === undefined) {
    if (options.length === 0) return prompt(ui, node, passFile);
    return showRows(ui, up, node.name, statementIn(options));
  }
  const args = ['-h', '127.0.0.1', '-p', `${node.port}`, '-U', 'postgres', ...options];
  const child = spawn(psql, args, {
    stdio: 'inherit',
    env: {
      ...process.env,
      PGDATABASE: 'postgres',
      PSQL_PAGER: process.env.PSQL_PAGER ?? '',
      ...(passFile ? { PGPASSFILE: passFile } : {}),
    },
  });
  // Ctrl-C is for psql: it ends a statement, not the shell.
  process.on('SIGINT', () => {});
  return new Promise((resolve) => child.on('exit', (code) => resolve(code === 0 ? 0 : 3)));
}

/** One statement, without psql. */
export async function showRows(
  ui: Ui,
  up: UpState,
  node: string,
  statement: string,
): Promise<number> {
  ui.out(table((await operate(up, node, 'sql', statement)) as SqlResult['rows']));
  return 0;
}

/** The program, from the PostgreSQL that the cluster runs or from the PATH. */
async function findPsql(): Promise<string | undefined> {
  const folders = [...(await localFolders()), ...(process.env.PATH ?? '').split(delimiter)];
  return folders.map((folder) => join(folder, 'psql')).find((path) => existsSync(path));
}

/** Of psql's options, a machine without it knows only `-c STATEMENT`. @throws {UsageError} for others */
export function statementIn(options: readonly string[]): string {
  const [flag, statement] = options;
  if (options.length === 2 && (flag === '-c' || flag === '--command')) return statement as string;
  throw new UsageError({
    what: `${JSON.stringify(options.join(' '))} needs psql, which is not installed`,
    todo: "install PostgreSQL's client, or give only -c 'STATEMENT'",
  });
}

/** For machines without psql: statements end with a semicolon. */
async function prompt(
  ui: Ui,
  { name, port }: { readonly name: string; readonly port: number },
  passFile?: string,
): Promise<number> {
  // Only now: the driver takes longer to load than psql takes to answer.
  const { openSqlSession } = await import('../../grader/servers/systems/postgres/sql.ts');
  const { passwordIn } = await import('../../grader/servers/systems/postgres/secret.ts');
  const secret = passFile ? { password: passwordIn(passFile) } : {};
  const session = await openSqlSession({ host: '127.0.0.1', port }, secret);
  ui.err('psql is not installed; statements end with ;   exit quits');
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  let text = '';
  lines.setPrompt(`${name}=# `);
  lines.prompt();
  for await (const line of lines) {
    if (text === '' && /^(exit|quit|\\q)\s*$/.test(line)) break;
    text += `${line}\n`;
    if (/;\s*$/.test(text)) {
      try {
        const { rows, notices } = await session.query(text);
        ui.out(...notices.map((n) => `${n.severity}: ${n.message}`), table(rows));
      } catch (error) {
        ui.out(`ERROR: ${(error as Error).message}`);
      }
      text = '';
    }
    lines.setPrompt(text === '' ? `${name}=# ` : `${name}-# `);
    lines.prompt();
  }
  await session.close();
  return 0;
}

/** Rows as columns of text. */
function table(rows: SqlResult['rows']): string {
  const names = Object.keys(rows[0] ?? {});
  if (names.length === 0) return `(${plural(rows.length, 'row')})`;
  const cell = (value: unknown) =>
    value === null ? '' : value instanceof Date ? value.toISOString() : String(value);
  const cells = [names, ...rows.map((row) => names.map((name) => cell(row[name])))];
  const widths = names.map((_, i) => Math.max(...cells.map((line) => (line[i] ?? '').length)));
  const lines = cells.map((line) => line.map((c, i) => c.padEnd(widths[i] ?? 0)).join(' | '));
  lines.splice(1, 0, widths.map((width) => '-'.repeat(width)).join('-+-'));
  return [...lines.map((line) => line.trimEnd()), `(${plural(rows.length, 'row')})`].join('\n');
}
