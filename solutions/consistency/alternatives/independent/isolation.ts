/** Part C. Reads of the key `pad` only let time pass. */
import { script } from './script.ts';

export const dirtyRead = script('0 c1 n1 x x=1 pad x=2; 40 c2 n1 x');
export const fracturedRead = script('0 c1 n1 x pad pad pad x; 10 c2 n1 x x=1');
export const lostUpdate = script('0 c1 n1 x x=1; 0 c2 n2 x x=2');
export const longFork = script('0 c1 n1 x x=1; 0 c2 n2 y y=1; 70 c3 n1 x y; 70 c4 n2 x y');
export const writeSkew = script('0 c1 n1 x y x=1; 0 c2 n1 x y y=1');
export const staleSnapshot = script('0 c1 n1 x x=1; 70 c1 n2 x');
