import { specificationContract } from './specification.ts';

await specificationContract('tla-commit', { isCostly: true });
