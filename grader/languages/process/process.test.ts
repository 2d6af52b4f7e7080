/** Tests the line protocol with shell scripts, which start in a millisecond. */
import { describe, expect, test } from 'vitest';
import { asSimulated } from '../../lab/lab.ts';
import { loadLab } from '../../lab/load.ts';
import type { Scenario } from '../../lab/scenario.ts';
import { performJob, type WorkerResponse } from '../../runners/simulation/jobs.ts';
import { openBundle, openSession } from '../../runners/simulation/open.ts';
import { emptyLab, scenarioOf } from '../../testing/run.ts';
import { EffectReader, formatEvent } from './lines.ts';
import { loadProgram } from './node.ts';

/** The first effect of a program that prints this line for ever. */
const parseEffect = (line: string) =>
  new EffectReader(() => Buffer.from(`${line}\n`)).readAnswer().next().value;

test('an answer is read wherever its chunks end, and a refusal names its line', () => {
  const bytes = Buffer.from(
    '{"type":"log","text":"é"}\n{"type":"done"}\n{"type":"log","text":""}\nx\n',
  ).values();
  const reader = new EffectReader(() => Buffer.of(bytes.next().value ?? 10));
  expect([...reader.readAnswer()]).toEqual([{ type: 'log', text: 'é' }]);
  expect(() => [...reader.readAnswer()]).toThrow('it printed x in line 2 of its answer');
});

test('bytes travel as Base64, and the name of a rename as it is', () => {
  const event = { type: 'disk', id: 1, error: null, data: '\x00\xff' } as const;
  expect(JSON.parse(formatEvent(event, { monotonicMs: 2, wallMs: 3 }))).toEqual({
    ...event,
    data: 'AP8=',
    monotonicMs: 2,
    wallMs: 3,
  });
  const parseDiskEffect = (fields: object) =>
    parseEffect(JSON.stringify({ type: 'disk', id: 1, file: 'a', ...fields }));
  expect(parseDiskEffect({ operation: 'write', data: 'AP8=' })).toMatchObject({ data: '\x00\xff' });
  expect(parseDiskEffect({ operation: 'rename', to: 'b' })).toMatchObject({ data: 'b' });
});

test.each([
  ['hello', 'not JSON'],
  ['', 'an empty line'],
  ['{"type":"sleep"}', 'setTimer'],
  ['{"type":"setTimer","id":1,"delayMs":-1}', '(delayMs: '],
  ['{"type":"clearTimer"}', '(id: it is missing)'],
  ['{"type":"reply","id":1,"value":1}', 'key: "value"'],
  ['{"type":"disk","id":1,"operation":"rename","file":"a"}', 'needs "to"'],
])('refuses the line %j', (line, message) => expect(() => parseEffect(line)).toThrow(message));

