/**
 * Retries: etcd rejects requests during an election, and for some seconds after a member has
 * started.
 */
import { EtcdError, type EtcdNode, ServerError, until } from 'faultlab/etcd';

/**
 * Repeats a step until it succeeds. A step that failed may have taken effect, so it must be
 * idempotent.
 */
export async function retry<T>(what: string, step: () => Promise<T>): Promise<T> {
  const attempt = async () => {
    try {
      return { result: await step() };
    } catch (error) {
      if (!(error instanceof EtcdError || error instanceof ServerError)) throw error;
      console.log(error.message);
      return false;
    }
  };
  return (await until(what, attempt, { withinMs: 30_000, everyMs: 200 })).result;
}

/** Waits until a node has applied all that is committed, and resolves to that revision. */
export async function waitUntilServing(node: EtcdNode): Promise<number> {
  const read = () => node.range('health', { withinMs: 2000 });
  return (await retry(`${node.name} serves`, read)).revision;
}

export const statusOf = (node: EtcdNode) =>
  retry(`${node.name} gives its status`, () => node.status());
