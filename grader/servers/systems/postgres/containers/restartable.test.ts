/** Faults and tools on PostgreSQL's containers. Skipped without Docker and a PostgreSQL image. */
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { openBackend } from '../../../backend.ts';
import { PgServers } from '../cluster.ts';

const backend = await openBackend('postgres', 'containers').catch(({ message }: Error) =>
  console.warn(`skipped, no PostgreSQL in containers: ${message}`),
);

describe.skipIf(!backend)('a node in a container', { tags: ['long'], timeout: 300_000 }, () => {
  let starting: Promise<PgServers> | undefined;
  const getNode = async () => {
    starting ??= PgServers.create(backend ?? expect.unreachable(), { nodes: 1 });
    return (await starting).primary;
  };
  afterAll(async () => (await starting)?.destroy(), 120_000);

  test('freezes and thaws while commands are starting in it', async () => {
    const node = await getNode();
    for (let round = 0; round < 3; round++) {
      await Promise.all([node.logTail(), node.pause(), node.isRunning(), node.list()]);
      expect((await node.run('pg_isready', '-t', '1')).output).toContain('no response');
      await node.resume();
    }
    expect(await node.sql('SELECT 1 AS one')).toEqual([{ one: 1 }]);
  });

  test('kills a tool at its deadline', async () => {
    const group = await (backend ?? expect.unreachable()).createMachines({ names: ['n1'] });
    onTestFinished(() => group.destroy(), 120_000);
    const [machine = expect.unreachable()] = group.machines;
    expect(await machine.run('sh', ['-c', 'tail -f data/PG_VERSION'], 3000)).toMatchObject({
      exitCode: 124,
    });
    expect((await machine.run('ps', ['-eo', 'comm'])).output).not.toContain('tail');
  });

  test('takes a file that is too long for a command line', async () => {
    const node = await getNode();
    const text = 'ü'.repeat(300_000);
    await node.writeFile('../long', text);
    expect((await node.readFile('../long')) === text).toBe(true);
  });
});
