import { part } from './hidden/part.ts';

export default [part];
