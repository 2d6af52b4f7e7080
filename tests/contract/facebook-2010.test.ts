import { contract } from './contract.ts';

await contract('facebook-2010', { isSampled: true });
