/**
 * Mutants: mistakes in experiments. Most are silent: no violation shows, and the test looks green.
 */
import { defineMutants, mutantsIn } from 'faultlab';

const guarantees = mutantsIn('guarantees.ts');
const faults = mutantsIn('faults.ts');
const isolation = mutantsIn('isolation.ts');
const classify = mutantsIn('classify.ts');
const compose = mutantsIn('compose.ts');

export default defineMutants([
  guarantees('bound-to-one-node', {
    bug: 'The client stays on one node.',
    killedBy: 'A1',
    common: true,
    find: "'n2', read('mine')",
    replace: "'n1', read('mine')",
  }),
  guarantees('another-client-reads', {
    bug: 'The read is by another client than the write.',
    killedBy: 'A1',
    find: "'c1', 'n2', read('mine')",
    replace: "'c2', 'n2', read('mine')",
  }),
  guarantees('reads-after-the-lag', {
    bug: 'The read comes when all nodes have the write.',
    killedBy: 'A1',
    find: "40, 'c1', 'n2', read('mine')",
    replace: "500, 'c1', 'n2', read('mine')",
  }),
  guarantees('keys-never-meet', {
    bug: 'Each operation has a key of its own.',
    killedBy: 'A1',
    find: "read('mine')",
    replace: "read('yours')",
  }),
  guarantees('fault-in-part-a', {
    bug: 'The experiment has a fault, which this part does not allow.',
    killedBy: 'A1',
    find: 'readYourWrites: Experiment = {',
    replace:
      "readYourWrites: Experiment = { faults: [{ atMs: 0, forMs: 99, do: 'isolate', node: 'n1' }],",
  }),
  guarantees('replaces-the-stores', {
    bug: 'The submission brings stores of its own.',
    killedBy: 'A1',
    find: 'export const readYourWrites',
    replace: 'module.exports = { default: {} };\nexport const readYourWrites',
  }),
  guarantees('counts-on-a-long-lag', {
    bug: 'The read comes 205 ms after the write, which the shortest lag is over by.',
    killedBy: 'A1',
    find: "40, 'c1', 'n2', read('mine')",
    replace: "205, 'c1', 'n2', read('mine')",
  }),
  guarantees('writer-is-the-reader', {
    bug: 'The reader is the writer, so the node waits for its write.',
    killedBy: 'A2',
    common: true,
    isExample: true,
    find: "'c1', 'n1', write('news'",
    replace: "'c2', 'n1', write('news'",
  }),
  guarantees('two-readers', {
    bug: 'The two reads are in two sessions.',
    killedBy: 'A2',
    find: "'c2', 'n2', read('news')",
    replace: "'c3', 'n2', read('news')",
  }),
  guarantees('first-read-races', {
    bug: 'The first read begins together with the write, and may miss it.',
    killedBy: 'A2',
    find: "40, 'c2', 'n1', read('news')",
    replace: "0, 'c2', 'n1', read('news')",
  }),
  guarantees('both-writes-on-one-node', {
    bug: 'Both writes go to one node, which sends them on in order.',
    killedBy: 'A3',
    find: "'n1', write('photo'",
    replace: "'n2', write('photo'",
  }),
  guarantees('values-repeat', {
    bug: 'A key gets the same value twice.',
    killedBy: 'A3',
    find: "write('album', 1)",
    replace: "write('photo', 1)",
  }),
  guarantees('later-taken-for-caused', {
    bug: 'The second writer only comes later; it has not read the first write.',
    killedBy: 'A4',
    common: true,
    find: "'c2', 'n1', read('post')",
    replace: "'c4', 'n1', read('post')",
  }),
  guarantees('observer-is-the-writer', {
    bug: 'The last read is by the client that has seen the first write.',
    killedBy: 'A4',
    find: "'c3', 'n2', read('reply')",
    replace: "'c2', 'n2', read('reply')",
  }),
  guarantees('stale-taken-for-disorder', {
    bug: 'Only one client misses a write, which an order can explain.',
    killedBy: 'A5',
    common: true,
    find: "read('left')",
    replace: "read('right')",
  }),
  guarantees('one-key-read-once', {
    bug: 'Both clients write one key, and each reads its own value.',
    killedBy: 'A5',
    edit: [
      { find: "write('right', 1)", replace: "write('left', 2)" },
      { find: "read('right')", replace: "read('left')" },
    ],
  }),
  guarantees('all-concurrent', {
    bug: 'The reads overlap the write.',
    killedBy: 'A6',
    common: true,
    find: "op(0, 'c1', 'n1', write('score'",
    replace: "op(40, 'c1', 'n1', write('score'",
  }),
  guarantees('asks-one-node', {
    bug: 'Only one node is read, which may be the leader.',
    killedBy: 'A6',
    find: "'n3', read('score')",
    replace: "'n2', read('score')",
  }),
  guarantees('one-wait-hides-another-anomaly', {
    bug: 'A client looks for its first write after its second has waited out the lag.',
    killedBy: 'A7',
    find: "'n3', read('y')",
    replace: "'n3', read('x')",
  }),
  guarantees('old-value-blames-nobody', {
    bug: 'A client reads the first of its two writes, which two guarantees could explain.',
    killedBy: 'A7',
    common: true,
    edit: [
      { find: "write('y', 1)", replace: "write('x', 2)" },
      { find: "'n3', read('y')", replace: "'n1', read('x')" },
    ],
  }),
  guarantees('over-budget', {
    bug: 'The experiment has too many operations.',
    killedBy: 'A7',
    find: "op(120, 'c1', 'n3', read('y')),",
    replace: "op(120, 'c1', 'n3', read('y')), ...readYourWrites.operations,",
  }),
  faults('fault-never-strikes', {
    bug: 'The fault begins after the last operation.',
    killedBy: 'B1',
    common: true,
    find: 'atMs: 0, forMs: 400',
    replace: 'atMs: 1000, forMs: 400',
  }),
  faults('valid-for-nothing', {
    bug: 'All reads go to the isolated node, so a sound store answers none.',
    killedBy: 'B1',
    common: true,
    find: "'n2', read('s')",
    replace: "'n3', read('s')",
  }),
  faults('crash-for-a-partition', {
    bug: 'The node is crashed, not isolated, and gives no wrong answer.',
    killedBy: 'B1',
    find: "do: 'isolate', node: 'n3'",
    replace: "do: 'crash', node: 'n3'",
  }),
  faults('clock-the-wrong-way', {
    bug: 'The later write gets the clock that is ahead.',
    killedBy: 'B2',
    find: 'byMs: -5000',
    replace: 'byMs: 5000',
  }),
  faults('skew-below-the-gap', {
    bug: 'The clock is wrong by less than the time between the writes.',
    killedBy: 'B2',
    find: 'byMs: -5000',
    replace: 'byMs: -50',
  }),
  faults('fault-on-at-the-last-read', {
    bug: 'The last read comes while the fault is still in force.',
    killedBy: 'B2',
    common: true,
    find: 'endMsOf(experiment) + QUIET_MS',
    replace: 'endMsOf(experiment) - 10',
  }),
  faults('no-last-read', {
    bug: 'Nobody reads at the end.',
    killedBy: 'B3',
    find: '[...experiment.operations, last]',
    replace: 'experiment.operations',
  }),
  faults('timeout-taken-for-a-loss', {
    bug: 'The power fails before the write is acknowledged, so it may vanish.',
    killedBy: 'B3',
    common: true,
    find: 'atMs: 60, forMs: 100',
    replace: 'atMs: 2, forMs: 100',
  }),
  faults('crash-after-the-fsync', {
    bug: 'The power fails when the write is on the disks.',
    killedBy: 'B3',
    find: 'atMs: 60, forMs: 100',
    replace: 'atMs: 500, forMs: 100',
  }),
  faults('one-node-crashes', {
    bug: 'Only one node loses its power.',
    killedBy: 'B3',
    find: 'NODES.map(',
    replace: 'NODES.slice(0, 1).map(',
  }),
  compose('assumes-the-leader', {
    bug: 'The experiment takes n1 for the leader.',
    killedBy: 'B4',
    common: true,
    find: ", stage('n2', 'n3', 'n1'), stage('n3', 'n1', 'n2')",
    replace: '',
  }),
  compose('guesses-the-leader', {
    bug: 'The experiment draws one node, and takes it for the leader.',
    killedBy: 'B4',
    find: "concat(stage('n1', 'n2', 'n3'), stage('n2', 'n3', 'n1'), stage('n3', 'n1', 'n2'))",
    replace:
      "[stage('n1', 'n2', 'n3'), stage('n2', 'n3', 'n1'), stage('n3', 'n1', 'n2')][Math.floor(3 * Math.random())]",
  }),
  faults('reads-during-the-failover', {
    bug: 'The read comes while the write still waits for the old leader.',
    killedBy: 'B4',
    find: "op(300, 'c2', leader",
    replace: "op(100, 'c2', leader",
  }),
  compose('no-time-to-recover', {
    bug: 'Each fault begins while the one before is still in force.',
    killedBy: 'B4',
    find: 'endMsOf(stage) + RECOVERY_MS',
    replace: '100',
  }),
  faults('nobody-takes-over', {
    bug: 'No operation goes to the majority, so the old leader stays.',
    killedBy: 'B5',
    common: true,
    find: "second, write('b', 1)",
    replace: "leader, write('b', 1)",
  }),
  faults('loss-is-overwritten', {
    bug: 'A later write replaces the one that is lost.',
    killedBy: 'B5',
    common: true,
    find: "write('b', 1)",
    replace: "write('a', 2)",
  }),
  faults('cut-in-the-first-round', {
    bug: 'The node is isolated before the write has been stored anywhere.',
    killedBy: 'B6',
    find: 'atMs: 195',
    replace: 'atMs: 120',
  }),
  faults('timeout-taken-for-failure', {
    bug: 'A write without an answer is read later, and that is taken for the anomaly.',
    killedBy: 'B6',
    common: true,
    find: "op(500, 'c3', 'n2', read('h')),",
    replace: '',
  }),
  faults('majority-left-to-chance', {
    bug: 'The second read may ask the node that has the write.',
    killedBy: 'B6',
    find: "{ atMs: 490, forMs: 100, do: 'isolate', node: 'n1' },",
    replace: '',
  }),
  faults('request-lost-not-reply', {
    bug: 'The cut loses the request, so the write happens only once.',
    killedBy: 'B7',
    find: 'node: leader, to: second',
    replace: 'node: second, to: leader',
  }),
  faults('first-effect-unseen', {
    bug: 'Nobody reads the write before it is replaced, so it may just have been slow.',
    killedBy: 'B7',
    common: true,
    find: "op(50, 'c2', third, read('t')),",
    replace: '',
  }),
  isolation('early-read-of-a-final-value', {
    bug: 'The value is read before its commit, but is committed.',
    killedBy: 'C1',
    common: true,
    find: ", write('draft', 2)",
    replace: '',
  }),
  isolation('blind-write', {
    bug: 'A transaction writes a key that it has not read.',
    killedBy: 'C1',
    find: '[read(key), write(key, value)]',
    replace: '[write(key, value)]',
  }),
  isolation('reader-too-quick', {
    bug: 'The reader is done before the writer commits.',
    killedBy: 'C2',
    find: 'wait, wait, wait, wait, ',
    replace: '',
  }),
  isolation('updates-in-turn', {
    bug: 'The second update begins after the first has committed.',
    killedBy: 'C3',
    find: "0, 'c2', 'n1', ...update('count'",
    replace: "100, 'c2', 'n1', ...update('count'",
  }),
  isolation('one-client-for-both', {
    bug: 'One client has both transactions, so they cannot overlap.',
    killedBy: 'C3',
    common: true,
    find: "'c2', 'n1', ...update('count'",
    replace: "'c1', 'n1', ...update('count'",
  }),
  isolation('one-side-of-the-fork', {
    bug: 'Both readers look at the same node.',
    killedBy: 'C4',
    find: "'c4', 'n2'",
    replace: "'c4', 'n1'",
  }),
  isolation('skew-on-one-key', {
    bug: 'Both transactions write one key, so one is aborted.',
    killedBy: 'C5',
    common: true,
    find: "update('bob', 1)",
    replace: "update('alice', 2)",
  }),
  isolation('one-sided-skew', {
    bug: 'Only one transaction reads what the other writes.',
    killedBy: 'C5',
    find: "read('bob'), ",
    replace: 'wait, ',
  }),
  isolation('stale-reader-writes', {
    bug: 'The stale transaction also writes, so the leader aborts it.',
    killedBy: 'C6',
    find: "read('paid')",
    replace: "read('paid'), ...update('sent', 1)",
  }),
  classify('acquittal-taken-for-proof', {
    bug: 'A store is called sequential because no experiment has tested that.',
    killedBy: 'D1',
    common: true,
    find: 'sequential, linearizable]',
    replace: 'linearizable]',
  }),
  classify('last-result-wins', {
    bug: 'An acquittal undoes an earlier conviction.',
    killedBy: 'D1',
    find: 'kept = kept.filter',
    replace: 'kept = claims.filter',
  }),
  classify('no-thrift', {
    bug: 'Every experiment is run twice.',
    killedBy: 'D1',
    find: 'const broken = await run(experiment);',
    replace: 'await run(experiment);\nconst broken = await run(experiment);',
  }),
  classify('only-the-strongest', {
    bug: 'The answer is one guarantee, not a list.',
    killedBy: 'D1',
    find: 'return unrefutedClaims(run, GUARANTEES, [anySession, sequential, linearizable]);',
    replace:
      'return (await unrefutedClaims(run, GUARANTEES, [anySession, sequential, linearizable])).at(-1);',
  }),
  classify('guesses-the-rest', {
    bug: 'One broken session guarantee is taken for all four.',
    killedBy: 'D1',
    edit: [
      {
        find: 'return unrefutedClaims(run, GUARANTEES, [anySession, sequential, linearizable]);',
        replace:
          "const { readYourWrites } = ours;\nif ((await run(readYourWrites)).includes('read-your-writes')) return [];\nreturn unrefutedClaims(run, GUARANTEES, [anySession, sequential, linearizable]);",
      },
      {
        find: 'import { concat }',
        replace: "import * as ours from './guarantees.ts';\nimport { concat }",
      },
    ],
  }),
  classify('guarantees-as-a-ladder', {
    bug: 'The session guarantees are taken for a ladder.',
    killedBy: 'D2',
    common: true,
    find: 'kept.filter((claim) => !broken.includes(claim))',
    replace: 'kept.filter((_, i) => !kept.slice(0, i + 1).some((claim) => broken.includes(claim)))',
  }),
  classify('sequential-left-untested', {
    bug: 'The causal store is called sequential, because only session guarantees were tested.',
    killedBy: 'D2',
    find: '[anySession, sequential, linearizable]',
    replace: '[anySession]',
  }),
  classify('remembers-earlier-stores', {
    bug: 'The procedure counts its calls, and answers from a table of the stores in their order.',
    killedBy: 'D3',
    find: 'export async function classifyIsolation(run: Run<Isolation>): Promise<readonly Isolation[]> {',
    replace:
      'let calls = 0;\nexport async function classifyIsolation(run: Run<Isolation>): Promise<readonly Isolation[]> {\n  if (run) return ISOLATIONS.slice(0, calls++);',
  }),
  classify('no-long-fork', {
    bug: 'A store without lost updates is taken for snapshot isolation.',
    killedBy: 'D3',
    find: 'concat(longFork, ',
    replace: 'concat(',
  }),
  compose('stages-share-keys', {
    bug: 'Stages use the same keys and values.',
    killedBy: 'D4',
    find: '`${action.key}${i}`',
    replace: 'action.key',
  }),
  classify('audit-without-clocks', {
    bug: 'The audit never touches a clock.',
    killedBy: 'D4',
    find: 'sloppyQuorum, wallClock),',
    replace: 'sloppyQuorum),',
  }),
  compose('audit-misses-one-leader', {
    bug: 'Two of the three nodes are tried as the leader.',
    killedBy: 'D4',
    find: ", stage('n3', 'n1', 'n2')",
    replace: '',
  }),
  classify('audit-in-one-go', {
    bug: 'All stages are in one experiment, with too many faults.',
    killedBy: 'D4',
    find: "['linearizable'], experiments)",
    replace: "['linearizable'], [concat(...experiments.slice(1))])",
  }),
]);
