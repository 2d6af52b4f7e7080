/**
 * The profiles that aim at one kind of mistake each. Such a mistake does harm only if two or three
 * rare events coincide, so these plans wait for the events, and repeat the fault many times.
 */
import type { FaultKind } from '../lab/envelope.ts';
import { kindOf } from '../sim/names.ts';
import { eligibleNodes } from './draw-fault.ts';
import { drawOperation, drawOperations, injectableKinds, type RunChoices } from './run-choices.ts';
import { drawSeed, drawSubset } from './sampling.ts';
import {
  COMEBACK_STAGES,
  type InjectStep,
  type SwarmFault,
  type SwarmStep,
  type Trigger,
} from './steps.ts';

/** Returns undefined, and draws nothing, if the lab has no use for the profile. */
type AimedPlan = (
  choices: RunChoices,
  scale: { readonly operations: readonly number[] },
) => SwarmStep[] | undefined;

const allows = ({ envelope, nodes }: RunChoices, kind: FaultKind) =>
  injectableKinds(envelope, nodes).includes(kind);

const times = <T>(count: number, draw: (i: number) => T | T[]): T[] =>
  Array.from({ length: count }, (_, i) => draw(i)).flat() as T[];

/** The nemesis injects nothing long after the first fault, so the window ends before that. */
function withShortWindow(choices: RunChoices): RunChoices {
  return { ...choices, windowMs: Math.min(choices.windowMs, choices.envelope.longestFaultMs) };
}

/** Hits the node at which the trigger's event happens, or else all nodes that the fault may hit. */
function injection(
  { rng, envelope, nodes: allNodes }: RunChoices,
  fault: SwarmFault,
  { atMs, forMs, on }: Pick<InjectStep, 'atMs' | 'forMs' | 'on'>,
): InjectStep {
  const nodes = eligibleNodes(envelope.faults, fault.fault, allNodes);
  const timing = { atMs, forMs: Math.min(forMs, envelope.longestFaultMs), seed: drawSeed(rng) };
  const step = { do: 'inject', ...fault, nodes, ...timing } as const;
  if (on === undefined) return step;
  return { ...step, nodes: [rng.pick(nodes)], target: 'source', on: { nodes, ...on } };
}

/** Crashes in a first write, just after a message that overtook a write, and soon after a boot. */
export const drawCrashes: AimedPlan = (stormChoices, { operations: operationCounts }) => {
  if (!allows(stormChoices, 'crash')) return undefined;
  const choices = withShortWindow(stormChoices);
  const { rng, envelope, startMs, windowMs } = choices;
  const operations = drawOperations(
    choices,
    Math.max(...times(2, () => rng.pick(operationCounts))),
  );
  const crash = (atMs: number, on: Trigger, unsynced?: 'torn' | 'lose') => {
    const fault = { fault: 'crash', ...(unsynced && { unsynced }) } as const;
    return injection(choices, fault, { atMs, forMs: rng.pick([1, 5, 50, 300]), on });
  };
  // A crash long before the start could use up the time that the nemesis has for faults.
  const firstMs = startMs <= envelope.longestFaultMs ? 0 : rng.pick([0, startMs]);
  const firstWrites = drawSubset(rng, [1, 2, 3, 4, 5, 6, 8, 10]).map((count) =>
    crash(firstMs, { event: 'firstWrite', count, delayMs: 0 }, 'torn'),
  );
  const drawMs = () => Math.max(startMs, (rng.pick(operations)?.atMs ?? startMs) - 1);
  const busySends = times(rng.int(4, 8), () =>
    crash(drawMs(), { event: 'sentWhileWriting', count: rng.int(1, 2), delayMs: 0 }, 'lose'),
  );
  const restarts = times(rng.int(2, 5), () => {
    const delayMs = rng.pick([0.1, 1, 2, 5, 30, 100, 300]);
    return crash(rng.pick([firstMs, drawMs()]), {
      event: 'restart',
      count: rng.int(1, 3),
      delayMs,
    });
  });
  const steps = [...firstWrites, ...busySends, ...restarts];
  const { slowDisk } = envelope.faults;
  if (slowDisk !== undefined && allows(choices, 'slowDisk') && rng.chance(0.7)) {
    const fault = { fault: 'slowDisk', fsyncMs: Math.min(15, slowDisk.maxMs) } as const;
    steps.push(injection(choices, fault, { atMs: startMs, forMs: windowMs }));
  }
  // What a crash has damaged often shows only at the boot after the next.
  const endMs = startMs + windowMs + 30;
  const lastFault = allows(choices, 'powerFailure') ? 'powerFailure' : 'crash';
  steps.push(injection(choices, { fault: lastFault }, { atMs: endMs, forMs: 5 }));
  return [...steps, ...operations];
};

