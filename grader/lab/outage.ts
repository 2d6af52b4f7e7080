/**
 * The definition of an outage: a lab that reproduces a published incident in a given system. In
 * part R the student writes the trigger, in part F the fix, and in part E answers questions. An
 * outage becomes an ordinary {@link SimulatedLab}, so the rest of the grader needs no special case.
 */

import type { Cluster } from '../cluster/interface.ts';
import type { Rule } from '../results/failure.ts';
import type { ScenarioContext } from '../servers/harness/scenario/context.ts';
import { defaultNodeIdsOf, isClient, kindOf } from '../sim/names.ts';
import type { AnyContract, Contract } from '../trace/contract.ts';
import type { Part, SimulatedLab } from './lab.ts';
import type { QuestionGenerator } from './question.ts';
import type { Scenario } from './scenario.ts';

/** The node whose `trigger()` method returns the student's trigger. */
const OPERATOR_NODE = 'o1';

/** The file that contains the trigger. */
const TRIGGER_FILE = 'trigger.ts';

/** The event limit is high, because overload takes many events without being an event storm. */
const EVENTS_MAX = 5_000_000;

/** A trigger meets the given system, which behaves much the same under every seed. */
const REPRODUCTION_SEEDS = { test: 2, grade: 5 };

/** The argument of {@link defineOutage}. */
export interface Outage<C extends Contract = AnyContract>
  extends Omit<
    SimulatedLab<C>,
    'entry' | 'program' | 'parts' | 'shipped' | 'eventsMax' | 'invariants' | 'explain'
  > {
  /** The real incident that the lab reproduces. */
  readonly incident: Incident;
  /** The files that the student repairs in part F. Part R uses the skeleton's versions. */
  readonly open: readonly [string, ...string[]];
  readonly invariants?: SimulatedLab<C>['invariants'];
  /** Part R: scenarios on the system as it was shipped. Each gets an operator node, `o1`. */
  readonly reproduce: readonly Scenario<C>[];
  /** Part F: scenarios on the repaired system. */
  readonly fix: readonly Scenario<C>[];
  /** The path through the scenarios of part F. */
  readonly steps?: Part['steps'];
  /** Part E: questions about the run of the student's trigger in the first scenario of part R. */
  readonly explain?: { readonly points: number; readonly questions: readonly QuestionGenerator[] };
}

/** A published incident. */
export interface Incident {
  /** The service that was affected: `Amazon DynamoDB, us-east-1`. */
  readonly what: string;
  /** The local date on which it began: `2015-09-20`. */
  readonly date: string;
  /** The URL of the operator's own postmortem. */
  readonly source: string;
}

/**
 * Declares an outage as a lab with parts R and F, and part E if it has questions. Node ids, dates
 * and uptimes are not randomized: the system is given, and the student's files act on what it
 * passes to them, not on node identities.
 */
export function defineOutage<C extends Contract = AnyContract>(
  outage: Outage<NoInfer<C>>,
): SimulatedLab<C> {
  const { open, given, reproduce, fix, steps, explain, invariants = () => [], ...rest } = outage;
  const parts: Part<Scenario<C>>[] = [
    { id: 'R', title: 'Reproduce', scenarios: reproduce.map(asReproduction) },
    { id: 'F', title: 'Fix', scenarios: fix.map(withSeeds), steps },
  ];
  const [first] = reproduce;
  if (explain !== undefined && first !== undefined) {
    const { points, questions } = explain;
    const runs = [{ scenario: first.id, questions }];
    parts.push({ id: 'E', title: 'Explain', scenarios: [], explain: { points, runs } });
  }
  return {
    ...rest,
    entry: TRIGGER_FILE,
    program: 'program.ts',
    given: ['program.ts', ...given],
    shipped: open,
    eventsMax: EVENTS_MAX,
    invariants,
    parts,
  };
}

function asReproduction(scenario: Scenario): Scenario {
  const nodes = typeof scenario.nodes === 'number' ? { n: scenario.nodes } : scenario.nodes;
  return { seeds: REPRODUCTION_SEEDS, ...scenario, shipped: true, nodes: { ...nodes, o: 1 } };
}

/** The limits on a student's trigger. */
export interface TriggerBudget {
  /** The largest number of events in a trigger. */
  readonly eventsMax: number;
  /** The allowed kinds of events, each with the `[min, max]` of its numeric arguments. */
  readonly kinds: Readonly<Record<string, Readonly<Record<string, readonly [number, number]>>>>;
}

