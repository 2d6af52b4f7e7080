/**
 * A program written against commit 411b252 keeps working. `api-411b252/` re-exports every name that
 * the package had then, so the compiler fails when a type is gone, and this test when a value is.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { defineLab } from 'faultlab';
import { expect, test } from 'vitest';
import { withCurrentNames } from '../../grader/lab/deprecated.ts';
import { validateLabSchema } from '../../grader/lab/schema.ts';
import {
  Workload,
  type WriteStore,
  writeResult,
} from '../../grader/servers/harness/cluster/workload.ts';
import { nodeSource, runOnce } from '../../grader/testing/run.ts';

const FOLDER = join(import.meta.dirname, 'api-411b252');

test.each(readdirSync(FOLDER))('%s: every value is still exported', async (file) => {
  const exported = Object.entries(await import(join(FOLDER, file)));
  expect(exported.length).toBeGreaterThan(0);
  expect(exported.filter(([, value]) => value === undefined)).toEqual([]);
});

test('the deprecated fields of a lab become the current ones', () => {
  const varies = { names: ['n'], clocksApartMs: 0 };
  const closeUp = () => undefined;
  const [messageWords, outputWords] = [{ ping: () => 'ping' }, { done: () => 'is done' }];
  const commonFields = {
    slug: 'old',
    title: 'Old',
    summary: 'Old.',
    hours: '1',
    entry: 'old.ts',
    given: [],
    methods: [],
    parts: [],
    invariants: () => [],
  };
  const lab = withCurrentNames(
    defineLab({ ...commonFields, varies, closeUp, messageWords, outputWords }),
  );
  expect(lab).toEqual({
    ...commonFields,
    randomize: varies,
    diagnose: closeUp,
    messageFormatters: messageWords,
    outputFormatters: outputWords,
  });
  expect(validateLabSchema(lab)).toEqual([]);
});

test('the deprecated members of a cluster do what their successors do', async () => {
  const { result, trace } = await runOnce({
    files: nodeSource("async start() { await this.c.disk.write('f', 'x'); }"),
    keepTrace: true,
    run(cluster) {
      cluster.run(2000);
      cluster.crash('n2');
      expect(cluster.cast).toEqual({ n1: 'n1', n2: 'n2' });
      expect(cluster.passed('n1', 'write')).toBe(1);
      expect(cluster.hits('crash')).toBe(1);
      expect(cluster.silence('n1')).toContain('n1');
      cluster.tell('a metric');
      cluster.mark('a marker');
      cluster.cut('n1', 'n2');
      cluster.mend('n1', 'n2');
    },
  });
  expect(result).toMatchObject({ verdict: 'passed', notes: ['a metric'] });
  expect(trace.map(({ text }) => text)).toContain('a marker');
  expect(trace.map(({ facts }) => facts.fault?.do)).toContain('mend');
});

test('a write of a workload has its deprecated fields', async () => {
  const store: WriteStore = {
    connect: async () => ({
      write: async () => writeResult('fail', 'read-only'),
      isLost: () => false,
      close: async () => {},
    }),
    read: async () => [],
  };
  const workload = new Workload(store, { to: () => 'n1' });
  await workload.stop();
  const [write] = workload.writes;
  expect(write).toMatchObject({
    said: 'read-only',
    askedAtMs: write?.invokedAtMs,
    answeredAtMs: write?.completedAtMs,
  });
});
