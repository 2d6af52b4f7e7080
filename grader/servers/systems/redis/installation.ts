/** Finds Redis's binaries on this machine or in an image, and says how they are run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Found, imageBackend } from '../../harness/machines/image.ts';
import { findPrograms, type Installation } from '../../harness/machines/installation.ts';
import { localBackend } from '../../harness/machines/local.ts';

/** In the folder of the cluster, seen from a data directory. On a command line, other users could read the password. */
export const passwordFileOf = (dataDir: string) => join(dataDir, '..', '..', 'password');

const TOOLS = ['redis-cli'];
// That version for `cluster-port` and `SENTINEL DEBUG`.
const WANTED = { needed: ['redis-server', ...TOOLS], versionMin: '7.0' } as const;

export const backends = {
  async local() {
    const found = await findPrograms({
      ...WANTED,
      variable: 'FAULTLAB_REDIS_BIN',
      advice: 'apt-get install redis-server, brew install redis',
    });
    return localBackend(installationOf({ ...found, tools: new Set(TOOLS) }));
  },
  containers: () =>
    imageBackend(
      {
        ...WANTED,
        image: 'redis:8-alpine',
        variable: 'FAULTLAB_REDIS_IMAGE',
        tools: TOOLS,
        knock: (port) => ['redis-cli', '-h', '127.0.0.1', '-p', String(port), 'ping'],
      },
      installationOf,
    ),
};

function installationOf(found: Found): Installation {
  return {
    ...found,
    title: 'Redis',
    otherPorts: ['bus'],
    logFile: 'redis.log',
    server: (_, args) => ({ program: 'redis-server', args }),
    toolEnv: ({ dataDir }) => ({ REDISCLI_AUTH: readFileSync(passwordFileOf(dataDir), 'utf8') }),
    toolArgs: ({ address }) => ['-h', address.host, '-p', String(address.port), '-e', '--no-raw'],
    // Options come first. Without any, all words are a command, whose keys may look like paths.
    pathsAmong: (_, args) => (args[0]?.startsWith('-') ? args : []),
  };
}
