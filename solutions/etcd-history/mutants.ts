import { defineMutants, type Mutant, mutantsIn } from 'faultlab';

const client = mutantsIn('perform.ts');
/** A hunt that cannot expose the flaw does no better in three rounds, so these run only one. */
function hunt(...bug: Parameters<typeof client>): Mutant {
  const mutant = mutantsIn('hunt.ts')(...bug);
  return {
    ...mutant,
    edit: [...mutant.edit, { file: 'hunt.ts', find: 'ROUNDS = 3', replace: 'ROUNDS = 1' }],
  };
}

const VERDICT = "return { outcome: isCertain ? 'fail' : 'unknown' };";

export default defineMutants([
  client('gives-way', {
    bug: 'An append that loses against a rival is called failed.',
    by: 'A1',
    find: 'if (succeeded) return true;',
    put: "if (succeeded) return true;\n    throw new EtcdError({ code: 'refused', message: 'a rival was first' });",
  }),
  client('rewritten-means-changed', {
    bug: 'A cas is not done when the revision has changed, though the value has not.',
    by: 'A1',
    find: 'const done = await update(node, key, (old) => (old === from ?',
    put: 'let tries = 0;\n      const done = await update(node, key, (old) => (old === from && ++tries === 1 ?',
  }),
  client('empty-means-missing', {
    bug: 'A cas from the empty text works only on a key that is missing.',
    by: 'A1',
    find: 'const { from, to } = operation;',
    put: "const { from, to } = operation;\n      if (from === '' && (await node.get(key, REQUEST_TIMEOUT))) return { outcome: 'ok', done: false };",
  }),
  client('reads-then-writes', {
    bug: 'A cas is a read and then a write that compares nothing.',
    by: 'A1',
    common: true,
    find: '{ compare, success',
    put: '{ compare: [], success',
  }),
  client('mismatch-is-failure', {
    bug: 'A cas that finds another value is called failed: what it has seen is left out of the record.',
    by: 'A1',
    find: "{ outcome: 'ok', done }",
    put: "{ outcome: done ? 'ok' : 'fail', done }",
  }),
  client('timeout-is-failure', {
    bug: 'Every error is called a failure.',
    by: 'A2',
    common: true,
    find: VERDICT,
    put: "return { outcome: 'fail' };",
  }),
  client('believes-the-member', {
    bug: 'An error that the member itself has sent is called a failure, though only its wait ran out.',
    by: 'A2',
    find: "error.code === 'refused'",
    put: "error.code === 'unavailable'",
  }),
  client('tries-again', {
    bug: 'After a timeout the operation is sent again.',
    by: 'A2',
    common: true,
    shown: true,
    find: VERDICT,
    put: "return isCertain ? { outcome: 'fail' } : perform(cluster, name, operation);",
  }),
  client('looks-whether-it-happened', {
    bug: 'After a timeout a read decides: what is not there yet is called failed.',
    by: 'A3',
    common: true,
    find: VERDICT,
    put: `if (!isCertain && operation.kind === 'put') {
      return { outcome: (await node.get(operation.key))?.value === operation.value ? 'ok' : 'fail' };
    }
    ${VERDICT}`,
  }),
  client('never-sure', {
    bug: 'Every error is called unknown, even when nothing was sent.',
    by: 'A3',
    find: VERDICT,
    put: "return { outcome: 'unknown' };",
  }),
  client('serializable-for-speed', {
    bug: 'Reads are serializable, because that is faster.',
    by: 'A4',
    common: true,
    find: '(await node.get(key, REQUEST_TIMEOUT))',
    put: '(await node.get(key, { serializable: true }))',
  }),
  hunt('reads-from-the-majority', {
    bug: 'A member is cut off, and nobody reads from it.',
    by: 'B1',
    common: true,
    find: "suspect, { kind: 'get'",
    put: "other, { kind: 'get'",
  }),
  hunt('suspects-only-one', {
    bug: 'Only the client at the last node is put to the test.',
    by: 'B1',
    find: 'suspect of names',
    put: 'suspect of names.slice(-1)',
  }),
  hunt('nobody-looks', {
    bug: 'A reply is lost, and nobody reads the key afterwards.',
    by: 'B2',
    common: true,
    find: "await bench.ask(other, { kind: 'get', key });",
    put: '',
  }),
  hunt('only-puts', {
    bug: 'The reply of a put is lost: done twice in a row, it looks the same.',
    by: 'B3',
    common: true,
    find: "kind: 'cas', key, from: '', to: 'once'",
    put: "kind: 'put', key, value: 'once'",
  }),
  hunt('one-at-a-time', {
    bug: 'Each operation is awaited before the next begins.',
    by: 'B4',
    common: true,
    find: "[claim('a'), claim('b')]",
    put: "[await claim('a'), await claim('b')]",
  }),
  hunt('frames-the-suspect', {
    bug: 'The hunt writes behind the back of the bench, which would convict any client.',
    by: 'B4',
    find: 'let count = 0;',
    put: "let count = 0;\n  await cluster.node('n1').put('k1', 'planted');",
  }),
]);
