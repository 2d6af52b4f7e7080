/** Asserts what the handout of `etcd-history` promises, and then runs the reference. */
import type { EtcdCluster } from 'faultlab/etcd';
import type { Harness, RegisterOperation, Result } from '../../../labs/etcd-history/contract.ts';
import * as reference from '../../../solutions/etcd-history/perform.ts';
import { precondition } from '../precondition.ts';

export * from '../../../solutions/etcd-history/perform.ts';

export async function hunt(cluster: EtcdCluster, harness: Harness): Promise<void> {
  for (const { name } of cluster.nodes) await checkWithoutFaults(harness, name);
  await reference.hunt(cluster, {
    ...harness,
    invoke: (name, operation) => invoke(harness, name, operation),
  });
}

async function checkWithoutFaults(harness: Harness, name: string): Promise<void> {
  const key = `probe-${name}`;
  const first = await invoke(harness, name, { kind: 'get', key });
  if (first.outcome === 'ok') {
    precondition(first.value === '', 'a key that was never written is empty', first);
  }
  await invoke(harness, name, { kind: 'cas', key, from: 'absent', to: 'unused' });
  await invoke(harness, name, { kind: 'get', key });
  const hasViolation = await harness.hasViolation();
  precondition(!hasViolation, 'no flaw shows in sequential operations without faults', name);
}

async function invoke(
  harness: Harness,
  name: string,
  operation: RegisterOperation,
): Promise<Result> {
  const result = await harness.invoke(name, operation);
  if (result.outcome !== 'ok') return result;
  if (operation.kind === 'get') {
    precondition(typeof result.value === 'string', 'a get has a value', result);
  }
  if (operation.kind === 'cas') {
    precondition(typeof result.done === 'boolean', 'a cas says whether it was done', result);
  }
  return result;
}
