import { contract } from './contract.ts';

await contract('membership', { isCostly: true });
