/** PostgreSQL: a primary and its standbys. */
import { IMAGES } from '../../harness/containers/images.ts';
import { localBackend } from '../../harness/machines/local.ts';
import type { System } from '../../system.ts';
import { findEmbedded, findLocal } from './binaries.ts';
import { PgServers, type PostgresSpec } from './cluster.ts';
import { installationOf } from './installation.ts';

export const system: System<PgServers, PostgresSpec> = {
  title: 'PostgreSQL',
  backends: {
    local: async () => localBackend(installationOf(await findLocal())),
    containers: async () => (await import('./containers/backend.ts')).containersBackend(),
    embedded: async () => localBackend(installationOf(await findEmbedded())),
  },
  image: IMAGES.postgres,
  create: PgServers.create,
  // Enough WAL for a standby that was away for some minutes, and for pg_rewind.
  defaultSpec: { nodes: 3, settings: { wal_keep_size: '64MB' } },
  shell: {
    client: 'psql',
    example: "-c 'SELECT now()'",
    commands: {
      set: {
        usage: '<name> [value]',
        help: 'a setting, as with ALTER SYSTEM, even while the server is down; without a value, its default',
        request: ([name = '', value = null]) => ['configure', { [name]: value }],
      },
      'base-backup': {
        usage: '<from> [slot]',
        help: 'pg_basebackup -R, when the server is down and its data directory is empty',
        request: ([from, slot]) => ['baseBackup', from, { slot }],
      },
      conninfo: {
        usage: '<other>',
        help: 'how it reaches another node, for primary_conninfo and --source-server',
        request: ([other]) => ['conninfo', other],
      },
    },
  },
};