describe.skipIf(process.platform === 'win32')('a process', { tags: ['long'] }, () => {
  const print = (effect: object) => `echo ${JSON.stringify(JSON.stringify(effect))};`;
  const PRINT_RETURN = print({ type: 'return', id: 0 });

  /** Grades a program that runs `script` when invoked. It is invoked before and after a restart. */
  async function resultOf(script: string) {
    const printEventEnd = print({ type: 'state', value: {} }) + print({ type: 'done' });
    const program = `sh -c 'while read -r event; do case $event in *invoke*) ${script} ;; esac; ${printEventEnd} done'`;
    const run: Scenario['run'] = (cluster) => {
      const [node = ''] = cluster.nodes;
      cluster.invoke(node, 'propose', 'first');
      cluster.crash(node);
      cluster.restart(node);
      cluster.invoke(node, 'propose', 'second');
    };
    const parts = [
      {
        id: 'A',
        title: '',
        scenarios: [{ id: 'A1', title: '', points: 1, nodes: 1, hint: '', run }],
      },
    ];
    const lab = {
      ...asSimulated(await loadLab('raft')),
      shadowProbes: [],
      parts,
      prepare() {},
      invariants: () => [],
      clauses: [],
    };
    const session = await openSession(lab, '.', { program });
    const responses: WorkerResponse[] = [];
    const job = {
      type: 'run',
      job: 1,
      scenario: 'A1',
      seeds: [1],
      shouldCheckDeterminism: false,
    } as const;
    await performJob(job, session, (response) => responses.push(response)).finally(() =>
      session.close(),
    );
    return responses.find((response) => response.type === 'seed')?.result;
  }

  test('remembers nothing after a crash', async () => {
    expect((await resultOf(`[ -z "$seen" ] || exit; seen=1; ${PRINT_RETURN}`))?.verdict).toBe(
      'passed',
    );
  });

  test.each([
    [{ type: 'clearTimer', id: 1 }, []],
    [{ type: 'setTimer', id: 1, delayMs: 100 }, [300]],
  ])('stops a timer that fell due during a pause with %j', async (effect, expectedMs) => {
    const bundle = loadProgram(`sh -c 'while read -r event; do case $event in
      *boot*) ${print({ type: 'setTimer', id: 1, delayMs: 100 })} ;;
      *invoke*) ${print(effect)} ${PRINT_RETURN} ;;
      *timer*) ${print({ type: 'emit', name: 'fired' })} ;;
      esac; ${print({ type: 'state', value: {} })} ${print({ type: 'done' })} done'`);
    if ('problems' in bundle) throw new Error(JSON.stringify(bundle.problems));
    const firedAtMs: number[] = [];
    const run: Scenario['run'] = (cluster) => {
      cluster.onEmit(() => void firedAtMs.push(cluster.nowMs));
      cluster.run(10);
      cluster.pause('n1');
      cluster.run(190);
      cluster.resume('n1');
      cluster.invoke('n1', 'stop');
      cluster.run(500);
    };
    const session = await openBundle(emptyLab(), bundle.loaded);
    const { result } = await session
      .run(scenarioOf({ nodes: 1, run }), 1)
      .finally(() => session.close());
    expect([result.verdict, firedAtMs]).toEqual(['passed', expectedMs]);
  });

  test('that is not deterministic is told where its runs first differ', async () => {
    const result = await resultOf(print({ type: 'emit', name: 'pid', value: '$$' }) + PRINT_RETURN);
    expect(result?.finding?.evidence).toMatch(/they first differ at event \d+: .*pid/);
  });

  test.each([
    ['echo broken >&2; exit 1', 'in propose(): its process ended: broken'],
    ['echo debug', 'it printed debug in line 1 of its answer, which is not JSON'],
    ['true', 'it must return within the same event'],
    ['cat /dev/zero', 'it printed more than 32 MB'],
  ])('that does "%s" fails', async (script, evidence) => {
    expect((await resultOf(script))?.finding?.evidence).toContain(evidence);
  });

  test('that returns a value which is nested too deeply is told so', async () => {
    const value = JSON.parse('['.repeat(99) + ']'.repeat(99));
    const result = await resultOf(print({ type: 'return', id: 0, value }));
    expect(result?.finding?.evidence).toContain('is nested more than 64 deep');
  });

  test('that calls a method with a long name gets a short message', async () => {
    const method = 'ab'.repeat(5000);
    const result = await resultOf(print({ type: 'call', id: 1, to: 'n9', method, timeoutMs: 1 }));
    expect(result?.finding?.evidence).toMatch(/^.{1,100} cannot be sent: "n9" is not a peer/);
  });

  test.each([
    ['./no-such-program', 'its process ended'],
    [print({ type: 'done' }), 'no "state"'],
    ['sleep 100', 'does it flush'],
  ])('"%s" is refused before any scenario', (command, text) => {
    expect(loadProgram(command)).toMatchObject({
      problems: [{ text: expect.stringContaining(text) }],
    });
  });
});
