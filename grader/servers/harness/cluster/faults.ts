/** The faults that a person causes with `lab shell`, on any system. */
import { ServerError } from '../../common.ts';
import { CLIENTS } from './links.ts';
import type { Server } from './server.ts';
import type { Servers } from './servers.ts';

interface Fault {
  readonly takes: string;
  readonly help: string;
  /** Resolves to what has happened, in words. @throws {ServerError} */
  strike(node: Server, cluster: Servers, others: readonly string[]): Promise<string>;
}

/** Also before a kill: a container that stands still takes no command. */
async function thaw(node: Server): Promise<void> {
  if (node.isPaused) await node.resume();
}

async function requireRunning(node: Server): Promise<void> {
  if (!(await node.isRunning())) throw new ServerError(`${node.name} is down: start it first`);
}

export const FAULTS = {
  kill: {
    takes: '',
    help: 'a power cut; start brings it back',
    async strike(node) {
      await thaw(node);
      await requireRunning(node);
      await node.crash();
      return `${node.name} has lost its power; start brings it back`;
    },
  },
  freeze: {
    takes: '',
    help: 'its processes stand still, and its connections hang',
    async strike(node) {
      if (node.isPaused) return `${node.name} is frozen already`;
      await requireRunning(node);
      await node.pause();
      return `${node.name} stands still; heal lets it go on`;
    },
  },
  cut: {
    takes: '[other…]',
    help: 'cuts its links to these nodes, or to clients; without a name, to all other nodes',
    async strike({ name }, { nodes, links }, others) {
      const peers = nodes.map((node) => node.name).filter((peer) => peer !== name);
      const ends = [...peers, CLIENTS];
      const stranger = others.find((other) => !ends.includes(other));
      if (stranger !== undefined) {
        throw new ServerError(
          `${name} has no link to ${JSON.stringify(stranger)}: there are ${ends.join(', ')}`,
        );
      }
      const chosen = others.length > 0 ? others : peers;
      for (const other of chosen) links.cut(name, other);
      return `${name} is cut from ${chosen.join(', ') || 'nobody'}; heal ends that`;
    },
  },
  heal: {
    takes: '',
    help: 'ends its cuts and its freeze',
    async strike(node, { links }) {
      links.heal(node.name);
      await thaw(node);
      const rest = (await node.isRunning()) ? ', and it runs' : '; it is down until you start it';
      return `the links of ${node.name} are whole${rest}`;
    },
  },
  wipe: {
    takes: '',
    help: 'a power cut, and its data directory is gone',
    async strike(node) {
      await thaw(node);
      await node.wipe();
      return `${node.name} is down, and its data is gone`;
    },
  },
} satisfies Record<string, Fault>;

export type FaultName = keyof typeof FAULTS;

export const isFault = (word: string): word is FaultName => Object.hasOwn(FAULTS, word);