/**
 * Replies arrive just before their calls time out, and fsyncs return just before the node's next
 * timer. So the code after an `await` runs as late as it can, when the node has moved on.
 */
export const drawLateAnswers: AimedPlan = (stormChoices, { operations: operationCounts }) => {
  const { delay } = stormChoices.envelope.faults;
  if (delay === undefined) return undefined;
  const choices = withShortWindow(stormChoices);
  const { rng, startMs, windowMs } = choices;
  const forMs = Math.max(1000, windowMs);
  const episodes = [startMs, startMs + windowMs].flatMap((atMs) => {
    const messages = { ...ANY_MESSAGE, kind: 'reply', chance: rng.pick([0.5, 1, 1]) } as const;
    const late = { fault: 'delay', messages, delayMs: delay.maxMs, beforeTimeoutMs: 1 } as const;
    const drawChange = rng.pick([drawStalledNode, drawStalledNode, drawCutOffTarget]);
    return [injection(choices, late, { atMs, forMs }), ...drawChange(choices, atMs, forMs)];
  });
  const operations = { ...choices, windowMs: windowMs + Math.floor(forMs / 2) };
  return [...episodes, ...drawOperations(operations, rng.pick(operationCounts))];
};

const ANY_MESSAGE = { type: 'any', side: 'any', chance: 1 } as const;
const STALLED_FSYNCS = 12;

/** One node stalls in its fsyncs. Its rivals are not heard, or they would take its work away. */
function drawStalledNode(choices: RunChoices, atMs: number, forMs: number): InjectStep[] {
  if (!allows(choices, 'pause')) return drawCutOffTarget(choices, atMs, forMs);
  const { rng, envelope, nodes } = choices;
  const node = rng.pick(eligibleNodes(envelope.faults, 'pause', nodes));
  const pauses = times(STALLED_FSYNCS, (i) => {
    const pause = { fault: 'pause', beforeTimerMs: rng.pick([5, 10, 30]) } as const;
    const on = { event: 'fsync', nodes: [node], count: i + 1, delayMs: 0 } as const;
    return injection(choices, pause, { atMs, forMs, on });
  });
  const rivals = nodes.filter((other) => other !== node && kindOf(other) === kindOf(node));
  if (!allows(choices, 'loss') || rivals.length === 0 || rng.chance(0.2)) return pauses;
  const messages = { ...ANY_MESSAGE, kind: 'request', side: 'from' } as const;
  const silence = injection(choices, { fault: 'loss', messages }, { atMs, forMs });
  return [...pauses, { ...silence, nodes: rivals }];
}

/** A node loses its role while it waits for answers, and is connected again when they come. */
function drawCutOffTarget(choices: RunChoices, atMs: number, forMs: number): InjectStep[] {
  if (!allows(choices, 'partition')) return [];
  const { rng, nodes: others } = choices;
  return times(2, () => {
    const timing = {
      atMs: atMs + rng.int(0, Math.floor(forMs / 2)),
      forMs: rng.pick([200, 400, 700]),
    };
    const step = injection(choices, { fault: 'partition', others }, timing);
    return { ...step, nodes: [rng.pick(step.nodes)], target: 'preferred' } as const;
  });
}

/** One {@link ComebackStep}, with operations at each of its stages. */
export const drawComeback: AimedPlan = (stormChoices, { operations: operationCounts }) => {
  if (!stormChoices.hasTargets || !allows(stormChoices, 'partition')) return undefined;
  // A subset of the inputs might leave all stages without a write.
  const choices = { ...stormChoices, inputs: Object.entries(stormChoices.envelope.inputs) };
  const { rng, startMs } = choices;
  // Most operations come first, so that what is left of the first reign reaches far.
  const counts = { cutOff: 8, replaced: 2, back: 1, cutOffAgain: 3 };
  const stageOperations = COMEBACK_STAGES.flatMap((name) =>
    times(rng.int(name === 'back' ? 0 : counts[name], counts[name]), (i) => ({
      ...drawOperation(choices, startMs),
      on: { event: 'comeback', name, count: 1, delayMs: 5 * i } as const,
    })),
  );
  const operations = drawOperations({ ...choices, windowMs: 100 }, Math.min(3, ...operationCounts));
  return [
    ...stageOperations,
    ...operations,
    { atMs: startMs, do: 'comeback', seed: drawSeed(rng) },
  ];
};
