/** What happened around a repair by hand, for the review that `lab verify` gives of an incident. */
import type { Write } from '../../servers/harness/cluster/workload.ts';
import type { ScenarioContext } from '../../servers/harness/scenario/context.ts';

export interface Episode {
  /** Which run it was. Until the verdict only the daemon knows that, as it gives the cause away. */
  readonly run: { readonly lab: string; readonly scenario: string; readonly seed: number };
  /** What the scenario has planted. */
  readonly planted: readonly string[];
  /** All that it did before the person took over. `agoMs` counts back from then. */
  readonly events: readonly { readonly agoMs: number; readonly text: string }[];
  /** For each node, the writes that were sent to it during the repair and have come to an end. */
  readonly writes: readonly NodeWrites[];
}

export interface NodeWrites {
  readonly node: string;
  readonly acknowledged: number;
  /** Refused by the server, or never sent as it took no connection. */
  readonly failed: number;
  readonly unknown: number;
}

/** Call this when the person takes over, and the function that it returns when they are done. */
export function beginEpisode(ctx: ScenarioContext, run: Episode['run']): () => Episode {
  const planted = ctx.causes.map(({ text }) => text);
  const events = ctx.record
    .filter(({ isAnnotation }) => isAnnotation)
    .map(({ atMs, text }) => ({ agoMs: ctx.nowMs - atMs, text }));
  const earlierCounts = ctx.workloads.map(({ writes }) => writes.length);
  return () => {
    const endedWrites = ctx.workloads
      .flatMap(({ writes }, i) => writes.slice(earlierCounts[i]))
      .filter(({ completedAtMs }) => Number.isFinite(completedAtMs));
    const writes = ctx.cluster.nodes.map(({ name }) => countWritesTo(name, endedWrites));
    return { run, planted, events, writes };
  };
}

function countWritesTo(node: string, writes: readonly Write[]): NodeWrites {
  const ofNode = writes.filter((write) => write.node === node);
  const { ok = [], fail = [], unknown = [] } = Object.groupBy(ofNode, ({ outcome }) => outcome);
  return { node, acknowledged: ok.length, failed: fail.length, unknown: unknown.length };
}
