/** Random inputs and outputs for each model, for the checkers' tests. */

import * as models from '../../checkers/models.ts';
import type { SeededRandom } from '../../sim/prng.ts';
import type { Sampler } from './random.ts';

// biome-ignore lint/suspicious/noExplicitAny: samplers of all models in one list
type AnySampler = Sampler<any, any, any>;

const drawValue = (draw: SeededRandom) => `v${draw.int(1, 3)}`;

const register: Sampler<
  number,
  models.RegisterInput<number>,
  { readonly value: number } | { readonly done: boolean }
> = {
  model: models.casRegister(0),
  input(draw) {
    const kind = draw.pick(['read', 'write', 'cas'] as const);
    if (kind === 'read') return { kind };
    if (kind === 'write') return { kind, value: draw.int(0, 2) };
    return { kind, from: draw.int(0, 2), to: draw.int(0, 2) };
  },
  correctOutput: (state, input) =>
    input.kind === 'cas' ? { done: state === input.from } : { value: state },
  randomOutput: (draw, input) =>
    input.kind === 'cas' ? { done: draw.chance(0.5) } : { value: draw.int(0, 2) },
};

const kv: Sampler<string, models.KvInput, models.KvOutput> = {
  model: models.kv,
  input(draw) {
    const key = draw.pick(['a', 'b']);
    const kind = draw.pick(['get', 'get', 'append', 'append', 'put'] as const);
    if (kind === 'get') return { kind, key };
    return { kind, key, value: draw.pick(['a.', 'b.', 'c.', 'd.']) };
  },
  correctOutput: (state, input) => (input.kind === 'get' ? { value: state } : {}),
  randomOutput: (draw, input) =>
    input.kind === 'get' ? { value: draw.pick(['', 'a.', 'b.', 'a.b.', 'b.a.']) } : {},
};

const STRINGS = ['', 'a', 'b', 'ab', 'aa', 'ba'];

/** A variant with cas, and with values that are substrings of each other. */
const overlappingKv: typeof kv = {
  model: { ...models.kv, name: 'kv, tangled' },
  input(draw) {
    const kind = draw.pick(['get', 'append', 'append', 'put', 'cas'] as const);
    if (kind === 'get') return { kind, key: 'a' };
    if (kind === 'cas') return { kind, key: 'a', from: draw.pick(STRINGS), to: draw.pick(STRINGS) };
    return { kind, key: 'a', value: draw.pick(STRINGS) };
  },
  correctOutput: (state, input) =>
    input.kind === 'cas' ? { done: state === input.from } : kv.correctOutput(state, input),
  randomOutput(draw, { kind }) {
    if (kind === 'cas') return { done: draw.chance(0.5) };
    return kind === 'get' ? { value: draw.pick(STRINGS) } : {};
  },
};

const versionedKv: AnySampler = {
  model: models.versionedKv,
  input(draw) {
    if (draw.chance(0.5)) return { kind: 'get', key: 'a' };
    return { kind: 'put', key: 'a', value: drawValue(draw), version: draw.int(0, 2) };
  },
  correctOutput(state, input) {
    if (input.kind === 'get') {
      return state.version === 0 ? { ok: false, error: 'no-key' } : { ok: true, ...state };
    }
    if (input.version === state.version) return { ok: true, version: state.version + 1 };
    return { ok: false, error: state.version === 0 ? 'no-key' : 'version' };
  },
  randomOutput: (draw, input) =>
    draw.chance(0.5)
      ? { ok: false, error: draw.pick(['version', 'no-key']) }
      : {
          ok: true,
          version: draw.int(1, 3),
          ...(input.kind === 'get' ? { value: drawValue(draw) } : {}),
        },
};

const mutex: AnySampler = {
  model: models.mutex,
  input: (draw) => ({ kind: draw.pick(['acquire', 'release']), owner: draw.pick(['c1', 'c2']) }),
  correctOutput: () => undefined,
  randomOutput: () => undefined,
};

const fencedLock: AnySampler = {
  model: models.fencedLock,
  input: (draw) => ({ kind: draw.pick(['acquire', 'release']), owner: draw.pick(['c1', 'c2']) }),
  correctOutput: (state) => ({ token: state.token + 1 }),
  randomOutput: (draw) => ({ token: draw.int(1, 3) }),
};

const queue: AnySampler = {
  model: models.queue,
  input: (draw) =>
    draw.chance(0.5) ? { kind: 'enqueue', value: drawValue(draw) } : { kind: 'dequeue' },
  correctOutput: (state, input) =>
    input.kind === 'dequeue' ? { value: state[0] ?? null } : undefined,
  randomOutput: (draw, input) =>
    input.kind === 'dequeue' ? { value: draw.pick(['v1', 'v2', 'v3', null]) } : undefined,
};

const counter: AnySampler = {
  model: models.counter,
  input: (draw) => (draw.chance(0.5) ? { kind: 'add', by: draw.int(-1, 2) } : { kind: 'read' }),
  correctOutput: (state, input) => (input.kind === 'read' ? { value: state } : undefined),
  randomOutput: (draw, input) => (input.kind === 'read' ? { value: draw.int(-1, 4) } : undefined),
};

const set: AnySampler = {
  model: models.growOnlySet,
  input: (draw) => (draw.chance(0.5) ? { kind: 'add', value: drawValue(draw) } : { kind: 'read' }),
  correctOutput: (state, input) => (input.kind === 'read' ? { values: [...state] } : undefined),
  randomOutput: (draw, input) =>
    input.kind === 'read' ? { values: draw.pick([[], ['v1'], ['v2', 'v1'], ['v3']]) } : undefined,
};

const multiRegister: AnySampler = {
  model: models.multiRegister({ x: 0, y: 0 }),
  input: (draw) =>
    Array.from({ length: draw.int(1, 2) }, () =>
      draw.chance(0.5)
        ? { kind: 'read', key: draw.pick(['x', 'y']) }
        : { kind: 'write', key: draw.pick(['x', 'y']), value: draw.int(0, 2) },
    ),
  correctOutput(state, input) {
    let current = state;
    return input.map((part: { kind: string; key: string; value: number }) => {
      if (part.kind === 'write') current = { ...current, [part.key]: part.value };
      return part.kind === 'write' ? null : current[part.key];
    });
  },
  randomOutput: (draw, input) => input.map(() => draw.int(0, 2)),
};

export const samplers: readonly AnySampler[] = [
  register,
  kv,
  overlappingKv,
  versionedKv,
  mutex,
  fencedLock,
  queue,
  counter,
  set,
  multiRegister,
];
