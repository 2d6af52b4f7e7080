/** End-to-end tests of submissions in Python. One program has most of the behaviours. */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import type { BundleResult } from '../../bundler/loaded-bundle.ts';
import { asSimulated } from '../../lab/lab.ts';
import { loadLab } from '../../lab/load.ts';
import type { Scenario } from '../../lab/scenario.ts';
import { openBundle } from '../../runners/simulation/open.ts';
import type { SimulationSession } from '../../runners/simulation/session.ts';
import { loadSubmission, SubmissionBuildError } from '../../submission/load.ts';
import { withTempFolder } from '../../submission/temp-folder.ts';
import { buildPython } from './build.ts';
import { findPyodide } from './pyodide.ts';
import { loadSnapshot } from './snapshot.ts';

const lab = { ...asSimulated(await loadLab('raft')), prepare: () => {}, invariants: () => [] };
const TESTDATA = join(import.meta.dirname, 'testdata');

async function open(building: Promise<BundleResult>): Promise<SimulationSession> {
  const built = await building;
  if ('problems' in built) throw new SubmissionBuildError(built.problems);
  return openBundle(lab, built.loaded, { runTimeoutMs: 120_000 });
}

const build = (files: Record<string, string>) => buildPython(new Map(Object.entries(files)));

async function runScenario(session: SimulationSession, run: Scenario['run'], seed = 1) {
  const scenario = { id: 'A1', title: '', points: 1, nodes: 2, hint: '', run };
  const { result, trace } = await session.run(scenario, seed, { keepTrace: true });
  const logs = trace.filter(({ kind }) => kind === 'log').map(({ text }) => text);
  return { logs, evidence: result.finding?.evidence, traceHash: result.traceHash };
}

const boot = async (files: Record<string, string>) =>
  runScenario(await open(build(files)), (cluster) => cluster.run(1));

test('says how to get the right package if it is missing, or of another version', () =>
  withTempFolder(async (folder) => {
    const find = () => findPyodide(join(folder, 'index.js'));
    expect(find).toThrow(/needs the package pyodide; run: npm install --save-exact pyodide@\d/);
    mkdirSync(join(folder, 'node_modules/pyodide'), { recursive: true });
    writeFileSync(join(folder, 'node_modules/pyodide/package.json'), '{"version":"0.29.0"}');
    expect(find).toThrow(/does not run on pyodide 0\.29\.0; run: npm install/);
  }));

