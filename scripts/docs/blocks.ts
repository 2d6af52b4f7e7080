/**
 * The parts of the documentation that would drift if people wrote them: the course table, tables of
 * scenarios, sample outputs, common mistakes. A page holds a pair of markers,
 * `<!-- generated: NAME -->` and `<!-- end -->`; what is between them is made here. `docs.test.ts`
 * fails when a page is out of date, and `npm run docs` rewrites it.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createColors } from 'picocolors';
import { contractText } from '../../grader/authoring/contract-text.ts';
import { NAME_CHARS_MAX } from '../../grader/bundler/file-names.ts';
import { readHistory } from '../../grader/checkers/formats/read.ts';
import { readTransactions } from '../../grader/checkers/formats/transactions.ts';
import { checkListAppend } from '../../grader/checkers/transactions/check.ts';
import { describeTransactionResult } from '../../grader/checkers/transactions/describe.ts';
import { MESSAGE_BYTES_MAX } from '../../grader/cluster/delivery.ts';
import { LOG_LINES_MAX } from '../../grader/cluster/process.ts';
import { grade } from '../../grader/grading/grade.ts';
import type { SeedChoice } from '../../grader/grading/options.ts';
import { course, outages, syllabus } from '../../grader/lab/catalog.ts';
import {
  asSimulated,
  findScenario,
  isOnServers,
  type Lab,
  type Part,
  pointsOfPart,
  scenariosOf,
} from '../../grader/lab/lab.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { ISOLATIONS, type Isolation } from '../../grader/os/isolation.ts';
import { isGraderFixture, labFolder, ROOT } from '../../grader/os/paths.ts';
import { TIMERS_MAX } from '../../grader/realm/globals.ts';
import { chartLines } from '../../grader/report/chart.ts';
import { formats } from '../../grader/report/formats/index.ts';
import { reportJsonSchema } from '../../grader/report/schema.ts';
import { failureLines, reportLines, type Style } from '../../grader/report/terminal.ts';
import type { Report } from '../../grader/results/report.ts';
import { formatHours } from '../../grader/results/text.ts';
import { openSession } from '../../grader/runners/simulation/open.ts';
import { RUN_TIMEOUT_MS } from '../../grader/runners/simulation/time-limits.ts';
import { RSS_BYTES_MAX } from '../../grader/runners/simulation/worker-process.ts';
import { FILE_BYTES_MAX } from '../../grader/sim/disk-request.ts';
import { namesOf } from '../../grader/sim/names.ts';
import { EVENTS_MAX } from '../../grader/sim/simulation.ts';
import { isSource, LIMITS } from '../../grader/submission/collect.ts';
import {
  BREAKS,
  CASES,
  ESCAPED,
  type ExpectedOutcome,
  OTHERS,
} from '../../grader/testdata/hostile/cases.ts';
import { CLI_LAYERS, GRADER_LAYERS } from './layers.ts';

/** What may be handed in, and what a run may use. */
function limitsTable(): string {
  const mib = (bytes: number) => `${bytes / 1024 / 1024} MiB`;
  const count = (n: number) => n.toLocaleString('en');
  return table(
    ['What', 'At most'],
    [
      ['source files of a submission', count(LIMITS.files)],
      ['one of them', mib(LIMITS.fileBytes)],
      ['all of them together', mib(LIMITS.totalBytes)],
      ['nested folders', count(LIMITS.depth)],
      ['a file name', `${NAME_CHARS_MAX} characters`],
      ['a message between nodes', mib(MESSAGE_BYTES_MAX)],
      ['a file on a simulated disk', mib(FILE_BYTES_MAX)],
      ['waiting timers of a node', count(TIMERS_MAX)],
      ['lines that a node logs in a run (later ones are left out)', count(LOG_LINES_MAX)],
      ['turns of the simulation in a run (a lab can allow more)', count(EVENTS_MAX)],
      ['memory of the process that runs a submission', mib(RSS_BYTES_MAX)],
      ['CPU time of a run that does not return', `${RUN_TIMEOUT_MS / 1000} s`],
    ],
  );
}

