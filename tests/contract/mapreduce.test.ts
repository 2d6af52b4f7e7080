import { contract } from './contract.ts';

await contract('mapreduce', { isCostly: true });
