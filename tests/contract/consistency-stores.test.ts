/**
 * The lab `consistency` trusts its catalogue of stores. Random experiments verify it: none violates
 * a guarantee that a store keeps, and each guarantee that it lacks is violated by some. The last
 * test covers the messages for malformed experiments.
 */
import { join } from 'node:path';
import type { Rng } from 'faultlab';
import { afterAll, describe, expect, test } from 'vitest';
import { ROOT } from '../../grader/os/paths.ts';
import { openBundle } from '../../grader/runners/simulation/open.ts';
import { loadSubmission } from '../../grader/submission/load.ts';
import {
  type ExperimentHistory,
  formatHistory,
  isOk,
} from '../../labs/consistency/checks/history.ts';
import { NODE_COUNTS, runExperiment } from '../../labs/consistency/checks/run-experiment.ts';
import {
  CAUSAL_STORE,
  FLAWED_STORES,
  LEADER_STORE,
  QUORUM_STORE,
  SEQUENTIAL_STORE,
  SESSION_STORES,
  type Store,
  TRANSACTIONAL_STORES,
} from '../../labs/consistency/checks/stores.ts';
import { CLIENTS, NODES, validateExperiment } from '../../labs/consistency/checks/validation.ts';
import { type Claim, checkClaim } from '../../labs/consistency/checks/verdict.ts';
import {
  type Experiment,
  type Fault,
  GUARANTEES,
  ISOLATIONS,
  read,
  write,
} from '../../labs/consistency/contract.ts';
import lab from '../../labs/consistency/lab.ts';
import { LONG, QUICK } from './options.ts';

const OPERATIONS = 24;
const SEEDS = Number(process.env.STORE_SEEDS ?? 40);

const submission = await loadSubmission(lab, join(ROOT, 'solutions', lab.slug));
if ('problems' in submission) throw new Error(JSON.stringify(submission.problems));
const session = await openBundle(lab, submission.loaded);
afterAll(() => session.close());

const hasTransactions = ({ config }: Store) => config.kind === 'transactions';

function randomFault(rng: Rng, spanMs: number): Fault {
  const [node = 'n1', to = 'n2'] = rng.shuffle(NODES);
  const baseFault = {
    node,
    atMs: rng.real(0, spanMs),
    forMs: rng.int(1, rng.pick([10, 200, 800])),
  };
  return rng.pick<Fault>([
    { ...baseFault, do: 'isolate' },
    { ...baseFault, do: 'crash' },
    { ...baseFault, do: 'cut', to },
    { ...baseFault, do: 'slow', byMs: rng.int(1, rng.pick([90, 500])) },
    { ...baseFault, do: 'clock', byMs: rng.int(-2000, 2000) },
  ]);
}

function randomExperiment(rng: Rng, store: Store): Experiment {
  const spanMs = rng.pick([30, 400, 2000]);
  const keys = ['x', 'y', 'z'].slice(0, rng.int(1, 3));
  let value = 0;
  const randomActions = () => {
    const reads = rng.shuffle(keys).slice(0, rng.int(1, 3)).map(read);
    if (rng.chance(0.55)) return reads;
    const drawWrite = () => write(rng.pick(reads).key, value++);
    return hasTransactions(store)
      ? [...reads, ...Array.from({ length: rng.int(1, 2) }, drawWrite)]
      : [drawWrite()];
  };
  return {
    operations: Array.from({ length: OPERATIONS }, () => ({
      atMs: rng.real(0, spanMs),
      client: rng.pick(CLIENTS),
      node: rng.pick(NODES),
      do: randomActions(),
    })),
    faults: Array.from({ length: hasTransactions(store) ? 0 : rng.pick([0, 3, 10]) }, () =>
      randomFault(rng, spanMs),
    ),
  };
}

/** One operation at a time, and no faults. */
const faultFreeExperiment = (rng: Rng, store: Store): Experiment => ({
  operations: randomExperiment(rng, store).operations.map((operation, i) => ({
    ...operation,
    atMs: 40 * i,
  })),
});

async function recordHistory(
  store: Store,
  seed: number,
  createExperiment = randomExperiment,
): Promise<ExperimentHistory> {
  let history: ExperimentHistory | undefined;
  const { result } = await session.run(
    {
      id: 'T1',
      title: store.name,
      points: 0,
      hint: '',
      nodes: NODE_COUNTS,
      run(cluster) {
        history = runExperiment(cluster, createExperiment(cluster.rng, store), {
          store,
          leader: cluster.rng.pick(NODES),
        });
      },
    },
    seed,
  );
  expect(result.finding ?? result.undecided).toBeUndefined();
  return history!;
}

const violates = (history: ExperimentHistory, claim: Claim) =>
  checkClaim(history, claim).type === 'broken';

