/**
 * Checks the history of an experiment against a guarantee. Every violation comes with its proof.
 */
import {
  judgeHistory,
  type Level,
  multiRegister,
  type TransactionHistory,
  type WeakModel,
} from 'faultlab';
import type { Guarantee, Isolation } from '../contract.ts';
import { proveMissedCause, proveStaleRead } from '../feedback/proofs.ts';
import {
  type CompletedOperation,
  type ExperimentHistory,
  formatActions,
  readsFrom,
  valuesOf,
  writes,
} from './history.ts';

export type Claim = Guarantee | Isolation | 'no-lost-writes';

export type Verdict =
  | { readonly type: 'broken'; readonly proof: readonly string[] }
  | { readonly type: 'no-proof' }
  /** A search gave up: there may be a proof. */
  | { readonly type: 'undecided' };

const QUIET_MS = 1000;
const SEARCH_STEPS_MAX = 50_000;

/** The time after which a read that misses a write proves it lost, and not merely late. */
export const quietFromMs = ({ operations, faults }: ExperimentHistory) =>
  QUIET_MS +
  Math.max(
    0,
    ...faults.map(({ atMs, forMs }) => atMs + forMs),
    ...operations.filter(writes).map(({ calledMs }) => calledMs),
  );

export function checkClaim(recorded: ExperimentHistory, claim: Claim): Verdict {
  const { operations } = recorded;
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
      const quietMs = quietFromMs(recorded);
      // Early reads count as failed, so that all others keep their numbers.
      const counted = operations.map(
        (operation): CompletedOperation =>
          writes(operation) || operation.calledMs >= quietMs
            ? operation
            : { ...operation, answer: { outcome: 'fail' } },
      );
      return checkClaim({ ...recorded, operations: counted }, 'linearizable');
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

/** Looks for a dependency cycle, which is fast and easy to explain. */
function checkByCycle(
  operations: readonly CompletedOperation[],
  consistency: Level | WeakModel,
): Verdict | undefined {
  const history: TransactionHistory = operations.map((operation) => {
    const microOps = (values: readonly (number | null)[]) =>
      operation.do.map((action, i) =>
        action.kind === 'write'
          ? (['w', action.key, action.value] as const)
          : (['r', action.key, values[i] ?? null] as const),
      );
    return { ...spanOf(operation), input: microOps([]), output: microOps(valuesOf(operation)) };
  });
  const { verdict, grounds } = judgeHistory(history, {
    model: 'rw-register',
    consistency,
    stepsMax: 0,
  });
  if (verdict !== 'violated') return undefined;
  if (grounds.type === 'weak') {
    const chain = consistency === 'writes-follow-reads' ? proveMissedCause(operations) : undefined;
    return { type: 'broken', proof: chain ?? grounds.result.story };
  }
  const { anomalies } = grounds.result;
  const lost = anomalies.find(
    ({ name }) => consistency === 'cursor-stability' && name === 'lost-update',
  );
  const { name, argument, transactions } = lost ?? anomalies[0]!;
  const nameOf = (index: number) => `op ${index + 1}`;
  const sentences = argument(nameOf);
  if (!/^G(0|1c|2|-)/.test(name)) {
    const chain = consistency === 'strict-serializable' ? proveStaleRead(operations) : undefined;
    return { type: 'broken', proof: chain ?? sentences };
  }
  const cycle = [...transactions, transactions[0]!].map(nameOf);
  return {
    type: 'broken',
    proof: sentences.map((why, i) => `${cycle[i]} is before ${cycle[i + 1]}: ${why}.`),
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
  const { verdict, grounds } = judgeHistory(history, {
    model,
    consistency,
    stepsMax: SEARCH_STEPS_MAX,
  });
  if (verdict !== 'violated') return { type: verdict === 'ok' ? 'no-proof' : 'undecided' };
  if (grounds.type !== 'contradiction')
    return {
      type: 'broken',
      proof: ['No order that keeps that of each client explains all reads.'],
    };
  const core = operations.filter((operation) =>
    grounds.operations.some(
      ({ client, callAt }) => client === operation.client && callAt === spanOf(operation).callAt,
    ),
  );
  // The proof can only be followed with the writes whose values are read in it.
  const relevant = operations.filter((operation) =>
    core.some((other) => other === operation || readsFrom(other, operation)),
  );
  const descriptions = relevant.map(
    ({ id, do: actions, answer }) => `op ${id} (${formatActions(actions, answer)})`,
  );
  return {
    type: 'broken',
    proof: [`No order that agrees with real time explains ${descriptions.join(', ')}.`],
  };
}
