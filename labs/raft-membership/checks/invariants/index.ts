import type { RaftInvariant } from '../types.ts';
import { commits } from './commits.ts';
import { elections } from './elections.ts';
import { latestConfiguration } from './latest-configuration.ts';
import { plainRaft } from './plain-raft.ts';
import { stateMachines } from './state-machines.ts';
import { wellFormed } from './well-formed.ts';

/** Each relies on what those before it have checked. */
export const invariants = (): RaftInvariant[] => [
  wellFormed,
  stateMachines,
  latestConfiguration,
  elections(),
  commits(),
  ...plainRaft(),
];
