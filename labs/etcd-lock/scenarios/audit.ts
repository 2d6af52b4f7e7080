/** Part B: holds what a mirror has told its copy against what really happened. Pure. */
import type { Violation } from 'faultlab';
import type { Listing, WatchEvent } from 'faultlab/etcd';

/** `compactedAt`: the revision before which etcd had forgotten all changes, at the time of the call. */
export type Told =
  | { readonly type: 'reset'; readonly listing: Listing; readonly compactedAt: number }
  | { readonly type: 'apply'; readonly event: WatchEvent };

export type Audit =
  /** `next` is the first change that the copy lacks. */
  | { readonly type: 'sound'; readonly next: WatchEvent | undefined }
  | { readonly type: 'broken'; readonly broken: Violation };

export function inWords(event: WatchEvent | undefined): string {
  if (!event) return 'nothing';
  return `${event.type} ${event.key}${event.value ? ` = ${event.value}` : ''} (revision ${event.revision})`;
}

/** The keys that are there after these changes. */
export function stateAfter(changes: readonly WatchEvent[]): WatchEvent[] {
  return [...new Map(changes.map((change) => [change.key, change])).values()].filter(
    ({ type }) => type === 'put',
  );
}

const pairsOf = (entries: readonly { key: string; value: string }[]) =>
  entries
    .map(({ key, value }) => `${key} = ${value}`)
    .sort()
    .join(', ') || 'nothing';

const broken = (why: Violation): Audit => ({ type: 'broken', broken: why });

export function audit(told: readonly Told[], changes: readonly WatchEvent[]): Audit {
  /** How many of the changes the copy has. */
  let count = 0;
  for (const [i, call] of told.entries()) {
    if (call.type === 'apply') {
      const [got, wanted] = [inWords(call.event), inWords(changes[count++])];
      if (got === wanted) continue;
      return broken({
        ruleId: 'each-change-once',
        rule: 'The copy gets each change once, in order (contract, Copy)',
        evidence: `it got ${got}; the next change was ${wanted}`,
        lookAt: 'up to which revision was the copy complete, and at which did your watch begin?',
      });
    }
    const { listing, compactedAt } = call;
    const reached = changes[count - 1]?.revision ?? 0;
    if (i > 0 && compactedAt <= reached) {
      return broken({
        ruleId: 'needless-reset',
        rule: 'The copy is reset only when the changes that it lacks have been compacted (contract, Copy)',
        evidence: `it was at revision ${reached}, and etcd still had all changes since`,
        lookAt: 'what does a listing say about a key that came and went in the meantime?',
      });
    }
    const before = changes.filter(({ revision }) => revision <= listing.revision);
    const [got, wanted] = [pairsOf(listing.entries), pairsOf(stateAfter(before))];
    if (got !== wanted || before.length < count) {
      return broken({
        ruleId: 'true-listing',
        rule: 'A reset gives the keys as they were at its revision, and never goes back (handout, The contract)',
        evidence: `the copy was at revision ${reached}, and got ${got} for revision ${listing.revision}; etcd had ${wanted}`,
        lookAt: 'do the entries and the revision come from one answer?',
      });
    }
    count = before.length;
  }
  return { type: 'sound', next: changes[count] };
}
