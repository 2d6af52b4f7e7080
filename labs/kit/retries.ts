/** Lets an outage end just after a retry, so that a long backoff cannot pass by lucky timing. */
import type { Cluster, WireMessage } from 'faultlab';

/** Runs until a matching request is sent, or for `withinMs`. Removes the cluster's filter. */
export function runUntilRetry(
  cluster: Cluster,
  matches: (request: WireMessage) => boolean,
  withinMs: number,
): void {
  let hasRetried = false;
  cluster.filter((message) => {
    hasRetried ||= message.kind === 'request' && matches(message);
    return undefined;
  });
  cluster.runUntil(() => hasRetried, withinMs);
  cluster.filter(undefined);
}
