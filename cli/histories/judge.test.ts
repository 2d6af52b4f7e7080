import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { judgeFile } from './judge.ts';
import type { CheckHistoryOptions } from './request.ts';

/** The command's output and exit code for a history that is given as a string. */
function check(text: string, options: CheckHistoryOptions): string {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-'));
  const file = join(folder, 'history');
  writeFileSync(file, text);
  const output = judgeFile(file, options);
  rmSync(folder, { recursive: true });
  if ('problem' in output) return output.problem.replaceAll(file, 'history');
  return [...output.lines, `exit ${output.code}`].join('\n');
}

const operation = (overrides: object) =>
  JSON.stringify({
    client: 'c1',
    f: 'get',
    key: 'x',
    asked: null,
    answered: '',
    outcome: 'ok',
    callAt: 1,
    returnAt: 2,
    ...overrides,
  });

test('in a Jepsen log of etcd, a failed compare-and-set has observed another value', () => {
  const events = [
    '0 :invoke :write 7',
    '0 :ok :write 7',
    '1 :invoke :cas [7 8]',
    '1 :fail :cas [7 8]',
  ];
  const etcdLog = events.map((event) => `INFO  jepsen.util - ${event}`).join('\n');
  expect(check(events.join('\n'), { model: 'register' })).toMatch(/^✓ linearizable/);
  expect(check(etcdLog, { model: 'register' })).toMatchInlineSnapshot(`
    "✗ not linearizable
      p1's change 7 to 8 → refused at #4 does not show p0's write 7 at #2, which had
      been acknowledged before it began.

      p0  ├─────1─────┤
      p1                          ├─────2─────┤

      1  p0  write 7  #1 – #2
      2  p1  change 7 to 8 → refused  #3 – #4  <

      It would be legal if it had begun by #2.
      Times are events of the file, counted from #1.
    exit 1"
  `);
});

test('JSON lines: a stale read', () => {
  const text = [
    operation({ f: 'put', asked: '1', callAt: 0.5, returnAt: 1.25 }),
    operation({ client: 'c2', f: 'put', asked: '2', callAt: 2, returnAt: 3 }),
    operation({ client: 'c3', answered: '1', callAt: 3.5, returnAt: 4 }),
  ].join('\n');
  expect(check(text, { model: 'kv' })).toMatchInlineSnapshot(`
    "✗ not linearizable (key x)
      c3's get x → "1" at 4 is stale: c2's put x "2" at 3 had been acknowledged
      before it began, at 3.5.

      c1  ├────1─────┤
      c2                        ├────2─────┤
      c3                                              ├────3─────┤

      1  c1  put x "1"  0.5 – 1.25
      2  c2  put x "2"  2 – 3
      3  c3  get x → "1"  3.5 – 4  <

      It would be legal if it had begun by 3.
    exit 1"
  `);
});

test('transactions: what is ruled out, by what, and what still holds', () => {
  const text = readFileSync(join(ROOT, 'grader/checkers/testdata/write-skew.edn'), 'utf8');
  expect(check(text, { model: 'list-append' })).toMatchSnapshot();
  const consistency = 'snapshot-isolation';
  expect(check(text, { model: 'list-append', consistency })).toMatchSnapshot();
});

test('sequential consistency, where linearizability is broken', () => {
  const text = [
    operation({ f: 'put', asked: '1', callAt: 0.5, returnAt: 1.25 }),
    operation({ client: 'c2', f: 'put', asked: '2', callAt: 2, returnAt: 3 }),
    operation({ client: 'c3', answered: '1', callAt: 3.5, returnAt: 4 }),
  ].join('\n');
  const consistency = 'sequential';
  expect(check(text, { model: 'kv', consistency })).toMatchInlineSnapshot(`
    "✓ sequentially consistent: 3 operations
    exit 0"
  `);
});

test('a consistency that the model does not have', () => {
  const options = { model: 'rw-register', consistency: 'serialisable' };
  expect(check(operation({ f: 'read' }), options)).toMatchInlineSnapshot(`
    "this model is not judged by consistency "serialisable"; did you mean serializable?
      allowed: strict-serializable, strong-snapshot-isolation,
               strong-session-serializable, strong-session-snapshot-isolation,
               serializable, repeatable-read, snapshot-isolation, cursor-stability,
               read-atomic, read-committed, read-uncommitted, read-your-writes,
               monotonic-reads, monotonic-writes, writes-follow-reads,
               monotonic-read-committed, session-read-atomic, causal
      do: give one of these as --consistency, or another --model"
  `);
});

