import { contract } from './contract.ts';

await contract('paxos', { isSampled: true });
