/**
 * A node loses everything but its disk in a crash, and shares nothing with other nodes. So every
 * object that its code can reach must be frozen, or new in each incarnation. To test this, one
 * incarnation marks every object that it can reach, and later incarnations and other nodes look for
 * the marks.
 */
import { expect, test } from 'vitest';
import { nodeSource, runOnce } from '../testing/run.ts';

/**
 * Walks the members, accessors and prototypes of each object. It also calls functions in a few ways
 * and walks the results, because some built-in objects have no name.
 */
const OBJECT_GRAPH_WALKER = `
const NOT_CALLED = /^(setTimeout|setInterval|setImmediate|queueMicrotask|repeat|padStart|padEnd|fill|serve|emit|log|info|debug|warn|error|trace|call|work|write|append|remove|rename|truncate|fsync|fsyncDirectory|constructor|then|catch|finally)$/;
const neverResolve = () => new Promise(() => {});

function* callResults(f: any, self: any, name: string) {
  if (NOT_CALLED.test(name)) return;
  const iterator = { next: () => ({ done: true }), [Symbol.iterator]() { return this; } };
  for (const args of [[], [(x: any) => x], ['a'], [1], [iterator], [self]]) {
    for (const call of [() => Reflect.apply(f, self, args), () => Reflect.construct(f, args)]) {
      try {
        const result = call();
        if (result instanceof Promise) result.catch(() => {});
        yield result;
      } catch (error) {
        // Keep only the prototype: there are thousands of errors, each with a stack.
        yield Object.getPrototypeOf(error);
      }
    }
  }
}

function reachableObjects(roots: unknown[]): Map<object, string> {
  const paths = new Map<object, string>();
  const worklist: [unknown, string, number][] = roots.map((root, i) => [root, 'root ' + i, 0]);
  const deferred: typeof worklist = [];
  // Visit call results last. Their methods are not called, so a shared object must not be
  // reached as a call result first.
  const add = (value: unknown, path: string, calls: number) =>
    void (calls === 0 ? worklist : deferred).push([value, path, calls]);
  while (worklist.length + deferred.length > 0) {
    const [value, path, calls] = (worklist.pop() ?? deferred.pop())!;
    if ((typeof value !== 'object' && typeof value !== 'function') || value === null) continue;
    if (paths.has(value) || paths.size > 60_000) continue;
    paths.set(value, path);
    try {
      add(Object.getPrototypeOf(value), path + '.__proto__', calls);
      for (const key of Reflect.ownKeys(value)) {
        const name = String(key);
        const property = Object.getOwnPropertyDescriptor(value, key)!;
        for (const part of [property.value, property.get, property.set]) {
          add(part, path + '.' + name, calls);
          if (typeof part !== 'function' || calls > 0) continue;
          for (const result of callResults(part, value, name)) add(result, path + '.' + name + '()', calls + 1);
        }
      }
    } catch {}
  }
  return paths;
}

const MARK = 'remembered';
const isMarked = (value: any) => { try { return Object.hasOwn(value, MARK); } catch { return false; } };
const mark = (value: any) => { try { value[MARK] = 1; } catch {} try { Object.defineProperty(value, MARK, { value: 1 }); } catch {} };

/** Samples of the objects that the language or the API creates and that no property leads to. */
async function samples(c: any): Promise<unknown[]> {
  const errors: unknown[] = [];
  await c.call(c.peers[0], 'silent', {}, { timeoutMs: 5 }).catch((e: unknown) => errors.push(e));
  await c.disk.fsync('no-such-file').catch((e: unknown) => errors.push(e));
  try { c.call('nobody', 'silent', {}); } catch (e) { errors.push(e); }
  const tag = (texts: TemplateStringsArray) => texts;
  return [
    c, ...errors, await c.call(c.peers[0], 'answer', [{ a: [1] }]), await c.disk.list(), c.disk.read('x'),
    setTimeout(() => {}, 1), setImmediate(() => {}), console, RpcError, DiskError, sleep, sleep(1),
    function* () {}, async function* () {}, async () => {}, (function* () {})(), (async function* () {})(),
    [].values(), new Map().entries(), new Set().values(), 'x'[Symbol.iterator](), 'x'.matchAll(/x/g), tag\`x\`,
    (function (this: unknown) { return arguments; })(), new Proxy({}, {}), Object(1n), Object(Symbol()), /x/,
    typeof require === 'function' ? require : undefined, module,  new Date(), new Uint8Array(1), new DataView(new ArrayBuffer(1)),
  ];
}
`;

const SOURCE = nodeSource(
  `
  async start() {
    const c = this.c;
    c.serve('silent', neverResolve);
    c.serve('answer', (args) => args);
    if (c.id > 'n3') return;
    const all = reachableObjects([globalThis, ...(await samples(c))]);
    const marked = [...all].filter(([value]) => isMarked(value)).map(([, path]) => path);
    for (const value of all.keys()) mark(value);
    c.emit('walked', { size: all.size, marked: marked.slice(0, 20), markableCount: [...all.keys()].filter(isMarked).length });
  }`,
  OBJECT_GRAPH_WALKER,
);

interface WalkResult {
  readonly size: number;
  readonly marked: readonly string[];
  readonly markableCount: number;
}

test('an incarnation finds no marks left by another, of its own node or of any other', async () => {
  const nodes = 3;
  const walks: WalkResult[] = [];
  const { result } = await runOnce({
    files: SOURCE,
    nodes,
    run(cluster) {
      // On a busy machine the run may be retried.
      walks.length = 0;
      // The walk calls `emit` as well.
      cluster.onEmit((_node, name, value) => name === 'walked' && walks.push(value as WalkResult));
      for (let incarnation = 0; incarnation < 2; incarnation++) {
        cluster.run(100);
        for (const node of cluster.nodes) cluster.crash(node);
        for (const node of cluster.nodes) cluster.restart(node);
      }
      cluster.run(100);
    },
  });
  expect([result.verdict, result.finding?.evidence]).toEqual(['passed', undefined]);
  expect(walks).toHaveLength(3 * nodes);
  for (const { size, marked, markableCount } of walks) {
    expect(marked).toEqual([]);
    // The walk did happen, and could mark the objects of its own incarnation.
    expect(size).toBeGreaterThan(1000);
    expect(markableCount).toBeGreaterThan(20);
  }
});

test('the prototypes that are frozen property by property are as frozen as the others', async () => {
  const { result } = await runOnce({
    files: nodeSource(`start() {
      for (const { prototype, name } of [Object, Uint8Array, Object.getPrototypeOf(Uint8Array)])
        if (!Object.isFrozen(prototype)) throw new Error(name);
    }`),
    nodes: 1,
    run: (cluster) => cluster.run(1),
  });
  expect([result.verdict, result.finding?.evidence]).toEqual(['passed', undefined]);
});
