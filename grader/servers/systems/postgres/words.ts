/** Requests to PostgreSQL in words, for the record: `n2: ALTER SYSTEM SET …`. */
import { type Request, type ToldRequest, tellPlainly } from '../../harness/cluster/operations.ts';

const CHANGES = /^\s*(insert|update|delete|alter|create|drop|truncate|vacuum|checkpoint|begin)/i;
const ACTS =
  /pg_(promote|wal_replay_(pause|resume)|terminate_backend|cancel_backend|drop_replication_slot|create_\w*slot|reload_conf|switch_wal|replication_slot_advance)\s*\(/i;

export function tellRequest(request: Request): ToldRequest {
  const { node, op, args } = request;
  if (op !== 'sql' && op !== 'query') return tellPlainly(request, ['configure', 'baseBackup']);
  const [statement, params] = [String(args[0]), args[1] as unknown[] | undefined];
  const values = params?.length ? `  ${JSON.stringify(params)}` : '';
  return {
    text: `${node}: ${statement.replaceAll(/\s+/g, ' ').trim()}${values}`,
    isDeed: CHANGES.test(statement) || ACTS.test(statement),
  };
}
