/**
 * The files of incidents, in `.lab/incidents/`: the one that is open, the commands typed during it,
 * and the outcomes of earlier ones. Each is lines of JSON, so a damaged line loses only itself.
 */
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

/** The name by which commands know the cluster of an incident, in place of its lab's. */
export const INCIDENT = 'incident';

/** Names a scenario of a lab. */
export interface IncidentId {
  readonly lab: string;
  readonly scenario: string;
}

/** What the person on call has been told. It names neither the lab nor the scenario. */
export interface OpenIncident {
  readonly symptom: string;
  readonly rules?: string | undefined;
  readonly pagedAtMs: number;
}

/** One variant of an incident, and when it paged. */
export interface PagedIncident extends IncidentId {
  readonly seed: number;
  readonly pagedAtMs: number;
}

export interface TypedCommand {
  readonly atMs: number;
  readonly text: string;
}

export interface Outcome extends PagedIncident {
  readonly isSolved: boolean;
  readonly tookMs: number;
}

const fileOf = (root: string, name: string) => join(root, '.lab', 'incidents', name);

function append(file: string, value: object): void {
  mkdirSync(dirname(file), { recursive: true });
  // The first line break ends a line that a crash has cut short.
  appendFileSync(file, `\n${JSON.stringify(value)}\n`);
}

function parseLines<T>(text: string): T[] {
  return text.split('\n').flatMap((line) => {
    try {
      return JSON.parse(line) ?? [];
    } catch {
      return [];
    }
  });
}

const textOf = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8') : '');

export function openIncident(root: string, incident: OpenIncident): void {
  const file = fileOf(root, 'open');
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(incident)}\n`);
  writeFileSync(fileOf(root, 'commands.jsonl'), '');
}

/** Version 1.0 kept the incident's identity here instead, in Base64. */
export function readOpenIncident(root: string): OpenIncident | PagedIncident | undefined {
  const text = textOf(fileOf(root, 'open'));
  const json = text.startsWith('{') ? text : Buffer.from(text, 'base64').toString();
  return parseLines<OpenIncident | PagedIncident>(json)[0];
}

export const recordCommand = (root: string, text: string): void =>
  append(fileOf(root, 'commands.jsonl'), { atMs: Date.now(), text });

/** Runs a session of psql with its log, and records the statements in that when the session ends. */
export async function recordStatements(
  root: string,
  node: string,
  openPsql: (...options: string[]) => Promise<number>,
): Promise<number> {
  const log = fileOf(root, `psql-${process.pid}.log`);
  const exitCode = await openPsql('--log-file', log);
  for (const [, statement] of textOf(log).matchAll(/\*+ QUERY \*+\/?\n(.*?)\n\/?\*{20}/gs))
    recordCommand(root, `${node}: ${statement}`);
  rmSync(log, { force: true });
  return exitCode;
}

export const readCommands = (root: string): TypedCommand[] =>
  parseLines(textOf(fileOf(root, 'commands.jsonl')));

export const recordOutcome = (root: string, outcome: Outcome): void =>
  append(fileOf(root, 'outcomes.jsonl'), outcome);

/** The oldest first. */
export const readOutcomes = (root: string): Outcome[] =>
  parseLines(textOf(fileOf(root, 'outcomes.jsonl')));

export const isSameIncident = (a: IncidentId, b: IncidentId): boolean =>
  a.lab === b.lab && a.scenario === b.scenario;

/** A line for `lab`, such as `be on call: 2 solved; today’s is done`; undefined before the first one. */
export function describeHabit(outcomes: readonly Outcome[], now = new Date()): string | undefined {
  if (outcomes.length === 0) return undefined;
  const solved = outcomes.filter(({ isSolved }) => isSolved);
  const count = new Set(solved.map(({ lab, scenario }) => `${lab} ${scenario}`)).size;
  const hasToday = solved.some(
    ({ pagedAtMs }) => new Date(pagedAtMs).toDateString() === now.toDateString(),
  );
  return `be on call: ${count} solved; today’s is ${hasToday ? 'done' : 'waiting'}`;
}
