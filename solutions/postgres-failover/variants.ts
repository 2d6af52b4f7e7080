/** Other correct solutions. */
import type { Variant } from 'faultlab';
import { replaceFunction, useIndependentSolution } from '../edits.ts';

const variants: readonly Variant[] = [
  {
    name: 'waits-for-nobody',
    what: 'A primary without a lease is not stopped: its commits wait for a standby that does not exist.',
    edit: [
      {
        file: 'controller.ts',
        find: `      log('steps down');
      await node.stop('immediate');`,
        replace: `      this.#writableEpoch = 0;
      await node.configure({ synchronous_standby_names: 'nobody' });`,
      },
      {
        file: 'controller.ts',
        find: '    this.#writableEpoch = epoch;',
        replace: `    await this.#machine.node.configure({ synchronous_standby_names: 'ANY 1 (*)' });
    this.#writableEpoch = epoch;`,
      },
    ],
  },
  {
    name: 'takes-turns',
    what: 'Machines reach for the lease one after the other, and each epoch has its own keys for promises.',
    edit: [
      replaceFunction(
        'controller.ts',
        `async #mayTakeLease({ epoch }) {
    if (epoch === 0) return this.#isPrimary();
    const rank = this.#machine.peers.filter((name) => name > this.#me).length;
    return performance.now() - this.#seenAtMs > this.#machine.leaseMs * (1 + rank / 5);
  }`,
      ),
      { file: 'controller.ts', find: '`promise/${name}`', replace: "epoch + ':' + name" },
      { file: 'controller.ts', find: '`promise/${this.#me}`', replace: "epoch + ':' + this.#me" },
      { file: 'controller.ts', find: 'TICK_LEASES = 1 / 6', replace: 'TICK_LEASES = 1 / 10' },
    ],
  },
  {
    name: 'copies-beside',
    what: 'A new copy is made beside the data directory, which is touched only when the copy is whole.',
    edit: [
      replaceFunction(
        'controller.ts',
        `async #rebuild({ holder }) {
    const { node } = this.#machine;
    const fresh = node.dataDir + '.new';
    this.#silentSinceMs = undefined;
    await node.stop('immediate');
    await node.remove(fresh);
    const made = await node.run('pg_basebackup', '-D', fresh, '-d', node.conninfo(holder), '-c', 'fast', '-N');
    if (made.exitCode !== 0) throw new Error(made.output);
    await node.run('mv', node.dataDir, this.#oldDataDir);
    await node.run('mv', fresh, node.dataDir);
    await node.run('mv', this.#oldDataDir, fresh);
    await node.configure({ primary_conninfo: node.conninfo(holder) });
    await node.writeFile('standby.signal', '');
    await node.start();
  }`,
      ),
    ],
  },
  {
    name: 'independent',
    what: "Written from the handout alone. Keeps lease and votes in one compare-and-swap record, holds a primary's commits by naming a standby that does not exist, and stages pg_basebackup beside the data, so a copying node can still vote.",
    edit: useIndependentSolution('controller.ts'),
  },
];

export default variants;
