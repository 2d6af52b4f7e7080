/**
 * Which version of a key wins: the same rule in all stores. They differ in where the stamps come
 * from.
 */
import type { Action } from '../contract.ts';
import type { Version } from './protocol.ts';

export function newestVersion(versions: readonly Version[], key: string): Version | undefined {
  return versions
    .filter((version) => version.key === key)
    .sort((a, b) => a.stamp - b.stamp || a.id - b.id)
    .at(-1);
}

export const nextStamp = (versions: readonly Version[]) =>
  1 + Math.max(0, ...versions.map(({ stamp }) => stamp));

/** The versions that the writes among these actions create. */
export const versionsOf = (
  actions: readonly Action[],
  metadata: Pick<Version, 'id' | 'stamp'>,
): Version[] =>
  actions.flatMap((action) =>
    action.kind === 'write' ? { key: action.key, value: action.value, ...metadata } : [],
  );

export const resultOf = (action: Action, versions: readonly Version[]) =>
  action.kind === 'write' ? action.value : (newestVersion(versions, action.key)?.value ?? null);

export const okAnswer = (actions: readonly Action[], versions: readonly Version[]) =>
  ({ outcome: 'ok', values: actions.map((action) => resultOf(action, versions)) }) as const;

export const isWrite = (action: Action) => action.kind === 'write';
