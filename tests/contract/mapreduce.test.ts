import { contract } from './contract.ts';

await contract('mapreduce', { isSampled: true });
