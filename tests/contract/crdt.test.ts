import { contract } from './contract.ts';

await contract('crdt', { isCostly: true });
