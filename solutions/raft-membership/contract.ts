export * from '../../labs/raft-membership/contract.ts';
