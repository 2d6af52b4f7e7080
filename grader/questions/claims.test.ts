import { expect, it } from 'vitest';
import { seconds } from '../results/text.ts';
import { nodeSource, openSession, scenarioOf } from '../testing/run.ts';
import { checkClaims, withoutComments } from './claims.ts';
import { RecordedRun } from './recorded-run.ts';
import { checkWriteUp, scenarioIdIn } from './write-up.ts';

/** n1 calls n2 and emits the reply. n3 emits something independently. */
const files = nodeSource(`
  async start() {
    const c = this.c;
    c.serve('ask', (n: number) => n + 1);
    if (c.id === 'n1') c.emit('out', await c.call('n2', 'ask', 41, { timeoutMs: 50 }));
    if (c.id === 'n3') setTimeout(() => c.emit('out', 'alone'), 2);
  }`);
const session = await openSession({ files });
const scenario = scenarioOf({ nodes: 3, run: (cluster) => cluster.run(100) });
const run = await RecordedRun.record(session, scenario, 1);
session.close();

const findEventNumberByText = (fragment: string) =>
  run.events.find(({ text }) => text.includes(fragment))?.number;
const findEventNumber = (kind: string, node: string) =>
  run.events.find((e) => e.kind === kind && e.node === node)?.number;
const [requestSent, requestDelivered, replySent] = [
  findEventNumber('send', 'n1'),
  findEventNumber('deliver', 'n2'),
  findEventNumber('send', 'n2'),
];
const [resultOutput, concurrentOutput] = [
  findEventNumberByText('out 42'),
  findEventNumberByText('"alone"'),
];
const time = seconds(run.events[(resultOutput ?? 0) - 1]?.atMs ?? 0);

it.each([
  [`#${requestSent} happened before #${resultOutput}`, ''],
  [`#${requestSent} HAPPENED before #${resultOutput}, as one sees`, ''],
  [
    `#${resultOutput} happened before #${requestSent}`,
    `#${resultOutput} happened after #${requestSent}`,
  ],
  [`#${concurrentOutput} and #${resultOutput} are concurrent`, ''],
  [
    `#${requestSent} and #${resultOutput} are concurrent`,
    `#${requestSent} happened before #${resultOutput}`,
  ],
  [
    `#${concurrentOutput} happened before #${resultOutput}`,
    `#${concurrentOutput} is concurrent with #${resultOutput}`,
  ],
  [`#${requestDelivered} set off #${resultOutput}`, ''],
  [`#${concurrentOutput} set off #${resultOutput}`, `what set off #${resultOutput} is #1 →`],
  [`#${resultOutput} (${time})`, ''],
  [`#${resultOutput} at ${time}`, ''],
  [`#${resultOutput} (1.5 s)`, `#${resultOutput} was at ${time}`],
  ['1 ask were sent', ''],
  ['2 messages were sent', ''],
  ['7 messages were sent', '2 messages were sent'],
  [`without #${requestSent}, #${resultOutput} never comes`, ''],
  [`without #${replySent}, #${resultOutput} never comes`, ''],
  [`without #${requestSent}, #${concurrentOutput} comes as it did`, ''],
  [
    `without #${requestSent}, #${concurrentOutput} never comes`,
    `without #${requestSent}, #${concurrentOutput} comes at 0.002 s`,
  ],
  [
    `without #${requestSent}, #${resultOutput} comes at 9 s`,
    `without #${requestSent}, #${resultOutput} never comes`,
  ],
  [
    `without #${concurrentOutput}, #${resultOutput} never comes`,
    `#${concurrentOutput} is not the sending of a message`,
  ],
  ['#999 happened before #1', 'there are events #1 to'],
  ['#0 is wrong', 'there are events #1 to'],
])('%s', async (text, correction) => {
  const claims = await checkClaims(run, `Some words.\nAnd: ${text}.`);
  expect(claims).toHaveLength(1);
  expect(claims[0]?.line).toBe(2);
  expect(claims[0]?.wrong).toContain(correction);
  if (correction === '') expect(claims[0]?.wrong).toBe('');
});

it('comments claim nothing, and lines keep their numbers', async () => {
  const text = `a <!-- #1\n#999 --> b\n#999`;
  expect(withoutComments(text)).toBe('a \n b\n#999');
  expect(await checkClaims(run, text)).toMatchObject([{ line: 3, text: '#999' }]);
  for (const code of ['`<!--` and s1 --> b1', '```\n<!-- kept -->\n```'])
    expect(withoutComments(code)).toBe(code);
  expect(withoutComments('a <!-- never\nended')).toBe('a \n');
});

it('ten thousand claims are not all checked', async () => {
  expect((await checkClaims(run, '#1 happened before #2\n'.repeat(10_000))).length).toBe(60);
  expect((await checkClaims(run, '#999 '.repeat(10_000))).length).toBe(60);
});

it('a write-up reports its placeholders and missing claims; the rubric is not checked', async () => {
  const text = `Run: T1\n\n[…]\n#1 [#]\n#${requestSent} happened before #${resultOutput}\n\n## For whoever reads this\n[#]`;
  expect(scenarioIdIn(text)).toBe('T1');
  const { open, missing, claims } = await checkWriteUp(run, text);
  expect(open).toEqual([3, 4]);
  expect(claims).toHaveLength(1);
  expect(missing).toMatchInlineSnapshot(`
    [
      "2 like "#12 happened before #34"",
      "one like "#12 and #34 are concurrent"",
      "one like "#12 set off #34"",
      "one like "without #12, #34 comes at 1.234 s"",
    ]
  `);
});

it('a claim is skipped exactly if one of its own events is unknown', async () => {
  const claims = await checkClaims(run, '#0, and #01 happened before #2');
  expect(claims.map(({ kind }) => kind)).toEqual(['event', 'before']);
  expect(await checkClaims(run, '#1 set off #999th')).toEqual([]);
});
