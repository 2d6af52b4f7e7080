/** End-to-end tests of Go submissions. One program has all behaviours, as builds are slow. */

import { beforeAll, expect, test, vi } from 'vitest';
import type { LoadedBundle } from '../../bundler/loaded-bundle.ts';
import { asSimulated } from '../../lab/lab.ts';
import { skeletonFolder } from '../../lab/language.ts';
import { loadLab } from '../../lab/load.ts';
import type { Scenario } from '../../lab/scenario.ts';
import { readText } from '../../os/files.ts';
import { openBundle } from '../../runners/simulation/open.ts';
import type { SimulationSession } from '../../runners/simulation/session.ts';
import { loadSubmission, SubmissionBuildError } from '../../submission/load.ts';
import { withTempFolder } from '../../submission/temp-folder.ts';
import { describeWithGo } from '../../testing/go.ts';
import { buildGo, goVersion } from './build.ts';

const lab = { ...asSimulated(await loadLab('raft')), prepare: () => {}, invariants: () => [] };

test('says how to get Go if there is none', async ({ onTestFinished }) => {
  vi.stubEnv('PATH', '');
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(goVersion()).rejects.toThrow(/no working "go".*install Go 1\.27/);
});

describeWithGo('a node in Go', () => {
  let loaded: LoadedBundle;
  let session: SimulationSession;
  beforeAll(async () => {
    const result = await loadSubmission(lab, `${import.meta.dirname}/testdata`);
    if ('problems' in result) throw new SubmissionBuildError(result.problems);
    loaded = result.loaded;
    session = await openBundle(lab, loaded);
  }, 600_000);

  /** Runs a behaviour on one node, before and after a restart. */
  async function runBehaviour(behaviour: string, { seed = 1, targetSession = session } = {}) {
    const run: Scenario['run'] = (cluster) => {
      const [node = ''] = cluster.nodes;
      for (let incarnation = 0; incarnation < 2; incarnation++) {
        cluster.invoke(node, 'propose', behaviour);
        cluster.run(2000);
        cluster.crash(node);
        cluster.restart(node);
      }
    };
    const scenario = { id: 'A1', title: behaviour, points: 1, nodes: 2, hint: '', run };
    const { result, trace } = await targetSession.run(scenario, seed, {
      keepTrace: true,
      locatesEndlessLoops: true,
    });
    return {
      ...result,
      logs: trace.filter(({ kind }) => kind === 'log').map(({ text }) => text),
    };
  }

  test('a crash resets global variables', async () => {
    expect((await runBehaviour('count')).logs).toEqual(['1', '1']);
  });

  test('the seed decides random numbers, select and the order of maps', async () => {
    const first = await runBehaviour('chance', { targetSession: await openBundle(lab, loaded) });
    await runBehaviour('garbage');
    expect(await runBehaviour('chance')).toEqual(first);
    expect((await runBehaviour('chance', { seed: 2 })).logs).not.toEqual(first.logs);
  });

  test.each([
    ['sleep', ['1.5s']],
    ['print', ['fmt ü', 'log', 'builtin']],
    ['disk', ['true', '[0 255 10] [b]']],
    ['call', ['<nil> []', 'no reply in time']],
    ['file', ['open notes.txt: not implemented on js']],
    ['garbage', ['collected']],
    ['reused reply', ['1 2']],
    ['work', ['700ms']],
  ])('%s works', async (behaviour, logs) => {
    expect(await runBehaviour(behaviour)).toMatchObject({
      verdict: 'passed',
      logs: [...logs, ...logs],
    });
  });

  test.each([
    ['panic', /panic: runtime error: index out of range \[0\].* at raft\.go:\d+/],
    ['unlock', /fatal error: sync: unlock of unlocked mutex at raft\.go:\d+/],
    ['recursion', /stack overflow at raft\.go:\d+/],
    ['exit', /it exited with code 3/],
    [
      'locked fsync',
      /Inspect must return at once, but is blocked at raft\.go:\d+.* the disk at raft\.go:\d+/,
    ],
    ['block', /Propose must return at once, but is blocked at raft\.go:\d+/],
    ['lower case', /secret\.term would not be sent.* at raft\.go:\d+/],
    ['stranger', /"x" is not a peer/],
    ['half a rune', /a string is not UTF-8.* at raft\.go:\d+/],
    ['memory', /more than 256 MB/],
  ])('%s is a finding', async (behaviour, evidence) => {
    expect((await runBehaviour(behaviour)).finding?.evidence).toMatch(evidence);
    expect((await runBehaviour('count')).verdict).toBe('passed');
  });

  test('a panic is not called a throw', async () => {
    expect((await runBehaviour('panic')).finding?.rule).toMatch(/^A node must not crash: a panic/);
  });

  test.each(['poll', 'loop', 'spin'])(
    'an endless %s keeps its line and its logs',
    async (behaviour) => {
      const lines = readText(`${import.meta.dirname}/testdata/raft.go`).split('\n');
      const line = 1 + lines.findIndex((text) => text.endsWith(`// ${behaviour}`));
      const targetSession = await openBundle(lab, loaded, { runTimeoutMs: 2000 });
      const { finding, logs } = await runBehaviour(behaviour, { targetSession });
      expect(finding?.rule).toBe('Code must return: a loop never ended');
      expect(finding?.evidence).toMatch(
        new RegExp(`did not return, and was at raft\\.go:${line}\\b`),
      );
      expect(logs).toEqual(behaviour === 'loop' ? ['fmt', 'builtin'] : []);
    },
  );

  test.each([
    ['return Proposal{}', 'return nothing', /^raft\.go:\d+:\d+$/, /^undefined: nothing$/],
    ['"sync"', '"sync"; _ "example.com/x"', /^raft\.go:\d+/, /not in the standard library/],
    ['type Raft ', 'type LogEntry int\ntype Raft ', /^raft\.go:/, /is taken.* contract\.go:/],
    ['package main', 'package raft', /^\(submission\)$/, /found packages/],
  ])('a build that has "%s" changed is a problem', async (find, replace, where, text) => {
    const edits = [{ file: 'raft.go', find, replace }];
    expect(await loadSubmission(lab, skeletonFolder('raft', 'go'), { edits })).toMatchObject({
      problems: [{ where: expect.stringMatching(where), text: expect.stringMatching(text) }],
    });
  });

  test.for([false, true])(
    'a build that fills the memory fails (sandbox: %s)',
    async (isUntrusted) => {
      const program =
        'package main\nvar Large = [900 << 20]byte{900<<20 - 1: 1}\nfunc main() { Large[len(Large[:7])]++ }\n';
      const files = new Map([
        ['go.mod', 'module large\ngo 1.27\n'],
        ['main.go', program],
      ]);
      expect(await withTempFolder((folder) => buildGo(files, folder, isUntrusted))).toMatchObject({
        problems: [{ text: expect.stringContaining('the limit of memory, 700 MiB') }],
      });
    },
  );
});
