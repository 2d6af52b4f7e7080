/**
 * An experiment is the same as in the lab `consistency`. This file is given. You do not change it.
 */
export { type Experiment, read, write } from '../consistency/contract.ts';
