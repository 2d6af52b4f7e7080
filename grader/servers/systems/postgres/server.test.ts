/** The connections behind `sql`. Skipped without PostgreSQL. */
import { describe, expect, onTestFinished, type TestContext, test } from 'vitest';
import { openBackend } from '../../backend.ts';
import { RequestHandler } from '../../harness/scenario/requests.ts';
import { PgServers } from './cluster.ts';

/** Starts a server with an empty table `t`. `request` and `sql` act as a runbook would. */
async function startServer(skip: TestContext['skip']) {
  const backend = await openBackend('postgres', 'local').catch((error: Error) =>
    skip(error.message),
  );
  const cluster = await PgServers.create(backend, { nodes: 1 });
  onTestFinished(() => cluster.destroy());
  await cluster.primary.sql('CREATE TABLE t (id int)');
  const handler = new RequestHandler(cluster);
  const request = async (op: string, ...args: readonly unknown[]) => {
    const reply = await handler.perform({ node: 'n1', op, args });
    if (!reply.ok) throw new Error(reply.fault.message);
    return reply.value;
  };
  return { server: cluster.primary, handler, request, sql: (text: string) => request('sql', text) };
}

describe('sql', { tags: ['long'] }, () => {
  test('the grader sees no setting or uncommitted row of a runbook', async ({ skip }) => {
    const { server, sql } = await startServer(skip);
    await sql("SET timezone = 'CET'; BEGIN; INSERT INTO t VALUES (1)");
    expect(await server.sql('TABLE t')).toEqual([]);
    expect(await server.sql('SHOW timezone')).toEqual([{ TimeZone: 'UTC' }]);
  });

  test('a failed transaction does not fail later calls', async ({ skip }) => {
    const { server, sql } = await startServer(skip);
    for (const run of [sql, (text: string) => server.sql(text)]) {
      await expect(run('BEGIN; INSERT INTO t VALUES (1); SELECT 1/0; COMMIT')).rejects.toThrow(
        'by zero',
      );
      expect(await run('TABLE t')).toEqual([]);
    }
  });

  test('a transaction can span calls, and roll back to a savepoint', async ({ skip }) => {
    const { server, sql } = await startServer(skip);
    await sql('BEGIN; INSERT INTO t VALUES (1); SAVEPOINT s');
    await expect(sql('SELECT 1/0')).rejects.toThrow('by zero');
    await sql('ROLLBACK TO s');
    await sql('COMMIT');
    expect(await server.sql('TABLE t')).toEqual([{ id: 1 }]);
  });

  test('the locks of a runbook end with it', async ({ skip }) => {
    const { server, handler, sql } = await startServer(skip);
    await sql('BEGIN; LOCK TABLE t; INSERT INTO t VALUES (1)');
    await handler.close();
    expect(await server.sql("SET lock_timeout = '5s'; TABLE t")).toEqual([]);
  });

  test('a runbook can work on a server that takes no new connection', async ({ skip }) => {
    const { server, request, sql } = await startServer(skip);
    await server.sql('ALTER ROLE postgres NOLOGIN');
    expect(await sql('TABLE t')).toEqual([]);
    await request('configure', { work_mem: '1MB' });
  });

  test('idle connections do not delay a smart shutdown', async ({ skip }) => {
    const { server, request, sql } = await startServer(skip);
    await sql('TABLE t');
    await server.sql('TABLE t');
    await request('stop', 'smart');
    await request('start');
    expect(await sql('TABLE t')).toEqual([]);
  });
});
