/** Asserts what the handout of `redis-slots` promises, and then runs the reference. */
import {
  type CommandArg,
  type RedisCluster,
  type RedisError,
  type RedisNode,
  type RedisSession,
  type Reply,
  SLOTS,
  slotOf,
} from 'faultlab/redis-cluster';
import {
  type Command,
  MISSING_KEYS_LIST,
  type Result,
} from '../../../labs/redis-slots/contract.ts';
import { type Master, mastersOf } from '../../../solutions/redis-slots/move.ts';
import * as reference from '../../../solutions/redis-slots/runbook.ts';
import { precondition } from '../precondition.ts';

/** The handout says "a few". */
const RETIRED_SLOTS_MAX = 10;

let isBusy = false;
let tryAgainCount = 0;

export function execute(cluster: RedisCluster, command: Command): Promise<Result> {
  return exclusively(() => {
    const slots = new Set(keysOf(command).map(slotOf));
    precondition(slots.size === 1, 'all keys of a command hash to one slot', command);
    tryAgainCount = 0;
    return reference.execute(checkedCluster(cluster), command);
  });
}

export function moveSlot(cluster: RedisCluster, slot: number, name: string): Promise<void> {
  return exclusively(async () => {
    assertHealthy(await checkedMasters(cluster));
    await reference.moveSlot(cluster, slot, name);
  });
}

export function repair(cluster: RedisCluster): Promise<void> {
  return exclusively(async () => {
    const open = openSlotsOf(await checkedMasters(cluster));
    const result = await reference.execute(cluster, ['LRANGE', MISSING_KEYS_LIST, 0, -1]);
    precondition(result.outcome === 'ok', 'execute can read the list of complaints', result);
    const reportedSlots = (result.reply as string[]).map(slotOf);
    precondition(
      new Set(reportedSlots).size === reportedSlots.length,
      'a slot has one complaint',
      reportedSlots,
    );
    const overlap = reportedSlots.filter((slot) => open.includes(slot));
    precondition(overlap.length === 0, 'a slot has only one of the two faults', overlap);
    await reference.repair(cluster);
  });
}

export function retire(cluster: RedisCluster, name: string): Promise<void> {
  return exclusively(async () => {
    const masters = await checkedMasters(cluster);
    assertHealthy(masters);
    const owned = masters.find(({ node }) => node.name === name)?.slots.length;
    const hasFewSlots = owned !== undefined && owned <= RETIRED_SLOTS_MAX;
    precondition(hasFewSlots, 'a node that retires owns a few slots at most', owned);
    await reference.retire(cluster, name);
  });
}

async function exclusively<T>(call: () => Promise<T>): Promise<T> {
  precondition(!isBusy, 'the functions are called one at a time');
  isBusy = true;
  try {
    return await call();
  } finally {
    isBusy = false;
  }
}

function keysOf([name, key, ...rest]: Command): string[] {
  const args = [key, ...rest.map(String)];
  if (name === 'MSET') return args.filter((_, i) => i % 2 === 0);
  return ['MGET', 'DEL', 'EXISTS'].includes(name) ? args : [key];
}

function openSlotsOf(masters: readonly Master[]): number[] {
  return masters.flatMap(({ open }) => open.map(({ slot }) => slot));
}

async function checkedMasters(cluster: RedisCluster): Promise<Master[]> {
  const masters = await mastersOf(cluster).catch(String);
  precondition(typeof masters !== 'string', 'no node fails or refuses a connection', masters);
  for (const { node, flags } of masters)
    precondition(flags.includes('master'), 'all nodes are masters', [node.name, flags]);
  return masters;
}

function assertHealthy(masters: readonly Master[]): void {
  const open = openSlotsOf(masters);
  precondition(open.length === 0, 'moveSlot and retire begin with no open slot', open);
  const owned = masters.flatMap(({ slots }) => slots);
  const isCovered = owned.length === SLOTS && new Set(owned).size === SLOTS;
  precondition(isCovered, 'moveSlot and retire begin with one owner for each slot', owned.length);
}

/** Checks the errors that `execute` gets. Its nodes offer only `command` and `connect`. */
function checkedCluster(cluster: RedisCluster): RedisCluster {
  const checkedNode = (node: RedisNode): RedisNode => ({
    ...node,
    command: checkedCommand(node),
    async connect() {
      const session = await node.connect().catch(checkError);
      return { ...session, command: checkedCommand(session) };
    },
  });
  return {
    ...cluster,
    node: (name) => checkedNode(cluster.node(name)),
    nodeAt: (port) => checkedNode(cluster.nodeAt(port)),
  };
}

function checkedCommand(target: Pick<RedisSession, 'command'>): RedisSession['command'] {
  return <T extends Reply>(...args: readonly CommandArg[]) =>
    target.command<T>(...args).catch(checkError);
}

function checkError(error: RedisError): never {
  const { code, reply, message } = error;
  precondition(code !== 'unreachable', 'no node fails or refuses a connection', message);
  if (reply.startsWith('TRYAGAIN'))
    precondition(++tryAgainCount <= 2, 'a move ends after the second TRYAGAIN', tryAgainCount);
  throw error;
}
