/** Random inputs and outputs for each model, for the checkers' tests. */

import type { SeededRandom } from '../../sim/prng.ts';
import * as models from '../models.ts';
import type { Sampler } from './random.ts';

// biome-ignore lint/suspicious/noExplicitAny: samplers of all models in one list
type AnySampler = Sampler<any, any, any>;

const drawValue = (rng: SeededRandom) => `v${rng.int(1, 3)}`;

const register: Sampler<
  number,
  models.RegisterInput<number>,
  { readonly value: number } | { readonly done: boolean }
> = {
  model: models.casRegister(0),
  input(rng) {
    const kind = rng.pick(['read', 'write', 'cas'] as const);
    if (kind === 'read') return { kind };
    if (kind === 'write') return { kind, value: rng.int(0, 2) };
    return { kind, from: rng.int(0, 2), to: rng.int(0, 2) };
  },
  correctOutput: (state, input) =>
    input.kind === 'cas' ? { done: state === input.from } : { value: state },
  randomOutput: (rng, input) =>
    input.kind === 'cas' ? { done: rng.chance(0.5) } : { value: rng.int(0, 2) },
};

const kv: Sampler<string, models.KvInput, models.KvOutput> = {
  model: models.kv,
  input(rng) {
    const key = rng.pick(['a', 'b']);
    const kind = rng.pick(['get', 'get', 'append', 'append', 'put'] as const);
    if (kind === 'get') return { kind, key };
    return { kind, key, value: rng.pick(['a.', 'b.', 'c.', 'd.']) };
  },
  correctOutput: (state, input) => (input.kind === 'get' ? { value: state } : {}),
  randomOutput: (rng, input) =>
    input.kind === 'get' ? { value: rng.pick(['', 'a.', 'b.', 'a.b.', 'b.a.']) } : {},
};

const STRINGS = ['', 'a', 'b', 'ab', 'aa', 'ba'];

/** A variant with cas, and with values that are substrings of each other. */
const overlappingKv: typeof kv = {
  model: { ...models.kv, name: 'kv, tangled' },
  input(rng) {
    const kind = rng.pick(['get', 'append', 'append', 'put', 'cas'] as const);
    if (kind === 'get') return { kind, key: 'a' };
    if (kind === 'cas') return { kind, key: 'a', from: rng.pick(STRINGS), to: rng.pick(STRINGS) };
    return { kind, key: 'a', value: rng.pick(STRINGS) };
  },
  correctOutput: (state, input) =>
    input.kind === 'cas' ? { done: state === input.from } : kv.correctOutput(state, input),
  randomOutput(rng, { kind }) {
    if (kind === 'cas') return { done: rng.chance(0.5) };
    return kind === 'get' ? { value: rng.pick(STRINGS) } : {};
  },
};

const versionedKv: AnySampler = {
  model: models.versionedKv,
  input(rng) {
    if (rng.chance(0.5)) return { kind: 'get', key: 'a' };
    return { kind: 'put', key: 'a', value: drawValue(rng), version: rng.int(0, 2) };
  },
  correctOutput(state, input) {
    if (input.kind === 'get') {
      return state.version === 0 ? { ok: false, error: 'no-key' } : { ok: true, ...state };
    }
    if (input.version === state.version) return { ok: true, version: state.version + 1 };
    return { ok: false, error: state.version === 0 ? 'no-key' : 'version' };
  },
  randomOutput: (rng, input) =>
    rng.chance(0.5)
      ? { ok: false, error: rng.pick(['version', 'no-key']) }
      : {
          ok: true,
          version: rng.int(1, 3),
          ...(input.kind === 'get' ? { value: drawValue(rng) } : {}),
        },
};

const mutex: AnySampler = {
  model: models.mutex,
  input: (rng) => ({ kind: rng.pick(['acquire', 'release']), owner: rng.pick(['c1', 'c2']) }),
  correctOutput: () => undefined,
  randomOutput: () => undefined,
};

const fencedLock: AnySampler = {
  model: models.fencedLock,
  input: (rng) => ({ kind: rng.pick(['acquire', 'release']), owner: rng.pick(['c1', 'c2']) }),
  correctOutput: (state) => ({ token: state.token + 1 }),
  randomOutput: (rng) => ({ token: rng.int(1, 3) }),
};

const queue: AnySampler = {
  model: models.queue,
  input: (rng) =>
    rng.chance(0.5) ? { kind: 'enqueue', value: drawValue(rng) } : { kind: 'dequeue' },
  correctOutput: (state, input) =>
    input.kind === 'dequeue' ? { value: state[0] ?? null } : undefined,
  randomOutput: (rng, input) =>
    input.kind === 'dequeue' ? { value: rng.pick(['v1', 'v2', 'v3', null]) } : undefined,
};

const counter: AnySampler = {
  model: models.counter,
  input: (rng) => (rng.chance(0.5) ? { kind: 'add', by: rng.int(-1, 2) } : { kind: 'read' }),
  correctOutput: (state, input) => (input.kind === 'read' ? { value: state } : undefined),
  randomOutput: (rng, input) => (input.kind === 'read' ? { value: rng.int(-1, 4) } : undefined),
};

const set: AnySampler = {
  model: models.growOnlySet,
  input: (rng) => (rng.chance(0.5) ? { kind: 'add', value: drawValue(rng) } : { kind: 'read' }),
  correctOutput: (state, input) => (input.kind === 'read' ? { values: [...state] } : undefined),
  randomOutput: (rng, input) =>
    input.kind === 'read' ? { values: rng.pick([[], ['v1'], ['v2', 'v1'], ['v3']]) } : undefined,
};

const multiRegister: AnySampler = {
  model: models.multiRegister({ x: 0, y: 0 }),
  input: (rng) =>
    Array.from({ length: rng.int(1, 2) }, () =>
      rng.chance(0.5)
        ? { kind: 'read', key: rng.pick(['x', 'y']) }
        : { kind: 'write', key: rng.pick(['x', 'y']), value: rng.int(0, 2) },
    ),
  correctOutput(state, input) {
    let current = state;
    return input.map((part: { kind: string; key: string; value: number }) => {
      if (part.kind === 'write') current = { ...current, [part.key]: part.value };
      return part.kind === 'write' ? null : current[part.key];
    });
  },
  randomOutput: (rng, input) => input.map(() => rng.int(0, 2)),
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
