/** Part A, with steps as close together as the handout's times allow. */
import { script } from './script.ts';

export const readYourWrites = script('0 c4 n3 x=0; 0 c4 n1 x');
export const monotonicReads = script('0 c1 n1 x=0; 30 c2 n1 x; 30 c2 n2 x');
export const monotonicWrites = script('0 c1 n1 x=1; 0 c1 n2 y=1; 70 c2 n2 x y');
export const writesFollowReads = script('0 c1 n1 x=1; 30 c2 n1 x; 30 c2 n2 y=1; 100 c3 n2 y x');
export const sequential = script('0 c1 n1 x=1; 0 c2 n2 y=1; 30 c3 n1 x y; 30 c4 n2 x y');
export const linearizable = script('0 c1 n1 x=1; 30 c2 n2 x; 30 c3 n3 x');
export const anySession = script(`0 c1 n1 x=1; 30 c1 n2 y=1; 31 c1 n3 y;
  30 c2 n1 x; 60 c2 n2 z=1; 30 c3 n1 x; 60 c3 n2 x; 150 c4 n2 x y z`);
