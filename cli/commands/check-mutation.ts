/** `lab check <lab> --mutate`: chooses the mutants, and compares survivors with `survivors.txt`. */
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { KillCache } from '../../grader/authoring/mutation/kill-cache.ts';
import {
  BaselineError,
  type MutationResult,
  runMutationTests,
} from '../../grader/authoring/mutation/mutate.ts';
import {
  type Mutation,
  mutationsOf,
  type SourceFile,
} from '../../grader/authoring/mutation/mutations.ts';
import {
  type CorrectProgram,
  loadCorrectPrograms,
} from '../../grader/authoring/mutation/programs.ts';
import {
  parseSurvivors,
  type SurvivorEntry,
  SurvivorsSyntaxError,
} from '../../grader/authoring/mutation/survivors.ts';
import { isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { readText } from '../../grader/os/files.ts';
import { wrap } from '../../grader/results/text.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { UsageError } from '../terminal/errors.ts';
import { StatusLine } from '../terminal/progress.ts';
import type { Ui } from '../terminal/ui.ts';
import { requireSolution } from '../workspace/root.ts';
import { splitList } from '../workspace/select.ts';

export interface MutationOptions {
  readonly program?: readonly string[];
  readonly file?: readonly string[];
  readonly firstSeeds?: number;
  readonly skipKilled?: boolean;
  readonly recheck?: boolean;
}

/** The reference and the first alternative. */
const DEFAULT_PROGRAM_COUNT = 2;

/** Returns 1 if a survivor is not explained, an entry is stale, or a program does not pass. */
export async function checkMutation(ui: Ui, lab: Lab, options: MutationOptions): Promise<number> {
  try {
    return await runAndReport(ui, lab, options);
  } catch (error) {
    if (!(error instanceof BaselineError || error instanceof SubmissionBuildError)) throw error;
    ui.out(...wrap(error.message, 80), '', 'Mutants are run once the solution passes.');
    return 1;
  }
}

async function runAndReport(ui: Ui, lab: Lab, options: MutationOptions): Promise<number> {
  if (!isSimulated(lab)) {
    const problem = `--mutate needs a lab in the simulation, and ${lab.slug} is none`;
    throw new UsageError({ problem, advice: `${ui.command} check ${lab.slug} --matrix` });
  }
  const path = relative('.', join(requireSolution(lab.slug), 'survivors.txt'));
  const entries = readSurvivors(path);
  const explainedKeys = new Set(entries.map(({ key }) => key));
  const programs = await loadCorrectPrograms(lab);
  const cache = new KillCache(lab.slug);
  const results: MutationResult[] = [];
  let mutantCount = 0;
  for (const program of selectPrograms(programs, options)) {
    const allMutations = program.files.flatMap(mutationsIn);
    mutantCount += allMutations.length;
    const candidateMutations = allMutations.filter(
      ({ key }) => options.recheck || !explainedKeys.has(key),
    );
    const mutations = candidateMutations.filter(
      ({ key }) => !(options.skipKilled && cache.killingRunOf(key)),
    );
    const programResults: MutationResult[] = [];
    const status = new StatusLine();
    const onResult = (result: MutationResult) => {
      programResults.push(result);
      const survivorCount = programResults.filter(isSurvivor).length;
      status.show(
        () => `${programResults.length}/${mutations.length} mutants, ${survivorCount} not killed`,
      );
    };
    ui.err(`${lab.title}, ${program.name}: ${mutations.length} mutants to run`);
    await runMutationTests({
      lab,
      program,
      mutations,
      cache,
      seedsMax: options.firstSeeds,
      onResult,
    });
    status.clear();
    const survivors = programResults.filter(isSurvivor);
    const unexplainedSurvivors = survivors.filter(
      ({ mutation }) => !explainedKeys.has(mutation.key),
    );
    const counts = {
      killed: programResults.filter(({ outcome }) => outcome.verdict === 'killed').length,
      'killed last time': candidateMutations.length - mutations.length,
      'do not compile': programResults.filter(({ outcome }) => outcome.verdict === 'invalid')
        .length,
      explained:
        allMutations.length -
        candidateMutations.length +
        survivors.length -
        unexplainedSurvivors.length,
      unexplained: unexplainedSurvivors.length,
    };
    const countLabels = Object.entries(counts).flatMap(([label, n]) =>
      n > 0 ? `${n} ${label}` : [],
    );
    ui.out([`${program.name}: ${allMutations.length} mutants`, ...countLabels].join(', '));
    unexplainedSurvivors.sort(
      (a, b) => allMutations.indexOf(a.mutation) - allMutations.indexOf(b.mutation),
    );
    if (unexplainedSurvivors.length > 0)
      ui.out('', ...unexplainedSurvivors.flatMap(formatSurvivor), '');
    results.push(...programResults);
  }

  const staleMessages = describeStaleEntries(entries, programs, results).map(
    (line) => `${path}:${line}`,
  );
  const isExplained = results.filter(isSurvivor).every((r) => explainedKeys.has(r.mutation.key));
  const successMessage =
    mutantCount > 0
      ? 'Every mutant is killed or explained.'
      : 'This code has no mutants, so nothing is proved.';
  const advice = [
    isExplained
      ? []
      : `Add a check that kills each mutant above, or paste its line into ${path}, below a line that says why it is harmless.`,
    isExplained || options.firstSeeds === undefined
      ? []
      : 'Later seeds may kill some: run again without --first-seeds.',
    staleMessages.length === 0 ? [] : 'Remove the stale entries.',
  ].flat();
  ui.out(...staleMessages, ...wrap(advice.join(' ') || successMessage, 80));
  return advice.length === 0 ? 0 : 1;
}

const isSurvivor = ({ outcome: { verdict } }: MutationResult) =>
  verdict !== 'killed' && verdict !== 'invalid';

/** A comment with the location, and the entry for `survivors.txt`. */
function formatSurvivor({ mutation: { file, line, key }, outcome }: MutationResult): string[] {
  let note = outcome.verdict === 'unreached' ? ', which no run reaches' : '';
  if (outcome.verdict === 'undecided') note = `, undecided: ${outcome.reason.split('\n')[0]}`;
  return [`  # ${file.name}:${line}${note}`, `  ${key}`];
}

/** The entries whose mutant is gone or now killed, each prefixed with its line number. */
function describeStaleEntries(
  entries: readonly SurvivorEntry[],
  programs: readonly CorrectProgram[],
  results: readonly MutationResult[],
): string[] {
  const listedFiles = new Set(entries.map(({ file }) => file));
  const files = programs.flatMap(({ files }) => files).filter(({ name }) => listedFiles.has(name));
  const keys = new Set(files.flatMap(mutationsIn).map(({ key }) => key));
  const outcomes = new Map(results.map(({ mutation, outcome }) => [mutation.key, outcome]));
  return entries.flatMap(({ key, line }) => {
    const outcome = outcomes.get(key);
    if (!keys.has(key)) return `${line}: stale, there is no such mutant: ${key}`;
    if (outcome?.verdict !== 'killed') return [];
    return `${line}: stale, ${outcome.killedBy.scenario} kills it: ${key}`;
  });
}

/** @throws {UsageError} when the file does not parse */
function mutationsIn(file: SourceFile): Mutation[] {
  try {
    return mutationsOf(file);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const problem = `${file.name} has syntax that --mutate cannot read: ${error.message}`;
    throw new UsageError({
      problem,
      advice: 'write it another way, or choose other files with --file',
    });
  }
}

/** @throws {UsageError} when the file is malformed */
function readSurvivors(path: string): SurvivorEntry[] {
  try {
    return existsSync(path) ? parseSurvivors(readText(path)) : [];
  } catch (error) {
    if (!(error instanceof SurvivorsSyntaxError)) throw error;
    throw new UsageError({
      problem: `${path}:${error.line}: ${error.message}`,
      advice: 'write a reason on one line, and its survivors indented directly below it',
    });
  }
}

/** The chosen programs, each with only the chosen files. `--file` alone looks in all programs. */
function selectPrograms(
  allPrograms: readonly CorrectProgram[],
  options: MutationOptions,
): CorrectProgram[] {
  const names = parseNames('program', options.program, allPrograms);
  const defaultPrograms = options.file?.length
    ? allPrograms
    : allPrograms.slice(0, DEFAULT_PROGRAM_COUNT);
  const programs =
    names.length === 0 ? defaultPrograms : allPrograms.filter(({ name }) => names.includes(name));
  const allFiles = programs.flatMap(({ files }) => files);
  const files = parseNames('file', options.file, allFiles);
  if (files.length === 0) return [...programs];
  return programs
    .map((program) => ({ ...program, files: program.files.filter((f) => files.includes(f.name)) }))
    .filter((program) => program.files.length > 0);
}

/** @throws {UsageError} when a name is not that of a candidate */
function parseNames(
  option: string,
  values: readonly string[] | undefined,
  candidates: readonly { readonly name: string }[],
): string[] {
  const allowed = candidates.map(({ name }) => name);
  const names = (values ?? []).flatMap(splitList);
  const value = names.find((name) => !allowed.includes(name));
  if (value === undefined) return names;
  const problem = `there is no ${option} ${JSON.stringify(value)} to mutate`;
  throw new UsageError({ problem, value, allowed, advice: `give --${option} one of these` });
}
