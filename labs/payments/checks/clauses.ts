/** The contract of the lab. */
import type { SimulatedClause } from 'faultlab';
import { auditOf, COMPLETION_TIMEOUT_MS } from './audit.ts';
import type { PaymentsContract } from './types.ts';

export const clauses: readonly SimulatedClause<PaymentsContract>[] = [
  { id: 'at-most-once', text: 'Each call of `pay` puts at most one entry into the ledger.' },
  {
    id: 'at-least-once',
    text: 'When `pay` resolves, its entry is in the ledger, and stays there. Equal payments each get their own.',
  },
  {
    id: 'completion',
    text: `\`pay\` never rejects, and resolves within ${COMPLETION_TIMEOUT_MS / 1000} s once there are no more faults.`,
    afterRecovery: (cluster) => auditOf(cluster).runFinalChecks(),
  },
];
