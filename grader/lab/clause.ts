/**
 * A lab's contract as data. The handout's list of rules is generated from the clauses, and
 * `lab check` requires each clause to have a check and a mutant that the check kills. The handout
 * and the grader therefore cover the same rules.
 */

import type { Cluster } from '../cluster/interface.ts';
import type { NodeId } from '../node.ts';
import type { Rule } from '../results/failure.ts';
import type { AnyContract, Contract } from '../trace/contract.ts';
import type { Monitor } from './monitors.ts';

/** One promise that a submission must keep. Its `text` is the sentence in `CONTRACT.md`. */
export interface Clause extends Rule {
  /**
   * The precondition, such as `While a majority is connected`. The handout uses it as the heading
   * of all clauses that share it. A clause without one must hold under all faults.
   */
  readonly when?: string;
  /**
   * The `ruleId`s of the failures that report a violation. Each rule belongs to one clause.
   * @default [id]
   */
  readonly rules?: readonly string[];
  /** Set by {@link defineClauses} on a rule of another clause. `CONTRACT.md` does not list it. */
  readonly partOf?: string;
}

/**
 * A clause of a simulated lab. Invariants check safety at every event. Checks that must drive the
 * cluster or wait go here, so that the swarm runs them after any combination of faults.
 */
export interface SimulatedClause<C extends Contract = AnyContract> extends Clause {
  /** Watches every run in which the clause is due: `limitRate`, `limitSize`, `limitWait` or your own. */
  readonly monitor?: Monitor<C>;
  /**
   * The scenario whose step introduces the clause: `B5`. The monitor watches that step, later ones,
   * and the parts and hunts that need its part. If it is a hardening step, core steps are exempt.
   * A list names one for each of several parts.
   * @default the monitor watches all runs
   */
  readonly since?: string | readonly string[];
  /**
   * Checks the clause while crashes, pauses and cuts persist. All other faults have ended. It must
   * return at once if `connectivity` does not meet the precondition.
   */
  readonly whileFaulty?: (cluster: Cluster<C>, connectivity: Connectivity) => void;
  /**
   * Checks the clause after all faults have ended. These checks run in the order of the clauses.
   */
  readonly afterRecovery?: (cluster: Cluster<C>) => void;
}

/** The faults that persist during {@link SimulatedClause.whileFaulty}. */
export interface Connectivity {
  /** The nodes and clients that are up and not paused. */
  readonly running: readonly NodeId[];
  /** Whether the link is intact in this direction, even if a node is down. */
  reaches(from: NodeId, to: NodeId): boolean;
  /** Whether both nodes are running, and reach each other. */
  areConnected(a: NodeId, b: NodeId): boolean;
  /** How much longer the faults persist: `Infinity`, unless the envelope bounds them. */
  remainingMs(): number;
}

export const rulesOf = ({ id, rules = [id] }: Clause): readonly string[] => rules;

/** The clauses that `CONTRACT.md` lists, without their rules. */
export const statedClauses = (clauses: readonly Clause[]): Clause[] =>
  clauses.filter(({ partOf }) => partOf === undefined);

type RuleDefinition = Omit<SimulatedClause, 'id' | 'rules' | 'partOf'>;

/** A clause in the table of {@link defineClauses}. */
export interface ClauseDefinition extends RuleDefinition {
  /**
   * Ways to break the clause that a report tells apart. Each inherits `kind`, `source` and `hint`.
   */
  readonly rules?: Readonly<Record<string, RuleDefinition>>;
  /** The ids of further rules of the clause, which the grader or another lab words and checks. */
  readonly covers?: readonly string[];
}

type RuleNameOf<Definition> = Definition extends { readonly rules: infer Rules }
  ? keyof Rules
  : never;

/**
 * Makes clauses from a table, and returns them and their rules by name. A name gives the id:
 * `electionSafety` is `election-safety`. The lab's `clauses` are the values of the result.
 * @throws {Error} when a name occurs twice
 */
export function defineClauses<Table extends Readonly<Record<string, ClauseDefinition>>>(
  table: Table,
): Readonly<Record<keyof Table | RuleNameOf<Table[keyof Table]>, SimulatedClause>> {
  const clauses: Record<string, SimulatedClause> = {};
  const add = (name: string, clause: Omit<SimulatedClause, 'id'>) => {
    if (Object.hasOwn(clauses, name)) throw new Error(`two clauses or rules are named ${name}`);
    clauses[name] = { id: idOf(name), ...clause };
  };
  for (const [name, { rules = {}, covers = [], ...clause }] of Object.entries(table)) {
    add(name, { ...clause, rules: [...[name, ...Object.keys(rules)].map(idOf), ...covers] });
    const { kind, source, hint } = clause;
    for (const [ruleName, rule] of Object.entries(rules))
      add(ruleName, { kind, source, hint, ...rule, partOf: idOf(name) });
  }
  return clauses as ReturnType<typeof defineClauses<Table>>;
}

/**
 * Adds monitors and checks to the result of {@link defineClauses}. They import the lab's workload,
 * which imports the clauses, so they need a file of their own.
 */
export function withChecks<Name extends string>(
  clauses: Readonly<Record<Name, SimulatedClause>>,
  checks: { readonly [N in NoInfer<Name>]?: ClauseChecks },
): Readonly<Record<Name, SimulatedClause>> {
  const names = Object.keys(clauses) as Name[];
  const entries = names.map((name) => [name, { ...clauses[name], ...checks[name] }]);
  return Object.fromEntries(entries);
}

type ClauseChecks = Pick<SimulatedClause, 'monitor' | 'since' | 'whileFaulty' | 'afterRecovery'>;

const idOf = (name: string) => name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
