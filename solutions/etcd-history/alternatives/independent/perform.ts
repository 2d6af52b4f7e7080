/** A correct client that compares values, never revisions, and writes before it reads. */
import { type Comparison, type EtcdCluster, EtcdError, type EtcdNode } from 'faultlab/etcd';
import type { Operation, Result } from './contract.ts';

export { hunt } from './hunt.ts';

const REQUEST_TIMEOUT = { withinMs: 2000 };

/** One operation, which tracks whether it has a write in flight. */
class Attempt {
  isInDoubt = false;
  private readonly node: EtcdNode;
  private readonly key: string;

  constructor(node: EtcdNode, key: string) {
    this.node = node;
    this.key = key;
  }

  async read(): Promise<string | undefined> {
    const { entries } = await this.node.range(this.key, REQUEST_TIMEOUT);
    return entries.find(({ key }) => key === this.key)?.value;
  }

  async write(value: string, ...compare: Comparison[]): Promise<boolean> {
    this.isInDoubt = true;
    const success = [{ put: this.key, value }];
    const { succeeded } = await this.node.txn({ compare, success }, REQUEST_TIMEOUT);
    this.isInDoubt = false;
    return succeeded;
  }

  swap(from: string | undefined, to: string): Promise<boolean> {
    const { key } = this;
    return this.write(to, from === undefined ? { key, createRevision: 0 } : { key, value: from });
  }

  async run(operation: Operation): Promise<Result> {
    switch (operation.kind) {
      case 'get':
        return { outcome: 'ok', value: (await this.read()) ?? '' };
      case 'put':
        await this.write(operation.value);
        return { outcome: 'ok' };
      case 'cas': {
        const { from, to } = operation;
        // Keys are never deleted, so a key that exists now still exists at the second request.
        const done =
          (from === '' && (await this.swap(undefined, to))) || (await this.swap(from, to));
        return { outcome: 'ok', done };
      }
      case 'append': {
        let old: string | undefined;
        while (!(await this.swap(old, (old ?? '') + operation.value))) old = await this.read();
        return { outcome: 'ok' };
      }
    }
  }
}

export async function perform(
  cluster: EtcdCluster,
  name: string,
  operation: Operation,
): Promise<Result> {
  const attempt = new Attempt(cluster.node(name), operation.key);
  try {
    return await attempt.run(operation);
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    return { outcome: attempt.isInDoubt && error.code !== 'unreachable' ? 'unknown' : 'fail' };
  }
}