async function expectGuaranteesHold(store: Store, seeds: number): Promise<void> {
  let okCount = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const history = await recordHistory(store, seed);
    const violatedGuarantees = store.guarantees.filter((claim) => violates(history, claim));
    expect(violatedGuarantees, [`seed ${seed}`, ...formatHistory(history)].join('\n')).toEqual([]);
    okCount += history.operations.filter(isOk).length;
  }
  // A store that rejects every operation would satisfy all guarantees vacuously.
  expect(okCount).toBeGreaterThan((seeds * OPERATIONS) / 2);
}

for (const store of [
  CAUSAL_STORE,
  SEQUENTIAL_STORE,
  QUORUM_STORE,
  LEADER_STORE,
  ...TRANSACTIONAL_STORES.slice(-2),
])
  test(`${store.name} keeps its guarantees in a few experiments`, QUICK, () =>
    expectGuaranteesHold(store, 5),
  );

for (const store of [
  ...SESSION_STORES,
  SEQUENTIAL_STORE,
  QUORUM_STORE,
  LEADER_STORE,
  ...TRANSACTIONAL_STORES,
]) {
  describe(store.name, LONG, () => {
    test('keeps its guarantees', () => expectGuaranteesHold(store, SEEDS));

    test('breaks all others', async () => {
      let unviolatedGuarantees = [...(hasTransactions(store) ? ISOLATIONS : GUARANTEES)].filter(
        (claim) => !store.guarantees.includes(claim),
      );
      for (let seed = 1; seed <= 500 && unviolatedGuarantees.length > 0; seed++) {
        const history = await recordHistory(store, seed);
        unviolatedGuarantees = unviolatedGuarantees.filter((claim) => !violates(history, claim));
      }
      expect(unviolatedGuarantees).toEqual([]);
    });
  });
}

// Part B shows, with each seed, that a fault exposes the bug.
for (const store of [...Object.values(FLAWED_STORES), QUORUM_STORE, LEADER_STORE]) {
  test(`${store.name} is linearizable and answers in 30 ms while all is calm`, LONG, async () => {
    for (let seed = 1; seed <= SEEDS / 10; seed++) {
      const history = await recordHistory(store, seed, faultFreeExperiment);
      expect(checkClaim(history, 'linearizable').type).toBe('no-proof');
      expect(
        history.operations.filter(
          (operation) => !isOk(operation) || operation.endedMs - operation.calledMs > 30,
        ),
      ).toEqual([]);
    }
  });
}

test('a malformed experiment gets a message with the path, the value and what is allowed', () => {
  const validOperation = { atMs: 0, client: 'c1', node: 'n1', do: [read('x')] };
  const withOperation = (overrides: object) => ({
    operations: [{ ...validOperation, ...overrides }],
  });
  const withFault = (fault: object) => ({
    operations: [validOperation],
    faults: [{ atMs: 0, forMs: 1, node: 'n1', ...fault }],
  });
  const problems = [
    undefined,
    { steps: [] },
    { operations: [] },
    { operations: [null] },
    withOperation({ atMs: Number.NaN }),
    withOperation({ client: 'c5' }),
    withOperation({ do: read('x') }),
    withOperation({ do: [read('__proto__')] }),
    withOperation({ do: [write('x', 0.5)] }),
    withOperation({ do: [read('x'), write('x', 1)] }),
    withFault({ do: 'constructor' }),
    withFault({ do: 'slow' }),
    withFault({ do: 'cut', to: 'n1' }),
  ].map((input) =>
    validateExperiment(input, 'mine', { operationsMax: 8, faultsMax: 1, hasTransactions: false }),
  );
  expect(problems.join('\n')).toMatchInlineSnapshot(`
    "mine is missing; allowed: an object
    a member of mine is "steps"; allowed: operations, faults
    mine.operations.length is 0; allowed: 1 to 8
    mine.operations[0] is null; allowed: an object
    mine.operations[0].atMs is NaN; allowed: 0 to 30000
    mine.operations[0].client is "c5"; allowed: c1, c2, c3, c4
    mine.operations[0].do is {"kind":"read","key":"x"}; allowed: a list
    mine.operations[0].do[0].key is "__proto__"; allowed: a letter, and up to 7 more letters or digits
    mine.operations[0].do[0].value is 0.5; allowed: a whole number from 0 to 9999
    mine.operations[0] has a write among 2 actions; this store has no transactions, so give the write an operation of its own
    mine.faults[0].do is "constructor"; allowed: isolate, cut, slow, crash, clock
    mine.faults[0].byMs is missing; allowed: 1 to 500
    mine.faults[0] cuts n1 from itself; "to" must be another node"
  `);
});
