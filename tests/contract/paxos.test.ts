import { contract } from './contract.ts';

await contract('paxos', { isCostly: true });
