/**
 * Adds a student's own scenarios to a lab, as a last part without points. From then on they are
 * run, replayed and drawn like any others. Only the student's own commands do this, never
 * `lab grade`: the file is not sandboxed.
 */

import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { Cluster } from '../../cluster/interface.ts';
import { RunEnded } from '../../cluster/run-hooks.ts';
import { locateError } from '../../lab/compile-module.ts';
import { startMonitors } from '../../lab/due-clauses.ts';
import { asSimulated, findScenario, type Lab, type SimulatedLab } from '../../lab/lab.ts';
import {
  OWN_RULE,
  OWN_SCENARIOS_FILE,
  type OwnScenario,
  type SteeredScenario,
} from '../../lab/own-scenario.ts';
import type { Scenario } from '../../lab/scenario.ts';
import { NodeProcessError } from '../../realm/node-process-error.ts';
import { EventStorm } from '../../sim/simulation.ts';
import { withOwnPart } from './own-part.ts';
import { isTimeout } from './timeout.ts';

/** `file` is the compiled module. Its source map is beside it. */
export async function withOwnScenarios<L extends Lab>(
  anyLab: L,
  file: string | undefined,
): Promise<L | SimulatedLab> {
  if (file === undefined) return anyLab;
  const lab = asSimulated(anyLab);
  const ownScenarios: readonly (OwnScenario | SteeredScenario)[] = (
    await import(pathToFileURL(file).href)
  ).default;
  const scenarios = ownScenarios.map((ownScenario) =>
    'steps' in ownScenario
      ? ownScenario
      : withBase(lab, {
          ...ownScenario,
          run: (cluster) => runOwnScenario(cluster, ownScenario.run, file),
        }),
  );
  const extendedLab = withOwnPart(lab, scenarios);
  // A scenario with a base keeps its workload, so it needs the base's setup and invariants.
  const ownIds = extendedLab.parts.at(-1)?.scenarios.map(({ id }) => id) ?? [];
  const baseScenarioOf = (scenario: Scenario): Scenario => {
    const source = ownScenarios[ownIds.indexOf(scenario.id)];
    return (source && 'run' in source && findScenario(lab, source.basedOn ?? '')) || scenario;
  };
  return {
    ...extendedLab,
    prepare(cluster, scenario) {
      const base = scenario && baseScenarioOf(scenario);
      // The verdict of an outage's scenario rests on its monitors.
      if (base !== undefined && base !== scenario && lab.shipped) startMonitors(cluster, lab, base);
      lab.prepare?.(cluster, base);
    },
    invariants: (scenario) => extendedLab.invariants(baseScenarioOf(scenario)),
  };
}

/** If `basedOn` is set, inherits that scenario and calls the student's `run` in `prepare`. */
function withBase(
  lab: SimulatedLab,
  { basedOn, ...ownScenario }: OwnScenario,
): OwnScenario & Pick<Scenario, 'prepare'> {
  const base = basedOn === undefined ? undefined : findScenario(lab, basedOn);
  if (base === undefined) return ownScenario;
  const { seeds, ...inheritedFields } = base;
  const prepare = (cluster: Cluster) => {
    base.prepare?.(cluster);
    ownScenario.run(cluster);
  };
  return { ...inheritedFields, ...ownScenario, prepare, run: base.run };
}

function runOwnScenario(cluster: Cluster, run: (cluster: Cluster) => unknown, file: string): void {
  const result = runGuarded(cluster, file, () => run(guardedClusterOf(cluster, file)));
  if (!(result instanceof Promise)) return;
  result.catch(() => {});
  failOwnScenario(
    cluster,
    `${OWN_SCENARIOS_FILE}: run must not be async: time passes only in calls such as cluster.run(ms)`,
  );
}

/** Fails the run if a student's scenario throws. (In a lab's scenario, that is a grader error.) */
function runGuarded<Result>(cluster: Cluster, file: string, action: () => Result): Result {
  try {
    return action();
  } catch (error) {
    const isRunTermination = [RunEnded, EventStorm, NodeProcessError].some(
      (type) => error instanceof type,
    );
    if (isRunTermination || isTimeout(error)) throw error;
    const location = locateError(error, { file, map: readFileSync(`${file}.map`, 'utf8') });
    const message = error instanceof Error ? error.message : String(error);
    return failOwnScenario(
      cluster,
      `${location ?? OWN_SCENARIOS_FILE}: ${message.replaceAll(/\s+/g, ' ').trim()}`,
    );
  }
}

const failOwnScenario = (cluster: Cluster, evidence: string): never =>
  cluster.fail({
    kind: 'safety',
    ruleId: OWN_RULE.id,
    rule: OWN_RULE.text,
    evidence,
  });

/** The methods of a cluster through which values of a node reach the scenario. */
const VALUE_PASSING_METHODS: readonly PropertyKey[] = ['invoke', 'inspect', 'request', 'onEmit'];

/**
 * The cluster as a student's scenario gets it. Callbacks are guarded, as they can outlive `run`.
 * Values are cloned, because `assert.deepEqual` rejects equal values whose prototypes come from
 * another realm.
 */
function guardedClusterOf(cluster: Cluster, file: string): Cluster {
  return new Proxy(cluster, {
    get(target, name) {
      const member = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      const cloneToHost = <Value>(value: Value) =>
        VALUE_PASSING_METHODS.includes(name) ? structuredClone(value) : value;
      const wrap = (argument: unknown) =>
        typeof argument === 'function'
          ? (...values: unknown[]) =>
              runGuarded(cluster, file, () => argument(...cloneToHost(values)))
          : argument;
      return (...args: unknown[]) => cloneToHost(member.apply(target, args.map(wrap)));
    },
  });
}
