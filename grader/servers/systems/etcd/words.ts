/** Requests to etcd in words, for the record: `n2: txn if lock has createRevision 0: put lock held`. */
import { type Request, type ToldRequest, tellPlainly } from '../../harness/cluster/operations.ts';
import type { Transaction } from './api.ts';

const DEEDS = [
  ...['put', 'delete', 'txn', 'watch', 'grant', 'revoke', 'configure', 'restore'],
  ...['addMember', 'promoteMember', 'removeMember', 'compact', 'defragment', 'disarm'],
];

function transactionWords({ compare, success }: Transaction): string {
  const tests = compare.map(
    ({ key, ...wanted }) => `${key} has ${Object.entries(wanted).flat().join(' ')}`,
  );
  const changes = success.map((change) =>
    'put' in change ? `put ${change.put} ${change.value}` : `delete ${change.delete}`,
  );
  return `${tests.length > 0 ? `if ${tests.join(' and ')}` : 'in any case'}: ${changes.join(', ')}`;
}

export function tellRequest(request: Request): ToldRequest {
  const given = request.args[0] as Transaction | undefined;
  const isTransaction =
    request.op === 'txn' && Array.isArray(given?.compare) && Array.isArray(given.success);
  return tellPlainly(
    isTransaction ? { ...request, args: [transactionWords(given)] } : request,
    DEEDS,
  );
}
