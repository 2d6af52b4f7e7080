import { contract } from './contract.ts';

await contract('crdt', { isSampled: true });
