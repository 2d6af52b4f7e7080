/** The grader in a Web Worker of a browser must give the results that it gives in Node. */
import { join } from 'node:path';
import type { Browser, JSHandle } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { LoadedBundle } from '../../../bundler/loaded-bundle.ts';
import { grade } from '../../../grading/grade.ts';
import { generateQuestions } from '../../../grading/replay.ts';
import { course } from '../../../lab/catalog.ts';
import { findScenario, isSimulated, type SimulatedLab } from '../../../lab/lab.ts';
import { hasManyRunsPerSeed, type Scenario } from '../../../lab/scenario.ts';
import { labFolder, solutionFolder } from '../../../os/paths.ts';
import { openBundle } from '../../../runners/simulation/open.ts';
import { loadSubmission, type SubmissionLoadOptions } from '../../../submission/load.ts';
import { CHROMIUM, launch, NO_CHROMIUM } from '../../../testing/chromium.ts';
import { testInOtherBrowsers } from '../../../testing/other-browsers.ts';
import { hostFiles, type StaticHost } from '../../../testing/static-host.ts';
import { bundleGrader } from '../../bundle-grader.ts';
import type { Grader } from './load.ts';
import type { BundledSubmission } from './protocol.ts';

const skipSuffix = CHROMIUM === undefined ? ` (skipped: ${NO_CHROMIUM})` : '';
const labs = (await Promise.all(course.map(({ load }) => load()))).filter(isSimulated);
const labOf = (slug: string) => labs.find((lab) => lab.slug === slug) as SimulatedLab;

interface Program extends Pick<SubmissionLoadOptions, 'edits'> {
  readonly lab: SimulatedLab;
  /** @default the reference solution */
  readonly folder?: string;
}

async function bundle(program: Program, target: 'node' | 'browser'): Promise<LoadedBundle> {
  const { lab, folder = solutionFolder(lab.slug), edits } = program;
  const uses = Object.fromEntries((lab.uses ?? []).map((slug) => [slug, solutionFolder(slug)]));
  const result = await loadSubmission(lab, folder, { uses, edits, target });
  if ('problems' in result) throw new Error(JSON.stringify(result.problems));
  return result.loaded;
}

const submissionOf = async (program: Program) => ({
  lab: program.lab.slug,
  loaded: await bundle(program, 'browser'),
});

const oneScenarioOfEachPart = ({ parts }: SimulatedLab) =>
  parts.flatMap(
    ({ scenarios }) => scenarios.find((scenario) => !hasManyRunsPerSeed(scenario))?.id ?? [],
  );

/** The reference of Raft, which first runs these statements when it is given a command. */
const raftWith = (statements: string): Program => {
  const find = 'propose(command: Command): Proposal {';
  return {
    lab: labOf('raft'),
    edits: [{ file: 'raft.ts', find, replace: `${find}\n${statements}` }],
  };
};

/** Is sent to the page as text, so it uses nothing of this file. */
async function runSeedOne(
  { openRunner }: Grader,
  { submission, ids }: { submission: BundledSubmission; ids: readonly string[] },
) {
  const runner = openRunner(submission);
  const options = { shouldCheckDeterminism: false, onSeed() {} };
  const results = await Promise.all(ids.map((id) => runner.runSeeds(id, [1], options)));
  runner.close();
  return results.flat();
}

