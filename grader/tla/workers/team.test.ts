/** Several workers give the answer of one: on real threads, and with helpers that are early, late or dead. */
import { expect, it } from 'vitest';
import { type CheckOptions, type CheckResult, check, checkWith } from '../check.ts';
import type { ModelSources } from '../model.ts';
import { resultJson } from '../report.ts';
import type { Checkpoint } from '../search/checkpoint.ts';
import type { Progress } from '../search/meter.ts';
import { enter, session } from '../stdlib/session.ts';
import { sample, written } from '../testing/models.ts';
import { Board } from './board.ts';
import { type Brief, drafterFor } from './helper.ts';
import { type Helper, startThread } from './thread.ts';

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

const modelWith = (claims: string) =>
  written(
    BODY,
    `CONSTANT Name = {a, b} ${claims.includes('NEXT') ? 'INIT Init' : 'SPECIFICATION Spec'} ${claims}`,
  );

const whole = (result: CheckResult) => [
  resultJson({ ...result, seconds: 0, notes: [] }),
  result.coverage,
];

/** In this thread. It drafts all that it can claim before any of it is entered. */
function eager(brief: Brief): Helper {
  const board = new Board(brief.workers, brief.board);
  const ofSearch = session();
  const drafter = drafterFor(brief);
  const own = session();
  enter(ofSearch);
  return {
    receive() {
      const slice = board.claim(7);
      enter(own);
      const drafted = slice && drafter.draft(slice);
      enter(ofSearch);
      return drafted;
    },
    end() {},
  };
}

/** Holds back its first slice of a level, so that the thread of the search drafts the others. */
function slow(brief: Brief): Helper {
  const { receive, end } = eager(brief);
  let held: ReturnType<typeof receive>;
  let asked = 0;
  return {
    receive() {
      new Board(brief.workers, brief.board).noteSent();
      if (held === undefined) [held, asked] = [receive(), 0];
      if (++asked < 50) return undefined;
      const due = held;
      held = undefined;
      return due;
    },
    end,
  };
}

function expectSame(start: typeof eager, model: ModelSources, options: CheckOptions = {}) {
  const result = checkWith(start, model, { ...options, workers: 2 });
  expect(whole(result)).toEqual(whole(check(model)));
  return result;
}

it.each([
  ['SYMMETRY Names', 'holds'],
  ['VIEW Seen ACTION_CONSTRAINT Rising', 'holds'],
  ['CONSTRAINT Shallow', 'holds'],
  ['NEXT Twice', 'holds'],
  ['PROPERTY Fills SYMMETRY Names', 'holds'],
  ['PROPERTY Rests', 'temporal'],
  ['INVARIANT Rare', 'invariant'],
  ['PROPERTY Calm', 'step'],
  ['NEXT Fill', 'deadlock'],
  ['INVARIANT Wrong', 'error'],
])('the same answer with %s', (claims, kind) => {
  const { outcome, notes } = expectSame(eager, modelWith(claims));
  expect(outcome.kind === 'found' ? outcome.finding.kind : outcome.kind).toBe(kind);
  expect(notes.join()).not.toContain('alone');
});

it.each([
  ['INVARIANT Prints', 'the steps use Print or PrintT'],
  ['INVARIANT Counts', 'the steps use TLCGet'],
  ['INVARIANT Sets', 'the steps use TLCSet'],
  ['INVARIANT Draws', 'the steps use random values'],
  [
    'VIEW Seen CONSTRAINT Rare PROPERTY Fills',
    'the model has a VIEW, a CONSTRAINT and a temporal property',
  ],
])('says why %s needs one worker', (claims, why) => {
  const printed: string[] = [];
  const { notes } = expectSame(slow, modelWith(claims), { onPrint: (text) => printed.push(text) });
  expect(notes).toContain(`one worker went on alone, as ${why}`);
  expect(printed).toHaveLength(claims.includes('Prints') ? 2 : 0);
});

it('does the work of a helper that has died with a slice', () => {
  let hasClaimed = false;
  const dying = (brief: Brief): Helper => {
    const receive = (): undefined => {
      hasClaimed ||= new Board(brief.workers, brief.board).claim(5) !== undefined;
    };
    return { receive, end() {} };
  };
  expectSame(dying, modelWith(''));
  expect(hasClaimed).toBe(true);
});

it('goes on from a checkpoint with another number of workers', () => {
  const model = sample('Commit', (config) => config.replace('m3', 'm3, m4, m5'));
  const saved: Checkpoint[] = [];
  const checkpoints = { saved: () => saved, save: (one: Checkpoint) => saved.push(one) };
  for (const workers of [1, 2])
    checkWith(eager, model, { workers, checkpoints, limits: { isFull: () => true } });
  expect(saved.at(-1)?.counts.expanded).toBe(1025);
  expectSame(eager, model, { checkpoints });
});

it('refuses a number of workers that it cannot have', () => {
  expect(() => check(modelWith(''), { workers: 0 })).toThrow(
    'workers is 0; give a whole number from 1 to 64',
  );
});

/** A small search would be over before a thread has started. This one begins when all have. */
function checkOnThreads(model: ModelSources, options: CheckOptions & { workers: number }) {
  const start = (brief: Brief): Helper => {
    const board = new Board(brief.workers, brief.board);
    const before = board.joined;
    const helper = startThread(brief);
    while (board.joined === before) {
      expect(helper.receive()).toBeUndefined();
      board.awaitMessage(0, 10);
    }
    return helper;
  };
  const atWork: number[] = [];
  const onProgress = ({ workers }: Progress) => atWork.push(workers);
  const result = checkWith(start, model, { ...options, onProgress });
  expect(atWork).toContain(options.workers);
  return result;
}

it('two threads stop at a limit where one does', () => {
  const model = sample('Paxos', (config) => config.replace('SYMMETRY Names', ''));
  const limits = { statesMax: 3000 };
  const result = checkOnThreads(model, { limits, workers: 2 });
  expect(result.outcome).toEqual({ kind: 'undecided', limit: 'states' });
  expect(whole(result)).toEqual(whole(check(model, { limits })));
});

it('four threads find the loop that one finds, while their tables grow', { tags: ['long'] }, () => {
  const model = sample('Commit', (config) =>
    config.replace('m3', 'm3, m4, m5, m6, m7').replace('Stable', 'Stable Decided'),
  );
  expect(whole(checkOnThreads(model, { workers: 4 }))).toEqual(whole(check(model)));
});
