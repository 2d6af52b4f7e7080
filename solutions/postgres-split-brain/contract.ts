export * from '../../labs/postgres-split-brain/contract.ts';
