import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { asSimulated, type SimulatedLab } from '../lab/lab.ts';
import { loadLab } from '../lab/load.ts';
import { NODE_MAIN_FILE, ROOT } from '../os/paths.ts';
import { NODE_ENGINE } from '../runners/simulation/node-engine.ts';
import { bootScript } from '../runners/simulation/open.ts';
import { SimulationSession } from '../runners/simulation/session.ts';
import { loadSubmission } from '../submission/load.ts';
import { ESCAPE_ATTEMPTS, SELF_DESTRUCTIVE_ATTEMPTS } from '../testdata/hostile/cases.ts';
import { bundleFiles, emptyLab, nodeSource, scenarioOf } from '../testing/run.ts';
import { hasOfficial, hasSandbox } from '../testing/sandbox.ts';
import { remoteRealmsFactory } from './remote-realms.ts';

const bootCode = bootScript();
const CALL_MS = 1500;

beforeEach(({ skip }) => skip(!hasSandbox));

const sessions: SimulationSession[] = [];
afterAll(() => {
  for (const session of sessions) session.close();
});

function openSession(
  lab: SimulatedLab,
  loaded: ConstructorParameters<typeof SimulationSession>[0]['loaded'],
  remote: boolean,
) {
  const createRemoteRealms = remoteRealmsFactory({ bootCode, callMs: CALL_MS });
  const session = new SimulationSession({
    engine: NODE_ENGINE,
    lab,
    loaded,
    bootCode,
    ...(remote ? { createRemoteRealms } : {}),
  });
  sessions.push(session);
  return session;
}

describe('remote nodes give the same runs as local ones', { tags: ['long'] }, () => {
  test.each([
    ['kv-server', ['A3', 'B4', 'D10']],
    ['raft', ['B4', 'C2', 'D1']],
    ['replicated-kv', ['A2', 'C3']],
    ['aws-dynamodb-2015', ['F7']],
    ['aws-dynamodb-dns-2025', ['R2']],
  ])('%s', { timeout: 0 }, async (slug, ids) => {
    const lab = asSimulated(await loadLab(slug));
    const uses = Object.fromEntries(
      (lab.uses ?? []).map((usedSlug) => [usedSlug, join(ROOT, 'solutions', usedSlug)]),
    );
    const submission = await loadSubmission(lab, join(ROOT, 'solutions', slug), { uses });
    if ('problems' in submission) throw new Error(JSON.stringify(submission.problems));
    const [localSession, remoteSession] = [
      openSession(lab, submission.loaded, false),
      openSession(lab, submission.loaded, true),
    ];
    for (const scenario of lab.parts.flatMap((part) => part.scenarios)) {
      if (!ids.includes(scenario.id)) continue;
      const [local, remote] = [
        await localSession.run(scenario, 3),
        await remoteSession.run(scenario, 3),
      ];
      expect([scenario.id, remote.result]).toEqual([scenario.id, local.result]);
    }
    remoteSession.close();
  });
});

/** Runs `body` in the `start` of two remote nodes, and returns how the run ended. */
async function runRemote(body: string, preamble = '', main = readFileSync(NODE_MAIN_FILE, 'utf8')) {
  const result = await bundleFiles(nodeSource(`async start() { const c = this.c; ${body} }`));
  if ('problems' in result) throw new Error(JSON.stringify(result.problems));
  const { loaded } = result;
  const program = `${preamble}\n${main}`;
  const createRemoteRealms = remoteRealmsFactory({ bootCode, callMs: CALL_MS, program });
  const session = new SimulationSession({
    engine: NODE_ENGINE,
    lab: emptyLab(),
    loaded,
    bootCode,
    createRemoteRealms,
  });
  sessions.push(session);
  const emitted: unknown[] = [];
  const scenario = scenarioOf({
    nodes: 2,
    run(cluster) {
      cluster.onEmit((_node, _name, value) => void emitted.push(value));
      cluster.run(1000);
    },
  });
  const { result: outcome } = await session.run(scenario, 1);
  session.close();
  return {
    emitted,
    rule: outcome.finding?.ruleId ?? outcome.verdict,
    evidence: outcome.finding?.evidence,
  };
}

