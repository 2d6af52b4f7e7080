/** Formats PostgreSQL requests for the record: `n2: ALTER SYSTEM SET …`. */
import {
  describeGenericRequest,
  type NodeRequest,
  type RequestDescription,
} from '../../harness/cluster/operations.ts';

const MUTATING_STATEMENT =
  /^\s*(insert|update|delete|alter|create|drop|truncate|vacuum|checkpoint|begin)/i;
const MUTATING_FUNCTION =
  /pg_(promote|wal_replay_(pause|resume)|terminate_backend|cancel_backend|drop_replication_slot|create_\w*slot|reload_conf|switch_wal|replication_slot_advance)\s*\(/i;

const bigintAsText = (_key: string, value: unknown) =>
  typeof value === 'bigint' ? String(value) : value;

export function describeRequest(request: NodeRequest): RequestDescription {
  const { node, op, args } = request;
  if (op !== 'sql' && op !== 'query')
    return describeGenericRequest(request, ['configure', 'baseBackup']);
  const [statement, params] = [String(args[0]), args[1] as unknown[] | undefined];
  const values = params?.length ? `  ${JSON.stringify(params, bigintAsText)}` : '';
  return {
    text: `${node}: ${statement.replaceAll(/\s+/g, ' ').trim()}${values}`,
    isStoryCandidate: MUTATING_STATEMENT.test(statement) || MUTATING_FUNCTION.test(statement),
  };
}
