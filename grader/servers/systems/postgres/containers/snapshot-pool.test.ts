/** Reuse of stock containers between runs. Skipped without Docker and a PostgreSQL image. */
import { expect, onTestFinished, test } from 'vitest';
import { openBackend } from '../../../backend.ts';
import type { MachineBackend } from '../../../harness/machines/machine.ts';
import { PgServers } from '../cluster.ts';
import type { PgServer } from '../server.ts';

const backend = await openBackend('postgres', 'containers').catch(({ message }: Error) =>
  console.warn(`skipped, no PostgreSQL in containers: ${message}`),
);

test('sqlOnly cannot be combined with standbys or settings', async () => {
  for (const spec of [{ nodes: 2 }, { nodes: 1, settings: { fsync: 'on' } }]) {
    await expect(
      PgServers.create({} as MachineBackend, { ...spec, sqlOnly: true }),
    ).rejects.toThrow('sqlOnly needs nodes: 1 and no other option');
  }
});

test.skipIf(!backend)(
  'a run gets an empty database, and a new container if the last run changed the server',
  { tags: ['long'], timeout: 300_000 },
  async () => {
    const pooled = backend?.pooled?.() ?? expect.unreachable();
    onTestFinished(() => pooled.close());
    /** Resolves to the identifier of the server that the run got. */
    async function run(action: (node: PgServer) => Promise<unknown>): Promise<string> {
      const cluster = await PgServers.create(pooled, { nodes: 1, sqlOnly: true });
      try {
        await cluster.primary.sql('CREATE TABLE fresh ()');
        await action(cluster.primary);
        const [row] = await cluster.primary.sql(
          'SELECT system_identifier::text AS id FROM pg_control_system()',
        );
        return row?.id;
      } finally {
        await cluster.destroy();
      }
    }

    const first = await run((node) => expect(node.restart()).rejects.toThrow('uses only SQL'));
    const second = await run((node) => node.configure({ work_mem: '8MB' }));
    const third = await run(async (node) => {
      expect(await node.sql('SHOW work_mem')).toEqual([{ work_mem: '4MB' }]);
      expect(await node.logTail()).toContain('ready to accept connections');
    });
    expect(second).toBe(first);
    expect(third).not.toBe(first);
  },
);
