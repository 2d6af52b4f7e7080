/** PostgreSQL: a primary and its standbys. */
import { localBackend } from '../../harness/machines/local.ts';
import type { System } from '../../system.ts';
import { findEmbedded, findLocal } from './binaries.ts';
import { type ClusterSpec, PgServers } from './cluster.ts';
import { installationOf } from './installation.ts';

export const system: System<PgServers, ClusterSpec> = {
  title: 'PostgreSQL',
  backends: {
    local: async () => localBackend(installationOf(await findLocal())),
    containers: async () =>
      (await import('./containers.ts').catch(explainMissing)).containersBackend(),
    embedded: async () => localBackend(installationOf(await findEmbedded())),
  },
  create: PgServers.create,
  // Enough WAL for a standby that was away for some minutes, and for pg_rewind.
  healthy: { nodes: 3, settings: { wal_keep_size: '64MB' } },
  shell: {
    client: 'psql',
    example: "-c 'SELECT now()'",
    verbs: {
      set: {
        takes: '<name> [value]',
        help: 'a setting, as with ALTER SYSTEM, even while the server is down; without a value, its default',
        request: ([name = '', value = null]) => ['configure', { [name]: value }],
      },
      'base-backup': {
        takes: '<from> [slot]',
        help: 'pg_basebackup -R, when the server is down and its data directory is empty',
        request: ([from, slot]) => ['baseBackup', from, { slot }],
      },
      conninfo: {
        takes: '<other>',
        help: 'how it reaches another node, for primary_conninfo and --source-server',
        request: ([other]) => ['conninfo', other],
      },
    },
  },
};

/** The library for containers has more packages than all others together: only who uses it installs it. */
function explainMissing(error: NodeJS.ErrnoException): never {
  if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error;
  throw new Error('the package testcontainers is not installed: npm install testcontainers');
}
