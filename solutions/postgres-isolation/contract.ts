export * from '../../labs/postgres-isolation/contract.ts';
