/** The lab's contract as the grader's types, so that scenarios need no casts. */
import type { Cluster } from 'faultlab';
import type { Action, Guarantee, Isolation, NodeName } from '../contract.ts';
import type { Answer, Rpcs, Setup } from '../stores/protocol.ts';

/** The methods of stores/programs.ts. */
interface StoreMethods {
  open(setup: Setup): void;
  close(): void;
  operation(id: number, node: NodeName, actions: readonly Action[]): Promise<Answer>;
}

/** The methods of skeleton/main.ts. Their results come from the submission, and are validated. */
interface ExperimenterMethods {
  experiment(name: string): unknown;
  examine(procedure: string): Promise<unknown>;
  broken(claims: readonly (Guarantee | Isolation)[]): void;
}

export interface ConsistencyContract {
  methods: StoreMethods & ExperimenterMethods;
  rpcs: Rpcs;
  outputs: { run: unknown };
}

export type ConsistencyCluster = Cluster<ConsistencyContract>;
