/**
 * No-op programs for any simulated lab. They are generated from its definition, or wrap the bundle
 * of its reference, or replace the repaired files of an outage. Any points that they earn require
 * no work.
 */

import { join } from 'node:path';
import type { LoadedBundle } from '../bundler/loaded-bundle.ts';
import type { SimulatedLab } from '../lab/lab.ts';
import type { AnyContext, Mutant, NoOpProgram, NoOpPrograms } from '../lab/mutant.ts';
import type { Scenario } from '../lab/scenario.ts';
import type { CallOptions, Disk, NodeId, RpcError } from '../node.ts';
import { readText } from '../os/files.ts';
import { solutionFolder } from '../os/paths.ts';

/** A resource that the solution may use in a scenario. */
export type Resource = 'disk' | 'network';

export interface LoadedNoOp {
  /** What it does instead of the work: `sends nothing`. */
  readonly behaviour: string;
  readonly bundle: LoadedBundle;
  /**
   * Whether the scenario tests the behaviour that this program omits. If not, the program may pass
   * it.
   */
  readonly isTestedBy: (scenario: Scenario, usedResources: ReadonlySet<Resource>) => boolean;
  /** {@link NoOpProgram.expectedPasses} */
  readonly expectedPasses: NonNullable<NoOpProgram['expectedPasses']>;
}

/** Bundles the solution with some text replaced. */
type Bundler = (edits: Mutant['edit']) => Promise<LoadedBundle>;

/** The standard no-op programs, and those that the lab adds in its `no-ops.ts`. */
export async function buildNoOpPrograms(
  lab: SimulatedLab,
  labNoOps: NoOpPrograms,
  bundleSolution: Bundler,
): Promise<LoadedNoOp[]> {
  const programs = lab.shipped
    ? await buildNoOpRepairs(lab, bundleSolution)
    : buildNoOpNodes(lab, labNoOps, await bundleSolution([]));
  return Object.entries(programs).map(([behaviour, programBundle]) => {
    const { expectedPasses = {}, testedBy } = labNoOps[behaviour] ?? {};
    const missingResource = MISSING_RESOURCE[behaviour];
    return {
      behaviour,
      bundle: programBundle,
      isTestedBy: ({ id, shipped = false }, usedResources) =>
        !shipped &&
        (missingResource === undefined || usedResources.has(missingResource)) &&
        (testedBy === undefined || testedBy.includes(id) || testedBy.includes(id.charAt(0))),
      expectedPasses,
    };
  });
}

/** The nodes of an outage are given, so its no-ops are repairs whose methods do nothing. */
async function buildNoOpRepairs({ slug, shipped = [] }: SimulatedLab, bundleSolution: Bundler) {
  const stubRepair = (stub: string) =>
    bundleSolution(
      shipped.map((file) => {
        const text = readText(join(solutionFolder(slug), file));
        const [find = '', name = ''] = /^export class (\w+)/m.exec(text) ?? [];
        const noOpClass = `class { constructor() { return new Proxy({}, { get: () => ${stub} }); } }`;
        return { file, find, replace: `export const ${name}: any = ${noOpClass};\nclass Solved` };
      }),
    );
  return {
    'does nothing': await stubRepair('() => undefined'),
    'agrees to all': await stubRepair('() => true'),
  };
}

function buildNoOpNodes(
  lab: SimulatedLab,
  labNoOps: NoOpPrograms,
  solution: LoadedBundle,
): Record<string, LoadedBundle> {
  const programs: Record<string, string> = {
    'does nothing': stubNodes('() => undefined', lab),
    'never answers': stubNodes('() => new Promise(() => {})', lab),
    'remembers nothing': wrapBundle(solution, `{ wrapContext: ${withEmptyDisk} }`),
    'sends nothing': wrapBundle(solution, `{ wrapContext: ${withoutNetwork} }`),
  };
  for (const [behaviour, { methods = {}, handlers = {} }] of Object.entries(labNoOps)) {
    programs[behaviour] ??= wrapBundle(
      solution,
      `{ methods: ${serializeStubs(methods)}, handlers: ${serializeStubs(handlers)} }`,
    );
  }
  const bundleEntries = Object.entries(programs).map(([behaviour, code]) => [
    behaviour,
    { ...solution, code },
  ]);
  return Object.fromEntries(bundleEntries);
}

