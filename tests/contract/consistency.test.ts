import { contract } from './contract.ts';

await contract('consistency', { isCostly: true });
