/** The generic diagnosis of real runs, of a lab that has no feedback of its own. */
import { expect, test } from 'vitest';
import type { SimulatedLab } from '../lab/lab.ts';
import { nodeSource, openSession, type RunSpec, runOnce, scenarioOf } from '../testing/run.ts';
import { askIf, firstDiagnosis } from './premises.ts';

/** The body begins in line 8. n2 asks n1 about each transaction, and chats in between. */
const files = nodeSource(`start() {
  this.c.serve('ask', () => 'abort');
  this.c.serve('ping', () => 'pong');
  if (this.c.id === 'n2') setInterval(() => this.c.call('n1', 'ping', Math.random()), 10);
}
async finish(id: string) {
  const outcome = await this.c.call('n1', 'ask', { id });
  await this.c.disk.write(id, outcome);
  this.c.emit('finished', { id, outcome });
}`);

const spec: RunSpec = {
  files,
  keepTrace: true,
  keepStacks: true,
  run(cluster) {
    for (const id of ['tx1', 'tx2', 'tx12']) {
      cluster.invoke('n2', 'finish', id);
      cluster.run(201);
    }
    cluster.fail({ kind: 'safety', ruleId: 'agree', rule: 'R', evidence: 'n2 aborted tx1' });
  },
};

async function explain(lab: Partial<SimulatedLab> = {}) {
  const { finding } = (await runOnce({ ...spec, lab })).result;
  return { steps: finding?.steps?.entries.map(({ text }) => text), question: finding?.lookAt };
}

test('the messages about a value in the evidence are shown, each with its line', async () => {
  expect((await explain()).steps).toEqual(
    expect.arrayContaining([
      'n2 begins finish("tx1"): sends ask {id: "tx1"} to n1 (node.ts:14)',
      'n2 hears ask {id: "tx1"} ⇒ "abort" from n1: begins write of tx1 (node.ts:15)',
      'n2 write of tx1 is done: emits finished {id: "tx1", outcome: "abort"} (node.ts:16)',
      'n1 gets ask {id: "tx1"} from n2: replies "abort" to n2 (node.ts:9)',
    ]),
  );
});

test('messages are put into the words of the lab', async () => {
  const { steps } = await explain({ messageFormatters: { ask: ({ kind }) => `a ${kind}` } });
  expect(steps).toContain('n1 gets ask (a request) from n2: replies (a reply) to n2 (node.ts:9)');
});

test('lines do not change the hash, and a run without stacks has none', async () => {
  const [plain, located] = [await runOnce({ ...spec, keepStacks: false }), await runOnce(spec)];
  expect(located.result.traceHash).toBe(plain.result.traceHash);
  expect(plain.trace.filter(({ details }) => details.stack)).toEqual([]);
});

test('a long run is explained with the lines of its end only', async () => {
  const session = await openSession(spec);
  const scenario = scenarioOf({ run: (cluster) => cluster.run(60_000) });
  const { trace } = await session.explain(scenario, await session.run(scenario, 1));
  session.close();
  const requests = trace.filter(({ kind, node }) => kind === 'send' && node === 'n2');
  expect([requests[0]?.location, requests.at(-1)?.location]).toEqual([undefined, 'node.ts:11']);
});

test('the step that throws is the last, though it has done nothing', async () => {
  const files = nodeSource(`start() { this.c.serve('put', () => JSON.parse('{')); }
    put() { this.c.call('n1', 'put', 7); }`);
  const run: RunSpec['run'] = (cluster) => {
    cluster.invoke('n2', 'put');
    cluster.run(100);
  };
  const { result } = await runOnce({ ...spec, files, run });
  expect(result.finding?.steps?.entries.at(-1)?.text).toContain(
    'n1 gets put 7 from n2 (node.ts:8)',
  );
});

const askAbout = (method: string, rules = ['agree']) =>
  askIf({
    rules,
    premise: ({ steps }) => steps.findLast(({ cause }) => cause.details.method === method),
    question: ({ node }) => `why does ${node} take ${method}?`,
  });

test('the first question whose premise is proved is asked, and its proof is marked', async () => {
  const { steps, question } = await explain({
    diagnose: firstDiagnosis(askAbout('vote'), askAbout('ask'), askAbout('ping')),
  });
  expect(question).toBe('why does n2 take ask?');
  expect(steps?.filter((step) => step.startsWith('>'))).toEqual([expect.stringContaining('tx12')]);
});

test('without a proof, or for another rule, the generic diagnosis speaks', async () => {
  const diagnose = firstDiagnosis(askAbout('vote'), askAbout('ask', ['other']));
  expect(await explain({ diagnose })).toEqual(await explain());
});