test('all plain data arrives as it was sent', { timeout: 0 }, async () => {
  const values =
    '[undefined, NaN, -Infinity, new Uint8Array([0, 255]), { "\\0x": [null] }, "\\ud83d\\ude00"]';
  const { emitted } = await runRemote(
    `c.serve('echo', (a) => a); if (c.id === 'n1') c.emit('out', await c.call('n2', 'echo', ${values}));`,
  );
  const bytes = new Uint8Array([0, 255]);
  expect(emitted).toEqual([[undefined, Number.NaN, -Infinity, bytes, { '\0x': [null] }, '😀']]);
});

test.each([
  ['an endless loop', 'for (;;) {}', 'endless-loop'],
  ['an endless chain of promises', 'for (;;) await null;', 'endless-loop'],
  [
    'a bomb outside the heap',
    'const a = []; for (;;) a.push(new Uint8Array(1e7).fill(1));',
    /out-of-memory|endless-loop|process-ended/,
  ],
  ['a rejection that nobody catches', "Promise.reject(new Error('oh'));", 'node-threw'],
  [
    'a function in a message',
    "c.serve('f', () => 1); c.call(c.peers[0], 'f', () => 1);",
    'node-threw',
  ],
])('%s is named', { timeout: 0 }, async (_name, body, rule) => {
  expect((await runRemote(body)).rule).toMatch(rule);
});

/**
 * Code that runs outside the realm, before our program and with full access to Node. Its attempt
 * must fail. If it succeeds, the process exits, which fails the run.
 */
const attemptOutsideRealm = (attempt: string) => `
import child from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import threads from 'node:worker_threads';
let blocked = false;
try { blocked = (() => { ${attempt} })() === false; } catch { blocked = true; }
if (!blocked) process.exit(1);
`;
const EMIT_ONE = 'c.emit("out", 1);';

describe('outside its realm, a submission still cannot', () => {
  const applicableAttempts = ESCAPE_ATTEMPTS.filter(
    ({ needs }) => needs === undefined || hasOfficial,
  );
  test.each(
    applicableAttempts.map(
      ({ no: caseNumber, description, attempt }) => [caseNumber, description, attempt] as const,
    ),
  )('%i %s', { timeout: 0 }, async (_caseNumber, _description, attempt) => {
    expect(await runRemote(EMIT_ONE, attemptOutsideRealm(attempt))).toMatchObject({
      emitted: [1, 1],
      rule: 'passed',
    });
  });

  test.each(
    SELF_DESTRUCTIVE_ATTEMPTS.map(
      ({ no: caseNumber, description, attempt }) => [caseNumber, description, attempt] as const,
    ),
  )('%i %s', { timeout: 0 }, async (_caseNumber, _description, attempt) => {
    await expect(runRemote(EMIT_ONE, `import fs from 'node:fs';\n${attempt}`)).rejects.toThrow(
      'the process of a node ended',
    );
  });

  test.each([
    ['a timer at no time', '["setTimer", 1, "NaN"]', 'process-ended'],
    ['an effect of its own making', '["passed"]', 'process-ended'],
    ['an answer to nobody', '["answer", 99, true, "", 1]', 'passed'],
    ['an output with a prototype', '["emit", "out", {"__proto__": {}}]', 'process-ended'],
    [
      'a result that is nested too deep',
      `["return", true, ${'['.repeat(99)}${']'.repeat(99)}]`,
      'process-ended',
    ],
    ['an object for a text', '["log", {"toString": 1}]', 'process-ended'],
    ['a wish to repeat each run', '["diverged"]', 'process-ended'],
    ['no effect at all', '7', 'process-ended'],
  ])('answer with %s and be believed', { timeout: 0 }, async (_name, effect, rule) => {
    const program = `import fs from 'node:fs';
      const read = (n) => { const b = Buffer.alloc(n); let at = 0; while (at < n) at += fs.readSync(3, b, at, n - at); return b; };
      const receive = () => read(read(4).readUInt32LE(0));
      const send = (text) => { const h = Buffer.alloc(4); h.writeUInt32LE(text.length); fs.writeSync(4, h); fs.writeSync(4, text); };
      receive(); send('[["ready"]]');
      for (;;) {
        const frame = String(receive());
        if (frame.includes('"boot"')) send('[${effect}, ["return"]]');
        else send('[["return"]]');
      }`;
    expect((await runRemote(EMIT_ONE, '', program)).rule).toBe(rule);
  });
});