describe('Python', { tags: ['long'], timeout: 300_000 }, () => {
  test('the internals of Pyodide are those that pyodide.ts was written for', () => {
    const hash = createHash('sha256');
    for (const file of ['pyodide.asm.wasm', 'pyodide.asm.mjs', 'python_stdlib.zip'])
      hash.update(readFileSync(join(findPyodide(), file)));
    const advice = 'Pyodide has changed: check pyodide.ts against it, then renew this hash';
    expect(hash.digest('hex').slice(0, 16), advice).toBe('81228a8b03b94e2a');
  });

  test('a damaged snapshot is made again, and comes out the same, byte for byte', () =>
    withTempFolder(async (folder) => {
      const file = join(folder, 'snapshot');
      const { compressed, image } = loadSnapshot();
      writeFileSync(file, compressed.subarray(0, 1_000_000));
      expect(loadSnapshot(file).image.equals(image)).toBe(true);
      expect(readFileSync(file).equals(compressed)).toBe(true);
    }));

  test.each([
    ['def f(:', /^SyntaxError/],
    ['def f(): import threading', /^a node cannot import threading$/],
    ['from numpy import array', /^numpy is neither a file of yours nor a standard module$/],
  ])('the build names the line of: %s', async (line, text) => {
    expect(await build({ 'main.py': 'import a', 'a.py': `\n${line}` })).toMatchObject({
      problems: [{ where: 'a.py:2', line, text: expect.stringMatching(text) }],
    });
  });

  test('an import that never runs, or whose failure is caught, is no problem', async () => {
    const { logs } = await boot({
      'main.py': `import typing
if __name__ == "__main__": import unittest
if typing.TYPE_CHECKING: import numpy
try: import a, numpy
except ImportError: print(a.NAME)
PROGRAMS = {"n": id}`,
      'a.py': 'NAME = "a"',
    });
    expect(logs).toEqual(['a', 'a']);
  });

  test.each([
    ['async def put(node): return {1}', 'in the result of put at a.py:2'],
    ['async def put(node): return node.work(1)', 'await it, in the result of put at a.py:2'],
    ['def put(node): pass', 'after calling put at a.py:2 (from main.py:4)'],
  ])('what fails in main.py names the function that it has called: %s', async (line, text) => {
    const main = `import a
class Program:
  def __init__(self, node): self.node = node
  async def propose(self, _): return await a.put(self.node)
PROGRAMS = {"n": Program}`;
    const session = await open(build({ 'main.py': main, 'a.py': `\n${line}` }));
    const { evidence } = await runScenario(session, (cluster) => {
      cluster.invoke(cluster.nodes[0] ?? '', 'propose', '');
    });
    expect(evidence).toContain(text);
  });

  test('logging shows information without being configured', async () => {
    const { logs } = await boot({
      'main.py':
        'import logging\nlogging.getLogger("a").info(1)\nlogging.info(2)\nPROGRAMS = {"n": id}',
    });
    expect(logs.slice(0, 2)).toEqual(['1', 'INFO:root:2']);
  });

  test('an exception at import is named with its line', async () => {
    const { evidence } = await boot({ 'main.py': 'import a', 'a.py': '\n1 / 0' });
    expect(evidence).toContain('ZeroDivisionError: division by zero at a.py:2 (from main.py:1)');
  });

  test('a folder with a contract imports its own files', async () => {
    const { logs } = await boot({
      'main.py': 'import contract, raft.raft\nprint(contract.LAB)\nPROGRAMS = {"n": id}',
      'contract.py': 'LAB = "kv"',
      'raft/contract.py': 'LAB = "raft"',
      'raft/parts/log.py': 'from contract import LAB',
      'raft/raft.py': 'import contract, parts.log\nprint(contract.LAB, parts.log.LAB)',
    });
    expect(logs).toEqual(['raft raft', 'kv', 'raft raft', 'kv']);
  });

  test('each module that the page lists can be imported', async () => {
    const page = readFileSync(
      join(import.meta.dirname, '../../../docs/students/python.md'),
      'utf8',
    );
    const [, list = ''] = /can import these modules:([^.]+)/.exec(page) ?? [];
    const { logs } = await boot({
      'main.py': `import ${list.match(/(?<=`)\w+(?=`)/g)}
print(statistics.mean([decimal.Decimal("0.5")]), hashlib.sha256().hexdigest()[:4])
print(datetime.datetime.strptime("1999", "%Y"), pickle.loads(pickle.dumps({1})))
PROGRAMS = {"n": id}`,
    });
    expect(logs.slice(0, 2)).toEqual(['0.5 e3b0', '1999-01-01 00:00:00 {1}']);
  });

  test.each(['random.random()', 'uuid.uuid4()'])(
    'each node draws its own %s at import',
    async (call) => {
      const { logs } = await boot({
        'main.py': `import random, uuid\nDRAWN = ${call}\nPROGRAMS = {"n": lambda _: print(DRAWN)}`,
      });
      expect(new Set(logs).size).toBe(2);
    },
  );

  describe('a node', () => {
    let session: SimulationSession;
    beforeAll(async () => {
      session = await open(loadSubmission(lab, TESTDATA));
    }, 300_000);

    const behave = (behaviour: string, seed = 1, target = session) =>
      runScenario(
        target,
        (cluster) => {
          cluster.invoke(cluster.nodes[0] ?? '', 'propose', behaviour);
          cluster.run(2000);
        },
        seed,
      );

    test('shares no memory with another, and forgets all of its own in a crash', async () => {
      const { logs } = await runScenario(session, (cluster) => {
        for (const node of cluster.nodes) {
          for (let i = 0; i < 2; i++) cluster.invoke(node, 'propose', 'count');
          cluster.crash(node);
          cluster.restart(node);
          cluster.invoke(node, 'propose', 'count');
        }
      });
      expect(logs).toEqual(['1', '2', '1', '1', '2', '1']);
    });

    test('depends on the seed alone, even in its addresses', async () => {
      const first = await behave('chance', 1, await open(loadSubmission(lab, TESTDATA)));
      await behave('run bytearray(2_000_000)');
      expect(await behave('chance')).toEqual(first);
      expect((await behave('chance', 2)).logs).not.toEqual(first.logs);
    });

    test('keeps what it has printed before an endless loop', async () => {
      expect((await behave('run print("HERE")\nwhile True: pass')).logs).toEqual(['HERE']);
    });

    test('is told of a wait that looks like milliseconds, but only if the run fails', async () => {
      const wait = 'run asyncio.get_running_loop().call_later(50, int)';
      expect((await behave(wait)).evidence).toBeUndefined();
      const { evidence } = await behave(`${wait}; asyncio.get_running_loop().call_later(1, next)`);
      expect(evidence).toContain('timeout of 50 s: Python counts seconds');
    });

    test.each([
      ['clocks', 'INFO 1.5 1.5'],
      ['waits', "later [1, [2.5, 'ü', None]]"],
      ['silence', "TimeoutError('no reply came in time')"],
      ['disk', "[0, 255, 10] ['b']"],
    ])('%s logs %s', async (behaviour, line) => {
      expect(await behave(behaviour)).toMatchObject({ logs: [line], evidence: undefined });
    });

    test.each([
      ['send {"a": [b""]}', 'message["a"][0] is of the type bytes, which is not plain data'],
      ['send {1}', 'message is of the type set'],
      ['send Point()', 'message is of the type Point'],
      ['send {1: 2}', 'message has a key of the type int'],
      ['send float("nan")', 'message is nan or infinite'],
      ['send 2**53', 'message is an int beyond 2**53'],
      ['send 10**400', 'message is an int beyond 2**53'],
      ['send [[[0] * 999] * 999] * 999', "takes this event's output over 64 MB"],
      ['run {}["key"]', "KeyError: 'key'"],
      ['run time.sleep(1)', 'use await asyncio.sleep'],
      ['run self.echo(1)', 'Node.call() does nothing unless you await it'],
      ['run self.recurse()', 'RecursionError'],
      ['run __import__("json").loads("[" * 99_999)', 'RecursionError'],
      ['run class A:\n def __repr__(self): return repr([A()])\nrepr(A())', 'RecursionError'],
      ['run [bytearray(99_999) for _ in range(9999)]', 'MemoryError'],
      ['run open("canary")', 'PermissionError: a node has no files or sockets: use node.disk'],
      ['run breakpoint()', 'use print'],
      ['run input()', 'all input arrives in messages'],
      ['run exit(1)', 'cannot end a node'],
      ['run __import__("sys").call_host({"type": "setTimer", "id": -1})', 'is invalid (id: '],
      ['loop', 'did not return, and was at'],
    ])('%s ends the run, and is named with its line', async (behaviour, text) => {
      const { evidence } = await behave(behaviour);
      expect(evidence).toContain(text);
      expect(evidence).toMatch(/at raft\.py:\d+/);
    });
  });
});
