/**
 * Selects the few transactions to show from a history that is not serializable. A lost append
 * causes long cycles, so it is reported directly.
 */
import type { Failure } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { MAX_OFFSET_MS, type Step } from '../contract.ts';

interface CompletedCall {
  readonly client: string;
  readonly callId: number;
  readonly callAt: number;
  readonly returnAt: number;
}

interface Transaction extends CompletedCall {
  readonly steps: readonly Step[];
  readonly values: readonly (string | null)[];
}

/** The `about` of a finding that concerns these operations on these keys. */
export const findingSubject = (
  keys: readonly string[],
  ...operations: readonly CompletedCall[]
): Failure['about'] => ({
  keys,
  operations: operations.map(({ client, callId, callAt }) => ({
    client,
    callId,
    callAtMs: callAt,
  })),
  atMs: Math.max(...operations.map(({ returnAt }) => returnAt)),
});

/** Narrows a finding to the suspect transactions. `cycle` are those that the checker reported. */
export function narrowToSuspects(
  completed: readonly Transaction[],
  cycle: readonly Transaction[],
): Pick<Failure, 'about' | 'diagram' | 'hint'> & { readonly evidence?: string } {
  const touches = (transaction: Transaction, key: string, kind?: Step['kind']) =>
    transaction.steps.some((step) => step.key === key && step.kind === (kind ?? step.kind));
  for (const transaction of completed)
    for (const step of transaction.steps) {
      if (step.kind === 'get') continue;
      const { key, value } = step;
      const reader = completed.findLast((other) => touches(other, key, 'get'));
      // A read may miss writes that other clients completed within the last second.
      if (reader === undefined || reader.callAt < transaction.returnAt + 2 * MAX_OFFSET_MS)
        continue;
      const read =
        reader.values[
          reader.steps.findIndex((other) => other.key === key && other.kind === 'get')
        ] ?? '';
      const occurrences = read.split('.').filter((token) => `${token}.` === value).length;
      if (occurrences === 1) continue;
      const gapMs = (other: Transaction) => Math.abs(other.returnAt - transaction.returnAt);
      const concurrentWriters = completed
        .filter(
          (other) =>
            other !== transaction &&
            touches(other, key, 'append') &&
            other.callAt < transaction.returnAt,
        )
        .filter((other) => transaction.steps.length === 1 || other.returnAt > transaction.callAt)
        .sort((a, b) => gapMs(a) - gapMs(b));
      return {
        evidence: `${transaction.client} was told at ${formatSeconds(transaction.returnAt)} that it has appended "${value}" to ${key}; in what ${reader.client} read at ${formatSeconds(reader.callAt)}, that is ${occurrences === 0 ? 'lost' : `there ${occurrences} times`}`,
        diagram: undefined,
        about: findingSubject(
          [key],
          transaction,
          ...concurrentWriters.slice(0, occurrences === 0 ? 1 : 0),
        ),
        hint:
          occurrences === 0
            ? 'did the shard of this key promise, was it told the outcome that the client was told, and who else could write there meanwhile?'
            : 'which entries have each appended it, and what was its client told between them?',
      };
    }
  if (cycle.length === 0) return {};
  const keys = [...new Set(cycle.flatMap(({ steps }) => steps.map(({ key }) => key)))];
  const sharedKeys = keys.filter(
    (key) => cycle.filter((transaction) => touches(transaction, key)).length > 1,
  );
  return { about: findingSubject(sharedKeys.length > 0 ? sharedKeys : keys, ...cycle) };
}
