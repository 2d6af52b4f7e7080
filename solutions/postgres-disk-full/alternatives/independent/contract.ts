export * from '../../contract.ts';
