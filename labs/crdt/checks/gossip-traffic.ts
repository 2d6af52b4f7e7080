/** Part B: the limits on messages and bytes. */
import { lastCalls } from '../../kit/calls.ts';
import { formatSeconds } from '../../kit/format.ts';
import { MESSAGES_MAX, QUIET_BYTES_MAX } from '../contract.ts';
import { clauses } from './clauses.ts';
import { TrafficMeter } from './traffic-meter.ts';
import type { CrdtCluster } from './types.ts';

/** Measures two seconds without operations, and returns the bytes per node and second. */
export function expectLowIdleTraffic(cluster: CrdtCluster): number {
  const meter = new TrafficMeter(cluster);
  cluster.run(2000);
  expectMessageRate(cluster, meter, 'nobody published anything');
  const bytesPerS = Math.round(meter.bytesPerS);
  if (bytesPerS <= QUIET_BYTES_MAX) return bytesPerS;
  return cluster.violate(
    clauses.heavy,
    `all nodes had the same 400 operations, and each sent ${bytesPerS} bytes a second`,
    {
      diagram: lastCalls(cluster, {
        title: 'that were answered',
        pick: ({ received }) => received !== undefined,
        rowsMax: 1,
      }),
    },
  );
}

export function expectMessageRate(
  cluster: CrdtCluster,
  meter: TrafficMeter,
  situation: string,
): void {
  const { node, messagesPerS } = meter.busiestNode;
  cluster.check(
    messagesPerS <= MESSAGES_MAX,
    clauses.chatty,
    `until ${formatSeconds(cluster.nowMs)} ${situation}, and ${node} sent ${Math.round(messagesPerS)} messages a second, requests and replies`,
  );
}
