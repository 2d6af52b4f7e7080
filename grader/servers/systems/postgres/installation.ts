/** How PostgreSQL's binaries are run on machines that are folders. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ServerError } from '../../common.ts';
import type { Installation, ServerCommand, ToolCall } from '../../harness/machines/installation.ts';
import type { Machine } from '../../harness/machines/machine.ts';
import { treeOf } from '../../harness/machines/tree.ts';
import { type Binaries, pathsAmong } from './binaries.ts';
import { password } from './secret.ts';
import { templateFolder } from './template.ts';

export function installationOf(binaries: Binaries): Installation {
  return {
    ...binaries,
    title: 'PostgreSQL',
    logFile: 'postgres.log',
    pidFile: 'postmaster.pid',
    template: () => templateFolder(binaries),
    server,
    toolEnv: ({ address, dataDir }) => ({
      PGHOST: address.host,
      PGPORT: String(address.port),
      PGUSER: 'postgres',
      PGPASSWORD: password(),
      PGDATA: dataDir,
    }),
    pathsAmong,
    checkTool,
  };
}

function server({ name, dataDir, address }: Machine): ServerCommand {
  if (!existsSync(join(dataDir, 'PG_VERSION'))) {
    throw new ServerError(`${name} has no data directory: ${dataDir} is empty`);
  }
  const settings = {
    listen_addresses: address.host,
    unix_socket_directories: '',
    cluster_name: name,
    logging_collector: 'off',
    // initdb alone would choose otherwise, and what is in /dev/shm outlives a killed server.
    dynamic_shared_memory_type: 'mmap',
  };
  const flags = Object.entries(settings).flatMap(([key, value]) => ['-c', `${key}=${value}`]);
  return {
    program: 'postgres',
    args: ['-D', dataDir, '-p', String(address.port), ...flags],
    cwd: dataDir,
    // What it connects to is a server of this cluster, too.
    env: { PGPASSWORD: password() },
  };
}

/** `pg_ctl kill` takes any process id. */
function checkTool({ node, program, args, serverPid }: ToolCall): void {
  if (program !== 'pg_ctl' || !args.includes('kill')) return;
  const id = Number(args.at(-1));
  if (serverPid !== undefined && treeOf(serverPid).includes(id)) return;
  throw new ServerError(`${id} is no process of ${node}, so nothing was done`);
}