describe.skipIf(skipSuffix)(
  `the grader in Chromium${skipSuffix}`,
  { tags: ['long'], timeout: 600_000 },
  () => {
    let browser: Browser;
    let host: StaticHost;
    let grader: JSHandle<Grader>;

    beforeAll(async () => {
      const files = await bundleGrader(
        new Map(labs.map(({ slug }) => [slug, join(labFolder(slug), 'lab.ts')])),
      );
      host = await hostFiles(files.set('index.html', Buffer.from('<!doctype html>')));
      browser = await launch();
      // Neither the time zone nor the locale may affect a run.
      const page = await browser.newPage({ timezoneId: 'Asia/Kolkata', locale: 'de-DE' });
      await page.goto(host.url, { timeout: 0 });
      grader = await page.evaluateHandle<Grader>(`import('${host.url}grader/client.js')`);
    });

    afterAll(async () => {
      await browser?.close();
      host?.close();
    });

    const runInBrowser = async (program: Program, ids: readonly string[]) =>
      grader.evaluate(runSeedOne, { submission: await submissionOf(program), ids });

    /** Compares all of each result: the verdict, the trace hash, and the words of a finding. */
    async function expectSameResultsAsNode(
      program: Program,
      ids: readonly string[],
      run = runInBrowser,
    ) {
      const session = await openBundle(program.lab, await bundle(program, 'node'), {
        usesExtendedLimits: true,
      });
      const expected = [];
      for (const id of ids)
        expected.push((await session.run(findScenario(program.lab, id) as Scenario, 1)).result);
      session.close();
      expect(await run(program, ids)).toEqual(expected);
      return expected;
    }

    test.each(labs)('$slug: the reference in each part, and the skeleton', async (lab) => {
      const ids = oneScenarioOfEachPart(lab);
      const results = await expectSameResultsAsNode({ lab }, ids);
      expect(new Set(results.map(({ verdict }) => verdict))).toEqual(new Set(['passed']));
      await expectSameResultsAsNode(
        { lab, folder: join(labFolder(lab.slug), 'skeleton') },
        ids.slice(0, 1),
      );
    });

    test('a shadow boot finds the same lost promise', async () => {
      const find = 'this.#disk.read(FILE)';
      const edits = [{ file: 'storage.ts', find, replace: `${find}.then(() => undefined)` }];
      const [result] = await expectSameResultsAsNode({ lab: labOf('raft-membership'), edits }, [
        'A1',
      ]);
      expect(result?.finding?.evidence).toMatch(/^had n\d lost power/);
    });

    testInOtherBrowsers('the traces are the same, and errors have their lines', async (openTab) => {
      const tab = await openTab(host.url);
      await tab.goto(host.url);
      const run: typeof runInBrowser = async (program, ids) => {
        const input = JSON.stringify({ submission: await submissionOf(program), ids });
        const results = `import('${host.url}grader/client.js').then((grader) => (${runSeedOne})(grader, ${input}))`;
        return JSON.parse(`${await tab.evaluate(`${results}.then(JSON.stringify)`)}`);
      };
      for (const lab of labs)
        await expectSameResultsAsNode({ lab }, oneScenarioOfEachPart(lab).slice(-1), run);
      const throwing = raftWith('throw new Error("here");');
      const results = [await run(throwing, ['B1']), await runInBrowser(throwing, ['B1'])];
      const [line, lineInChromium] = results.map(
        ([each]) => each?.finding?.evidence.match(/raft\.ts:\d+/)?.[0],
      );
      expect(line).toBe(lineInChromium ?? expect.fail('no line'));
    });

    test('a whole report is the same, with a shrunk failure', async () => {
      const lab = labOf('payments');
      const [mutant] = (await course.find(({ slug }) => slug === lab.slug)?.mutants()) ?? [];
      const options = { seeds: { count: 2 }, shrinkBudget: 20_000 };
      const submission = solutionFolder(lab.slug);
      const edits = mutant?.edit;
      const expected = await grade({ ...options, lab: lab.slug, submission, edits, jobs: 1 });
      const report = await grader.evaluate(
        ({ grade }, [submission, options]) => grade(submission, options),
        [await submissionOf({ lab, edits }), options] as const,
      );
      expect(expected.verdict).toBe('failed');
      expect({ ...report, submission: expected.submission }).toEqual(expected);
    });

    // Answers that were given in a browser count only if the questions have the same fingerprints.
    test.each(['kv-server', 'raft'])('%s: the questions are the same', async (slug) => {
      const sheet = await grader.evaluate(
        ({ connect }, submission) => connect(submission).call('questions', undefined),
        await submissionOf({ lab: labOf(slug) }),
      );
      expect(sheet).toEqual(
        await generateQuestions({ lab: slug, submission: solutionFolder(slug) }),
      );
    });

    test.each([
      ['a mistake, with its line and column', '[1].map((x: any) => x.y.z);'],
      ['a global that a node does not have', 'structuredClone(command);'],
      ['a rejection that nothing handles, with its node', 'Promise.reject(new Error("lost"));'],
      [
        'a mistake that nothing awaits, before the stall that follows',
        'void (async () => (command as any).y.z)(); return { isLeader: false, index: 0, term: 0 };',
      ],
      [
        'a promise in an output',
        'throw new Error(Promise.resolve().constructor.name + typeof fetch);',
      ],
      [
        'dates and numbers in the zone and locale of the grader',
        `const date = new Date(Date.UTC(2024, 1, 29, 22));
       throw new Error([date.getDate(), date.getTimezoneOffset(), date.toDateString(),
         +new Date(2024, 0), date.toLocaleDateString(), 1234.5.toLocaleString()].join(' '));`,
      ],
      ['a change to a built-in', 'Object.defineProperty([].map, "x", { value: 1 });'],
    ])('fails as in Node: %s', async (_, statements) => {
      const [result] = await expectSameResultsAsNode(raftWith(statements), ['B1']);
      expect(result?.verdict).toBe('failed');
    });

    test.each([
      [
        'that catches errors',
        'for (const i of [1]) {\nwhile (true) /*here*/\ntry { for (const j of [1, 2, 3]) Math.abs(j); } catch {}\n}',
      ],
      ['that fills an array', 'const all = [];\nfor (;;) all.push(1); /*here*/'],
      ['that awaits', '(async () => {\nwhile (true) await 0; /*here*/\n})();'],
      [
        'of promises',
        'const spin = (): unknown => Promise.resolve().then(spin); /*here*/\nspin();',
      ],
    ])('an endless loop %s is ended, and named by its line', async (_, statements) => {
      const program = raftWith(statements);
      const [result] = await runInBrowser(program, ['B1']);
      const { sourcesContent, sources } = JSON.parse((await bundle(program, 'node')).map);
      const lines: string[] = sourcesContent[sources.indexOf('raft.ts')].split('\n');
      const line = 1 + lines.findIndex((text) => text.includes('/*here*/'));
      expect(result?.finding).toMatchObject({
        ruleId: 'endless-loop',
        evidence: expect.stringContaining(`did not return, and was at raft.ts:${line}:`),
      });
    });

    test('a run that is stuck in a built-in can be cancelled, and the next one works', async () => {
      const stuckSubmission = await submissionOf(raftWith(`/(a+)+$/.test('a'.repeat(60) + 'b');`));
      const outcome = await grader.evaluate(({ grade }, submission) => {
        const options = { seeds: { count: 1 }, only: ['B1'], signal: AbortSignal.timeout(1500) };
        return grade(submission, options).catch((error) => error.name);
      }, stuckSubmission);
      expect(outcome).toBe('TimeoutError');
      const data = await grader.evaluate(
        ({ connect }, submission) =>
          connect(submission).call('replay', { scenario: 'B1', seed: 1 }),
        await submissionOf({ lab: labOf('raft') }),
      );
      expect(data).toMatchObject({ scenario: 'B1', verdict: 'passed' });
    });
  },
);
