/**
 * The fingerprint of a suite is a hash of its inputs. Except in `exactFiles`, code is hashed
 * without its comments, types and formatting. The simulator is represented by the trace hashes that
 * it produces, so a simulator change that preserves those hashes invalidates no lab.
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { buildSync, transformSync } from 'esbuild';
import { isServerLab, isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import { labFolder } from '../../grader/os/paths.ts';
import { ROOT } from '../../grader/os/root.ts';
import { traceHashOf } from '../verify/trace-hash.ts';
import type { Suite } from './job.ts';

/**
 * Handouts, snapshots and tests do not affect verdicts. `feedback/` is hashed as part of the lab's
 * bundle instead.
 */
const IGNORED_FILE_PATTERN = /\.(md|txt|snap)$|\.test\.ts$|(^|\/)testdata\/|^feedback\//;

/** The files beside a reference solution that list its mutants, variants and no-op programs. */
const PROGRAM_LIST_FILES = ['mutants.ts', 'variants.ts', 'no-ops.ts'];

const hashOf = (parts: readonly string[]) =>
  createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 16);

const hashOfBytes = (file: string) =>
  existsSync(file) ? createHash('sha256').update(readFileSync(file)).digest('hex') : 'absent';

/** Hashes a file, or all files below a folder with their names. */
export function hashOfPath(path: string): string {
  // A new lab has no `messages.txt` until its contract has run.
  if (!existsSync(path)) return 'absent';
  if (!statSync(path).isDirectory()) return hashOf([readNormalized(path)]);
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' })
    .map((name) => name.replaceAll('\\', '/'))
    .filter((name) => !IGNORED_FILE_PATTERN.test(name) && statSync(join(path, name)).isFile());
  return hashOf(names.sort().flatMap((name) => [name, readNormalized(join(path, name))]));
}

function readNormalized(file: string): string {
  const text = readFileSync(file, 'utf8');
  if (!file.endsWith('.ts')) return text;
  return transformSync(text, { loader: 'ts', minifyWhitespace: true }).code;
}

/**
 * The definition of a lab with all that it imports from `labs/kit` and from other labs. Feedback
 * that a check or a scenario imports is always part of it.
 */
export function bundleLabDefinition(slug: string, { withFeedback = false } = {}): string {
  const { outputFiles } = buildSync({
    entryPoints: [join(labFolder(slug), 'lab.ts')],
    bundle: true,
    packages: 'external',
    external: withFeedback ? [] : ['./feedback/*'],
    format: 'esm',
    minifyWhitespace: true,
    write: false,
  });
  return outputFiles[0]?.text ?? '';
}

/**
 * Matches a use of the checkers: the method of `Cluster`, or a name that `faultlab` exports from
 * them.
 */
