import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { checkFile } from './check-file.ts';
import type { CheckHistoryOptions } from './request.ts';

/** The command's output and exit code for a history that is given as a string. */
async function check(text: string | Buffer, options: CheckHistoryOptions): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-'));
  const file = join(folder, 'history');
  writeFileSync(file, text);
  const output = await checkFile(file, options);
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

test('in a Jepsen log of etcd, a failed compare-and-set has observed another value', async () => {
  const events = [
    '0 :invoke :write 7',
    '0 :ok :write 7',
    '1 :invoke :cas [7 8]',
    '1 :fail :cas [7 8]',
  ];
  const etcdLog = events.map((event) => `INFO  jepsen.util - ${event}`).join('\n');
  expect(await check(events.join('\n'), { model: 'register' })).toMatch(/^✓ linearizable/);
  expect(await check(etcdLog, { model: 'register' })).toMatchInlineSnapshot(`
    "✗ not linearizable
      p1's cas 7 to 8 → failed at line 4 does not show p0's write 7 at line 2, which
      had been acknowledged before it began.

      p0  ├─────1─────┤
      p1                          ├─────2─────┤

      1  p0  write 7  line 1 – line 2
      2  p1  cas 7 to 8 → failed  line 3 – line 4  <

      It would be legal if it had begun by line 2.
    exit 1"
  `);
});

test('JSON lines: a stale read', async () => {
  const text = [
    operation({ f: 'put', asked: '1', callAt: 0.5, returnAt: 1.25 }),
    operation({ client: 'c2', f: 'put', asked: '2', callAt: 2, returnAt: 3 }),
    operation({ client: 'c3', answered: '1', callAt: 3.5, returnAt: 4 }),
  ].join('\n');
  expect(await check(text, { model: 'kv' })).toMatchInlineSnapshot(`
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
      In the file: lines 1, 2, 3.
    exit 1"
  `);
});

test('transactions: what is ruled out, by what, and what still holds', async () => {
  const text = readFileSync(join(ROOT, 'grader/checkers/testdata/write-skew.edn'), 'utf8');
  expect(await check(text, { model: 'list-append' })).toMatchSnapshot();
  const consistency = 'snapshot-isolation';
  expect(await check(text, { model: 'list-append', consistency })).toMatchSnapshot();
});

test('sequential consistency, where linearizability is broken', async () => {
  const text = [
    operation({ f: 'put', asked: '1', callAt: 0.5, returnAt: 1.25 }),
    operation({ client: 'c2', f: 'put', asked: '2', callAt: 2, returnAt: 3 }),
    operation({ client: 'c3', answered: '1', callAt: 3.5, returnAt: 4 }),
  ].join('\n');
  const consistency = 'sequential';
  expect(await check(text, { model: 'kv', consistency })).toMatchInlineSnapshot(`
    "✓ sequentially consistent: 3 operations
    exit 0"
  `);
});

