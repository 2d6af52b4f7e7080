/**
 * Programs that do no work, for every lab without a file each: made from the lab's definition, or as a few
 * lines around the bundle of its solution; of an outage, the open files. What they earn, anybody gets for nothing.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Loaded } from '../../grader/bundler/load.ts';
import type { SimulatedLab } from '../../grader/lab/lab.ts';
import type { AnyContext, Mutant, NoOpProgram, NoOpPrograms } from '../../grader/lab/mutant.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import type { CallOptions, Disk, NodeId, RpcError } from '../../grader/node.ts';
import { ROOT } from '../../grader/os/paths.ts';

/** What the solution may need in a scenario. */
export type Means = 'memory' | 'network';

export interface IdleProgram {
  /** What it does instead of the work: `sends nothing`. */
  readonly does: string;
  readonly loaded: Loaded;
  /** Does this scenario ask for what is missing? Where it does not, the program is as good as any. */
  readonly isAsked: (scenario: Scenario, needs: ReadonlySet<Means>) => boolean;
  /** {@link NoOpProgram.earns} */
  readonly earns: NonNullable<NoOpProgram['earns']>;
}

/** Bundles the solution with some text replaced. */
type Bundle = (edits: Mutant['edit']) => Promise<Loaded>;

/** Those that every lab is tried with, and those of `own`, its `idle.ts`. */
export async function idlePrograms(
  lab: SimulatedLab,
  own: NoOpPrograms,
  bundle: Bundle,
): Promise<IdleProgram[]> {
  const programs = lab.shipped
    ? await idleRepairs(lab, bundle)
    : idleNodes(lab, own, await bundle([]));
  return Object.entries(programs).map(([does, loaded]) => {
    const { earns = {}, askedIn } = own[does] ?? {};
    const missing = LACKS[does];
    return {
      does,
      loaded,
      isAsked: ({ id, shipped = false }, needs) =>
        !shipped &&
        (missing === undefined || needs.has(missing)) &&
        (askedIn === undefined || askedIn.includes(id) || askedIn.includes(id.charAt(0))),
      earns,
    };
  });
}

/** For an outage, whose nodes are given: open files that export what they should, and do no work. */
async function idleRepairs({ slug, shipped = [] }: SimulatedLab, bundle: Bundle) {
  const repairThat = (answer: string) =>
    bundle(
      shipped.map((file) => {
        const text = readFileSync(join(ROOT, 'solutions', slug, file), 'utf8');
        const [find = '', name = ''] = /^export class (\w+)/m.exec(text) ?? [];
        const idle = `class { constructor() { return new Proxy({}, { get: () => ${answer} }); } }`;
        return { file, find, replace: `export const ${name}: any = ${idle};\nclass Solved` };
      }),
    );
  return {
    'does nothing': await repairThat('() => undefined'),
    'agrees to all': await repairThat('() => true'),
  };
}

function idleNodes(lab: SimulatedLab, own: NoOpPrograms, solution: Loaded): Record<string, Loaded> {
  const programs: Record<string, string> = {
    'does nothing': nodesThat('() => undefined', lab),
    'never answers': nodesThat('() => new Promise(() => {})', lab),
    'remembers nothing': around(solution, `{ around: ${forgetful} }`),
    'sends nothing': around(solution, `{ around: ${silent} }`),
  };
  for (const [does, { methods = {}, handlers = {} }] of Object.entries(own)) {
    programs[does] ??= around(
      solution,
      `{ methods: ${sourceOf(methods)}, handlers: ${sourceOf(handlers)} }`,
    );
  }
  const loaded = Object.entries(programs).map(([does, code]) => [
    does,
    { ...solution, code, keptCode: undefined },
  ]);
  return Object.fromEntries(loaded);
}

const LACKS: Readonly<Record<string, Means>> = {
  'remembers nothing': 'memory',
  'sends nothing': 'network',
};

/** A bundle whose nodes have all methods of the lab, and nothing else. */
function nodesThat(answer: string, { methods }: SimulatedLab): string {
  const classWith = (names: readonly string[]) =>
    `class { ${names.map((name) => `${name} = ${answer};`).join(' ')} }`;
  const program = Array.isArray(methods)
    ? classWith(methods)
    : `{ ${Object.entries(methods).map(([kind, names]) => `${kind}: ${classWith(names)}`)} }`;
  return `(function (require, module) { module.exports = { default: ${program} }; })`;
}

/** A bundle whose nodes are those of the solution, in other surroundings or with other answers. */
function around({ code }: Loaded, change: string): string {
  return `(function (require, module) { const own = { exports: {} }; (${code})(require, own, own.exports);
  module.exports = { default: (${changed})(own.exports.default, ${change}, require('faultlab/node')) };
})`;
}

const sourceOf = (answers: Readonly<Record<string, unknown>>) =>
  `{ ${Object.entries(answers).map(([name, answer]) => {
    return `${name}: ${typeof answer === 'function' ? answer : JSON.stringify(answer)}`;
  })} }`;

// The functions below run inside the nodes: they can use nothing but their arguments.

type NodeClass = new (context: AnyContext) => object;
type Api = { readonly RpcError: typeof RpcError };

interface Change {
  readonly around?: (context: AnyContext, api: Api) => Partial<AnyContext>;
  readonly methods?: Readonly<Record<string, unknown>>;
  readonly handlers?: Readonly<Record<string, unknown>>;
}

function changed(
  program: NodeClass | Record<string, NodeClass>,
  { around, methods = {}, handlers = {} }: Change,
  api: Api,
) {
  const answerOf = (answer: unknown, context: AnyContext, given: readonly unknown[]) =>
    typeof answer === 'function' ? answer(context, ...given) : answer;
  const one = (Solution: NodeClass) =>
    class extends Solution {
      constructor(context: AnyContext) {
        const serve: AnyContext['serve'] = (method, handler) => {
          if (!Object.hasOwn(handlers, method)) context.serve(method, handler);
          else context.serve(method, (...given) => answerOf(handlers[method], context, given));
        };
        super({ ...context, serve, ...around?.(context, api) });
        for (const [method, answer] of Object.entries(methods)) {
          if (!(method in this)) continue;
          Object.assign(this, {
            [method]: (...given: unknown[]) => answerOf(answer, context, given),
          });
        }
      }
    };
  if (typeof program === 'function') return one(program);
  return Object.fromEntries(
    Object.entries(program).map(([kind, Solution]) => [kind, one(Solution)]),
  );
}

/** Every boot finds an empty disk. */
function forgetful({ disk }: AnyContext): Partial<AnyContext> {
  const emptied = (async () => {
    for (const file of await disk.list()) await disk.remove(file);
  })();
  const operations = Object.entries(disk).map(([name, operation]) => {
    return [name, (...given: unknown[]) => emptied.then(() => operation(...given))];
  });
  return { disk: Object.fromEntries(operations) as Disk };
}

/** Every call times out, and nobody has heard of it. */
function silent(_context: AnyContext, { RpcError }: Api): Partial<AnyContext> {
  const call = (peer: NodeId, method: string, _args: unknown, options: CallOptions = {}) =>
    new Promise<never>((_resolve, reject) => {
      const timeout = new RpcError('timeout', peer, method, `${method} to ${peer}: no reply`);
      setTimeout(() => reject(timeout), options.timeoutMs ?? 1000);
    });
  return { call };
}
