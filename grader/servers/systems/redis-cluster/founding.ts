/**
 * Starts a Redis Cluster without its usual seconds of waiting. Its nodes begin with a finished `nodes.conf`, which
 * spares them the gossip.
 *
 * Redis lets no node that starts as a master serve for two seconds, and has no setting for that. So each master starts
 * as the replica of a stand-in, which exists only in that file. It takes over at once, and the stand-in is forgotten.
 */
import type { Address } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';
import type { Place } from '../redis/places.ts';
import { BOOT } from '../redis/servers.ts';
import { SLOTS } from './api.ts';
import type { ShardServer } from './server.ts';

/** So many of the first nodes own equal parts of the slots. */
export const SHARDS = 3;

/** For so long after its start, a master that does not serve cannot begin to. */
export const GUARD_MS = 2000;

export interface Seat extends Place {
  readonly busDoor: Address;
  readonly master: Place | undefined;
}

const SOON = { ...BOOT, everyMs: 10 };

/** Resolves when all nodes serve, and all replicas follow. */
export async function found(
  seats: readonly Seat[],
  nodeAt: (place: Place) => ShardServer,
): Promise<void> {
  const masters = seats.filter(({ master }) => master === undefined);
  const start = async (seat: Seat) => {
    const node = nodeAt(seat);
    await node.provide('nodes.conf', viewOf(seat, seats));
    await node.start();
    await serves(node);
  };
  await Promise.all(masters.map(start));
  // One after the other, so that each takes the next epoch.
  for (const seat of masters) await takeOver(nodeAt(seat), masters.map(nodeAt));
  for (const node of masters.map(nodeAt))
    for (const seat of masters) await node.command('CLUSTER', 'FORGET', standInFor(seat));
  await Promise.all(seats.filter(({ master }) => master !== undefined).map(start));
  for (const seat of seats) {
    const node = nodeAt(seat);
    const master = seat.master && nodeAt(seat.master);
    await serves(node);
    if (master)
      await waitFor(`${node.name} to follow ${master.name}`, () => node.follows(master), SOON);
  }
}

const serves = (node: ShardServer) =>
  waitFor(`${node.name} to serve`, () => node.isServing(), SOON);

async function takeOver(node: ShardServer, witnesses: readonly ShardServer[]): Promise<void> {
  await node.command('CLUSTER', 'FAILOVER', 'TAKEOVER');
  const [own] = await node.members();
  for (const witness of witnesses) {
    const knows = async () =>
      (await witness.members()).some(({ id, epoch }) => id === own.id && epoch === own.epoch);
    await waitFor(`${witness.name} to hear of ${node.name}`, knows, SOON);
  }
}

const standInFor = ({ id }: Place) => [...id].reverse().join('');

/** The first `nodes.conf` of a node. Replicas start when the stand-ins are gone. */
function viewOf(own: Seat, seats: readonly Seat[]): string[] {
  const firstSlot = (shard: number) => Math.round((shard * SLOTS) / SHARDS);
  const lines = seats.flatMap((seat, i) => {
    const { id, door, busDoor, master } = seat;
    const head = `${id} ${door.host}:${door.port}@${busDoor.port} ${seat === own ? 'myself,' : ''}`;
    const slots = i < SHARDS ? ` ${firstSlot(i)}-${firstSlot(i + 1) - 1}` : '';
    if (master) return `${head}slave ${master.id} 0 0 0 connected`;
    if (own.master) return `${head}master - 0 0 ${i + 1} connected${slots}`;
    return [
      `${standInFor(seat)} :0@0 master,noaddr - 0 0 0 disconnected${slots}`,
      `${head}slave ${standInFor(seat)} 0 0 0 connected`,
    ];
  });
  return [...lines, 'vars currentEpoch 0 lastVoteEpoch 0'];
}
