/**
 * A check request is a validated history with a claim about it, in the form that one kind of
 * checker takes. Histories from programs and from files both pass through here, so both are
 * rejected for the same reasons.
 */
import {
  type Claim,
  type InvariantClaim,
  isInvariantClaim,
  isNamedClaim,
  isTransactionClaim,
  type NamedClaim,
  type TransactionClaim,
  validateClaim,
} from './claim.ts';
import { Clock } from './clock.ts';
import { defineModel } from './define-model.ts';
import { counterReader, queueReader, setReader } from './formats/collections.ts';
import { expandDrains } from './formats/drains.ts';
import { HistoryError } from './formats/form.ts';
import {
  distinguishesEmptyFromMissing,
  kvReaderFor,
  mutexReader,
  registerReader,
} from './formats/objects.ts';
import { type ModelReader, readOperations } from './formats/reader.ts';
import type { RawOperation } from './formats/recording.ts';
import { readTransactions } from './formats/transactions.ts';
import { asOperation, asVerbatim, unpacked } from './formats/unpack.ts';
import { type History, locationOf, MalformedHistory } from './history.ts';
import { bank } from './invariants/bank.ts';
import type { InvariantWorkload } from './invariants/invariant.ts';
import { comments, setFull } from './invariants/sets.ts';
import type { ModelClaim } from './judge-objects.ts';
import type { JudgeOptions } from './judgement.ts';
import { requireShapes } from './shapes.ts';
import type { TransactionHistory } from './transactions/columns.ts';
import { anomaliesForbiddenBy } from './transactions/levels.ts';
import { type RecordedHistory, requireSequentialClients, validated } from './validate.ts';
import { ValueInterner } from './value.ts';
import { isWeak } from './weak/models.ts';

export type CheckRequest = TypedCheckRequest & {
  /** The number of operations that were recorded. Those that constrain nothing may be gone. */
  readonly recorded: number;
};

type TypedCheckRequest =
  | {
      readonly type: 'objects';
      readonly history: History;
      readonly claim: ModelClaim<unknown, unknown, unknown>;
    }
  | {
      readonly type: 'transactions';
      readonly history: TransactionHistory;
      readonly claim: TransactionClaim;
    }
  | {
      readonly type: 'invariant';
      readonly history: History;
      readonly claim: JudgeOptions;
      readonly workload: InvariantWorkload<unknown, unknown>;
    };

/**
 * Builds the request for a history from a program. @throws {MalformedHistory | ModelError |
 * TypeError}
 */
export function requestOf(history: RecordedHistory, claim: Claim): CheckRequest {
  return { ...programRequest(history, claim), recorded: history.length };
}

function programRequest(recorded: RecordedHistory, given: Claim): TypedCheckRequest {
  validateClaim(given);
  const clock = new Clock();
  const history = validated(recorded, clock);
  const claim = { ...given, showTime: given.showTime ?? clock.show };
  if (needsSequentialClients(claim)) requireSequentialClients(history);
  // The checkers of transactions validate their shape as they read them.
  if (isTransactionClaim(claim))
    return { type: 'transactions', history: history as TransactionHistory, claim };
  if (!isNamedClaim(claim) && !isInvariantClaim(claim)) return customModelRequest(history, claim);
  try {
    const request = builtInRequest(unpacked(asVerbatim(history)), claim, { isEtcdLog: false });
    // The readers used each operation's position as its line number, so restore the real one.
    for (const read of request.history)
      Object.assign(read, { line: history[read.line! - 1]!.line });
    return request;
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const advice = error.todo === undefined ? '' : ` (${error.todo})`;
    throw new MalformedHistory(`${locationOf(history, error.line - 1)}: ${error.message}${advice}`);
  }
}

/**
 * Builds the request for a history from a file. @throws {HistoryError | MalformedHistory |
 * ModelError | TypeError}
 */
export function requestOfFile(
  raw: readonly RawOperation[],
  claim: Claim,
  source: Source,
): CheckRequest {
  return { ...fileRequest(raw, claim, source), recorded: raw.length };
}

interface Source {
  readonly isEtcdLog: boolean;
}

function fileRequest(
  raw: readonly RawOperation[],
  claim: Claim,
  source: Source,
): TypedCheckRequest {
  validateClaim(claim);
  if (needsSequentialClients(claim)) requireSequentialClients(raw);
  if (isTransactionClaim(claim)) {
    const values = new ValueInterner();
    const history = readTransactions(unpacked(raw), values);
    return {
      type: 'transactions',
      history,
      claim: { ...claim, initial: values.of(claim.initial) },
    };
  }
  const withoutInvocation = raw.find(({ lacksInvocation }) => lacksInvocation);
  if (withoutInvocation !== undefined && claim.model !== 'bank') {
    const what = 'the file has only ends of operations; this model needs their beginnings, too';
    throw new HistoryError(withoutInvocation.line, `${what} (:type :invoke)`);
  }
  return isNamedClaim(claim) || isInvariantClaim(claim)
    ? builtInRequest(unpacked(raw), claim, source)
    : customModelRequest(raw.map(asOperation), claim);
}

function needsSequentialClients(claim: Claim): boolean {
  if (!isTransactionClaim(claim))
    return 'consistency' in claim && claim.consistency === 'sequential';
  const { consistency = 'strict-serializable' } = claim;
  return isWeak(consistency) || anomaliesForbiddenBy(consistency).includes('G0-process');
}

function customModelRequest(
  history: History,
  claim: Exclude<Claim, { readonly model: string }>,
): TypedCheckRequest {
  const model = defineModel(claim.model);
  requireShapes(model, history);
  return { type: 'objects', history, claim: { ...claim, model } };
}

function builtInRequest(
  raw: readonly RawOperation[],
  claim: NamedClaim | InvariantClaim,
  { isEtcdLog }: Source,
): TypedCheckRequest {
  if (isInvariantClaim(claim)) {
    const workloads = { bank: bank(claim), 'set-full': setFull, comments };
    const workload: InvariantWorkload<unknown, unknown> = workloads[claim.model];
    return { type: 'invariant', history: readOperations(workload, raw), claim, workload };
  }
  const { model: name, initial = null } = claim;
  const registers = () => registerReader({ initial, isFailedCasObserved: isEtcdLog });
  const readers: Record<typeof name, () => ModelReader<unknown, unknown, unknown>> = {
    kv: () => (distinguishesEmptyFromMissing(raw) ? registers() : kvReaderFor(initial)),
    register: registers,
    cas: registers,
    mutex: () => mutexReader,
    counter: counterReader,
    set: () => setReader,
    queue: () => queueReader,
  };
  const reader = readers[name]();
  const history = readOperations(reader, name === 'queue' ? expandDrains(raw) : raw);
  return { type: 'objects', history, claim: { ...claim, model: reader.model } };
}