/** One event of a trigger, checked against its budget. */
export interface TriggerStep {
  readonly do: string;
  readonly [argument: string]: string | number;
}

/** A trigger event with its virtual time. On real servers, events run in sequence instead. */
export interface TriggerEvent extends TriggerStep {
  readonly atMs: number;
}

/** Returns the student's trigger, sorted by time. Fails the run if it exceeds the budget. */
export function readTrigger(cluster: Cluster, budget: TriggerBudget): readonly TriggerEvent[] {
  const trigger = cluster.invoke(OPERATOR_NODE, 'trigger');
  const problem = validateTrigger(trigger, budget);
  if (problem !== undefined) cluster.violate(triggerBudget, problem);
  return [...(trigger as TriggerEvent[])].sort((a, b) => a.atMs - b.atMs);
}

/**
 * Like {@link readTrigger}, for real servers. It calls the submission's `trigger` function, and
 * keeps the events in the order in which they are written.
 */
export async function callTrigger(
  ctx: ScenarioContext,
  budget: TriggerBudget,
): Promise<readonly TriggerStep[]> {
  const trigger = await ctx.call('trigger');
  const problem = validateTrigger(trigger, budget);
  if (problem !== undefined) ctx.violate(triggerBudget, problem);
  return trigger as TriggerStep[];
}

/** The rule of a trigger's budget. A lab checks it too, where a budget cannot state a limit. */
export const triggerBudget: Rule = {
  id: 'trigger-budget',
  kind: 'contract',
  text: 'A trigger keeps to its budget.',
  source: 'handout, Part R',
  hint: 'which small thing, soon over, was enough?',
};

/**
 * Returns why a trigger exceeds its budget, with the value and the limit, or undefined if it fits.
 */
export function validateTrigger(
  trigger: unknown,
  { eventsMax, kinds }: TriggerBudget,
): string | undefined {
  if (!Array.isArray(trigger))
    return `the trigger is ${formatValue(trigger)}, but must be a list of events`;
  const formatCount = (n: number) => `${n} event${n === 1 ? '' : 's'}`;
  if (trigger.length === 0) return 'the trigger is empty: nothing happens';
  if (trigger.length > eventsMax) {
    return `the trigger has ${formatCount(trigger.length)}; at most ${formatCount(eventsMax)} ${eventsMax === 1 ? 'is' : 'are'} allowed`;
  }
  for (const [i, event] of trigger.entries()) {
    const problem = validateTriggerEvent(event, kinds);
    if (problem !== undefined) return `event ${i + 1} of the trigger ${problem}`;
  }
  return undefined;
}

function validateTriggerEvent(event: unknown, kinds: TriggerBudget['kinds']): string | undefined {
  if (typeof event !== 'object' || event === null) return `is ${formatValue(event)}, not an object`;
  const { do: kind, ...values } = event as Record<string, unknown>;
  const ranges = typeof kind === 'string' && Object.hasOwn(kinds, kind) ? kinds[kind] : undefined;
  if (ranges === undefined)
    return `does ${formatValue(kind)}; it can do ${Object.keys(kinds).join(', ')}`;
  const unknownArguments = Object.keys(values).filter((name) => !Object.hasOwn(ranges, name));
  if (unknownArguments.length > 0) {
    return `has ${unknownArguments.join(', ')}; ${String(kind)} takes ${Object.keys(ranges).join(', ')}`;
  }
  for (const [name, [min, max]] of Object.entries(ranges)) {
    const value = values[name];
    if (typeof value === 'number' && value >= min && value <= max) continue;
    return `has ${name}: ${formatValue(value)}; ${min} … ${max} is within the budget`;
  }
  return undefined;
}

const formatValue = (value: unknown) => JSON.stringify(value) ?? String(value);

/** The ids of the nodes of one kind: `s1`, `s2` … */
export function nodesOfKind(cluster: Cluster, kind: string): readonly string[] {
  return (isClient(kind) ? cluster.clients : cluster.nodes).filter((node) => kindOf(node) === kind);
}

/** How many nodes of one kind a scenario has. */
export function countOf(scenario: Pick<Scenario, 'nodes'>, kind: string): number {
  return defaultNodeIdsOf(scenario.nodes).filter((node) => node.replace(/\d+$/, '') === kind)
    .length;
}

/** The script of an outage draws its load and its victims, so it gets a seed more than others. */
function withSeeds<C extends Contract>(scenario: Scenario<C>): Scenario<C> {
  return scenario.plan ? scenario : { seeds: { test: 5, grade: 20 }, ...scenario };
}