const MISSING_RESOURCE: Readonly<Record<string, Resource>> = {
  'remembers nothing': 'disk',
  'sends nothing': 'network',
};

/** A bundle whose nodes have all methods of the lab, and nothing else. */
function stubNodes(stub: string, { methods }: SimulatedLab): string {
  const stubClassSource = (names: readonly string[]) =>
    `class { ${names.map((name) => `${name} = ${stub};`).join(' ')} }`;
  const program = Array.isArray(methods)
    ? stubClassSource(methods)
    : `{ ${Object.entries(methods).map(([kind, names]) => `${kind}: ${stubClassSource(names)}`)} }`;
  return `(function (require, module) { module.exports = { default: ${program} }; })`;
}

/** A bundle whose nodes are those of the solution, with a changed context or with fixed answers. */
function wrapBundle({ code }: LoadedBundle, overrides: string): string {
  return `(function (require, module) { const own = { exports: {} }; (${code})(require, own, own.exports);
  module.exports = { default: (${withOverrides})(own.exports.default, ${overrides}, require('faultlab/node')) };
})`;
}

const serializeStubs = (stubs: Readonly<Record<string, unknown>>) =>
  `{ ${Object.entries(stubs).map(([name, stub]) => {
    return `${name}: ${typeof stub === 'function' ? stub : JSON.stringify(stub)}`;
  })} }`;

// The functions below run inside the nodes: they can use nothing but their arguments.

type NodeClass = new (context: AnyContext) => object;
type Api = { readonly RpcError: typeof RpcError };

interface Overrides {
  readonly wrapContext?: (context: AnyContext, api: Api) => Partial<AnyContext>;
  readonly methods?: Readonly<Record<string, unknown>>;
  readonly handlers?: Readonly<Record<string, unknown>>;
}

function withOverrides(
  program: NodeClass | Record<string, NodeClass>,
  { wrapContext, methods = {}, handlers = {} }: Overrides,
  api: Api,
) {
  const evaluateStub = (stub: unknown, context: AnyContext, args: readonly unknown[]) =>
    typeof stub === 'function' ? stub(context, ...args) : stub;
  const wrapClass = (Solution: NodeClass) =>
    class extends Solution {
      constructor(context: AnyContext) {
        const serve: AnyContext['serve'] = (method, handler) => {
          if (!Object.hasOwn(handlers, method)) context.serve(method, handler);
          else context.serve(method, (...args) => evaluateStub(handlers[method], context, args));
        };
        super({ ...context, serve, ...wrapContext?.(context, api) });
        for (const [method, stub] of Object.entries(methods)) {
          if (!(method in this)) continue;
          Object.assign(this, {
            [method]: (...args: unknown[]) => evaluateStub(stub, context, args),
          });
        }
      }
    };
  if (typeof program === 'function') return wrapClass(program);
  return Object.fromEntries(
    Object.entries(program).map(([kind, Solution]) => [kind, wrapClass(Solution)]),
  );
}

/** Every boot finds an empty disk. */
function withEmptyDisk({ disk }: AnyContext): Partial<AnyContext> {
  const diskWiped = (async () => {
    for (const file of await disk.list()) await disk.remove(file);
  })();
  const operations = Object.entries(disk).map(([name, operation]) => {
    return [name, (...args: unknown[]) => diskWiped.then(() => operation(...args))];
  });
  return { disk: Object.fromEntries(operations) as Disk };
}

/** Every call times out without being sent. */
function withoutNetwork(_context: AnyContext, { RpcError }: Api): Partial<AnyContext> {
  const call = (peer: NodeId, method: string, _args: unknown, options: CallOptions = {}) =>
    new Promise<never>((_resolve, reject) => {
      const timeout = new RpcError('timeout', peer, method, `${method} to ${peer}: no reply`);
      setTimeout(() => reject(timeout), options.timeoutMs ?? 1000);
    });
  return { call };
}
