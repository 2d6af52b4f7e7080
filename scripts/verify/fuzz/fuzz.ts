/**
 * Fuzzes our parsers. Each input must be read, or be refused with its place, within a limit of
 * time and memory. A seed is one input, so `--first-seed N --seeds 1` repeats a find.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { build } from 'esbuild';
import { ROOT } from '../../../grader/os/root.ts';
import { WorkerThread } from '../../../grader/os/worker-thread.ts';
import type { Verdict } from '../../../grader/results/report.ts';
import { plural } from '../../../grader/results/text.ts';
import { SeededRandom } from '../../../grader/sim/prng.ts';
import { truncate } from '../../../grader/text/truncate.ts';
import { STACK_MB } from '../../../grader/tla/workers/limits.ts';
import type { Check, CheckOptions } from '../check.ts';
import { CONFIG, EDN, LINE_PROTOCOL, PLUSCAL, REDIS, TLA } from './grammars.ts';
import { type Grammar, mutate } from './mutate.ts';
import * as samples from './samples.ts';
import type { Answer, Input } from './thread.ts';

type Parser = Input['parser'];

const TARGETS: Record<Parser, readonly [subject: string, Grammar, () => samples.Sample[]]> = {
  tla: ['a specification', TLA, samples.specifications],
  pluscal: ['an algorithm', PLUSCAL, samples.algorithms],
  cfg: ['a configuration', CONFIG, samples.configurations],
  edn: ['a history in EDN', EDN, samples.histories],
  lines: ['an answer in the line protocol', LINE_PROTOCOL, samples.answers],
  redis: ['a request to a store', REDIS, samples.requests],
};

const DEFAULT_SECONDS = 30;
const SHRINK_MS = 5000;
/** An algorithm is translated twice, to a text that can be fifteen times as long. */
const limitsOf = (parser: Parser) => ({
  cpuMs: parser === 'pluscal' ? 12_000 : 4000,
  heapMb: 512,
  rssGrowthMb: 1024,
});
/** A script or a browser has a small stack, and `lab tla` a large one. The seed picks one. */
const STACKS_MB = [1, STACK_MB];
const FINDS_FOLDER = join(ROOT, '.lab', 'fuzz');

/** The parsers run as a bundle, because tsx adds a call to each function that is created. */
async function startThreads(parser: Parser) {
  const file = join(ROOT, 'dist', 'scripts', `fuzz-${parser}.mjs`);
  const entryPoints = [join(import.meta.dirname, 'thread.ts')];
  await build({
    entryPoints,
    outfile: file,
    bundle: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
  });
  return STACKS_MB.map(
    (stackMb) => new WorkerThread<Input, Answer>({ file, stackMb, ...limitsOf(parser) }),
  );
}

/** Problems that differ only in names and numbers are one find. */
const kindOf = (problem: string) => problem.replace(/\d+|“.*?”|".*?"|(?<=long|has \w+): .*/g, '');

/** Removes ever shorter pieces for as long as the problem stays. */
async function shrink(text: string, hasProblem: (text: string) => Promise<boolean>) {
  const deadlineMs = performance.now() + SHRINK_MS;
  let smallest = text;
  for (let length = text.length >> 1; length > 0; length >>= 1)
    for (let start = 0; start < smallest.length && performance.now() < deadlineMs;) {
      const shorter = smallest.slice(0, start) + smallest.slice(start + length);
      if (await hasProblem(shorter)) smallest = shorter;
      else start += length;
    }
  return smallest;
}

function printFind({ parser, seed, text }: Input, problem: string): void {
  const file = join(FINDS_FOLDER, `${parser}-${seed}.txt`);
  mkdirSync(FINDS_FOLDER, { recursive: true });
  writeFileSync(file, text);
  console.log(`✗ ${truncate(problem, 200)}
    ${truncate(JSON.stringify(text), 300)}
    ${plural(text.length, 'character')}, in ${relative(ROOT, file)}
    npm run verify -- fuzz:${parser} --first-seed ${seed} --seeds 1`);
}

async function fuzz(parser: Parser, options: CheckOptions): Promise<Verdict> {
  const { seeds = Infinity, 'first-seed': firstSeed } = options;
  const { seconds = options.seeds === undefined ? DEFAULT_SECONDS : Infinity } = options;
  const [, grammar, loadSamples] = TARGETS[parser];
  const corpus = loadSamples();
  const texts = corpus.map(({ text }) => text);
  const threads = await startThreads(parser);
  const answerTo = async (input: Input): Promise<Answer> => {
    const outcome = await threads[input.seed % threads.length]!.run(input);
    if (outcome.type === 'result') return outcome.result;
    if (outcome.type === 'limit') return { problem: `it reaches the limit of ${outcome.limit}` };
    throw outcome.type === 'error' ? outcome.error : new Error('the thread was closed');
  };
  const counts = { read: 0, refused: 0, failed: 0 };
  const kinds = new Set<string>();
  const [startMs, cpuAtStart] = [performance.now(), process.cpuUsage()];
  const elapsedSeconds = () => (performance.now() - startMs) / 1000;
  let seed = firstSeed;
  for (; seed < firstSeed + seeds && elapsedSeconds() < seconds; seed++) {
    const random = new SeededRandom(seed);
    const sample = random.pick(corpus);
    const input = { ...sample, parser, seed, text: mutate(sample.text, texts, grammar, random) };
    const answer = await answerTo(input);
    counts[typeof answer === 'string' ? answer : 'failed']++;
    if (typeof answer === 'string') continue;
    const kind = kindOf(answer.problem);
    // A limit does not tell its cause, and each try to shrink its input takes seconds.
    const isLimit = kind.startsWith('it reaches');
    if (kinds.has(kind) && !isLimit) continue;
    kinds.add(kind);
    const hasProblem = async (text: string) => {
      const next = await answerTo({ ...input, text });
      return typeof next === 'object' && kindOf(next.problem) === kind;
    };
    printFind(
      { ...input, text: isLimit ? input.text : await shrink(input.text, hasProblem) },
      answer.problem,
    );
  }
  await Promise.all(threads.map((thread) => thread.close()));
  const { user, system } = process.cpuUsage(cpuAtStart);
  const times = `${elapsedSeconds().toFixed(0)} s, ${((user + system) / 1e6).toFixed(0)} s of CPU`;
  const { read, refused, failed } = counts;
  console.log(
    `${plural(seed - firstSeed, 'input')} in ${times}: ${read} read, ${refused} refused, ${failed} failed`,
  );
  return failed === 0 ? 'passed' : 'failed';
}

export const FUZZ_CHECKS = Object.entries(TARGETS).map(
  ([parser, [subject]]): Check => ({
    name: `fuzz:${parser}`,
    claim: `${subject}, however damaged, is read or refused`,
    lane: 'cpu',
    takes: ['first-seed', 'seeds', 'seconds'],
    run: (options) => fuzz(parser as Parser, options),
  }),
);
