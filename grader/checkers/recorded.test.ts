/**
 * The checkers agree with Porcupine, Knossos, Elle and AWDIT on those projects' own histories.
 * `testing/recorded.ts` says where the files come from. `generated.test.ts` covers the
 * same behaviour without them.
 */
import { describe, expect, test } from 'vitest';
import { requestOfFile } from './check-request.ts';
import { explainViolation } from './explain/explain.ts';
import { kvReader, mutexReader, registerReader } from './formats/objects.ts';
import { readHistory } from './formats/read.ts';
import { type ModelReader, readOperations } from './formats/reader.ts';
import { readTransactions } from './formats/transactions.ts';
import { checkLinearizability, partition } from './linearizability/check.ts';
import type { CheckSpec } from './spec.ts';
import { multiRegisterReader } from './testing/multi-register.ts';
import {
  readRecordedHistories,
  readRecordedHistory,
  WHY_NO_RECORDINGS,
  whyUnreadable,
} from './testing/recorded.ts';
import { verifiedVerdict } from './testing/verify.ts';
import { checkListAppend, checkRwRegister } from './transactions/check.ts';
import type { MicroOperation, TransactionHistory } from './transactions/columns.ts';
import { describeTransactionResult } from './transactions/describe.ts';
import { runChecker } from './verify.ts';
import { checkWeak } from './weak/check.ts';

if (WHY_NO_RECORDINGS) {
  test.skip(`histories recorded by other projects: skipped, ${WHY_NO_RECORDINGS}`, () => {});
} else {
  describe('Porcupine', porcupineTests);
  describe('Knossos', knossosTests);
  describe('Elle', elleTests);
  describe('elle-cli', invariantTests);
  describe('AWDIT', awditTests);
}

const verdictOf = <S, I, O>(reader: ModelReader<S, I, O>, text: string) =>
  verifiedVerdict(reader.model, readOperations(reader, readHistory(text)));

/** The verdicts of whole files are those of porcupine_test.go. */
function porcupineTests(): void {
  const etcd = registerReader({ initial: null, isFailedCasObserved: true });
  const linearizable = '002 005 007 018 025 031 038 045 048 049 051 053 056'.split(' ');

  test.each(Array.from({ length: 60 }, (_, i) => String(i).padStart(3, '0')))(
    'etcd log %s',
    (number) => {
      const verdict = verdictOf(etcd, readRecordedHistory(`porcupine/jepsen/etcd_${number}.log`));
      expect(verdict).toBe(linearizable.includes(number) ? 'ok' : 'violated');
    },
  );

  test.each([
    ['c01-ok', []],
    ['c01-bad', ['7']],
    ['c10-ok', []],
    ['c10-bad', ['0', '1', '2', '3', '5', '6', '7', '9']],
    ['c50-ok', []],
    ['c50-bad', ['0', '1', '2', '3', '4', '5', '6', '7', '8', '9']],
  ])('key-value log %s: every key is decided', (name, violatedKeys) => {
    const text = readRecordedHistory(`porcupine/kv/${name}.txt`);
    const { model } = kvReader;
    for (const [key, operations] of partition(model, readOperations(kvReader, readHistory(text)))) {
      const expected = violatedKeys.some((violated) => violated === key) ? 'violated' : 'ok';
      expect(verifiedVerdict(model, operations), `key ${key}`).toBe(expected);
    }
  });

  function expectExplanation<S, I, O>(
    reader: ModelReader<S, I, O>,
    path: string,
    expected: string,
  ) {
    const operations = readOperations(
      reader,
      readHistory(readRecordedHistory(`porcupine/${path}`)),
    );
    const result = checkLinearizability(reader.model, operations);
    if (result.verdict !== 'violated') throw new Error(`${path} is ${result.verdict}`);
    const { pattern, picture } = explainViolation(reader.model, result);
    expect(pattern, path).toBe(expected);
    expect(picture.length).toBeLessThanOrEqual(25);
    expect(picture.filter((line) => line.length > 80)).toEqual([]);
  }

  test('violations are explained on one screen', () => {
    expectExplanation(etcd, 'jepsen/etcd_003.log', 'stale-read');
    expectExplanation(etcd, 'jepsen/etcd_010.log', 'no-order');
    expectExplanation(kvReader, 'kv/c01-bad.txt', 'lost-append');
    expectExplanation(kvReader, 'kv/c50-bad.txt', 'lost-append');
  });
}

/** Knossos keeps linearizable histories in `good/`, and the others in `bad/`. */
function knossosTests(): void {
  // Some of its tests start the register at 0, others at nil.
  test.for([...readRecordedHistories('knossos/cas-register')])('%s', ([path, text]) => {
    const verdicts = [0, null].map((initial) =>
      verdictOf(registerReader({ initial, isFailedCasObserved: false }), text),
    );
    if (path.includes('/good/')) expect(verdicts).toContain('ok');
    else expect(verdicts).toEqual(['violated', 'violated']);
  });

  test('a lock with two holders', () => {
    expect(verdictOf(mutexReader, readRecordedHistory('knossos/mutex/bad/etcd.edn'))).toBe(
      'violated',
    );
  });

  test('transactions on two registers', () => {
    const text = readRecordedHistory('knossos/multi-register/good/multi-register.edn');
    expect(verdictOf(multiRegisterReader({ x: 0, y: 0 }), text)).toBe('ok');
  });
}