/** What hostile submissions do that is prevented from this level on, and how each ends. */
function hostileTable(level: Isolation): string {
  const describeOutcome = (end: ExpectedOutcome): string => {
    if (end.as === 'honest') return 'it has no effect';
    if (end.as === 'unbuilt') return 'it does not build; the message names file and line';
    if (end.as === 'refused') return 'it is refused as a whole';
    const isAbout = (ruleId: string) => end.rule.source.includes(ruleId);
    if (isAbout('event-storm')) return 'it reaches one of the limits, and the run fails';
    if (isAbout('endless-loop')) return 'it is stopped, and the run fails';
    if (isAbout('node-threw')) return 'its node crashes, and the run fails';
    if (isAbout('contract')) return 'it breaks a rule of the API, and the run fails';
    return 'the run fails';
  };
  const rows = [
    ...CASES.map(({ does, end }) => ({ from: 'home', cells: [does, describeOutcome(end)] })),
    ...ESCAPED.map(({ does, from }) => ({ from, cells: [does, 'is denied'] })),
    ...BREAKS.map(({ does }) => ({ from: 'official', cells: [does, 'the run fails'] })),
  ].filter(({ from }) => from === level);
  return table(
    ['A submission that …', 'Result'],
    rows.map(({ cells }) => cells.map(cell)),
  );
}

const otherDefencesTable = () =>
  table(
    ['A submission that …', 'Answer'],
    OTHERS.map(({ does, ends }) => [does, ends].map(cell)),
  );

/** From the top down, as readers expect layers. */
const layersTable = (folder: string, layers: Readonly<Record<string, string>>) =>
  table(
    [`\`${folder}/…\``, 'What'],
    Object.entries(layers)
      .filter(([name]) => name !== 'testing')
      .reverse()
      .map(([name, what]) => [`\`${name}/\``, what]),
  );

function formatsTable(): string {
  const rows = formats.map(({ name, file, readers }) => [`\`${name}\``, `\`${file}\``, readers]);
  return table(['`--report`', 'File', 'For'], rows);
}

/** Text between the bars of a table. */
const cell = (text: string) => text.replaceAll('|', '\\|').replaceAll('<', '\\<');

type Blocks = Readonly<Record<string, () => string | Promise<string>>>;

const STYLE: Style = { colours: createColors(false), command: 'npx lab' };
const GENERATED_BLOCK = /(<!-- generated: (.+?) -->\n)[\s\S]*?(<!-- end -->)/g;

/** The page with each block made anew. @throws {Error} for an unknown block */
async function rewrite(page: string, blocks: Blocks): Promise<string> {
  const names = [...page.matchAll(GENERATED_BLOCK)].map((match) => match[2] as string);
  const contents = new Map<string, string>();
  for (const name of names) {
    const make = name.startsWith('file ') ? () => sourceBlock(name.slice(5)) : blocks[name];
    if (make === undefined) throw new Error(`no block is called "${name}"`);
    contents.set(name, await make());
  }
  return page.replace(GENERATED_BLOCK, (_, begin: string, name: string, end: string) => {
    return `${begin}\n${contents.get(name)}\n\n${end}`;
  });
}

const sourceBlock = (file: string) =>
  ['```ts', readFileSync(join(ROOT, file), 'utf8').trimEnd(), '```'].join('\n');

