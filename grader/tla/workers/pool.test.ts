/**
 * Several workers give the same result as one: on real threads, and with fake helpers that are
 * early, late or dead.
 */
import { expect, it } from 'vitest';
import { type CheckOptions, type CheckResult, check, checkWith } from '../check.ts';
import type { ModelSources } from '../model.ts';
import { resultJson } from '../report.ts';
import type { Checkpoint } from '../search/checkpoint.ts';
import type { Progress } from '../search/stats.ts';
import { currentContext, setContext } from '../stdlib/tlc-context.ts';
import { inlineModel, sampleModel } from '../testing/models.ts';
import { createSpeculator, type HelperSetup } from './helper.ts';
import { type HelperThread, startThread } from './thread.ts';
import { WorkQueue } from './work-queue.ts';

const BODY = String.raw`EXTENDS Integers, TLC
CONSTANT Name
VARIABLES x, has, last
vars == <<x, has, last>>
Init == x \in 0..19 /\ has = [n \in Name |-> {}] /\ last = 0
Add(n, i) == (i > 0 \/ i > 1) /\ i \notin has[n]
             /\ has' = [has EXCEPT ![n] = @ \cup {i}] /\ last' = i /\ UNCHANGED x
Turn == x' = (x + 1) % 20 /\ UNCHANGED <<has, last>>
Fill == \E n \in Name, i \in 1..2 : Add(n, i)
Twice == (Fill \cdot Turn) \/ Turn
Spec == Init /\ [][Fill \/ Turn]_vars /\ WF_vars(Fill)
Names == Permutations(Name)
Seen == <<x, has>>
Full == \A n \in Name : has[n] = 1..2
Rare == ~(Full /\ x = 11)
Wrong == Rare \/ x = "a"
Calm == [][Rare']_vars
Fills == <>Full
Rests == <>[](x = 0)
Shallow == TLCGet("level") < 4
Rising == last' >= last
Prints == Rare \/ PrintT(last)
Counts == Rare \/ TLCGet("distinct") > 0
Sets == Rare \/ TLCSet(1, x)
Draws == Rare \/ RandomElement({x}) = x`;

const modelWith = (configText: string) =>
  inlineModel(
    BODY,
    `CONSTANT Name = {a, b} ${configText.includes('NEXT') ? 'INIT Init' : 'SPECIFICATION Spec'} ${configText}`,
  );

const comparable = (result: CheckResult) => [
  resultJson({ ...result, seconds: 0, notes: [] }),
  result.coverage,
];

/** A fake helper on this thread, which expands all it can claim before anything is replayed. */
function eagerHelper(setup: HelperSetup): HelperThread {
  const queue = new WorkQueue(setup.workers, setup.queue);
  const searchContext = currentContext();
  const speculator = createSpeculator(setup);
  const helperContext = currentContext();
  setContext(searchContext);
  return {
    receive() {
      const slice = queue.claim(7);
      setContext(helperContext);
      const result = slice && speculator.speculate(slice);
      setContext(searchContext);
      return result;
    },
    terminate() {},
  };
}

/** Delays its first slice of a level, so that the main thread speculates on the others. */
function slowHelper(setup: HelperSetup): HelperThread {
  const { receive, terminate } = eagerHelper(setup);
  let delayedResult: ReturnType<typeof receive>;
  let polls = 0;
  return {
    receive() {
      new WorkQueue(setup.workers, setup.queue).notifySent();
      if (delayedResult === undefined) [delayedResult, polls] = [receive(), 0];
      if (++polls < 50) return undefined;
      const result = delayedResult;
      delayedResult = undefined;
      return result;
    },
    terminate,
  };
}

function expectSame(start: typeof eagerHelper, model: ModelSources, options: CheckOptions = {}) {
  const result = checkWith(start, model, { ...options, workers: 2 });
  expect(comparable(result)).toEqual(comparable(check(model)));
  return result;
}

