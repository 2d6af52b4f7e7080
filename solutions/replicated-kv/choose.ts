/**
 * Chooses the next primary: the replica whose last entry has the highest epoch, and among those the
 * longest log. A longer log that ends in an earlier epoch has entries that a later primary lacked,
 * so they were never acknowledged.
 */
import type { NodeId } from 'faultlab/node';
import type { Report } from './contract.ts';

export default function choose(reports: readonly Report[]): NodeId {
  const [best] = reports.toSorted(
    (a, b) => b.last.epoch - a.last.epoch || b.last.index - a.last.index,
  );
  return best?.replica ?? '';
}