/** Builds a log from `process f value → result`. Without an arrow, the result is the value. */
const log = (...operations: string[]) =>
  operations
    .flatMap((operation) => {
      const [asked = '', answered = asked.replace(/^\S+ \S+ /, '')] = operation.split(' → ');
      const [process, f, ...value] = asked.split(' ');
      return [
        `${process}\t:invoke\t:${f}\t${value.join(' ')}`,
        `${process}\t:ok\t:${f}\t${answered}`,
      ];
    })
    .join('\n');

test.each<[string, string, CheckHistoryOptions, string]>([
  [
    'objects of jepsen.independent are judged one by one',
    log('0 write [7 1]', '0 write [8 2]', '1 read [7 nil] → [7 1]'),
    { model: 'register' },
    '✓ linearizable: 3 operations on 2 keys, 0 steps',
  ],
  [
    'and the bad one is named',
    log('0 write [7 1]', '0 write [8 2]', '1 read [7 nil] → [7 2]'),
    { model: 'cas' },
    '✗ not linearizable (key 7)',
  ],
  [
    'keys of JSON lines, too',
    ['a', 'b', 'a']
      .map((key, i) => {
        const f = i === 2 ? 'read' : 'write';
        return operation({ f, key, asked: i, answered: 0, callAt: 3 * i, returnAt: 3 * i + 1 });
      })
      .join('\n'),
    { model: 'register' },
    '✓ linearizable: 3 operations on 2 keys, 0 steps',
  ],
  [
    'maps are equal when their values are',
    log('0 write {:a 1 :b [2]}', '0 read nil → {:b [2] :a 1}'),
    { model: 'register' },
    '✓ linearizable: 2 operations, 0 steps',
  ],
  [
    'integers that differ in the last digit differ',
    log('0 write 9007199254740993', '0 read nil → 9007199254740992'),
    { model: 'register' },
    '✗ not linearizable',
  ],
  [
    'a register that begins at 0',
    log('0 read nil → 0'),
    { model: 'register', initial: '0' },
    '✓ linearizable: 1 operation, 0 steps',
  ],
  [
    'registers of transactions that begin at 0',
    log('0 txn [[:r x nil] [:w x nil]] → [[:r x 0] [:w x nil]]', '0 txn [[:r x nil]]'),
    { model: 'rw-register', initial: '0' },
    '✓ ok: 2 transactions satisfy strict serializability.',
  ],
  [
    'booleans, vectors and nil in transactions',
    log(
      '0 txn [[:append [1 2] true] [:append nil nil]]',
      '0 txn [[:r [1 2] nil] [:r nil nil]] → [[:r [1 2] [true]] [:r nil [nil]]]',
    ),
    { model: 'list-append' },
    '✓ ok: 2 transactions satisfy strict serializability.',
  ],
  [
    'a long fork, as its workload records it',
    log(
      '0 write [[:w 0 1]]',
      '1 write [[:w 1 1]]',
      '2 read [[:r 0 nil] [:r 1 nil]] → [[:r 0 1] [:r 1 nil]]',
    ),
    { model: 'rw-register' },
    '✗ violated: 3 transactions do not satisfy strict serializability.',
  ],
  [
    'only completions, without processes',
    '{:type :ok, :value [[:append x 1]]}\n{:type :ok, :value [[:r x [1]]]}',
    { model: 'list-append' },
    '✓ ok: 2 transactions satisfy serializability.',
  ],
  [
    'a write of the initial value',
    log('0 txn [[:w x nil]]'),
    { model: 'rw-register' },
    'history: line 1: null is written to "x", which a read cannot tell from the value before any write; let writes have values of their own, or name another initial value',
  ],
  [
    'a call at the time of the same client’s last return',
    [
      operation({ f: 'write', asked: 1, callAt: 0, returnAt: 1 }),
      operation({ f: 'read', answered: null, callAt: 1, returnAt: 2 }),
    ].join('\n'),
    { model: 'register' },
    '✗ not linearizable (key x)',
  ],
  [
    'crashed writes, and a value that nobody wrote',
    `${Array.from({ length: 40 }, (_, i) => `${i}\t:invoke\t:write\t${i}\n`).join('')}${log('99 read nil → 500')}`,
    { model: 'register' },
    '✗ not linearizable',
  ],
  [
    'a counter',
    log('0 add 2', '0 decrement nil', '1 read nil → 1'),
    { model: 'counter' },
    '✓ linearizable: 3 operations, 0 steps',
  ],
  [
    'a counter of fractions',
    log('0 add 0.1'),
    { model: 'counter' },
    'history:1: add 0.1: expected a whole number',
  ],
  [
    'a queue',
    log('0 enqueue 1', '0 enqueue 2', '1 dequeue nil → 2'),
    { model: 'queue' },
    '✗ not linearizable',
  ],
  [
    'a set, read in any order',
    log('0 add 1', '0 add "1"', '1 read nil → #{"1" 1}'),
    { model: 'set' },
    '✓ linearizable: 3 operations',
  ],
  [
    'a set that is read as a number',
    log('0 read nil → 7'),
    { model: 'set' },
    'history:1: a set was read as 7; expected its elements',
  ],
  [
    'a lock with an initial value',
    log('0 acquire nil'),
    { model: 'mutex', initial: '3' },
    '--initial is for kv, register, cas, rw-register: a lock begins free',
  ],
  [
    'nothing but the nemesis',
    ':nemesis\t:info\t:start\tnil',
    { model: 'register' },
    'history:1: there is no operation of a client in it, so nothing can be judged',
  ],
  [
    'an empty list',
    '[]',
    { model: 'list-append' },
    'history:1: there is no operation of a client in it, so nothing can be judged',
  ],
  [
    'no operation succeeded',
    '0\t:invoke\t:write\t1\n0\t:info\t:write\t1',
    { model: 'register' },
    '? undecided: none of the 1 operation succeeded, so there is nothing to judge',
  ],
])('%s', (_, text, options, expected) => {
  const [first] = check(text, options).split('\n');
  expect(first).toBe(expected);
});