it.each([
  ['SYMMETRY Names', 'holds'],
  ['VIEW Seen ACTION_CONSTRAINT Rising', 'holds'],
  ['VIEW Seen SYMMETRY Names', 'holds'],
  ['VIEW Seen CONSTRAINT Rare PROPERTY Fills', 'holds'],
  ['CONSTRAINT Shallow', 'holds'],
  ['NEXT Twice', 'holds'],
  ['PROPERTY Fills SYMMETRY Names', 'holds'],
  ['PROPERTY Rests', 'temporal'],
  ['INVARIANT Rare', 'invariant'],
  ['PROPERTY Calm', 'step'],
  ['NEXT Fill', 'deadlock'],
  ['INVARIANT Wrong', 'error'],
])('gives the same result with %s', (configText, kind) => {
  const { outcome, notes } = expectSame(eagerHelper, modelWith(configText));
  expect(outcome.kind === 'found' ? outcome.finding.kind : outcome.kind).toBe(kind);
  expect(notes.join()).not.toContain('alone');
});

it.each([
  ['INVARIANT Prints', 'the steps use Print or PrintT'],
  ['INVARIANT Counts', 'the steps use TLCGet'],
  ['INVARIANT Sets', 'the steps use TLCSet'],
  ['INVARIANT Draws', 'the steps use random values'],
])('says why %s needs one worker', (configText, reason) => {
  const printed: string[] = [];
  const { notes } = expectSame(slowHelper, modelWith(configText), {
    onPrint: (text) => printed.push(text),
  });
  expect(notes).toContain(`one worker went on alone, as ${reason}`);
  expect(printed).toHaveLength(configText.includes('Prints') ? 2 : 0);
});

it('does the work of a helper that has died with a slice', () => {
  let hasClaimed = false;
  const dyingHelper = (setup: HelperSetup): HelperThread => {
    const receive = (): undefined => {
      hasClaimed ||= new WorkQueue(setup.workers, setup.queue).claim(5) !== undefined;
    };
    return { receive, terminate() {} };
  };
  expectSame(dyingHelper, modelWith(''));
  expect(hasClaimed).toBe(true);
});

it('resumes from a checkpoint with another number of workers', () => {
  const model = sampleModel('Commit', (config) => config.replace('m3', 'm3, m4, m5'));
  const saved: Checkpoint[] = [];
  const checkpoints = {
    saved: () => saved,
    save: (checkpoint: Checkpoint) => saved.push(checkpoint),
  };
  for (const workers of [1, 2])
    checkWith(eagerHelper, model, { workers, checkpoints, limits: { isFull: () => true } });
  expect(saved.at(-1)?.counts.expanded).toBe(1025);
  expectSame(eagerHelper, model, { checkpoints });
});

it('rejects an invalid number of workers', () => {
  expect(() => check(modelWith(''), { workers: 0 })).toThrow(
    'workers is 0; give a whole number from 1 to 64',
  );
});

/** Waits for each thread to start, because a small search would otherwise finish first. */
function checkOnThreads(model: ModelSources, options: CheckOptions & { workers: number }) {
  const start = (setup: HelperSetup): HelperThread => {
    const queue = new WorkQueue(setup.workers, setup.queue);
    const initialHelperCount = queue.helperCount;
    const helper = startThread(setup);
    while (queue.helperCount === initialHelperCount) {
      expect(helper.receive()).toBeUndefined();
      queue.awaitMessage(0, 10);
    }
    return helper;
  };
  const workerCounts: number[] = [];
  const onProgress = ({ workers }: Progress) => workerCounts.push(workers);
  const result = checkWith(start, model, { ...options, onProgress });
  expect(workerCounts).toContain(options.workers);
  return result;
}

it('two threads stop at a limit where one does', () => {
  const model = sampleModel('Paxos', (config) => config.replace('SYMMETRY Names', ''));
  const limits = { statesMax: 3000 };
  const result = checkOnThreads(model, { limits, workers: 2 });
  expect(result.outcome).toEqual({ kind: 'undecided', limit: 'states' });
  expect(comparable(result)).toEqual(comparable(check(model, { limits })));
});

it('four threads find the loop that one finds, while their tables grow', { tags: ['long'] }, () => {
  const model = sampleModel('Commit', (config) =>
    config.replace('m3', 'm3, m4, m5, m6, m7').replace('Stable', 'Stable Decided'),
  );
  expect(comparable(checkOnThreads(model, { workers: 4 }))).toEqual(comparable(check(model)));
});
