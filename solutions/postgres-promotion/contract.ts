export * from '../../labs/postgres-promotion/contract.ts';
