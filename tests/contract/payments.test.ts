import { contract } from './contract.ts';

await contract('payments');
