/**
 * The questions of `lab explain` about the run of the student's own trigger: who knew what when,
 * which writes only one side has, and what would have happened otherwise.
 */
import { type Cluster, outputs, question, type RunEvent, type RunRecord, seconds } from 'faultlab';
import type { AppOutputs } from '../contract.ts';

interface WriteEvent {
  readonly event: RunEvent;
  readonly by: string;
  readonly tookMs: number;
}

interface KeyEvents {
  readonly promotion: RunEvent;
  readonly newPrimary: string;
  /** The last write that the old primary took. */
  readonly lastOldWrite: WriteEvent;
  /** The first write that the new primary took. */
  readonly firstNewWrite: WriteEvent;
  readonly writes: readonly WriteEvent[];
}

function writesOf(run: RunRecord): readonly WriteEvent[] {
  const writeOutputs = outputs<AppOutputs['written']>(run, 'written');
  return writeOutputs.map(({ event, value: { by, tookMs } }) => ({ event, by, tookMs }));
}

const promotionsOf = (run: RunRecord) => outputs(run, 'promoted').map(({ event }) => event);

function keyEventsOf(run: RunRecord): KeyEvents | undefined {
  const [promotion] = promotionsOf(run);
  const newPrimary = promotion?.node;
  if (promotion === undefined || newPrimary === undefined) return undefined;
  const writes = writesOf(run);
  const lastOldWrite = writes.findLast(({ by }) => by === 'e1');
  const firstNewWrite = writes.find(({ by }) => by === newPrimary);
  if (lastOldWrite === undefined || firstNewWrite === undefined) return undefined;
  return { promotion, newPrimary, lastOldWrite, firstNewWrite, writes };
}

const secondPrimary = question('promoted', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { promotion, newPrimary } = keyEvents;
  return {
    text: 'At which event did a second database become the primary?',
    fact: `At #${promotion.number}: ${newPrimary}, at ${seconds(promotion.atMs)}. Nobody could tell e1.`,
    about: [promotion],
    answer: { event: promotion },
  };
});

const splitBrainWrites = question('both-took', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { firstNewWrite, lastOldWrite, writes, newPrimary } = keyEvents;
  const [newWrite = firstNewWrite] = run.sample(
    writes.filter(({ by, event }) => by === newPrimary && event.number < lastOldWrite.event.number),
  );
  const eastWriteCount = writes.filter(
    ({ by, event }) => by === 'e1' && event.number > newWrite.event.number,
  ).length;
  return {
    text: `${newPrimary} took ${newWrite === firstNewWrite ? 'its first write' : `the write #${newWrite.event.number}`} at ${seconds(newWrite.event.atMs)}. How many writes did e1 take from then on?`,
    fact: `${eastWriteCount}, the last of them at ${seconds(lastOldWrite.event.atMs)}. Each of them is acknowledged, and is in no log of the West.`,
    about: [newWrite.event, lastOldWrite.event],
    answer: { number: eastWriteCount, tolerance: 0, unit: '' },
  };
});

/** Asks for the first message that told the old primary of the failover. */
const oldPrimaryStopped = question('told', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const followRequest = run
    .all('send', 'k1')
    .filter(({ details: { wire } }) => wire?.method === 'follow' && wire.to === 'e1')
    .find((send) => send.number > keyEvents.promotion.number);
  const arrival = followRequest && run.arrival(followRequest);
  if (followRequest === undefined || arrival === undefined) return undefined;
  return {
    text: `Which event made e1 take no more writes after ${seconds(keyEvents.lastOldWrite.event.atMs)}?`,
    fact: `#${arrival.number}: the controller reaches e1 again, and tells it to follow ${keyEvents.newPrimary}.`,
    about: [keyEvents.lastOldWrite.event, arrival],
    answer: { event: arrival, orAlso: [followRequest] },
  };
});

const eastLatency = question('east-waits', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const eastWrites = keyEvents.writes.filter(({ event }) => event.node === 'a1');
  const median = (writes: readonly WriteEvent[]) =>
    writes.map(({ tookMs }) => tookMs).sort((a, b) => a - b)[Math.floor(writes.length / 2)] ?? 0;
  const medianBeforeMs = median(eastWrites.slice(0, 100));
  const medianAfterMs = median(eastWrites.slice(-100));
  return {
    text: `For half of its first hundred writes, a1 waited ${medianBeforeMs} ms or less. And for half of its last hundred?`,
    fact: `${medianAfterMs} ms: each has to go to ${keyEvents.newPrimary} and back, 30 ms one way. An application that makes twenty writes one after the other for one page needs more than a second for them.`,
    about: [keyEvents.lastOldWrite.event],
    answer: { number: medianAfterMs, tolerance: 2, unit: 'ms' },
  };
});

/** Reruns with the partition healed sooner. */
const healedSooner = question('sooner', async (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const healAtMs = keyEvents.promotion.atMs - 3000;
  const scheduleHeal = (cluster: Cluster) => cluster.after(healAtMs, () => cluster.heal());
  const rerun = await run.rerun({ before: scheduleHeal });
  const promotions = promotionsOf(rerun).length;
  return {
    text: `If the network had come back at ${seconds(healAtMs)}, three seconds before ${keyEvents.newPrimary} was promoted, how many databases would have been promoted in the whole run?`,
    fact: `Run again that way: ${promotions}. ${promotions === 0 ? 'Three seconds made all the difference' : 'The failover was under way'}; the writes from before are fetched as soon as there is a network.`,
    about: [keyEvents.promotion],
    answer: {
      choice: String(promotions),
      wrong: ['0', '1', '2', '3'].filter((n) => n !== String(promotions)),
      inOrder: true,
    },
  };
});

/** Reruns with the promotion lost once, so that the controller tries again a second later. */
const promotionLost = question('promotion-lost', async (run) => {
  const keyEvents = keyEventsOf(run);
  const send = run
    .all('send', 'k1')
    .findLast(
      (e) => e.details.method === 'promote' && e.number < (keyEvents?.promotion.number ?? 0),
    );
  if (keyEvents === undefined || send === undefined) return undefined;
  const rerun = keyEventsOf(await run.rerun({ drop: [send.details.message ?? 0] }));
  const delayMs = rerun === undefined ? 0 : rerun.promotion.atMs - keyEvents.promotion.atMs;
  if (rerun === undefined || delayMs <= 0) return undefined;
  return {
    text: `#${send.number} tells ${keyEvents.newPrimary} to be the primary. Had the network lost it, how many ms later would a database in the West have been promoted?`,
    fact: `Run again without #${send.number}: ${Math.round(delayMs)} ms later. The controller looks once a second, and promotes whoever is best then.`,
    about: [send, keyEvents.promotion],
    answer: { number: Math.round(delayMs), tolerance: 20, unit: 'ms' },
  };
});

export const questions = [
  secondPrimary,
  splitBrainWrites,
  oldPrimaryStopped,
  eastLatency,
  healedSooner,
  promotionLost,
];
