/**
 * Compares `lab tla check` with TLC on the public collection tlaplus/Examples, whose manifests say
 * what TLC finds: the verdict, and for many models distinct and generated states and depth. Give
 * the folder of a checkout:
 *
 *     npm run ts -- scripts/verify/tla-examples.ts ~/Examples [max states] [name filter]
 *
 * `TLA_WORKERS=2` checks with two workers.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../grader/os/root.ts';

interface ManifestModel {
  readonly path: string;
  readonly mode: unknown;
  readonly result: string;
  /** TLC's run time, as `hh:mm:ss`, or `unknown`. */
  readonly runtime: string;
  readonly distinctStates?: number;
  readonly totalStates?: number;
  readonly stateDepth?: number;
}

/**
 * A model that holds and is listed without counts may have any size: it is run if TLC needs no
 * longer than this.
 */
const RUNTIME_MAX = '00:00:20';

/**
 * The manifests were made with several workers, which can reach a state by a longer path first, and
 * so report too great a depth. These are the depths of TLC with one worker, where they differ.
 */
const SINGLE_WORKER_DEPTHS: Readonly<Record<string, number>> = {
  'MultiCarElevator/ElevatorSafetySmall.cfg': 36,
  'Prisoners_Single_Switch/PrisonerLightUnknown.cfg': 10,
  'SpanningTree/SpanTree.cfg': 5,
  'braf/BufferedRandomAccessFile.cfg': 10,
  'btree/MCbtree.cfg': 38,
  'btree/kvstore.cfg': 9,
  'byzpaxos/VoteProof.cfg': 14,
  'ewd840/EWD840.cfg': 9,
};

const UNSUPPORTED_MODELS: Readonly<Record<string, string>> = {
  'ewd998/EWD998ChanTrace.cfg': 'it reads a file',
};

const [folder = '', statesMax = '50000', nameFilter = ''] = process.argv.slice(2);
const options = ['--json', '--workers', process.env.TLA_WORKERS ?? '1'];
const specifications = join(folder, 'specifications');
if (!existsSync(specifications)) {
  console.error('tla-examples: give the folder of a checkout of github.com/tlaplus/Examples');
  process.exit(2);
}

function isSelected({ path, mode, result, runtime, distinctStates }: ManifestModel): boolean {
  if (mode !== 'exhaustive search' || result === 'unknown' || !path.includes(nameFilter))
    return false;
  if (distinctStates !== undefined) return distinctStates <= Number(statesMax);
  return result !== 'success' || runtime <= RUNTIME_MAX;
}

/** The verdict in the terms of the manifests, and the counts. */
function runChecker(spec: string, config: string): readonly unknown[] {
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [join(ROOT, 'bin', 'lab.mjs'), 'tla', 'check', spec, '--config', config, ...options],
    { cwd: folder, encoding: 'utf8', maxBuffer: 2 ** 28 },
  );
  if (stdout === '') return [stderr.trim()];
  const { verdict, kind, error, distinct, generated, depth } = JSON.parse(stdout);
  if (verdict === 'holds') return ['success', distinct, generated, depth];
  if (verdict !== 'violated') return [error?.message ?? verdict];
  if (kind === 'deadlock' || kind === 'assumption') return [`${kind} failure`];
  // The manifests follow TLC's exit code, which is the same for a step as for a behaviour.
  return [kind === 'temporal' || kind === 'step' ? 'liveness failure' : 'safety failure'];
}

const selectedModels = readdirSync(specifications)
  .map((name) => join(specifications, name, 'manifest.json'))
  .filter((file) => existsSync(file))
  .flatMap(
    (file): { path: string; models: ManifestModel[] }[] =>
      JSON.parse(readFileSync(file, 'utf8')).modules,
  )
  .flatMap(({ path: spec, models }) =>
    models.filter(isSelected).map((model) => ({ spec, ...model })),
  )
  .sort((a, b) => (a.distinctStates ?? 0) - (b.distinctStates ?? 0));

const outcomeCounts = {
  'agree in verdict and counts': 0,
  'agree in the verdict, and have no counts': 0,
  'are not supported': 0,
  differ: 0,
};
for (const { spec, path, result, distinctStates, totalStates, stateDepth } of selectedModels) {
  const name = path.replace('specifications/', '');
  if (name in UNSUPPORTED_MODELS) {
    outcomeCounts['are not supported']++;
    console.log(`- ${name}  ${UNSUPPORTED_MODELS[name]}`);
    continue;
  }
  const counts = distinctStates
    ? [distinctStates, totalStates, SINGLE_WORKER_DEPTHS[name] ?? stateDepth]
    : [];
  const tlcResult = [result, ...counts].join(' / ');
  const ourResult = runChecker(spec, path)
    .slice(0, 1 + counts.length)
    .join(' / ');
  if (ourResult !== tlcResult) outcomeCounts.differ++;
  else
    outcomeCounts[
      distinctStates ? 'agree in verdict and counts' : 'agree in the verdict, and have no counts'
    ]++;
  console.log(
    ourResult === tlcResult
      ? `✓ ${name}  ${ourResult}`
      : `✗ ${name}  ${ourResult}  (TLC: ${tlcResult})`,
  );
}
for (const [outcome, count] of Object.entries(outcomeCounts))
  console.log(`${count} of ${selectedModels.length} ${outcome}`);
process.exitCode = outcomeCounts.differ === 0 && selectedModels.length > 0 ? 0 : 1;
