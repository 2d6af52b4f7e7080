/** Asserts what the handout of `postgres-isolation` promises, and then runs the reference. */
import type { PgCluster } from 'faultlab/postgres';
import type { ListOperation, TransactionEnd } from '../../../labs/postgres-isolation/contract.ts';
import * as reference from '../../../solutions/postgres-isolation/runbook.ts';
import { precondition } from '../precondition.ts';

export async function lostUpdate(cluster: PgCluster): Promise<void> {
  assertOneServer(cluster);
  const rows = await cluster.node('n1').sql('SELECT n FROM counter');
  precondition(rows.length === 1, 'the table counter has one row', rows);
  await reference.lostUpdate(cluster);
}

export async function writeSkew(cluster: PgCluster): Promise<void> {
  assertOneServer(cluster);
  const onCall = await cluster.node('n1').sql('SELECT name FROM doctors WHERE on_call');
  precondition(onCall.length >= 2, 'at least two doctors are on call at first', onCall);
  await reference.writeSkew(cluster);
}

export async function transact(
  cluster: PgCluster,
  operations: readonly ListOperation[],
): Promise<TransactionEnd> {
  precondition(operations.length >= 1, 'there is at least one operation');
  precondition(operations.every(fitsTable), 'keys and values are of the type int', operations);
  const end = await reference.transact(cluster, operations);
  if (typeof end === 'string') precondition(await cluster.node('n1').isRunning(), 'n1 stays up');
  return end;
}

function assertOneServer(cluster: PgCluster): void {
  const names = cluster.nodes.map(({ name }) => name);
  precondition(names.join() === 'n1', 'part A has one server, n1', names);
}

function fitsTable(operation: ListOperation): boolean {
  return isInt32(operation[1]) && (operation[0] === 'r' || isInt32(operation[2]));
}

function isInt32(value: number): boolean {
  return (value | 0) === value;
}
