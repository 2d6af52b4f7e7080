import { contract } from './contract.ts';

await contract('raft-membership', { isCostly: true });
