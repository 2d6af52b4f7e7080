/** What a replay records of the path through a program, and that recording changes nothing. */
import { expect, test } from 'vitest';
import type { Cluster } from '../cluster/interface.ts';
import { nodeSource, openSession, scenarioOf } from '../testing/run.ts';
import { formatOutcome, type Path } from '../trace/path.ts';
import type { TraceRecord } from '../trace/trace.ts';

/** The body of the class begins in line 8. */
async function record(body: string, run = (cluster: Cluster) => cluster.run(100)) {
  const session = await openSession({ files: nodeSource(body) });
  const scenario = scenarioOf({ nodes: 2, run });
  const paths: Path[] = [];
  const onPath = (path: Path) => void paths.push(path);
  const probed = await session.run(scenario, 1, { keepTrace: true, recordsPaths: true, onPath });
  const plain = await session.run(scenario, 1, { keepTrace: true });
  session.close();
  expect(probed.result).toMatchObject({ verdict: 'passed', traceHash: plain.result.traceHash });
  return { paths, trace: probed.trace };
}

const describePath = (path: Path = []) =>
  path.map((entry) =>
    [entry.site.line, entry.site.condition, formatOutcome(entry)].filter(Boolean).join(' '),
  );

test('each part of a condition has its outcome and its operands, unless it was skipped', async () => {
  const { paths } = await record(`start() {
  const term = 2, vote: string | undefined = this.c.id;
  if (term + 1 >= 3 && !(vote === undefined || vote === 'n1') && this.c.peers) return;
}`);
  expect(describePath(paths.find((path) => path.length > 2))).toEqual([
    '6 ran',
    '9 ran',
    '10 ran',
    '10 term + 1 >= 3 true (3, 3)',
    '10 vote === undefined false ("n1", undefined)',
    '10 vote === "n1" true ("n1", "n1")',
  ]);
});

test('a handler is named by its method, and the code after an await has a path of its own', async () => {
  const { trace } = await record(`start() {
  this.c.serve('save', (text: string) => this.onSave(text));
  if (this.c.id === 'n2') void this.c.call('n1', 'save', 'x');
}
async onSave(text: string) {
  if (text === '') return false;
  await this.c.disk.write('file', text);
  return true;
}`);
  const [request, write] = ['deliver', 'disk'].map((kind) => trace.find((r) => r.kind === kind));
  expect(request?.location).toBe('node.ts:14');
  expect(request?.path?.map(({ site }) => site.functionName)).toContain('onSave');
  expect(describePath(write?.path)).toEqual(['14 ran', '15 ran']);
});

test('a loop has one entry for each outcome, with its count', async () => {
  const { paths } = await record('start() { for (let i = 0; i < 5000; i++) continue; }');
  const entries = paths.flat().filter(({ site }) => site.condition !== undefined);
  expect(entries.slice(0, 2)).toMatchObject([
    { outcome: true, count: 5000, operands: ['0', '5000'] },
    { outcome: false, count: 1, operands: ['5000', '5000'] },
  ]);
});

test('a switch has its value, and long strings show where they differ', async () => {
  const { paths } = await record(`start() {
  const key = 'k'.repeat(40);
  switch (key.length) { case 1_000: return; }
  if (key + 'a' === key + 'b' || this.c.peers instanceof RpcError || key.length > 1_000) return;
}`);
  expect(describePath(paths[0]).filter((entry) => !entry.endsWith('ran'))).toEqual([
    '10 key.length 40',
    '11 key + "a" === key + "b" false ("…kkkkkkkka", "…kkkkkkkkb")',
    '11 this.c.peers instanceof RpcError false',
    '11 key.length > 1000 false (40, 1000)',
  ]);
});

test('a step is placed in its handler, and not in a wrapper around it', async () => {
  const { trace } = await record(`start() {
  setTimeout(() => this.guarded(() => this.decide(1)), 1);
}
guarded(work: () => void) { if (this.c) work(); }
decide(n: number) {
  if (n < 0) return;
  if (n > 5) return;
  if (n === 3) return;
}`);
  expect(trace.find(({ kind }) => kind === 'timer')?.location).toBe('node.ts:15');
});

test('a statement that is only a keyword is on the path', async () => {
  const { paths } = await record(`start() {
  for (const n of [1, 2]) {
    if (n === 1)
      continue;
    break;
  }
  return;
}`);
  expect(describePath(paths[0])).toEqual(expect.arrayContaining(['11 ran', '12 ran', '14 ran']));
});

test('inspect() is on no path', async () => {
  const { paths } = await record('start() { this.c.emit("up", 1); }');
  expect(paths.flat().map(({ site }) => site.functionName)).not.toContain('inspect');
});

test.each([
  'outer: for (const a of [1, 2]) for (const b of [1, 2]) if (b > a) continue outer; else out.push(b);',
  'switch (out.length) { case 0: out.push(1); case 1: { out.push(2); break; } default: out.push(3); }',
  'do out.push(out.length); while (out.length < 3); if (!out[9]) ; else out.pop();',
  'const o = { n: 0, valueOf() { return ++this.n; } } as any; out.push(o < 2, o == 2, o != 2, o.n);',
  'const p = new Proxy({}, { get() { out.push("read"); } }); if (p && p !== null) out.push(1);',
  'const f = () => ({ a: 1 }), g = (a = out.length > 0) => a || "none"; out.push(f(), g());',
  'function* g() { const x: any = yield 1, y: any = yield* [2]; out.push(x, y); } out.push(...g());',
  'class A { #x = 1 < 2; static s = 0; static { A.s++; } has(o: any) { return #x in o && o.#x; } } out.push(new A().has(new A()), A.s);',
  'try { if (Symbol() as any > 1) out.push(1); } catch { out.push(2); } finally { out.push(3); }',
  'out.push((out.push(0), 1) < 2, null ?? 0, (0 || null) ?? 5, 1n < 2, (await 1) + (await 2) ** 2);',
  'for (var i = 0, has = ("a" in { a: 1 }); i < 1 && has; i++) out.push(i); for await (const x of [7]) out.push(x);',
])('probes do not change what this does: %s', async (statements) => {
  const { paths } = await record(
    `async start() { const out: any[] = []; ${statements} this.c.emit('out', out); }`,
  );
  expect(paths.flat().length).toBeGreaterThan(4);
});

test.each([
  ['an exception', 'throw new Error("no");'],
  ['a broken rule', 'this.c.emit("wrong", 1);'],
])('the event that ends a run with %s has its path, and the next run does not', async (_, last) => {
  const body = `start() { setTimeout(() => { if (this.c.id !== '') ${last} }, 10); }`;
  const session = await openSession({ files: nodeSource(body) });
  const run = (cluster: Cluster) => {
    cluster.onEmit(() => cluster.fail({ kind: 'safety', ruleId: 'r', rule: 'R', evidence: 'E' }));
    cluster.run(100);
  };
  for (const seed of [1, 2]) {
    const options = { keepTrace: true, recordsPaths: true };
    const { trace } = await session.run(scenarioOf({ nodes: 1, run }), seed, options);
    const hasCondition = ({ path }: TraceRecord) => path?.some(({ site }) => site.condition);
    expect(trace.find(hasCondition)?.kind).toBe('timer');
  }
  session.close();
});
