/**
 * Adds a student's own scenarios to a lab, as a last part without points. From then on they are run,
 * replayed and drawn like any others. Only the student's own commands do this, never `lab grade`:
 * the file is not sandboxed.
 */
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { Cluster } from '../../cluster/interface.ts';
import { RunEnded } from '../../cluster/run-hooks.ts';
import { locateError } from '../../lab/compile-module.ts';
import { asSimulated, type Lab, type SimulatedLab } from '../../lab/lab.ts';
import {
  OWN_SCENARIOS_FILE,
  type OwnScenario,
  type SteeredScenario,
} from '../../lab/own-scenario.ts';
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
  const own: readonly (OwnScenario | SteeredScenario)[] = (await import(pathToFileURL(file).href))
    .default;
  const guarded = own.map((each) =>
    'steps' in each
      ? each
      : { ...each, run: (cluster: Cluster) => runOwn(cluster, each.run, file) },
  );
  return withOwnPart(lab, guarded);
}

/** An exception in a lab's scenario is the grader's fault. In a student's, it is an assertion. */
function runOwn(cluster: Cluster, run: (cluster: Cluster) => unknown, file: string): void {
  try {
    const result = run(withHostValues(cluster));
    if (!(result instanceof Promise)) return;
    result.catch(() => {});
    throw new Error('run must not be async: time passes only in calls such as cluster.run(ms)');
  } catch (error) {
    const endsAnyRun = [RunEnded, EventStorm, NodeProcessError].some(
      (type) => error instanceof type,
    );
    if (endsAnyRun || isTimeout(error)) throw error;
    const location = locateError(error, { file, map: readFileSync(`${file}.map`, 'utf8') });
    const message = error instanceof Error ? error.message : String(error);
    cluster.fail({
      kind: 'safety',
      ruleId: 'own-scenario',
      rule: 'Your scenario runs to its end',
      evidence: `${location ?? OWN_SCENARIOS_FILE}: ${message.replaceAll(/\s+/g, ' ').trim()}`,
    });
  }
}

/** The methods of a cluster through which values of a node reach the scenario. */
const VALUE_METHODS: readonly PropertyKey[] = ['invoke', 'inspect', 'request', 'onEmit'];

/** Values from a realm have its prototypes, so `assert.deepEqual` would call equal ones different. */
function withHostValues(cluster: Cluster): Cluster {
  const cloning = (argument: unknown) =>
    typeof argument === 'function'
      ? (...values: unknown[]) => argument(...structuredClone(values))
      : argument;
  return new Proxy(cluster, {
    get(target, name) {
      const member = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      if (!VALUE_METHODS.includes(name)) return member.bind(target);
      return (...args: unknown[]) => structuredClone(member.apply(target, args.map(cloning)));
    },
  });
}
