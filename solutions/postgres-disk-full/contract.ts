export * from '../../labs/postgres-disk-full/contract.ts';
