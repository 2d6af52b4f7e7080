import { specificationContract } from './specification.ts';

await specificationContract('tla-raft', { isCostly: true });
