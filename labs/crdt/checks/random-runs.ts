/**
 * Parts A, C and E: random runs that are longer than the enumerated histories. Each run first picks
 * one type, a few inputs and the weights of its steps (swarm testing), so that many operations
 * conflict.
 */
import { definePlan, type NodeId, type NodeIds, type Rng, type StepOf } from 'faultlab';
import type { TypeName } from '../contract.ts';
import { type MethodCall, methodCall, actions as stateActions, stateChecker } from './states.ts';
import { drainDelayedMessages, EDGE_CASE_STRINGS } from './steps.ts';
import { actions as textActions, textChecker } from './text.ts';
import type { CrdtCluster } from './types.ts';

export const VALUE_TYPES = ['counter', 'set', 'register', 'map'] as const;

const AMOUNTS = [1, 1, -1, 0, 7, -7, 2 ** 32, -(2 ** 32)];

interface StepOutline {
  readonly atMs: number;
  readonly kind: 'operate' | 'send' | 'save' | 'restartFromSnapshot';
  readonly node: NodeId;
  readonly to: NodeId;
}

/** Draws the kind, nodes and time of each step. The first and the last step are operations. */
function drawOutlines(
  rng: Rng,
  ids: NodeIds,
  { hasRestarts }: { hasRestarts: boolean },
): StepOutline[] {
  const nodes = Object.values<NodeId>(ids);
  const restartChance = hasRestarts ? rng.pick([0, 0.03, 0.1]) : 0;
  const sendChance = rng.pick([0.3, 0.5, 0.7]);
  const gapsMs = rng.pick([[0, 0, 0, 5], [0, 1, 5, 20], [10]]);
  const drawKind = (): StepOutline['kind'] => {
    if (rng.chance(2 * restartChance)) return rng.pick(['save', 'restartFromSnapshot'] as const);
    return rng.chance(sendChance) ? 'send' : 'operate';
  };
  const length = rng.pick([15, 40, 40, 100]);
  let atMs = 1;
  return Array.from({ length }, (_, i) => {
    const kind = i === 0 || i === length - 1 ? 'operate' : drawKind();
    // No two restarts share a millisecond, so the boot time can identify an incarnation.
    atMs += Math.max(rng.pick(gapsMs), kind === 'restartFromSnapshot' ? 1 : 0);
    const [node = '', to = ''] = rng.shuffle(nodes);
    return { atMs, kind, node, to };
  });
}

const drawNetwork = (rng: Rng) =>
  ({
    atMs: 0,
    do: 'network',
    profile: { duplicateChance: 0.2, tailChance: rng.pick([0, 0.3, 0.7]), tailMs: 200 },
  }) as const;

const numberedNames = (prefix: string, length: number) =>
  Array.from({ length }, (_, i) => `${prefix}${i + 1}`);

/** Returns the generator of one run's calls. `i` is the index of the step. */
function drawCallGenerator(rng: Rng, type: TypeName): (i: number) => MethodCall {
  const drawEdgeCases = () =>
    rng.shuffle(EDGE_CASE_STRINGS).slice(0, rng.pick([2, EDGE_CASE_STRINGS.length]));
  const keys = rng.chance(0.4) ? drawEdgeCases() : numberedNames('key', rng.pick([1, 2, 3, 12]));
  const values = rng.pick([
    numberedNames('value', 100),
    numberedNames('value', 2),
    drawEdgeCases(),
  ]);
  const names = rng.chance(0.3) ? drawEdgeCases() : numberedNames('name', rng.pick([1, 3, 12]));
  const removalChance = rng.pick([0.2, 0.5]);
  const clearChance = rng.pick([0, 0.3]);
  const claims = new Set<string>();
  const generators: Record<TypeName, (i: number) => MethodCall> = {
    counter: () => methodCall('add', rng.pick(AMOUNTS)),
    set() {
      if (!rng.chance(removalChance)) return methodCall('add', rng.pick(keys));
      return rng.chance(clearChance) ? methodCall('clear') : methodCall('remove', rng.pick(keys));
    },
    register: () => methodCall('write', rng.pick(values)),
    map: () =>
      rng.chance(removalChance)
        ? methodCall('delete', rng.pick(keys))
        : methodCall('set', rng.pick(keys), rng.pick(values)),
    // A few accounts ask for many names, but none asks for the same name twice.
    names(i) {
      const [name, sharedAccount] = [rng.pick(names), `account${rng.int(1, 3)}`];
      const account = claims.has(`${name} ${sharedAccount}`) ? `account${10 + i}` : sharedAccount;
      claims.add(`${name} ${account}`);
      return methodCall('claim', name, account);
    },
  };
  return generators[type];
}

function randomStateRuns(types: readonly TypeName[]) {
  return {
    ...definePlan(stateActions, (rng, ids) => {
      const type = rng.pick(types);
      const drawCall = drawCallGenerator(rng, type);
      const outlines = drawOutlines(rng, ids, { hasRestarts: type !== 'names' });
      const steps = outlines.map(({ atMs, kind, node, to }, i): StepOf<typeof stateActions> => {
        if (kind === 'operate') return { atMs, do: kind, node, type, ...drawCall(i) };
        if (kind === 'send') return { atMs, do: kind, type, from: node, to };
        return kind === 'save' ? { atMs, do: kind, type, node } : { atMs, do: kind, node };
      });
      const clockSteps = rng.chance(0.5) ? [{ atMs: 0, do: 'alignClocks' } as const] : [];
      return [drawNetwork(rng), ...clockSteps, ...steps];
    }),
    run(cluster: CrdtCluster) {
      drainDelayedMessages(cluster);
      for (const type of types) stateChecker(cluster).syncAll(type);
    },
  };
}

export const randomValueRuns = {
  nodes: { r: 2 },
  sizes: [{ r: 2 }, { r: 3 }, { r: 2 }, { r: 3 }, { r: 5 }],
  ...randomStateRuns(VALUE_TYPES),
};

export const randomNameRuns = {
  nodes: { l: 2 },
  sizes: [{ l: 2 }, { l: 3 }, { l: 5 }],
  ...randomStateRuns(['names']),
};

export const randomTextRuns = {
  nodes: { t: 2 },
  sizes: [{ t: 2 }, { t: 3 }, { t: 4 }],
  ...definePlan(textActions, (rng, ids) => {
    const style = rng.pick([{}, {}, {}, { alphabet: 'emoji' }, { alphabet: 'repeated' }] as const);
    const lengths = rng.pick([[1], [1, 1, 2], [1, 3, 5]]);
    const hotPositions = rng.pick([[0], [1], [0, 0.5, 1], undefined, undefined]);
    const deleteChance = rng.pick([0, 0.25, 0.5]);
    const outlines = drawOutlines(rng, ids, { hasRestarts: true });
    const steps = outlines.map(({ atMs, kind, node, to }, i): StepOf<typeof textActions> => {
      if (kind === 'send') return { atMs, do: kind, from: node, to };
      if (kind !== 'operate') return { atMs, do: kind, node };
      const positionFraction =
        hotPositions !== undefined && rng.chance(0.8) ? rng.pick(hotPositions) : rng.real(0, 1);
      const edit = { atMs, node, positionFraction, letterCount: rng.pick(lengths) };
      if (i < outlines.length - 1 && rng.chance(deleteChance)) return { do: 'delete', ...edit };
      return { do: 'type', ...edit, ...style, isKeyByKey: rng.chance(0.4) };
    });
    return [drawNetwork(rng), ...steps];
  }),
  run(cluster: CrdtCluster) {
    drainDelayedMessages(cluster);
    textChecker(cluster).syncAll();
  },
};
