/** The texts that the fuzzer starts from: the project's own files, and what its encoders write. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { JEPSEN_FORMATS, type JepsenEvent } from '../../../grader/checkers/testing/jepsen.ts';
import { ROOT } from '../../../grader/os/root.ts';
import { encodeReply } from '../../../grader/servers/systems/store/redis-protocol.ts';

export interface Sample {
  readonly text: string;
  /** The `.tla` file whose model the text belongs to. */
  readonly path?: string;
}

const read = (path: string) => readFileSync(path, 'utf8');

const modelPaths = () =>
  globSync('{grader/tla,labs,solutions}/**/*.cfg', { cwd: ROOT })
    .toSorted()
    .map((path) => join(ROOT, path.replace(/cfg$/, 'tla')))
    .filter(existsSync);

export const specifications = (): Sample[] =>
  modelPaths().map((path) => ({ path, text: read(path) }));

export const configurations = (): Sample[] =>
  modelPaths().map((path) => ({ path, text: read(path.replace(/tla$/, 'cfg')) }));

/** Most are without their translation, so that the mutations hit the algorithm. */
export const algorithms = (): Sample[] =>
  specifications()
    .filter(({ text }) => /--(fair )?algorithm/.test(text))
    .flatMap(({ path, text }) => {
      const bare = { path, text: text.replace(/^.*BEGIN TRANS[\s\S]*END TRANS.*\n/m, '') };
      return [{ path, text }, bare, bare, bare];
    });

export function histories(): Sample[] {
  const events = Array.from(
    { length: 60 },
    (_, i): JepsenEvent => ({
      process: (i >> 1) % 3,
      type: i % 2 === 0 ? 'invoke' : 'ok',
      f: 'cas',
      value: [i >> 1, `a\n${i >> 1}`],
      time: i,
    }),
  );
  const { JSON: _, ...formats } = JEPSEN_FORMATS;
  const file = read(join(ROOT, 'grader', 'checkers', 'testdata', 'write-skew.edn'));
  // A reader takes chunks only after the first 2,000 characters.
  const texts = [file, file.repeat(6), ...Object.values(formats).map((write) => write(events))];
  return texts.map((text) => ({ text }));
}

export function answers(): Sample[] {
  const effects = [
    { type: 'state', value: { role: 'leader', log: [1, 2] } },
    { type: 'setTimer', id: 1, delayMs: 5 },
    { type: 'call', id: 1, to: 'n2', method: 'm', body: { term: 1 }, timeoutMs: 50 },
    { type: 'disk', id: 1, operation: 'write', file: 'a', data: 'AP8=' },
    { type: 'disk', id: 2, operation: 'truncate', file: 'a', sizeBytes: 1 },
    { type: 'disk', id: 3, operation: 'rename', file: 'a', to: 'b' },
    { type: 'disk', id: 4, operation: 'read', file: 'b' },
    { type: 'emit', name: 'apply', value: { index: 1 } },
    { type: 'log', text: 'é' },
    { type: 'reply', id: 1, body: { term: 2 } },
    { type: 'clearTimer', id: 1 },
    { type: 'return', id: 1, value: 1 },
  ];
  const answer = [...effects, { type: 'done' }].map((line) => `${JSON.stringify(line)}\n`).join('');
  return [1, 2, 4].map((count) => ({ text: answer.repeat(count) }));
}

export function requests(): Sample[] {
  const commands = ['PING', 'set a 1', 'get a', 'append a 2', 'cas a 12 3', 'config get x', 'quit'];
  const all = commands.map((command) => encodeReply(command.split(' ')));
  const long = encodeReply(['set', 'a', 'x'.repeat(60_000)]);
  const wide = encodeReply(Array.from({ length: 1000 }, () => 'x'.repeat(200)));
  return [...all, ...Array(20).fill(all.join('')), long, wide].map((text) => ({ text }));
}
