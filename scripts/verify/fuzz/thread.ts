/** The thread in which the fuzzer gives inputs to a parser, and judges what comes back. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { foreignBundle } from '../../../grader/bundler/loaded-bundle.ts';
import { HistoryError } from '../../../grader/checkers/formats/parser.ts';
import { HistoryReader } from '../../../grader/checkers/formats/read.ts';
import { EffectReader } from '../../../grader/languages/process/lines.ts';
import type { ForeignNode } from '../../../grader/languages/protocol.ts';
import { createForeignRealms } from '../../../grader/languages/realms.ts';
import { serveThreadJobs } from '../../../grader/os/worker-thread.ts';
import { SimulationSession } from '../../../grader/runners/simulation/session.ts';
import type { Live } from '../../../grader/servers/harness/live/declaration.ts';
import { Gateway } from '../../../grader/servers/systems/store/gateway.ts';
import { serveRedis } from '../../../grader/servers/systems/store/redis-protocol.ts';
import type { Session } from '../../../grader/servers/systems/store/session.ts';
import { SeededRandom } from '../../../grader/sim/prng.ts';
import { emptyLab, scenarioOf } from '../../../grader/testing/run.ts';
import { explainError, TlaError } from '../../../grader/tla/errors.ts';
import type { ModelSources } from '../../../grader/tla/model.ts';
import { loadModelWithNotes } from '../../../grader/tla/pluscal/load.ts';
import { translate } from '../../../grader/tla/pluscal/translate.ts';
import { Evaluator } from '../../../grader/tla/search/evaluator.ts';
import { modelAt } from '../../../grader/tla/testing/models.ts';
import type { Sample } from './samples.ts';

export interface Input extends Sample {
  readonly parser: keyof typeof PARSERS;
  /** Decides where a stream is cut into chunks. */
  readonly seed: number;
}

export type Answer = 'read' | 'refused' | { readonly problem: string };

const MESSAGE_CHARS_MAX = 4000;

function refusal(message: string, { text }: Input): 'refused' {
  assert(message.length <= MESSAGE_CHARS_MAX, `a message is too long: ${message.slice(0, 80)}`);
  const [leak] = /\bundefined\b|\bNaN\b|\[object |\[native code/.exec(message) ?? [];
  assert(leak === undefined || text.includes(leak), `a message has ${leak}: ${message}`);
  return 'refused';
}

function chunksOf<Whole extends string | Buffer>(whole: Whole, seed: number): Whole[] {
  const random = new SeededRandom(seed);
  const lengthMax = random.pick([1, 7, 300, 65_536]);
  const chunks: Whole[] = [];
  for (let start = 0, end = 0; start < whole.length; start = end) {
    end += random.int(1, lengthMax);
    chunks.push(whole.slice(start, end) as Whole);
  }
  return chunks;
}

/** Does all that precedes a search: parses, resolves names, checks levels and compiles. */
function loadTla(input: Input, change: (sample: ModelSources) => ModelSources): Answer {
  const { path = '' } = input;
  const sample = modelAt(path, readFileSync(path.replace(/tla$/, 'cfg'), 'utf8'));
  try {
    new Evaluator(loadModelWithNotes(change(sample)), { isTemporal: true });
    return 'read';
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    const { place, message } = error;
    assert(place && place.line >= 1 && place.column >= 1, `a refusal has no place: ${message}`);
    return refusal(explainError(error).join('\n'), input);
  }
}

const withText = (sample: ModelSources, file: 'specification' | 'config', text: string) => ({
  ...sample,
  [file]: { ...sample[file], text },
});

function readHistory(chunks: readonly string[]) {
  try {
    const reader = new HistoryReader();
    for (const chunk of chunks) reader.push(chunk);
    return reader.end().operations;
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    assert(error.line >= 1, `a refusal has no place: ${error.message}`);
    return `line ${error.line}: ${error.message}`;
  }
}

/** Runs two nodes that print this text to each other, and then answer each event with nothing. */
async function runNodes({ text, seed }: Input): Promise<string | undefined> {
  const outputs = [text.replaceAll('n2', 'n1'), text];
  const startNode = (): ForeignNode => {
    const rest = chunksOf(Buffer.from(outputs.pop() ?? ''), seed).values();
    const reader = new EffectReader(() => rest.next().value ?? Buffer.from('{"type":"done"}\n'));
    return {
      handle(_event, _clocks, effects) {
        for (const effect of reader.readAnswer()) effects.push(effect);
      },
      stop() {},
    };
  };
  const session = new SimulationSession({
    lab: emptyLab(),
    loaded: foreignBundle({ type: 'process', command: '', cwd: '', env: {} }, ''),
    bootCode: '',
    engine: { createRealms: () => createForeignRealms(startNode) },
  });
  const scenario = scenarioOf({ nodes: 2, run: (cluster) => cluster.run(100) });
  const { result } = await session.run(scenario, 1).finally(() => session.close());
  assert(result.verdict !== 'undecided', `a run is undecided: ${JSON.stringify(result)}`);
  return result.finding?.evidence;
}

/** What a store that accepts each command answers to these chunks. */
async function repliesTo(chunks: readonly Buffer[]): Promise<string> {
  const live = { get: true, put: true, append: true, cas: true } as unknown as Live;
  const session = { perform: async () => ({ outcome: 'ok', output: {} }) } as unknown as Session;
  let replies = '';
  const socket = {
    iterator: () => chunks,
    write(reply: string, _encoding: string, onWritten: () => void) {
      replies += reply;
      onWritten();
    },
    end() {},
  };
  await serveRedis(new Gateway(live, () => session), socket as unknown as Socket);
  return replies;
}

const CHUNKS_MATTER = 'the answer depends on how the stream is cut';

const PARSERS = {
  tla: (input) => loadTla(input, (sample) => withText(sample, 'specification', input.text)),
  cfg: (input) => loadTla(input, (sample) => withText(sample, 'config', input.text)),
  pluscal: (input) =>
    loadTla(input, (sample) => {
      const { text } = translate({ ...sample.specification, text: input.text });
      return withText(sample, 'specification', text);
    }),
  edn(input) {
    const result = readHistory([input.text]);
    assert.deepEqual(readHistory(chunksOf(input.text, input.seed)), result, CHUNKS_MATTER);
    return typeof result === 'string' ? refusal(result, input) : 'read';
  },
  async lines(input) {
    const evidence = await runNodes(input);
    if (evidence === undefined) return 'read';
    assert(
      / in (its boot|its handler|a \w+ event|setTimeout)/.test(evidence),
      `a refusal has no place: ${evidence}`,
    );
    return refusal(evidence, input);
  },
  async redis(input) {
    const bytes = Buffer.from(input.text, 'latin1');
    const replies = await repliesTo([bytes]);
    assert.equal(await repliesTo(chunksOf(bytes, input.seed)), replies, CHUNKS_MATTER);
    const [error] = /-ERR Protocol error.*\r\n$/.exec(replies) ?? [];
    if (error === undefined) return 'read';
    assert(/at byte \d+/.test(error), `a refusal has no place: ${error}`);
    return refusal(error, input);
  },
} satisfies Record<string, (input: Input) => Answer | Promise<Answer>>;

serveThreadJobs<Input, Answer>(async (input) => {
  try {
    return await PARSERS[input.parser](input);
  } catch (error) {
    const { name, message, stack = '' } = error as Error;
    if (error instanceof assert.AssertionError) return { problem: message.split('\n')[0] ?? '' };
    return { problem: `${name}: ${message}, ${/(?<=\n +)at \S+/.exec(stack)}` };
  }
});