function table(head: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  const line = (cells: readonly (string | number)[]) => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

const consoleBlock = (command: string, lines: readonly string[]) =>
  ['```text', `$ ${command}`, ...lines, '```'].join('\n');

const sourceLines = (file: string) => readFileSync(file, 'utf8').trimEnd().split('\n').length;

/**
 * Counts the lines that a student would write: not given files, and not those that test the grader.
 */
function solutionLines({ slug, given }: Lab): number {
  const folder = join(ROOT, 'solutions', slug);
  const own = readdirSync(folder).filter(
    (name) => isSource(name) && !given.includes(name) && !isGraderFixture(name),
  );
  return own.reduce((sum, name) => sum + sourceLines(join(folder, name)), 0);
}

async function outageTable(): Promise<string> {
  const labs = await Promise.all(outages.map(({ load }) => load()));
  return table(
    ['Outage', 'In one sentence', 'Hours'],
    labs.map((lab) => [`[${lab.title}](outages/${lab.slug}/README.md)`, lab.summary, lab.hours]),
  );
}

async function courseTable(): Promise<string> {
  const labs = await Promise.all(syllabus.map(({ load }) => load()));
  return table(
    ['Lab', 'You build', 'Parts', 'Hours'],
    labs.map((lab) => [
      `[${lab.title}](labs/${lab.slug}/README.md)`,
      lab.summary,
      lab.parts.map(({ title }) => title.toLowerCase()).join(', '),
      lab.hours,
    ]),
  );
}

function partsTable(lab: Lab): string {
  const rows = lab.parts.map((part) => {
    const needs = part.needs?.join(', ') ?? '';
    return [part.id, part.title, part.scenarios.length, pointsOfPart(part), needs];
  });
  const solution = solutionLines(lab);
  return [
    table(['Part', 'You get', 'Scenarios', 'Points', 'Needs'], rows),
    '',
    `In all: ${formatHours(lab.hours)}; the reference solution has ${solution} lines.`,
  ].join('\n');
}

/** `5`, or `3–7` if the size varies with the seed. */
function nodeRangeOf({ nodes, sizes = [nodes] }: Pick<Scenario, 'nodes' | 'sizes'>): string {
  const counts = sizes.map((size) => namesOf(size).length);
  return [...new Set([Math.min(...counts), Math.max(...counts)])].join('–');
}

/** A specification has no nodes. */
function scenarioTable({ scenarios }: Part): string {
  const hasNodes = scenarios.some((scenario) => 'nodes' in scenario);
  const rows = scenarios.map((scenario) => {
    const nodes = 'nodes' in scenario ? [nodeRangeOf(scenario)] : [];
    return [scenario.id, scenario.title, ...nodes, scenario.points];
  });
  return table(['Scenario', 'Claim', ...(hasNodes ? ['Nodes'] : []), 'Points'], rows);
}

interface Sample {
  readonly submission: string;
  readonly only: string;
  readonly seeds?: SeedChoice;
  readonly edits?: Mutant['edit'];
}

function gradeSample(
  lab: Lab,
  { only, seeds = { mode: 'test' }, ...rest }: Sample,
): Promise<Report> {
  const solutions = (lab.uses ?? []).map((slug) => [slug, join(ROOT, 'solutions', slug)]);
  const uses = Object.fromEntries(solutions) as Record<string, string>;
  return grade({ lab: lab.slug, only: [only], seeds, jobs: 1, uses, ...rest });
}

async function firstFailureBlock(lab: Lab): Promise<string> {
  const only = lab.parts[0]?.scenarios[0]?.id ?? '';
  const report = await gradeSample(lab, {
    submission: join(labFolder(lab.slug), 'skeleton'),
    only,
  });
  return consoleBlock(`npx lab test ${lab.slug} --scenario ${only}`, reportLines(report, STYLE));
}

const failureOf = (report: Report) => {
  const result = report.parts.flatMap((part) => part.scenarios)[0];
  if (result?.verdict !== 'failed') throw new Error(`${result?.id} did not fail`);
  return result;
};

/** The chart of the reference with one seed, as `lab test` draws it for a single scenario. */
async function chartBlock(lab: Lab, only: string): Promise<string> {
  const session = await openSession(asSimulated(lab), join(ROOT, 'solutions', lab.slug));
  const scenario = findScenario(session.lab, only) as Scenario;
  const { chart } = (await session.run(scenario, 1)).result;
  session.close();
  if (chart === undefined) throw new Error(`${lab.slug} ${only} draws no chart`);
  return consoleBlock(`npx lab test ${lab.slug} --scenario ${only} --seed 1`, chartLines(chart));
}

const exampleMutantOf = (mutants: readonly Mutant[]) => mutants.find(({ shown }) => shown);

/** The message for a mutant, as a student with that bug sees it. */
async function failureBlock(lab: Lab, mutant: Mutant | undefined): Promise<string> {
  if (mutant === undefined) throw new Error(`${lab.slug} has no mutant to show`);
  const submission = join(ROOT, 'solutions', lab.slug);
  const report = await gradeSample(lab, { submission, only: mutant.killedBy, edits: mutant.edit });
  return ['```text', ...failureLines(lab.slug, failureOf(report), STYLE), '```'].join('\n');
}

/** Symptom, cause and pointer; the symptom is the rule in the approved message of that mutant. */
function mistakesTable(lab: Lab, mutants: readonly Mutant[]): string {
  const scenarios = new Map(lab.parts.flatMap((p) => p.scenarios).map((s) => [s.id, s]));
  const common = mutants.filter((mutant) => mutant.common);
  // The messages of a run on real servers contain times; the claim does not.
  const symptoms = !isOnServers(lab) ? brokenRules(lab.slug) : undefined;
  const rows = common.map(({ name, bug, killedBy }) => {
    const { title, lookAt = '' } = scenarios.get(killedBy) as Scenario;
    return [`**${killedBy}** ${symptoms ? symptoms(name) : title}`, bug, lookAt];
  });
  return table([symptoms ? 'You see' : 'Fails', 'Possible cause', 'Ask yourself'], rows);
}

/** The rule that each mutant breaks, without its source, as `messages.txt` has it. */
function brokenRules(slug: string): (mutant: string) => string {
  const file = join(ROOT, 'solutions', slug, 'messages.txt');
  const messages = readFileSync(file, 'utf8').matchAll(
    /^(\S+)\n✗ [\s\S]*?\n {2}Broken rule {2}(.+(?:\n {10,}\S.*)*)/gm,
  );
  const rules = new Map([...messages].map(([, mutant, rule]) => [mutant, rule]));
  return (mutant) => {
    const rule = rules.get(mutant);
    if (rule === undefined) throw new Error(`${file} holds no broken rule of ${mutant}`);
    return rule.replaceAll(/\s+/g, ' ').split(': ')[0] as string;
  };
}

/** The README's example of `lab check-history`. */
function historyBlock(): string {
  const text = readFileSync(join(ROOT, 'grader', 'checkers', 'testdata', 'write-skew.edn'), 'utf8');
  const result = checkListAppend(readTransactions(readHistory(text)), { level: 'serializable' });
  const command =
    'npx lab check-history grader/checkers/testdata/write-skew.edn --model list-append --consistency serializable';
  const [first, ...rest] = describeTransactionResult(result);
  return consoleBlock(command, [`✗ ${first}`, ...rest]);
}

/**
 * Every page with generated blocks whose path contains `wanted`: its path, and what it should say.
 */
export async function pages(pathFilter = ''): Promise<ReadonlyMap<string, string>> {
  const result = new Map<string, string>();
  const add = async (file: string, blocks: Blocks) => {
    if (!file.includes(pathFilter)) return;
    result.set(file, await rewrite(readFileSync(file, 'utf8'), blocks));
  };
  await add(join(ROOT, 'README.md'), {
    course: courseTable,
    outages: outageTable,
    'a failure': async () => {
      const raft = syllabus.find(({ slug }) => slug === 'raft');
      if (raft === undefined) throw new Error('the syllabus has no raft');
      return failureBlock(await raft.load(), exampleMutantOf(await raft.mutants()));
    },
    'a history': async () => historyBlock(),
  });
  await add(join(ROOT, 'docs', 'authors', 'first-lab.md'), {});
  await add(join(ROOT, 'ARCHITECTURE.md'), {
    layers: () => layersTable('grader', GRADER_LAYERS),
    'layers of the command': () => layersTable('cli', CLI_LAYERS),
  });
  await add(join(ROOT, 'docs', 'instructors', 'running-a-course.md'), { formats: formatsTable });
  await add(join(ROOT, 'docs', 'instructors', 'isolation.md'), {
    limits: limitsTable,
    ...Object.fromEntries(
      ISOLATIONS.map((level) => [`hostile ${level}`, () => hostileTable(level)]),
    ),
    otherwise: otherDefencesTable,
  });
  const schema = `${JSON.stringify(reportJsonSchema(), null, 2)}\n`;
  result.set(join(ROOT, 'docs', 'report.schema.json'), schema);
  for (const entry of course) {
    const file = join(labFolder(entry.slug), 'README.md');
    if (!existsSync(file)) continue;
    const [lab, mutants] = await Promise.all([entry.load(), entry.mutants()]);
    const scenarios = lab.parts.map(
      (part) => [`scenarios ${part.id}`, () => scenarioTable(part)] as const,
    );
    await add(file, {
      parts: () => partsTable(lab),
      'first failure': () => firstFailureBlock(lab),
      'a failure': () => failureBlock(lab, exampleMutantOf(mutants)),
      contract: () => contractText(lab),
      mistakes: () => mistakesTable(lab, mutants),
      ...Object.fromEntries(scenarios),
      ...Object.fromEntries(
        scenariosOf(lab).map(({ id }) => [`chart ${id}`, () => chartBlock(lab, id)]),
      ),
    });
  }
  return result;
}
