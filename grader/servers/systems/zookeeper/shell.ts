/**
 * The commands of `lab shell` for znodes. They share one session for each server. zkCli would open
 * a new one each time, so it could neither keep an ephemeral znode nor read from a partitioned
 * server.
 */
import { ServerError } from '../../common.ts';
import type { ShellCommand, ShellSpec } from '../../system.ts';
import type { Session } from './api.ts';

interface ZnodeCommand extends Omit<ShellCommand, 'request'> {
  run(session: Session, ...args: string[]): Promise<unknown>;
}

const COMMANDS: Readonly<Record<string, ZnodeCommand>> = {
  create: {
    usage: '[-e] <path> [data…]',
    help: 'a znode; -e: ephemeral, -s: sequential',
    run(session, ...args) {
      const flags: unknown[] = [];
      while (args[0] === '-e' || args[0] === '-s') flags.push(args.shift());
      const [path = '', ...data] = args;
      const options = { ephemeral: flags.includes('-e'), sequential: flags.includes('-s') };
      return session.create(path, data.join(' '), options);
    },
  },
  get: {
    usage: '<path>',
    help: 'its data, as this server has it',
    run: async (session, path) => (await session.get(path)).data,
  },
  stat: {
    usage: '<path>',
    help: 'its version, zxids and owner',
    async run(session, path) {
      const { version, czxid, mzxid, ephemeralOwner = 'none' } = await session.get(path);
      const hex = (zxid: number) => `0x${zxid.toString(16)}`;
      return { version, czxid: hex(czxid), mzxid: hex(mzxid), ephemeralOwner };
    },
  },
  children: {
    usage: '<path>',
    help: 'the names of its children; ls lists files',
    run: async (session, path) => (await session.children(path)).sort().join('\n'),
  },
  set: {
    usage: '<path> <data>',
    help: 'writes its data',
    run: (session, path, data) => session.set(path, data),
  },
  delete: { usage: '<path>', help: 'removes it', run: (session, path) => session.delete(path) },
  sync: {
    usage: '<path>',
    help: 'waits until this server has caught up',
    run: (session, path) => session.sync(path),
  },
};

export function runZnodeCommand(session: Session, [name = '', ...args]: readonly string[]) {
  if (Object.hasOwn(COMMANDS, name)) return COMMANDS[name]?.run(session, ...args);
  throw new ServerError(`there is no command ${name}: ${Object.keys(COMMANDS).join(', ')}`);
}

export const shell: ShellSpec = {
  client: 'zkCli',
  example: 'zkCli ls /',
  commands: Object.fromEntries(
    Object.entries(COMMANDS).map(([name, { usage, help }]): [string, ShellCommand] => [
      name,
      { usage, help, request: (args) => ['shell', name, ...args] },
    ]),
  ),
};