test.each([
  ['never added', log('0 add 1', '0 read nil → [1 2]')],
  ['lost', log('0 add 1', '0 read nil → []')],
  ['seen and lost', log('0 add 1', '0 add 2', '0 read nil → [1 2]', '1 read nil → [1]')],
  ['seen too early', log('0 read nil → [1]', '0 add 1')],
  [
    'a long fork',
    `${log('0 add 0')}\n1 :invoke :add 1\n2 :invoke :add 2\n${log('3 read nil → [0 1]', '4 read nil → [2 0]')}`,
  ],
  [
    'a read that saw less than another, and more than it could',
    `1 :invoke :read nil\n${log('0 add 1', '0 add 2')}\n1 :ok :read [2]`,
  ],
])('a set: %s', (_, text) => {
  expect(check(text, { model: 'set' })).toMatchSnapshot();
});

test.each([
  ['a value written twice', '[:w x 1]', '[:w x 1]'],
  ['an unknown micro-operation', '[:w x 1]', '[:pop x 1]'],
])('bad transactions: %s', (_, first, second) => {
  const event = (line: string, type: string) =>
    `{:process 1 :type :${type} :f :txn :value [${line}]}`;
  const text = [first, second]
    .flatMap((line) => [event(line, 'invoke'), event(line, 'ok')])
    .join('\n');
  expect(check(text, { model: 'rw-register' })).toMatchSnapshot();
});

test.each([
  ['an empty file', '', 'kv'],
  ['no known format', 'hello', 'kv'],
  ['half a form', '[{:type :invoke, :f :read', 'register'],
  ['a map that is no event', '{:f :read}', 'register'],
  ['an unknown type', '{:process 1 :type :begin :f :read}', 'register'],
  ['a completion without an invocation', '{:process 1 :type :ok :f :read}', 'register'],
  [
    'two pending operations of one process',
    '{:process 1 :type :invoke :f :read}\n{:process 1 :type :invoke :f :read}',
    'register',
  ],
  [
    'a wrong operation',
    '{:process 1 :type :invoke :f :pop}\n{:process 1 :type :ok :f :pop}',
    'register',
  ],
  [
    'a cas of one value',
    '{:process 1 :type :invoke :f :cas :value 3}\n{:process 1 :type :ok :f :cas}',
    'cas',
  ],
  ['a line that is not JSON', `${operation({})}\n{"client": `, 'kv'],
  ['an unknown outcome', operation({ outcome: 'maybe' }), 'kv'],
  ['a time that is no number', operation({ callAt: 'noon' }), 'kv'],
  ['a return before its call', operation({ callAt: 3 }), 'kv'],
  ['an unknown model', operation({}), 'registr'],
])('bad input: %s', (_, text, model) => {
  expect(check(text, { model })).toMatchSnapshot();
});
