/** The clusters, faults and calls under which a store must keep its contract. */
import type { Envelope } from 'faultlab';
import { type Level, OUTAGE_MS } from '../contract.ts';
import { MESSAGE_DELAY_MS_MAX } from './network.ts';

export type Operation = {
  /** `update` and `remove` read the key first, and pass the context of that get. */
  readonly what: 'get' | 'put' | 'update' | 'delete' | 'remove';
  readonly level: Level;
  /** `longer` begins with the text of `hot`. `builtIn` is a member of every JavaScript object. */
  readonly key: 'hot' | 'longer' | 'odd' | 'builtIn' | 'any';
  /** The index of the called node in the key's preference list. */
  readonly place: number;
  /** The earlier get whose context a `put` or a `delete` passes. */
  readonly context: 'none' | 'latest' | 'any';
};

export const envelope: Envelope<Operation> = {
  sizes: [5, 3, 5, 5],
  faults: {
    crash: {},
    powerFailure: {},
    pause: {},
    partition: {},
    oneWayCut: {},
    loss: {},
    duplication: { maxMs: MESSAGE_DELAY_MS_MAX },
    delay: { maxMs: MESSAGE_DELAY_MS_MAX },
    slowDisk: { maxMs: 30 },
  },
  longestFaultMs: OUTAGE_MS,
  areFaultsBounded: true,
  inputs: {
    what: ['get', 'put', 'put', 'update', 'update', 'delete', 'remove', 'remove'],
    level: ['one', 'quorum', 'quorum', 'all', 'sloppy', 'sloppy', 'sloppy'],
    key: ['hot', 'hot', 'hot', 'longer', 'odd', 'builtIn', 'any'],
    place: [0, 1, 2, 3, 4],
    context: ['none', 'latest', 'latest', 'any'],
  },
};
