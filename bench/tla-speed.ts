/**
 * Compares the CPU time of `lab tla check` and TLC with one worker, on ten models of
 * tlaplus/Examples. `TLA2TOOLS_JAR` is a class path with
 * TLC, the community modules and TLAPS.tla.
 *
 *     TLA_EXAMPLES=~/Examples npm run bench -- tla-speed
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { compareWithTlc, printComparisonHeader } from './parts/tlc-comparison.ts';

/** Folder, module and configuration. */
const MODELS = [
  ['Disruptor', 'MCDisruptor_MPMC', 'MCDisruptor_MPMC'],
  ['SlushProtocol', 'Slush', 'SlushSmall'],
  ['TeachingConcurrency', 'SimpleRegular', 'SimpleRegular'],
  ['ewd998', 'EWD998PCal', 'EWD998PCal'],
  ['MultiPaxos-SMR', 'MultiPaxos_MC', 'MultiPaxos_MC_small'],
  ['btree', 'MCbtree', 'MCbtree'],
  ['CoffeeCan', 'CoffeeCan', 'CoffeeCan1000Beans'],
  ['NanoBlockchain', 'MCNano', 'MCNanoMedium'],
  ['Bakery-Boulangerie', 'MCBakery', 'MCBakery'],
  ['lamport_mutex', 'MCLamportMutex', 'MCLamportMutex'],
] as const;

const specifications = join(process.env.TLA_EXAMPLES ?? '', 'specifications');
const { TLA2TOOLS_JAR } = process.env;
if (!existsSync(specifications) || !TLA2TOOLS_JAR) {
  console.log('skipped: set TLA2TOOLS_JAR, and TLA_EXAMPLES to a checkout of tlaplus/Examples');
  process.exit(0);
}

printComparisonHeader();
const ratios = MODELS.map(([folder, module, name]) =>
  compareWithTlc(name, join(specifications, folder), `${module}.tla`, `${name}.cfg`),
);
const [lower = 0, upper = 0] = ratios.sort((a, b) => a - b).slice(MODELS.length / 2 - 1);
console.log(`median ratio ${((lower + upper) / 2).toFixed(3)}`);
