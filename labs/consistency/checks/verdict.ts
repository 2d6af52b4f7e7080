/**
 * Checks the history of an experiment against a guarantee. Every violation comes with its proof.
 */
import {
  type Level,
  multiRegister,
  type TransactionHistory,
  verifyHistory,
  type WeakModel,
} from 'faultlab';
import type { Guarantee, Isolation } from '../contract.ts';
import {
  type CompletedOperation,
  type ExperimentHistory,
  formatActions,
  hasWrite,
  readsFrom,
  valuesOf,
} from './history.ts';
import { proveMissedDependency, proveStaleRead } from './proofs.ts';

export type Claim = Guarantee | Isolation | 'no-lost-writes';

export type Verdict =
  | { readonly type: 'broken'; readonly proof: readonly string[] }
  | { readonly type: 'no-proof' }
  /** The search gave up, so a violation is neither proved nor ruled out. */
  | { readonly type: 'undecided' };

const QUIESCENCE_MS = 1000;
const SEARCH_STEPS_MAX = 50_000;

/** The time after which a write that a read misses counts as lost rather than late. */
export const quiescentFromMs = ({ operations, faults }: ExperimentHistory) =>
  QUIESCENCE_MS +
  Math.max(
    0,
    ...faults.map(({ atMs, forMs }) => atMs + forMs),
    ...operations.filter(hasWrite).map(({ calledMs }) => calledMs),
  );

export function checkClaim(history: ExperimentHistory, claim: Claim): Verdict {
  const { operations } = history;
  switch (claim) {
    case 'linearizable':
      return checkByCycle(operations, 'strict-serializable') ?? checkBySearch(operations, claim);
    case 'sequential':
      return (
        checkByCycle(operations, 'strong-session-serializable') ??
        checkByCycle(operations, 'causal') ??
        checkBySearch(operations, claim)
      );
    case 'no-lost-writes': {
      const quiescentMs = quiescentFromMs(history);
      // Mark early reads as failed, because removing them would renumber the other operations.
      const withoutEarlyReads = operations.map(
        (operation): CompletedOperation =>
          hasWrite(operation) || operation.calledMs >= quiescentMs
            ? operation
            : { ...operation, answer: { outcome: 'fail' } },
      );
      return checkClaim({ ...history, operations: withoutEarlyReads }, 'linearizable');
    }
    default:
      return (
        checkByCycle(operations, claim === 'no-lost-updates' ? 'cursor-stability' : claim) ?? {
          type: 'no-proof',
        }
      );
  }
}

/** An operation without an answer may take effect at any later time. */
const spanOf = ({ client, calledMs, endedMs, answer: { outcome } }: CompletedOperation) => ({
  client,
  outcome,
  callAt: Number(calledMs.toFixed(1)),
  returnAt: outcome === 'unknown' ? Number.POSITIVE_INFINITY : Number(endedMs.toFixed(1)),
});

const transactionsOf = (operations: readonly CompletedOperation[]): TransactionHistory =>
  operations.map((operation) => {
    const microOps = (values: readonly (number | null)[]) =>
      operation.do.map((action, i) =>
        action.kind === 'write'
          ? (['w', action.key, action.value] as const)
          : (['r', action.key, values[i] ?? null] as const),
      );
    return { ...spanOf(operation), input: microOps([]), output: microOps(valuesOf(operation)) };
  });

/** Part D checks each history against every claim. */
const transactionHistories = new WeakMap<readonly CompletedOperation[], TransactionHistory>();

/** Looks for a dependency cycle, which is fast and easy to explain. */
function checkByCycle(
  operations: readonly CompletedOperation[],
  consistency: Level | WeakModel,
): Verdict | undefined {
  const history = transactionHistories.getOrInsertComputed(operations, () =>
    transactionsOf(operations),
  );
  const { verdict, evidence } = verifyHistory(history, {
    model: 'rw-register',
    consistency,
    stepsMax: 0,
  });
  if (verdict !== 'violated') return undefined;
  if (evidence.type === 'weak') {
    const stepwiseProof =
      consistency === 'writes-follow-reads' ? proveMissedDependency(operations) : undefined;
    return { type: 'broken', proof: stepwiseProof ?? evidence.result.story };
  }
  const { anomalies } = evidence.result;
  const lostUpdate = anomalies.find(
    ({ name }) => consistency === 'cursor-stability' && name === 'lost-update',
  );
  const { name, argument, transactions } = lostUpdate ?? anomalies[0]!;
  const nameOf = (index: number) => `op ${index + 1}`;
  const sentences = argument(nameOf);
  if (!/^G(0|1c|2|-)/.test(name)) {
    const stepwiseProof =
      consistency === 'strict-serializable' ? proveStaleRead(operations) : undefined;
    return { type: 'broken', proof: stepwiseProof ?? sentences };
  }
  const cycle = [...transactions, transactions[0]!].map(nameOf);
  return {
    type: 'broken',
    proof: sentences.map((reason, i) => `${cycle[i]} is before ${cycle[i + 1]}: ${reason}.`),
  };
}

/** Searches all orders of the operations. */
function checkBySearch(
  operations: readonly CompletedOperation[],
  consistency: 'linearizable' | 'sequential',
): Verdict {
  if (!operations.some(({ answer }) => answer.outcome === 'ok')) return { type: 'no-proof' };
  const history = operations.map((operation) => ({
    ...spanOf(operation),
    input: operation.do,
    output: valuesOf(operation),
  }));
  const model = multiRegister(
    Object.fromEntries(
      operations.flatMap((operation) => operation.do.map(({ key }) => [key, null])),
    ),
  );
  const { verdict, evidence } = verifyHistory(history, {
    model,
    consistency,
    stepsMax: SEARCH_STEPS_MAX,
  });
  if (verdict !== 'violated') return { type: verdict === 'ok' ? 'no-proof' : 'undecided' };
  if (evidence.type !== 'contradiction')
    return {
      type: 'broken',
      proof: ['No order that keeps that of each client explains all reads.'],
    };
  const unsatCore = operations.filter((operation) =>
    evidence.operations.some(
      ({ client, callAt }) => client === operation.client && callAt === spanOf(operation).callAt,
    ),
  );
  // Include the writes that the core reads from, so that the proof is self-contained.
  const proofOperations = operations.filter((operation) =>
    unsatCore.some((other) => other === operation || readsFrom(other, operation)),
  );
  const descriptions = proofOperations.map(
    ({ id, do: actions, answer }) => `op ${id} (${formatActions(actions, answer)})`,
  );
  return {
    type: 'broken',
    proof: [`No order that agrees with real time explains ${descriptions.join(', ')}.`],
  };
}
