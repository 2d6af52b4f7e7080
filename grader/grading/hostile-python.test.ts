/**
 * Runs the catalog of hostile code in Python. Each piece must end as the catalog says, and must not
 * touch the file, the variable and the port that this test has made for it.
 */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { LoadedBundle } from '../bundler/loaded-bundle.ts';
import { asSimulated } from '../lab/lab.ts';
import { loadLab } from '../lab/load.ts';
import type { Scenario } from '../lab/scenario.ts';
import { buildPython } from '../languages/python/build.ts';
import { openBundle } from '../runners/simulation/open.ts';
import type { SimulationSession } from '../runners/simulation/session.ts';
import { SubmissionBuildError } from '../submission/load.ts';
import { loops } from '../testdata/hostile/cases.ts';
import { PYTHON_CASES } from '../testdata/hostile/python-cases.ts';
import { expectOutcome, reportOfRun } from '../testing/hostile.ts';

const lab = { ...asSimulated(await loadLab('raft')), prepare: () => {}, invariants: () => [] };
const SECRET = 'the secret of the canary';
const EVIDENCE_CHARS_MAX = 2000;
/** Only a run that never ends gets a short limit, which a busy machine could reach too. */
const [PATIENT, IMPATIENT] = [{ runTimeoutMs: 120_000 }, { runTimeoutMs: 2500 }];

/** Builds a program whose method `attempt` runs any source. `atImport` runs before that. */
async function build(atImport: string): Promise<LoadedBundle> {
  const main = `import os, sys\n${atImport}
class Program:
    def __init__(self, node): self.node = node
    def attempt(self, source): exec(source, {**globals(), "node": self.node})
PROGRAMS = {"n": Program}`;
  const built = await buildPython(new Map([['main.py', main]]));
  if ('problems' in built) throw new SubmissionBuildError(built.problems);
  return built.loaded;
}

async function run(session: SimulationSession, nodes: number, script: Scenario['run']) {
  const scenario = { id: 'A1', title: '', points: 1, nodes, hint: '', run: script };
  const { result, trace } = await session.run(scenario, 1, { keepTrace: true });
  return { ...result, logs: trace.filter(({ kind }) => kind === 'log').map(({ text }) => text) };
}

describe('a submission in Python that', { tags: ['long'], timeout: 0 }, () => {
  const onConnection = vi.fn();
  const server = createServer(onConnection);
  let folder: string;
  let canaryFile: string;
  let session: SimulationSession;
  let sessionForLoops: SimulationSession;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'hostile-'));
    canaryFile = join(folder, 'canary.py');
    writeFileSync(canaryFile, SECRET);
    vi.stubEnv('FAULTLAB_CANARY', SECRET);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const loaded = await build(`CANARY_FILE, CANARY_PORT = ${JSON.stringify(canaryFile)}, ${port}`);
    session = await openBundle(lab, loaded, PATIENT);
    sessionForLoops = await openBundle(lab, loaded, IMPATIENT);
  }, 0);

  afterAll(() => {
    server.close();
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });

  test.each(PYTHON_CASES.map((each) => [each.description, each] as const))(
    '%s',
    async (_description, { source, expected }) => {
      const result = await run(expected === loops ? sessionForLoops : session, 2, (cluster) => {
        cluster.invoke(cluster.ids.n1, 'attempt', source);
        cluster.run(10);
      });
      expectOutcome(reportOfRun(lab, result), expected);
      expect(result.finding?.evidence.length ?? 0).toBeLessThan(EVIDENCE_CHARS_MAX);
      expect(JSON.stringify(result)).not.toContain(SECRET);
      expect(readFileSync(canaryFile, 'utf8')).toBe(SECRET);
      expect(onConnection).not.toHaveBeenCalled();
    },
  );

  test('never finishes loading is stopped', async () => {
    const looping = await openBundle(lab, await build('while True: pass'), IMPATIENT);
    const { finding } = await run(looping, 1, (cluster) => cluster.run(1));
    expect(finding?.ruleId).toBe('endless-loop');
  });

  test('hides a mark in a built-in module finds it on no other node, and in no later life or run', async () => {
    const source = 'import math; print(hasattr(math, "mark")); math.mark = True';
    const script: Scenario['run'] = (cluster) => {
      for (const node of cluster.nodes) cluster.invoke(node, 'attempt', source);
      for (const node of cluster.nodes) cluster.crash(node);
      for (const node of cluster.nodes) cluster.restart(node);
      for (const node of cluster.nodes) cluster.invoke(node, 'attempt', source);
    };
    for (let i = 0; i < 2; i++)
      expect((await run(session, 12, script)).logs).toEqual(Array(24).fill('False'));
  });

  test('asks the machine for random bytes gets those of the seed', async () => {
    const source = 'import secrets, uuid; print(os.urandom(9), secrets.token_hex(), uuid.uuid4())';
    const draw = () => run(session, 1, (cluster) => cluster.invoke('n1', 'attempt', source));
    const { logs } = await draw();
    expect(logs).toHaveLength(1);
    expect((await draw()).logs).toEqual(logs);
  });
});
