export * from '../../labs/postgres-lag/contract.ts';
