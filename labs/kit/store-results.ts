/** Validates the results of key-value operations. */
import type { Cluster } from 'faultlab';
import { storeRules } from './store-rules.ts';

type OperationKind = 'get' | 'put' | 'append' | 'cas';

interface Result {
  readonly value?: string;
  readonly done?: boolean;
}

const RESULT_TYPES = {
  get: 'string',
  cas: 'boolean',
  put: 'undefined',
  append: 'undefined',
} as const;

/**
 * Converts a resolved value into a result, and fails the run if its type is wrong.
 * `operationText` names the operation, as in `c2: get domi`.
 */
export function resultOf(
  cluster: Cluster,
  kind: OperationKind,
  value: unknown,
  operationText: string,
): Result {
  const evidence = `${operationText} resolved to ${JSON.stringify(value)}`;
  cluster.check(typeof value === RESULT_TYPES[kind], storeRules.unknownResult, evidence);
  if (kind === 'get') return { value: value as string };
  return kind === 'cas' ? { done: value as boolean } : {};
}

/** Whether an operation changed the store, and so must have had a log entry. */
export const hasWritten = (kind: OperationKind, { done }: Result): boolean =>
  kind === 'put' || kind === 'append' || done === true;