/** The weakest levels ruled out follow Elle's list_append_test.clj and elle-cli's test.sh. */
function elleTests(): void {
  const historyOf = (path: string) => readTransactions(readHistory(readRecordedHistory(path)));

  test.for([
    ['elle/paper-example.edn', ['G-single'], 'snapshot-isolation'],
    ['elle/si-without-g-single.edn', ['G2-item', 'G-single-realtime'], 'repeatable-read'],
    ['elle/huge-scc.edn', ['G-single-realtime'], 'strong-snapshot-isolation'],
    ['elle-cli/elle/paper-example.edn', ['G-single'], 'snapshot-isolation'],
    ['elle-cli/elle/paper-example.json', ['G-single'], 'snapshot-isolation'],
    ['elle-cli/elle/list-append-gh-30.edn', ['G2-item'], 'repeatable-read'],
  ] as const)('%s has %j and rules out %s', ([path, names, weakest], { skip }) => {
    const skipReason = whyUnreadable(path);
    if (skipReason) skip(skipReason);
    const result = checkListAppend(historyOf(path));
    expect(result.verdict).toBe('violated');
    expect(result.anomalies.map(({ name }) => name)).toEqual(names);
    expect(result.ruledOut[0]).toBe(weakest);
    if (path.includes('huge-scc')) expect(result.holds).toEqual(['strong-session-serializable']);
    const lines = describeTransactionResult(result);
    expect(lines.length).toBeLessThanOrEqual(14);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });

  test.each(['edn', 'json'])(
    'rw-register.%s has a garbage read that Elle does not report',
    (extension) => {
      const { anomalies } = checkRwRegister(historyOf(`elle-cli/elle/rw-register.${extension}`));
      expect(anomalies.map(({ name }) => name)).toEqual(['garbage-read']);
    },
  );
}

/** The verdicts of elle-cli's test.sh. */
function invariantTests(): void {
  test.for<[string, CheckSpec, string]>([
    ['jepsen/bank.edn', { model: 'bank', total: 100, allowNegative: true }, 'ok'],
    ['jepsen/bank.json', { model: 'bank', total: 100, allowNegative: true }, 'ok'],
    ['jepsen/bank-tidb.edn', { model: 'bank' }, 'violated'],
    ['jepsen/bank-negative-balances.json', { model: 'bank' }, 'violated'],
    ['jepsen/set.edn', { model: 'set-full' }, 'ok'],
    ['jepsen/counter.edn', { model: 'counter' }, 'ok'],
    ['custom/comments.edn', { model: 'comments' }, 'violated'],
  ])('%s', ([name, spec, verdict], { skip }) => {
    const skipReason = whyUnreadable(`elle-cli/${name}`);
    if (skipReason) skip(skipReason);
    const raw = readHistory(readRecordedHistory(`elle-cli/${name}`));
    expect(runChecker(requestOfFile(raw, spec, { isEtcdLog: false })).verdict).toBe(verdict);
  });
}

/** AWDIT files each history under the strongest model that holds. */
function awditTests(): void {
  const models = ['monotonic-read-committed', 'session-read-atomic', 'causal'] as const;
  const folders = ['none', 'read-committed', 'read-atomic', 'causal'];
  test.for([...readRecordedHistories('awdit')])('%s', ([path, text]) => {
    const history = readAwdit(text);
    const satisfiedCount = folders.indexOf(path.split('/')[1] ?? '');
    const verdicts = models.map((model) => checkWeak(history, { model, write: 'w' }).verdict);
    expect(verdicts).toEqual(models.map((_, i) => (i < satisfiedCount ? 'ok' : 'violated')));
  });
}

/** Parses AWDIT's test format, in which ===== ends a session and ----- ends a transaction. */
function readAwdit(text: string): TransactionHistory {
  let at = 0;
  return text.split(/=====+/).flatMap((session, client) =>
    session.split(/-----+/).flatMap((transaction) => {
      const microOps = transaction
        .split('\n')
        .map((line) => line.trim().split(/\s+/))
        .filter(([f]) => f === 'r' || f === 'w')
        .map(([f = '', key = '', value]): MicroOperation => [f, key, Number(value)]);
      if (microOps.length === 0) return [];
      at++;
      return [
        {
          client: `s${client}`,
          input: microOps,
          output: microOps,
          outcome: 'ok' as const,
          callAt: at,
          returnAt: at + 0.5,
        },
      ];
    }),
  );
}
