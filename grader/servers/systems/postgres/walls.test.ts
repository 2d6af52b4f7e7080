/** What is typed for a node, or written into a runbook, harms nothing else. Skipped where there are no servers. */
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { afterAll, expect, test } from 'vitest';
import { openBackend } from '../../backend.ts';
import { RequestHandler } from '../../harness/drill/requests.ts';
import { canBeCaged } from '../../harness/machines/cage.ts';
import { hand } from '../../harness/machines/identity.ts';
import type { BackendKind } from '../../harness/machines/machine.ts';
import { PgServers } from './cluster.ts';

/** What must stay as it is. The servers' user could write to it. */
const outside = mkdtempSync(join(tmpdir(), 'faultlab-outside-'));
const precious = join(outside, 'precious');
writeFileSync(precious, 'precious');
for (const path of [outside, precious]) hand(path);
afterAll(() => rmSync(outside, { recursive: true }));

/** A cluster of two, when there are such servers here, and how `lab shell` and a runbook operate it. */
async function servers(kind: BackendKind) {
  const backend = await openBackend('postgres', kind).catch((error: Error) => {
    console.warn(`skipped, no ${kind} servers: ${error.message}`);
    return undefined;
  });
  const cluster = backend && (await PgServers.create(backend, { nodes: 2, archive: true }));
  afterAll(() => cluster?.destroy());
  const ask = async (op: string, ...args: readonly unknown[]) => {
    const reply = await new RequestHandler(cluster as PgServers).perform({
      node: 'n2',
      op,
      args,
    });
    if (!reply.ok) throw new Error(reply.fault.message);
    return reply.value as { exitCode: number; output: string };
  };
  return { cluster: cluster as PgServers, ask, isThere: cluster !== undefined, backend };
}

for (const kind of ['local', 'containers'] as const) {
  const { cluster, ask, isThere, backend } = await servers(kind);
  const on = test.skipIf(!isThere);

  on.each([
    ['run', 'rm', '-rf', outside],
    ['run', 'mv', precious, 'mine'],
    ['run', 'cp', 'data/PG_VERSION', precious],
    ['run', 'chmod', '000', precious],
    ['run', 'touch', join(outside, 'new')],
    ['run', 'mkdir', join(outside, 'new')],
    ['run', 'cat', precious],
    ['run', 'ls', `data/../../../../../..${outside}`],
    ['run', 'initdb', `-D${join(outside, 'new')}`],
    ['run', 'pg_resetwal', '-f', '-D', outside],
    ['run', 'pg_rewind', `--target-pgdata=${outside}`],
    ['remove', outside],
    ['writeFile', precious, 'mine'],
    ['readFile', precious],
    ['list', outside],
  ])(`${kind}: %s %s … outside of the cluster is refused`, async (op, ...args) => {
    await expect(ask(op, ...args)).rejects.toThrow('is not a file of this cluster');
    expect(readFileSync(precious, 'utf8')).toBe('precious');
    expect(existsSync(join(outside, 'new'))).toBe(false);
  });

  on(`${kind}: files of the cluster are at hand`, async () => {
    const kept = `${cluster.archiveDir}/kept`;
    const done = { exitCode: 0, output: '' };
    expect(await ask('run', 'mkdir', kept)).toEqual(done);
    expect(await ask('run', 'cp', 'data/PG_VERSION', kept)).toEqual(done);
    const { output } = await ask('run', 'cat', `${kept}/PG_VERSION`);
    expect(output.trim()).toBe(backend?.version.split('.')[0]);
    expect(await ask('run', 'rm', '-r', kept)).toEqual(done);
  });

  on(`${kind}: programs mean their own node, and need no password`, async () => {
    const query = ['-XAtc', "SELECT current_setting('cluster_name')"];
    expect(await ask('run', 'psql', ...query)).toEqual({ exitCode: 0, output: 'n2\n' });
    const n1 = cluster.node('n2').conninfo('n1');
    expect(await ask('run', 'psql', '-d', n1, ...query)).toEqual({ exitCode: 0, output: 'n1\n' });
  });

  on(`${kind}: nobody gets in without the password`, async () => {
    const { port } = cluster.node('n1');
    const open = { host: '127.0.0.1', port, user: 'postgres', database: 'postgres' };
    const client = new pg.Client({ ...open, password: 'guess' });
    await expect(client.connect()).rejects.toThrow('password authentication failed');
  });
}

const { cluster, ask, isThere } = await servers('local');
const locally = test.skipIf(!isThere);

locally('a link that leads out is not followed, and can be removed', async () => {
  const link = join(cluster.node('n2').dataDir, 'link');
  symlinkSync(outside, link);
  for (const [program, ...args] of [
    ['cp', 'data/PG_VERSION', 'data/link/precious'],
    ['rm', '-rf', 'data/link/precious'],
    ['chmod', '-R', '700', 'data'],
  ]) {
    await expect(ask('run', program, ...args)).rejects.toThrow('leads out of this cluster');
  }
  await expect(ask('writeFile', 'link/precious', 'mine')).rejects.toThrow('leads out');
  expect(readFileSync(precious, 'utf8')).toBe('precious');
  expect(await ask('run', 'rm', 'data/link')).toEqual({ exitCode: 0, output: '' });
  expect(existsSync(link)).toBe(false);
  expect(existsSync(precious)).toBe(true);
});

locally('pg_ctl kill reaches only processes of the node', async () => {
  await expect(ask('run', 'pg_ctl', 'kill', 'TERM', `${process.pid}`)).rejects.toThrow(
    `${process.pid} is no process of n2`,
  );
});

test.skipIf(!isThere || !canBeCaged())(
  'what a server or a program writes by itself stays in the cluster, too',
  async () => {
    const n1 = cluster.node('n1');
    const into = join(outside, 'new');
    await expect(n1.sql(`COPY (SELECT 1) TO '${into}'`)).rejects.toThrow('Read-only file system');
    await expect(n1.sql(`COPY (SELECT 1) TO PROGRAM 'rm ${precious}'`)).rejects.toThrow('failed');
    const { output } = await ask('run', 'psql', '-c', `\\! rm ${precious}`);
    expect(output).toContain('Read-only file system');
    expect(readFileSync(precious, 'utf8')).toBe('precious');
    await n1.sql(`COPY (SELECT 1) TO '${join(n1.dataDir, '..', 'inside')}'`);
  },
);