test('a consistency that the model does not have', async () => {
  const options = { model: 'rw-register', consistency: 'serialisable' };
  expect(await check(operation({ f: 'read' }), options)).toMatchInlineSnapshot(`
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
const jepsenLog = (...operations: string[]) =>
  operations
    .flatMap((operation) => {
      const [argument = '', result = argument.replace(/^\S+ \S+ /, '')] = operation.split(' → ');
      const [process, f, ...value] = argument.split(' ');
      return [
        `${process}\t:invoke\t:${f}\t${value.join(' ')}`,
        `${process}\t:ok\t:${f}\t${result}`,
      ];
    })
    .join('\n');

test.each<[string, string, CheckHistoryOptions, string]>([
  [
    'objects of jepsen.independent are judged one by one',
    jepsenLog('0 write [7 1]', '0 write [8 2]', '1 read [7 nil] → [7 1]'),
    { model: 'register' },
    '✓ linearizable: 3 operations on 2 keys, 0 steps',
  ],
  [
    'and the bad one is named',
    jepsenLog('0 write [7 1]', '0 write [8 2]', '1 read [7 nil] → [7 2]'),
    { model: 'cas' },
    '✗ not linearizable (key 7)',
  ],
  [
    'keys of JSON lines, too',
    ['a', 'b', 'a']
      .map((key, i) => {
        const f = i === 2 ? 'read' : 'write';
        return operation({ f, key, asked: i, answered: i % 2, callAt: 3 * i, returnAt: 3 * i + 1 });
      })
      .join('\n'),
    { model: 'register' },
    '✓ linearizable: 3 operations on 2 keys, 0 steps',
  ],
  [
    'maps are equal when their values are',
    jepsenLog('0 write {:a 1 :b [2]}', '0 read nil → {:b [2] :a 1}'),
    { model: 'register' },
    '✓ linearizable: 2 operations, 0 steps',
  ],
  [
    'integers that differ in the last digit differ',
    jepsenLog('0 write 9007199254740993', '0 read nil → 9007199254740992'),
    { model: 'register' },
    '✗ not linearizable',
  ],
  [
    'a register that begins at 0',
    jepsenLog('0 read nil → 0'),
    { model: 'register', initial: '0' },
    '✓ linearizable: 1 operation, 0 steps',
  ],
  [
    'registers of transactions that begin at 0',
    jepsenLog('0 txn [[:r x nil] [:w x nil]] → [[:r x 0] [:w x nil]]', '0 txn [[:r x nil]]'),
    { model: 'rw-register', initial: '0' },
    '✓ ok: 2 transactions satisfy strict serializability.',
  ],
  [
    'booleans, vectors and nil in transactions',
    jepsenLog(
      '0 txn [[:append [1 2] true] [:append nil nil]]',
      '0 txn [[:r [1 2] nil] [:r nil nil]] → [[:r [1 2] [true]] [:r nil [nil]]]',
    ),
    { model: 'list-append' },
    '✓ ok: 2 transactions satisfy strict serializability.',
  ],
  [
    'a long fork, as its workload records it',
    jepsenLog(
      '0 write [[:w 0 1]]',
      '1 write [[:w 1 1]]',
      '2 read [[:r 0 nil] [:r 1 nil]] → [[:r 0 1] [:r 1 nil]]',
    ),
    { model: 'rw-register' },
    '✗ violated: 2 of 3 transactions rule out strict serializability.',
  ],
  [
    'only completions, without processes',
    '{:type :ok, :value [[:append x 1]]}\n{:type :ok, :value [[:r x [1]]]}',
    { model: 'list-append' },
    '✓ ok: 2 transactions satisfy serializability.',
  ],
  [
    'a write of the initial value',
    jepsenLog('0 txn [[:w x nil]]'),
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
    `${Array.from({ length: 40 }, (_, i) => `${i}\t:invoke\t:write\t${i}\n`).join('')}${jepsenLog('99 read nil → 500')}`,
    { model: 'register' },
    '✗ not linearizable',
  ],
  [
    'a counter',
    jepsenLog('0 add 2', '0 decrement nil', '1 read nil → 1'),
    { model: 'counter' },
    '✓ linearizable: 3 operations, 0 steps',
  ],
  [
    'a counter of fractions',
    jepsenLog('0 add 0.1'),
    { model: 'counter' },
    'history:1: add 0.1: expected a whole number',
  ],
  [
    'a queue',
    jepsenLog('0 enqueue 1', '0 enqueue 2', '1 dequeue nil → 2'),
    { model: 'queue' },
    '✗ not linearizable',
  ],
  [
    'a set, read in any order',
    jepsenLog('0 add 1', '0 add "1"', '1 read nil → #{"1" 1}'),
    { model: 'set' },
    '✓ linearizable: 3 operations',
  ],
  [
    'a set that is read as a number',
    jepsenLog('0 read nil → 7'),
    { model: 'set' },
    'history:1: a set was read as 7; expected its elements',
  ],
  [
    'a lock with an initial value',
    jepsenLog('0 acquire nil'),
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
])('%s', async (_, text, options, expected) => {
  const [first] = (await check(text, options)).split('\n');
  expect(first).toBe(expected);
});

test.each([
  ['never added', jepsenLog('0 add 1', '0 read nil → [1 2]')],
  ['lost', jepsenLog('0 add 1', '0 read nil → []')],
  ['seen and lost', jepsenLog('0 add 1', '0 add 2', '0 read nil → [1 2]', '1 read nil → [1]')],
  ['seen too early', jepsenLog('0 read nil → [1]', '0 add 1')],
  [
    'a long fork',
    `${jepsenLog('0 add 0')}\n1 :invoke :add 1\n2 :invoke :add 2\n${jepsenLog('3 read nil → [0 1]', '4 read nil → [2 0]')}`,
  ],
  [
    'a read that saw less than another, and more than it could',
    `1 :invoke :read nil\n${jepsenLog('0 add 1', '0 add 2')}\n1 :ok :read [2]`,
  ],
])('a set: %s', async (_, text) => {
  expect(await check(text, { model: 'set' })).toMatchSnapshot();
});

test.each([
  ['a value written twice', '[:w x 1]', '[:w x 1]'],
  ['an unknown micro-operation', '[:w x 1]', '[:pop x 1]'],
])('bad transactions: %s', async (_, first, second) => {
  const event = (line: string, type: string) =>
    `{:process 1 :type :${type} :f :txn :value [${line}]}`;
  const text = [first, second]
    .flatMap((line) => [event(line, 'invoke'), event(line, 'ok')])
    .join('\n');
  expect(await check(text, { model: 'rw-register' })).toMatchSnapshot();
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
])('bad input: %s', async (_, text, model) => {
  expect(await check(text, { model })).toMatchSnapshot();
});

/** JSON lines of one client, one operation after the other. */
const jsonLines = (...operations: object[]) =>
  operations
    .map((fields, i) =>
      operation({ answered: undefined, callAt: 2 * i + 1, returnAt: 2 * i + 2, ...fields }),
    )
    .join('\n');
const put = (argument: unknown) => ({ f: 'put', asked: argument });
const get = (result: unknown) => ({ answered: result });
const missedDelete = { f: 'delete', answered: 0 };
const failedCas = (...argument: unknown[]) => ({ f: 'cas', asked: argument, answered: false });

/** EDN events, as `process type f value`, with an optional `@time` and `#index`. */
const edn = (events: string) =>
  events
    .split('; ')
    .map((event) =>
      event
        .replace(/^(\S+) (\S+) (\S+) ([^@]*)/, '{:process $1 :type :$2 :f :$3 :value $4')
        .replace('@#', ':index ')
        .replace('@', ':time ')
        .concat('}'),
    )
    .join('\n');

const VERDICTS = { 'exit 0': 'ok', 'exit 1': 'violated', 'exit 3': 'undecided' };

test.each<[string, string | Buffer, string | CheckHistoryOptions, string]>([
  ['a cas that said no', jsonLines(put('1'), failedCas('2', '3'), get('1')), 'kv', 'ok'],
  [
    'a cas that said no, but did',
    jsonLines(put('1'), failedCas('1', '3'), get('3')),
    'kv',
    'violated',
  ],
  [
    'the same for a register',
    jsonLines(put('1'), failedCas('1', '3'), get('3')),
    'cas',
    'violated',
  ],
  ['a lost put of the empty string', jsonLines(put(''), get(null)), 'kv', 'violated'],
  ['a missing key, then the empty string', jsonLines(get(null), put(''), get('')), 'kv', 'ok'],
  [
    'a put-if-absent that finds the empty string',
    jsonLines(put(''), failedCas(null, '1')),
    'kv',
    'ok',
  ],
  [
    'a put-if-absent that replaces the empty string',
    jsonLines(put(''), { f: 'cas', asked: [null, '1'] }),
    'kv',
    'violated',
  ],
  [
    'a delete that missed the empty string',
    jsonLines(put(''), { f: 'delete', answered: 0 }),
    'kv',
    'violated',
  ],
  [
    'a missing key that only a delete tells from the empty string',
    jsonLines(get(''), { f: 'delete', answered: false }, put(''), get('')),
    'kv',
    'ok',
  ],
  ['a missing key that reads both ways', jsonLines(get(''), get(null), put('')), 'kv', 'violated'],
  [
    'a cas from an empty read',
    jsonLines(missedDelete, get(''), { f: 'cas', asked: ['', '1'] }, put('')),
    'kv',
    'ok',
  ],
  [
    'an open cas from an empty read',
    jsonLines(
      missedDelete,
      { f: 'cas', asked: ['', '1'], outcome: 'unknown', client: 'other' },
      get('1'),
      put(''),
    ),
    'kv',
    'ok',
  ],
  [
    'a cas from empty after a null read',
    jsonLines(get(null), { f: 'cas', asked: ['', '1'] }, put('')),
    'kv',
    'violated',
  ],
  ['a number after an empty value', jsonLines(missedDelete, put(''), put(1), get('1')), 'kv', 'ok'],
  [
    'appends beside an empty value',
    jsonLines({ ...put(''), key: 'a' }, missedDelete, { f: 'append', asked: '1' }, get('1')),
    'kv',
    'ok',
  ],
  [
    'a lost append beside an empty value',
    jsonLines({ ...put(''), key: 'a' }, { f: 'append', asked: '1' }, get(null)),
    'kv',
    'violated',
  ],
  ['fields of no model', jsonLines({ ...put('1'), keys: 3, node: 'n1' }, get('1')), 'kv', 'ok'],
  ['a delete', jsonLines(put('1'), { f: 'delete' }, get(null)), 'kv', 'ok'],
  ['a lost delete', jsonLines(put('1'), { f: 'delete' }, get('1')), 'kv', 'violated'],
  [
    'a delete that missed a key',
    jsonLines(put('1'), { f: 'delete', answered: false }),
    'kv',
    'violated',
  ],
  [
    'a lock that said no',
    jsonLines({ f: 'acquire' }, { f: 'acquire', answered: false }),
    'mutex',
    'ok',
  ],
  [
    'numbers as clients',
    jsonLines({ ...put('1'), client: 1 }, { ...get(null), client: 2 }),
    'kv',
    'violated',
  ],
  [
    'ISO times in two zones',
    jsonLines(
      { ...get(null), callAt: '2026-01-31T11:00:02Z', returnAt: '2026-01-31T11:00:03Z' },
      { ...put('1'), callAt: '2026-01-31T12:00:00+01:00', returnAt: '2026-01-31T12:00:01+01:00' },
    ),
    'kv',
    'violated',
  ],
  [
    'fields that cannot matter',
    jsonLines({ ...get(null), asked: undefined, acked: true, out: 'eth0' }),
    'kv',
    'ok',
  ],
  [
    'a refusal as "output" beside "f"',
    jsonLines(put('1'), { ...failedCas('1', '2'), answered: undefined, output: false }, get('2')),
    'kv',
    'violated',
  ],
  [
    'a refusal as "answered" beside "input"',
    jsonLines(
      put('1'),
      { f: undefined, input: { kind: 'cas', key: 'x', from: '1', to: '2' }, answered: false },
      get('2'),
    ),
    'kv',
    'violated',
  ],
  [
    'an argument as "input" beside "f"',
    jsonLines({ f: 'increment', asked: undefined, input: 5 }, { f: 'read', answered: 5 }),
    'counter',
    'ok',
  ],
  ['gzip', gzipSync(jepsenLog('0 write 1', '0 read nil → 2')), 'register', 'violated'],
  [
    'a cas with its key',
    jepsenLog('0 write [7 1]', '0 cas [7 1 2]', '0 read [7 nil] → [7 2]'),
    'cas',
    'ok',
  ],
  ['a broadcast', jepsenLog('0 broadcast 1', '1 read nil → [1]'), 'set', 'ok'],
  ['a drain', jepsenLog('0 enqueue 1', '0 enqueue 2', '1 drain nil → [1 2]'), 'queue', 'ok'],
  [
    'a drain that lacks a value',
    jepsenLog('0 enqueue 1', '0 enqueue 2', '1 drain nil → [1]'),
    'queue',
    'violated',
  ],
  [
    'a drain in another order',
    jepsenLog('0 enqueue 1', '0 enqueue 2', '1 drain nil → [2 1]'),
    'queue',
    'violated',
  ],
  [
    'two drains at once',
    `${jepsenLog('0 enqueue 1', '0 enqueue 2', '0 enqueue 3')}\n2 :invoke :drain\n${jepsenLog('1 drain nil → [1 3]')}\n2 :ok :drain [2]`,
    'queue',
    'ok',
  ],
  [
    'a drain without an answer',
    `${jepsenLog('0 enqueue 1', '0 enqueue 2')}\n2 :invoke :drain\n${jepsenLog('1 dequeue nil')}`,
    'queue',
    'ok',
  ],
  [
    'a bank',
    jepsenLog('0 read nil → {0 6, 1 4}', '0 transfer {:from 0 :to 1 :amount 1}'),
    'bank',
    'ok',
  ],
  [
    'a bank with another total',
    jepsenLog('0 read nil → {0 6, 1 4}'),
    { model: 'bank', total: 9 },
    'violated',
  ],
  ['a bank with a debt', jepsenLog('0 read nil → {0 -1, 1 4}'), 'bank', 'violated'],
  [
    'a bank that allows debts',
    jepsenLog('0 read nil → {0 -1, 1 4}'),
    { model: 'bank', allowNegative: true },
    'ok',
  ],
  [
    'a bank that lost an account',
    jepsenLog('0 read nil → {0 6, 1 0}', '0 read nil → {0 6}'),
    'bank',
    'violated',
  ],
  [
    'a bank that nobody read',
    jepsenLog('0 transfer {:from 0 :to 1 :amount 1}'),
    'bank',
    'undecided',
  ],
  [
    'a full set with a stale read',
    jepsenLog('0 add 1', '0 read nil → []', '0 read nil → [1]'),
    'set-full',
    'ok',
  ],
  [
    'a full set with a duplicate',
    jepsenLog('0 add 1', '0 read nil → [1 1]'),
    'set-full',
    'violated',
  ],
  [
    'a full set with a stranger',
    jepsenLog('0 add 1', '0 read nil → [1 2]'),
    'set-full',
    'violated',
  ],
  ['a full set that nobody read', jepsenLog('0 add 1'), 'set-full', 'undecided'],
  ['comments that lag', jepsenLog('0 write 1', '0 write 2', '1 read nil → #{1}'), 'comments', 'ok'],
])('%s', async (_, text, options, verdict) => {
  const output = await check(text, typeof options === 'string' ? { model: options } : options);
  expect(Object(VERDICTS)[output.split('\n').at(-1)!] ?? output).toBe(verdict);
});

describe('the message', () => {
  const unrelatedAppends = (count: number) =>
    Array.from({ length: count }, (_, i) => `[:append k${i} 1]`).join(' ');
  const concatenatedLogs = (orderField: string) =>
    edn(
      `0 invoke write 1 ${orderField}1; 0 ok write 1 ${orderField}2; 0 invoke read nil ${orderField}5; 0 ok read 1 ${orderField}6; ` +
        `1 invoke write 2 ${orderField}3; 1 ok write 2 ${orderField}4`,
    );

  test.each<[string, string | Buffer, string]>([
    [
      'names lines, with the nemesis among them',
      edn(':nemesis info start nil; 0 invoke read nil; 0 ok read 0'),
      'register',
    ],
    [
      'counts events where they share a line',
      edn(':nemesis info start nil; 0 invoke read nil; 0 ok read 0').replaceAll('\n', ' '),
      'register',
    ],
    ['offers no timing that a client cannot have', jsonLines(put('1'), put('2'), get('1')), 'kv'],
    [
      'keeps the steps of a long transaction that the proof rests on',
      jepsenLog(`0 txn [${unrelatedAppends(9)} [:append x 1]]`, '1 txn [[:r x nil]] → [[:r x []]]'),
      'list-append',
    ],
    [
      'asks whether registers begin at 0',
      jepsenLog('0 txn [[:r x nil]] → [[:r x 0]]'),
      'rw-register',
    ],
    [
      'for a value that overtook another',
      jepsenLog('0 enqueue 1', '0 enqueue 2', '1 dequeue nil → 2'),
      'queue',
    ],
    [
      'for a queue that seemed empty',
      jepsenLog('0 enqueue 1', '1 dequeue nil', '1 dequeue nil → 1'),
      'queue',
    ],
    [
      'for a value that came out twice',
      jepsenLog('0 enqueue 1', '1 dequeue nil → 1', '1 dequeue nil → 1'),
      'queue',
    ],
    ['for a lost add', jepsenLog('0 add 1', '1 add 2', '1 read nil → 2'), 'counter'],
    [
      'for a counter that went back',
      `2 :invoke :add 3\n${jepsenLog('0 read nil → 3', '0 add 1', '1 read nil → 1')}`,
      'counter',
    ],
    [
      'for a wrong total',
      jepsenLog('0 read nil → {0 6, 1 3}', '0 read nil → {0 5, 1 5}', '0 read nil → {0 6, 1 4}'),
      'bank',
    ],
    [
      'for a lost element',
      jepsenLog('0 add 1', '0 add 2', '0 read nil → [1 2]', '0 read nil → [2]'),
      'set-full',
    ],
    [
      'for comments out of order',
      `1 :invoke :read nil\n${jepsenLog('0 write 1', '0 write 2')}\n1 :ok :read #{2}`,
      'comments',
    ],
    ['refuses joined logs by their :index', concatenatedLogs('@#'), 'register'],
    ['refuses joined logs by their :time', concatenatedLogs('@'), 'register'],
    [
      'refuses a completion that is logged far too late',
      edn('0 invoke write 1 @1; 1 invoke read nil @5; 0 ok write 1 @2'),
      'register',
    ],
    [
      'refuses a completion on another key',
      edn('0 invoke get nil :key 1; 0 ok get 1 :key 2'),
      'kv',
    ],
    [
      'refuses an answer that it would ignore',
      jsonLines({ f: 'increment', answered: 7 }),
      'counter',
    ],
    ['refuses a put that said no', jsonLines({ ...put('1'), answered: false }), 'kv'],
    ['refuses a write that ends with another value', jepsenLog('0 write 1 → 2'), 'register'],
    [
      'refuses a cas that answers a value',
      jsonLines({ ...failedCas('1', '2'), answered: '1' }),
      'kv',
    ],
    ['refuses a misspelt key', jsonLines({ ...put('1'), key: undefined, Kye: 'x' }), 'kv'],
    ['refuses a misspelt answer', jsonLines({ f: 'cas', asked: ['1', '2'], answer: false }), 'kv'],
    [
      'refuses a key beside the input',
      jsonLines({ f: undefined, input: { kind: 'delete' } }),
      'kv',
    ],
    ['refuses a time in quotes', operation({ callAt: '1000.5' }), 'kv'],
    ['refuses half a gzip file', gzipSync(jepsenLog('0 write 1')).subarray(0, 20), 'register'],
  ])('%s', async (_, text, model) => {
    expect(await check(text, { model })).toMatchSnapshot();
  });
});

test('transactions on different objects are refused', async () => {
  const txn = (key: unknown, microOp: unknown[]) => ({
    f: 'txn',
    key,
    asked: [microOp],
    answered: [microOp],
  });
  const checkKeys = (first: unknown, second: unknown) =>
    check(jsonLines(txn(first, ['w', 'x', 1]), txn(second, ['r', 'x', null])), {
      model: 'rw-register',
    });
  expect(await checkKeys('a', 'b')).toContain('history:2: the transaction has the key "b"');
  expect(await checkKeys('a', undefined)).toContain('history:2: the transaction has no key');
  expect(await checkKeys([1], [1])).toMatch(/^✗ violated/);
});

test.each([
  ['[1,null]', '[1 nil]'],
  ['{ "a": 1 }', '{:a 1}'],
  ['[{"a":1}]', '[{:a 1}]'],
  ['{"a":9007199254740993}', '{:a 9007199254740993}'],
  ['{"a" 1}', '{:a 1}'],
  ['null', 'nil'],
  ['two words', '"two words"'],
])('--initial %s is the value %s', async (initial, value) => {
  const text = jepsenLog(`0 read nil → ${value}`);
  expect(await check(text, { model: 'register', initial })).toMatch(/^✓ linearizable/);
});

test.each([
  ['rw-register', 'w'],
  ['list-append', 'append'],
])('%s: a completion may fill in a written value, but not change it', async (model, f) => {
  const checkWrite = (invoked: string, completed: string) =>
    check(jepsenLog(`0 txn [[:${f} x ${invoked}]] → [[:${f} x ${completed}]]`), { model });
  expect(await checkWrite('1', '2')).toContain('came back as');
  expect(await checkWrite('nil', '2')).toMatch(/^✓ ok/);
  expect(await checkWrite('{:a 1}', '{:a 1}')).toMatch(/^✓ ok/);
});

test.each([
  [':1: it is a zip archive', Buffer.from('PK\u0003\u0004\0\0\0\u0001')],
  [': it is not text in UTF-8', Buffer.of(1, 2, 3, 0, 9, 9, 9, 9)],
])('a binary file is refused: %s', async (problem, bytes) => {
  expect(await check(bytes, { model: 'kv' })).toContain(`history${problem}`);
});

test.each([
  ['windows-1252', 'latin1'],
  ['utf-16le', 'utf16le'],
] as const)('a history in %s is read only with --encoding', async (encoding, nodeName) => {
  const text = `{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value "é"}`;
  const [bytes, model] = [Buffer.from(text, nodeName), 'register'];
  expect(await check(bytes, { model })).toMatch(/not text in UTF-8\n.*--encoding/);
  expect(await check(bytes, { model, encoding })).toMatch(/^✗.*"é"/s);
});
