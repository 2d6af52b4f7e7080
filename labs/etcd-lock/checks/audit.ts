/**
 * Part B: compares the calls that a mirror made on its copy with the changes that really happened.
 */
import { type Failure, failureOf, type Rule } from 'faultlab';
import type { Listing, WatchEvent } from 'faultlab/etcd';
import { clauses } from './clauses.ts';

/**
 * A call on the copy. At that time, etcd had compacted all changes before revision `compactedAt`.
 */
export type CopyCall =
  | { readonly type: 'reset'; readonly listing: Listing; readonly compactedAt: number }
  | { readonly type: 'apply'; readonly event: WatchEvent };

export type AuditResult =
  /** `next` is the first change that the copy lacks. */
  | { readonly type: 'ok'; readonly next: WatchEvent | undefined }
  | { readonly type: 'violated'; readonly violation: Failure };

export function formatEvent(event: WatchEvent | undefined): string {
  if (!event) return 'nothing';
  return `${event.type} ${event.key}${event.value ? ` = ${event.value}` : ''} (revision ${event.revision})`;
}

/** The keys that exist after these changes. */
export function stateAfter(changes: readonly WatchEvent[]): WatchEvent[] {
  return [...new Map(changes.map((change) => [change.key, change])).values()].filter(
    ({ type }) => type === 'put',
  );
}

const formatEntries = (entries: readonly { key: string; value: string }[]) =>
  entries
    .map(({ key, value }) => `${key} = ${value}`)
    .sort()
    .join(', ') || 'nothing';

const violated = (clause: Rule, evidence: string): AuditResult => ({
  type: 'violated',
  violation: failureOf(clause, evidence),
});

export function checkCopyCalls(
  calls: readonly CopyCall[],
  changes: readonly WatchEvent[],
): AuditResult {
  /** How many of the changes the copy has. */
  let appliedCount = 0;
  for (const [i, call] of calls.entries()) {
    if (call.type === 'apply') {
      const [actual, expected] = [formatEvent(call.event), formatEvent(changes[appliedCount++])];
      if (actual === expected) continue;
      return violated(clauses.eachChangeOnce, `it got ${actual}; the next change was ${expected}`);
    }
    const { listing, compactedAt } = call;
    const copyRevision = changes[appliedCount - 1]?.revision ?? 0;
    if (i > 0 && compactedAt <= copyRevision) {
      return violated(
        clauses.needlessReset,
        `it was at revision ${copyRevision}, and etcd still had all changes since`,
      );
    }
    const before = changes.filter(({ revision }) => revision <= listing.revision);
    if (before.length < appliedCount) {
      return violated(
        clauses.neverGoesBack,
        `the copy was at revision ${copyRevision}, and was reset to revision ${listing.revision}`,
      );
    }
    const [actual, expected] = [formatEntries(listing.entries), formatEntries(stateAfter(before))];
    if (actual !== expected) {
      return violated(
        clauses.trueListing,
        `the copy was at revision ${copyRevision}, and got ${actual} for revision ${listing.revision}; etcd had ${expected}`,
      );
    }
    appliedCount = before.length;
  }
  return { type: 'ok', next: changes[appliedCount] };
}
