/**
 * `lab seed-set`: derives hidden seeds from a secret, and prints the hash that is published before
 * the deadline.
 */
import { SEEDS_MAX } from '../../grader/grading/options.ts';
import {
  commitmentOf,
  deriveSeedSet,
  parseSeedSet,
  SEED_SET_NAME_LENGTH_MAX,
  type SeedSet,
} from '../../grader/grading/seed-set.ts';
import { readExactText } from '../../grader/os/files.ts';
import { readOrThrowUsageError, readSecret } from '../class/secret.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';

export const command = defineCommand({
  summary: 'make hidden seeds for a course, and print their hash to publish',
  options: {
    secretFile: {
      type: 'text',
      value: 'file',
      help: 'the file with the secret from which the seeds are derived',
    },
    name: {
      type: 'text',
      value: 'name',
      help: 'the name of the set; another name gives other seeds',
    },
    count: {
      type: 'count',
      value: 'count',
      min: 1,
      max: SEEDS_MAX,
      default: 100,
      help: 'how many seeds',
    },
    verify: { type: 'text', value: 'file', help: 'print the hash of a set, or compare it' },
    hash: { type: 'text', value: 'hash', help: 'the hash that was published, with --verify' },
  },
  async run(ui, options) {
    if (options.verify !== undefined) return verifyCommitment(ui, options.verify, options.hash);
    const { secretFile, name, count } = options;
    if (secretFile === undefined || name === undefined) {
      const problem = `--${secretFile === undefined ? 'secret-file' : 'name'} is missing`;
      throw new UsageError({
        problem,
        advice: 'lab seed-set --secret-file FILE --name "raft 2026"',
      });
    }
    if (name === '' || name.length > SEED_SET_NAME_LENGTH_MAX) {
      const advice = `give 1 to ${SEED_SET_NAME_LENGTH_MAX}, as in --name "raft 2026"`;
      throw new UsageError({ problem: `--name has ${name.length} characters`, advice });
    }
    const set = deriveSeedSet(readSecret(secretFile), name, count);
    ui.out(JSON.stringify(set));
    ui.err(`Publish this hash now, and the list after the deadline: ${commitmentOf(set)}`);
    return 0;
  },
});

function verifyCommitment(ui: Ui, file: string, hash: string | undefined): number {
  const commitment = commitmentOf(readSeedSet(file));
  if (hash === undefined) {
    ui.out(commitment);
    return 0;
  }
  const isSame = commitment === hash.toLowerCase();
  ui.out(
    isSame ? '✓ the seeds are those that were promised' : `✗ these are other seeds: ${commitment}`,
  );
  return isSame ? 0 : 1;
}

function readSeedSet(file: string): SeedSet {
  const text = readExactText(file, readOrThrowUsageError(file));
  try {
    return parseSeedSet(text);
  } catch (error) {
    const problem = `${JSON.stringify(file)} is not a seed set: ${(error as Error).message}`;
    throw new UsageError({ problem, advice: 'give a file that lab seed-set made' });
  }
}