function checkerPattern(): RegExp {
  const index = readFileSync(join(ROOT, 'grader', 'index.ts'), 'utf8');
  const exportLists = [...index.matchAll(/export \{([^}]*)\} from '\.\/checkers\//g)];
  const names = exportLists.flatMap(([, list = '']) => list.match(/\w+(?=\s*(,|$))/g) ?? []);
  return new RegExp(String.raw`\.expectLinearizable\b|import\{[^}]*\b(${names.join('|')})\b`);
}

const SYSTEMS_FOLDER = 'grader/servers/systems';

/** A system and those that it imports, directly or not. */
export function systemsUsedBy(system: string): string[] {
  const systems = new Set([system]);
  for (const name of systems) {
    const folder = join(ROOT, SYSTEMS_FOLDER, name);
    for (const file of readdirSync(folder).filter((file) => /(?<!\.test)\.ts$/.test(file))) {
      const imports = readFileSync(join(folder, file), 'utf8').matchAll(/from '\.\.\/([\w-]+)\//g);
      for (const [, dependency = ''] of imports) systems.add(dependency);
    }
  }
  return [...systems].sort();
}

/** The parts of the grader that a lab runs on, other than the simulator. */
function graderPathsOf(lab: Lab, definition: string): string[] {
  const checkers = checkerPattern().test(definition) ? ['grader/checkers'] : [];
  if (isSimulated(lab)) return checkers;
  if (!isServerLab(lab)) return ['grader/tla', 'grader/runners/specification'];
  const systems = systemsUsedBy(lab.on).map((system) => `${SYSTEMS_FOLDER}/${system}`);
  const sharedFiles = ['backend', 'common', 'system', 'systems', 'wait'].map(
    (name) => `grader/servers/${name}.ts`,
  );
  return [
    ...checkers,
    ...systems,
    ...sharedFiles,
    'grader/results/failure.ts',
    'grader/servers/harness',
    'grader/runners/servers',
  ];
}

/** The code that a lab contributes to those that use it: not its scenarios, nor its mutants. */
export function programPathsOf(slug: string): string[] {
  const folder = relative(ROOT, labFolder(slug));
  const solution = readdirSync(join(ROOT, 'solutions', slug))
    .filter((name) => name.endsWith('.ts') && !PROGRAM_LIST_FILES.includes(name))
    .sort()
    .map((name) => `solutions/${slug}/${name}`);
  return [`${folder}/contract.ts`, `${folder}/skeleton`, ...solution];
}

/** The variants of other labs that a lab runs as variants of its own, with their alternatives. */
export function importedVariantPathsOf(slug: string): string[] {
  const file = join(ROOT, 'solutions', slug, 'variants.ts');
  const source = existsSync(file) ? readFileSync(file, 'utf8') : '';
  return [...source.matchAll(/from '\.\.\/([\w-]+)\/variants\.ts'/g)].flatMap(([, other]) => [
    `solutions/${other}/variants.ts`,
    `solutions/${other}/alternatives`,
  ]);
}

/** Reads each input once. Make a new one to see later edits. */
export class Fingerprinter {
  readonly #hashByPath = new Map<string, string>();
  readonly #hashByExactFile = new Map<string, string>();
  readonly #hashByLab = new Map<string, Promise<string>>();

  async compute({ command, inputs }: Suite): Promise<string> {
    const { labs = [], feedbackOf = [], paths = [], exactFiles = [] } = inputs;
    const parts = [command, ...paths.map((path) => this.#hashPath(path))];
    for (const file of exactFiles) parts.push(file, this.#hashBytes(file));
    for (const slug of labs) parts.push(await this.#hashLab(slug));
    for (const slug of feedbackOf) parts.push(bundleLabDefinition(slug, { withFeedback: true }));
    return hashOf(parts);
  }

  #hashPath(path: string): string {
    const hash = this.#hashByPath.get(path) ?? hashOfPath(join(ROOT, path));
    this.#hashByPath.set(path, hash);
    return hash;
  }

  #hashBytes(file: string): string {
    const hash = this.#hashByExactFile.get(file) ?? hashOfBytes(join(ROOT, file));
    this.#hashByExactFile.set(file, hash);
    return hash;
  }

  #hashLab(slug: string): Promise<string> {
    const hash = this.#hashByLab.get(slug) ?? this.#computeLabHash(slug);
    this.#hashByLab.set(slug, hash);
    return hash;
  }

  async #computeLabHash(slug: string): Promise<string> {
    const lab = await loadLab(slug);
    const definition = bundleLabDefinition(slug);
    const folders = [relative(ROOT, labFolder(slug)), `solutions/${slug}`, 'solutions/edits.ts'];
    const paths = [
      ...folders,
      ...(lab.uses ?? []).flatMap(programPathsOf),
      ...importedVariantPathsOf(slug),
      ...graderPathsOf(lab, definition),
    ];
    const parts = [definition, ...paths.map((path) => this.#hashPath(path))];
    // A lab that cannot run is due, and its suites then say what is wrong with it.
    if (isSimulated(lab)) parts.push(await traceHashOf(lab, 1).then(({ hash }) => hash, String));
    return hashOf(parts);
  }
}
