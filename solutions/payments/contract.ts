export * from '../../labs/payments/contract.ts';
