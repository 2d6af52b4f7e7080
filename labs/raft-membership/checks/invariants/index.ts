import type { RaftInvariant } from '../types.ts';
import { commitsHaveQuorum } from './commits.ts';
import { electionsHaveQuorum } from './elections.ts';
import { latestConfiguration } from './latest-configuration.ts';
import { baseRaftInvariants } from './plain-raft.ts';
import { stateMachines } from './state-machines.ts';
import { wellFormed } from './well-formed.ts';

/** The order matters: each invariant relies on what the earlier ones have checked. */
export const invariants = (): RaftInvariant[] => [
  wellFormed,
  stateMachines,
  latestConfiguration,
  electionsHaveQuorum(),
  commitsHaveQuorum(),
  ...baseRaftInvariants(),
];
