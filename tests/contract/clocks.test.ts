import { contract } from './contract.ts';

await contract('clocks', { isCostly: true });
