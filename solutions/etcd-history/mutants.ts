import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentSolution('perform.ts');

const client = mutantsIn('perform.ts');
const hunt = mutantsIn('hunt.ts');
const independentPerform = mutantsIn('alternatives/independent/perform.ts');
/** A hunt that cannot expose the flaw does no better in three rounds, so these run only one. */
const ONE_ROUND = { file: 'hunt.ts', find: 'ROUNDS = 3', replace: 'ROUNDS = 1' };

const VERDICT = "return { outcome: isDefiniteFailure ? 'fail' : 'unknown' };";

export default defineMutants([
  client('gives-way', {
    bug: 'An append that loses against a rival is called failed.',
    killedBy: 'A1',
    find: 'if (succeeded) return true;',
    replace:
      "if (succeeded) return true;\n    throw new EtcdError({ code: 'refused', message: 'a rival was first' });",
  }),
  client('rewritten-means-changed', {
    bug: 'A cas is not done when the revision has changed, though the value has not.',
    killedBy: 'A1',
    find: 'const done = await update(node, key, (old) => (old === from ?',
    replace:
      'let tries = 0;\n      const done = await update(node, key, (old) => (old === from && ++tries === 1 ?',
  }),
  client('empty-means-missing', {
    bug: 'A cas from the empty text works only on a key that is missing.',
    killedBy: 'A1',
    find: 'const { from, to } = operation;',
    replace:
      "const { from, to } = operation;\n      if (from === '' && (await node.get(key, REQUEST_TIMEOUT))) return { outcome: 'ok', done: false };",
  }),
  client('reads-then-writes', {
    bug: 'A cas is a read and then a write that compares nothing.',
    killedBy: 'A1',
    common: true,
    find: '{ compare, success',
    replace: '{ compare: [], success',
  }),
  client('mismatch-is-failure', {
    bug: 'A cas that finds another value is called failed: what it has seen is left out of the record.',
    killedBy: 'A1',
    find: "{ outcome: 'ok', done }",
    replace: "{ outcome: done ? 'ok' : 'fail', done }",
  }),
  client('timeout-is-failure', {
    bug: 'Every error is called a failure.',
    killedBy: 'A2',
    common: true,
    find: VERDICT,
    replace: "return { outcome: 'fail' };",
  }),
  client('believes-the-member', {
    bug: 'An error that the member itself has sent is called a failure, though only its wait ran out.',
    killedBy: 'A2',
    find: "error.code === 'refused'",
    replace: "error.code === 'unavailable'",
  }),
  client('tries-again', {
    bug: 'After a timeout the operation is sent again.',
    killedBy: 'A2',
    common: true,
    isExample: true,
    find: VERDICT,
    replace: "return isDefiniteFailure ? { outcome: 'fail' } : perform(cluster, name, operation);",
  }),
  client('looks-whether-it-happened', {
    bug: 'After a timeout a read decides: what is not there yet is called failed.',
    killedBy: 'A3',
    common: true,
    find: VERDICT,
    replace: `if (!isDefiniteFailure && operation.kind === 'put') {
      return { outcome: (await node.get(operation.key))?.value === operation.value ? 'ok' : 'fail' };
    }
    ${VERDICT}`,
  }),
  client('never-sure', {
    bug: 'Every error is called unknown, even when nothing was sent.',
    killedBy: 'A3',
    find: VERDICT,
    replace: "return { outcome: 'unknown' };",
  }),
  client('serializable-for-speed', {
    bug: 'Reads are serializable, because that is faster.',
    killedBy: 'A4',
    common: true,
    find: '(await node.get(key, REQUEST_TIMEOUT))',
    replace: '(await node.get(key, { serializable: true }))',
  }),
  client('missing-reads-as-nothing', {
    bug: 'A get of a missing key has no value.',
    killedBy: 'A1',
    find: "(await node.get(key, REQUEST_TIMEOUT))?.value ?? ''",
    replace: '(await node.get(key, REQUEST_TIMEOUT))?.value',
  }),
  client('reads-by-prefix', {
    bug: 'A get takes the first key that begins with its own.',
    killedBy: 'A1',
    find: '(await node.get(key, REQUEST_TIMEOUT))?.value',
    replace: '(await node.range(key, REQUEST_TIMEOUT)).entries[0]?.value',
  }),
  client('creates-blindly', {
    bug: 'A key that was found missing is written without a comparison.',
    killedBy: 'A1',
    find: '[{ key, modRevision: entry?.modRevision ?? 0 }]',
    replace: 'entry ? [{ key, modRevision: entry.modRevision }] : []',
  }),
  client('empty-is-no-change', {
    bug: 'A cas to the empty text is taken for a mismatch.',
    killedBy: 'A1',
    find: 'value === undefined',
    replace: '!value',
  }),
  client('five-races', {
    bug: 'After five lost races the loop ends, and the operation is called ok.',
    killedBy: 'A1',
    find: 'for (;;) {',
    replace: 'for (let tries = 0; tries < 5; tries++) {',
  }),
  client('value-then-missing', {
    bug: 'A cas from the empty text compares the value, and then asks whether the key is missing.',
    killedBy: 'A1',
    find: 'const { from, to } = operation;',
    replace: `const { from, to } = operation;
      const swap = async (test) => (await node.txn({ compare: [test], success: [{ put: key, value: to }] })).succeeded;
      if (from === '') return { outcome: 'ok', done: (await swap({ key, value: '' })) || (await swap({ key, createRevision: 0 })) };`,
  }),
  client('full-is-refused', {
    bug: 'A write that is answered with no-space is called failed.',
    killedBy: 'A2',
    find: "error.code === 'refused'",
    replace: "error.code === 'refused' || error.code === 'no-space'",
  }),
  client('believes-the-last-error', {
    bug: 'A transaction without a reply is safely repeated, and the error of the second try decides.',
    killedBy: 'A2',
    find: '    const { succeeded } = await node.txn(\n      { compare, success: [{ put: key, value }] },\n      REQUEST_TIMEOUT,\n    );',
    replace: `    const send = () => node.txn({ compare, success: [{ put: key, value }] }, REQUEST_TIMEOUT);
    const { succeeded } = await send().catch(async (error) => {
      const second = await send();
      if (second.succeeded) return second;
      throw error;
    });`,
  }),
  client('error-means-missing', {
    bug: 'A read that fails is taken for a missing key.',
    killedBy: 'A3',
    find: 'const entry = await node.get(key, REQUEST_TIMEOUT);',
    replace: 'const entry = await node.get(key, REQUEST_TIMEOUT).catch(() => undefined);',
  }),
  client('same-value-is-mine', {
    bug: 'After a timeout, a cas that finds its new value takes it for its own.',
    killedBy: 'A3',
    find: VERDICT,
    replace: `if (!isDefiniteFailure && operation.kind === 'cas' && (await node.get(operation.key).catch(() => {}))?.value === operation.to)
      return { outcome: 'ok', done: true };
    ${VERDICT}`,
  }),
  client('compares-a-stale-copy', {
    bug: 'The read before a write is serializable, so a cas can miss the value that it expects.',
    killedBy: 'A4',
    find: 'const entry = await node.get(key, REQUEST_TIMEOUT);',
    replace: 'const entry = await node.get(key, { serializable: true });',
  }),
  hunt('reads-from-the-majority', {
    bug: 'A member is cut off, and nobody reads from it.',
    killedBy: 'B1',
    common: true,
    edit: [{ find: "suspect, { kind: 'get'", replace: "other, { kind: 'get'" }, ONE_ROUND],
  }),
  hunt('suspects-only-one', {
    bug: 'Only the client at the last node is put to the test.',
    killedBy: 'B1',
    edit: [{ find: 'suspect of names', replace: 'suspect of names.slice(-1)' }, ONE_ROUND],
  }),
  hunt('nobody-looks', {
    bug: 'A reply is lost, and nobody reads the key afterwards.',
    killedBy: 'B2',
    common: true,
    edit: [{ find: "await harness.invoke(other, { kind: 'get', key });", replace: '' }, ONE_ROUND],
  }),
  hunt('only-puts', {
    bug: 'The reply of a put is lost: done twice in a row, it looks the same.',
    killedBy: 'B3',
    common: true,
    edit: [
      {
        find: "kind: 'cas', key, from: '', to: 'once'",
        replace: "kind: 'put', key, value: 'once'",
      },
      ONE_ROUND,
    ],
  }),
  hunt('one-at-a-time', {
    bug: 'Each operation is awaited before the next begins.',
    killedBy: 'B4',
    common: true,
    edit: [
      { find: "[claim('a'), claim('b')]", replace: "[await claim('a'), await claim('b')]" },
      ONE_ROUND,
    ],
  }),
  hunt('frames-the-suspect', {
    bug: 'The hunt writes behind the back of the harness, which would convict any client.',
    killedBy: 'B4',
    edit: [
      {
        find: 'let count = 0;',
        replace: "let count = 0;\n  await cluster.node('n1').put('k1', 'planted');",
      },
      ONE_ROUND,
    ],
  }),
  hunt('skips-the-last-node', {
    bug: 'The client at the last node is never put to the test.',
    killedBy: 'B2',
    edit: [{ find: 'suspect of names', replace: 'suspect of names.slice(0, -1)' }, ONE_ROUND],
  }),
  client('leader-reads-locally', {
    bug: 'A get is serializable if the member says that it is the leader.',
    killedBy: 'A4',
    find: 'value: (await node.get(key, REQUEST_TIMEOUT))?.value',
    replace:
      'value: (await node.get(key, { ...REQUEST_TIMEOUT, serializable: await node.status(REQUEST_TIMEOUT).then(({ id, leader }) => id === leader) }))?.value',
  }),
  client('goal-reached-means-done', {
    bug: 'After a lost race, a key that holds the intended value is taken for success.',
    killedBy: 'A1',
    find: 'if (succeeded) return true;',
    replace:
      'if (succeeded || (await node.get(key, REQUEST_TIMEOUT))?.value === value) return true;',
  }),
  independentPerform('unchanged-value-ends-append', {
    bug: 'Append gives up if the value is unchanged after a failed swap.',
    killedBy: 'A1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'old = await this.read();',
        replace:
          "{\n          const current = await this.read();\n          if (current === old) return { outcome: 'fail' };\n          old = current;\n        }",
      },
    ],
  }),
  independentPerform('later-unreachable-is-unknown', {
    bug: 'A refused connection is definite only for the first txn of an operation.',
    killedBy: 'A3',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'class Attempt {', replace: 'class Attempt {\n  writes = 0;' },
      { find: '= true;', replace: '= true;\n    this.writes++;' },
      {
        find: "error.code !== 'unreachable'",
        replace: "(attempt.writes > 1 || error.code !== 'unreachable')",
      },
    ],
  }),
  hunt('lone-surrogate', {
    bug: 'The hunt puts half an emoji, which comes back as another text from any client.',
    killedBy: 'B1',
    edit: [
      {
        find: 'let count = 0;',
        replace: `await harness.invoke('n1', { kind: 'put', key: 'x', value: '😀'[0] });
  await harness.invoke('n1', { kind: 'get', key: 'x' });
  let count = 0;`,
      },
      ONE_ROUND,
    ],
  }),
  client('same-value-means-not-applied', {
    bug: 'A cas without a reply is repeated, and is called ok if it finds the old value again.',
    killedBy: 'A2',
    find: VERDICT,
    replace: `if (!isDefiniteFailure && operation.kind === 'cas') {
      const second = await attempt(node, operation).catch(() => undefined);
      if (second?.done) return second;
    }
    ${VERDICT}`,
  }),
  client('same-revision-means-lost', {
    bug: 'After a timeout, an unchanged revision is taken as proof that the write will never arrive.',
    killedBy: 'A3',
    find: '      REQUEST_TIMEOUT,\n    );',
    replace: `      REQUEST_TIMEOUT,
    ).catch(async (error) => {
      const current = await node.get(key, REQUEST_TIMEOUT).catch(() => Promise.reject(error));
      if (current?.modRevision !== entry?.modRevision) throw error;
      return { succeeded: false };
    });`,
  }),
  independentPerform('calls-share-a-flag', {
    bug: 'Whether a write is in flight is kept in a variable of the module, which another call clears.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'class Attempt {\n  isInDoubt = false;',
        replace: `let isInDoubt = false;
class Attempt {
  get isInDoubt() { return isInDoubt; }
  set isInDoubt(value) { isInDoubt = value; }`,
      },
    ],
  }),
]);
