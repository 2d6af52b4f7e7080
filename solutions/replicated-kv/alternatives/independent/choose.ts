/** The choice of the next primary among the replicas that answered a fence. */
import type { NodeId } from 'faultlab/node';
import type { Report } from '../../contract.ts';

/**
 * The replica with the most up-to-date log: the latest epoch at its end, then the highest index.
 */
export default function choose(reports: readonly Report[]): NodeId {
  const [best] = [...reports].sort(
    (a, b) => b.last.epoch - a.last.epoch || b.last.index - a.last.index,
  );
  if (!best) throw new RangeError('cannot choose a primary without reports');
  return best.replica;
}
