import { contract } from './contract.ts';

await contract('leaderless-kv', { isSampled: true });
