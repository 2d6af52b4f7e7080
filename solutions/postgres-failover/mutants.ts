import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentSolution('controller.ts');

const controller = mutantsIn('controller.ts');
const independentController = mutantsIn('alternatives/independent/controller.ts');
const independentBaseBackup = mutantsIn('alternatives/independent/base-backup.ts');
const independentElection = mutantsIn('alternatives/independent/election.ts');

export default defineMutants([
  controller('impatient', {
    bug: 'The lease counts as expired before the next sign of life is due.',
    killedBy: 'A1',
    edit: [
      {
        find: 'this.#seenAtMs > this.#machine.leaseMs;',
        replace: 'this.#seenAtMs > this.#machine.leaseMs / 20;',
      },
      // A watcher that reads no more often than the holder renews sees a new value nearly every
      // time, which would hide the bug.
      {
        find: 'await sleep(leaseMs * TICK_LEASES);',
        replace:
          'await sleep(performance.now() < this.#leaseExpiresAtMs ? leaseMs / 2 : leaseMs / 16);',
      },
    ],
  }),
  controller('patient', {
    bug: 'To be on the safe side, an expired lease is left alone for a few more periods.',
    killedBy: 'A2',
    find: 'return performance.now() - this.#seenAtMs > this.#machine.leaseMs;',
    replace: 'return performance.now() - this.#seenAtMs > 8 * this.#machine.leaseMs;',
  }),
  controller('first-come', {
    bug: 'The server that gets the lease is promoted, whatever it has received.',
    killedBy: 'A2',
    common: true,
    isExample: true,
    find: 'promises.sort((a, b) => b.logEpoch - a.logEpoch || Number(b.end - a.end));',
    replace: 'promises.sort((a, b) => Number(b.name === this.#me) - Number(a.name === this.#me));',
  }),
  controller('no-fence', {
    bug: 'The holder of the lease promotes its server at once: the lease is thought to be enough.',
    killedBy: 'B1',
    common: true,
    find: 'if (promises.length < 2) return undefined;',
    replace: 'if (promises.length < 1) return undefined;',
  }),
  controller('keeps-its-history', {
    bug: 'The old primary becomes a standby as it is, with rows that nobody else has.',
    killedBy: 'B2',
    common: true,
    edit: [
      { find: 'if (hasDiverged) return this.#rebuild(lease);', replace: '' },
      {
        find: 'if (await this.#isPrimary()) return this.#rebuild(lease);',
        replace: 'await this.#demote();',
      },
      { find: 'if (silentMs > 4 * leaseMs)', replace: 'if (silentMs > 400 * leaseMs)' },
      {
        find: '  // ── This server ',
        replace: `  async #demote(): Promise<void> {
    if (!(await this.#isPrimary())) return;
    await this.#machine.node.stop('immediate');
    await this.#startAsStandby();
  }

  // ── This server `,
      },
    ],
  }),
  controller('does-not-step-down', {
    bug: 'A primary that cannot renew its lease stays one, as long as nobody objects.',
    killedBy: 'B3',
    common: true,
    find: 'if (performance.now() < this.#leaseExpiresAtMs || this.#leaseJson',
    replace: "if (this.#me !== '' || this.#leaseJson",
  }),
  controller('ends-on-error', {
    bug: 'An error ends the controller: a store that does not answer is the end of it.',
    killedBy: 'B3',
    find: 'await this.#stepDown();\n      }',
    replace: 'await this.#stepDown();\n        throw error;\n      }',
  }),
  controller('length-only', {
    bug: 'The longest log is promoted, whoever wrote its end.',
    killedBy: 'C1',
    common: true,
    find: 'b.logEpoch - a.logEpoch || Number(b.end - a.end)',
    replace: 'Number(b.end - a.end)',
  }),
  controller('asynchronous', {
    bug: 'The second primary waits for nobody: quorum mode is lost in the failover.',
    killedBy: 'C1',
    common: true,
    find: 'synchronous_standby_names: `ANY 1',
    replace: "synchronous_commit: 'local', synchronous_standby_names: `ANY 1",
  }),
  controller('deletes-first', {
    bug: 'A server gives up its data before it has the copy, and the primary dies meanwhile.',
    killedBy: 'C1',
    find: "await node.run('mv', node.dataDir, this.#oldDataDir);",
    replace: 'await node.remove();',
  }),
  controller('commits-wait-for-both', {
    bug: 'Two of three is written as ANY 2, though the primary itself is one of the two.',
    killedBy: 'A1',
    find: '`ANY 1 (',
    replace: '`ANY 2 (',
  }),
  controller('starts-no-server', {
    bug: 'After a crash the controller waits for a server that nobody else starts.',
    killedBy: 'A1',
    find: 'if (!(await node.isRunning())) await this.#startAsStandby();',
    replace: 'if (!(await node.isRunning())) return;',
  }),
  controller('asks-all-three', {
    bug: 'Nobody is promoted until all three have said how far they are, the dead one included.',
    killedBy: 'A2',
    find: 'promises.length < 2',
    replace: 'promises.length < 3',
  }),
  controller('follows-without-a-name', {
    bug: 'A standby follows the new primary without its application_name: no commit counts it.',
    killedBy: 'A2',
    find: 'const source = node.conninfo(lease.holder);',
    replace: `const named = node.conninfo(lease.holder);
    const source = lease.epoch === 1 ? named : named.replace(/application_name=.*/, 'application_name=standby');`,
  }),
  controller('alone-is-asynchronous', {
    bug: 'A primary that has no standby stops waiting for one, to stay available.',
    killedBy: 'B3',
    find: '    if (this.#writableEpoch === epoch) return;',
    replace: `    const { node, peers } = this.#machine;
    const standbys = await node.sql('SELECT FROM pg_stat_replication');
    const names = standbys.length > 0 ? \`ANY 1 (\${peers.join(', ')})\` : '';
    await node.configure({ synchronous_standby_names: names });
    if (this.#writableEpoch === epoch) return;`,
  }),
  controller('standby-keeps-the-lease', {
    bug: 'After a quick reboot the holder renews its lease, though its server is a standby.',
    killedBy: 'A2',
    find: 'if (isPrimary) return this.#lead(lease);',
    replace: 'return this.#lead(lease);',
  }),
  controller('lsn-as-text', {
    bug: 'Positions are compared as text, in which 0/F00000 comes after 0/1000000.',
    killedBy: 'A2',
    find: 'Number(b.end - a.end)',
    replace: 'b.end.toString(16).localeCompare(a.end.toString(16))',
  }),
  controller('promises-once', {
    bug: 'A promise counts as made before the store has it, so a put that fails is never repeated.',
    killedBy: 'A2',
    find: 'await store.put(',
    replace:
      'this.#promisedEpoch = epoch;\n    this.#promisedLsn = position.lsn;\n    await store.put(',
  }),
  controller('renews-by-put', {
    bug: 'The lease is renewed with put: after a pause the old holder overwrites its successor.',
    killedBy: 'B1',
    find: `await this.#machine.store.cas(
      'lease',
      this.#leaseJson,`,
    replace: `true;
    await this.#machine.store.put(
      'lease',`,
  }),
  controller('reports-before-detaching', {
    bug: 'A standby reports its position first, and confirms more commits before it detaches.',
    killedBy: 'B1',
    edit: [
      { find: 'await this.#stopReceiving();', replace: '' },
      {
        find: 'this.#promisedEpoch = epoch;',
        replace: 'await this.#stopReceiving();\n    this.#promisedEpoch = epoch;',
      },
    ],
  }),
  controller('steps-down-at-first-error', {
    bug: 'One StoreError stops the primary, though its lease has time left.',
    killedBy: 'A1',
    find: 'performance.now() < this.#leaseExpiresAtMs || ',
    replace: '',
  }),
  controller('keeps-torn-backup', {
    bug: 'After a crash during a base backup, the old data is moved into the unfinished copy.',
    killedBy: 'C1',
    find: '      await node.remove();\n',
    replace: '',
  }),
  controller('elects-whoever-is-left', {
    bug: 'After about two lease periods without a second promise, the holder elects among those that have answered.',
    killedBy: 'A2',
    edit: [
      {
        find: 'async #elect({ epoch }: Lease)',
        replace: 'async #elect({ epoch, renewals }: Lease)',
      },
      {
        find: 'if (promises.length < 2) return',
        replace: 'if (promises.length < 2 && renewals * TICK_LEASES < 2) return',
      },
    ],
  }),
  controller('silent-stream-is-death', {
    bug: 'A standby whose stream has ended takes the lease, though its holder still renews it.',
    killedBy: 'A1',
    find: 'if (epoch === 0) return this.#isPrimary();',
    replace: `if (epoch === 0) return this.#isPrimary();
    if (performance.now() - (this.#silentSinceMs ?? Infinity) > this.#machine.leaseMs) {
      this.#silentSinceMs = undefined;
      return true;
    }`,
  }),
  controller('expires-before-reading', {
    bug: 'The age of the lease is judged before it is read, so after a pause a fresh lease is taken.',
    killedBy: 'A1',
    edit: [
      {
        find: 'const lease = await this.#readLease();',
        replace: `const isExpired = this.#leaseJson !== '' && (await this.#mayTakeLease({ epoch: 1 }));
    const lease = await this.#readLease();`,
      },
      {
        find: 'if (await this.#mayTakeLease(lease))',
        replace: 'if (lease.epoch === 0 ? await this.#isPrimary() : isExpired)',
      },
    ],
  }),
  controller('received-only', {
    bug: 'A promise gives the received position, which a server has forgotten after a restart.',
    killedBy: 'A2',
    find: 'greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())',
    replace: "coalesce(pg_last_wal_receive_lsn(), '0/0')",
  }),
  controller('standbys-stay-without-store', {
    bug: 'Only the primary reacts to the loss of the store, and its controller may be paused.',
    killedBy: 'B3',
    find: 'await this.#detachIfLeaseUnseen().catch(log);',
    replace: '',
  }),
  controller('promotes-before-configuring', {
    bug: 'A server is promoted first, and told afterwards to wait for a standby.',
    killedBy: 'B2',
    find: ", default_transaction_read_only: 'on' });\n    await until(",
    replace: ' });\n    await until(',
  }),
  independentController('boots-in-its-old-role', {
    bug: 'A server boots in its old role before the store has answered.',
    killedBy: 'B3',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'await this.#fence();\n    else if (!this.#election.hasStoreContact) await allowCommits(this.#machine, false);',
        replace: `{
      await installBaseBackup(this.#machine.node);
      await this.#machine.node.start();
    }`,
      },
    ],
  }),
  independentBaseBackup('partial-copy-never-cleaned', {
    bug: 'The copy goes to a fixed directory that is not emptied first.',
    killedBy: 'C1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: `  await node.remove(stagingDir);
  // An abandoned pg_basebackup cannot be cancelled, so each has a directory of its own.
  const copyDir = \`\${stagingDir}/\${crypto.randomUUID()}\`;
`,
        replace: '  const copyDir = stagingDir;\n',
      },
    ],
  }),
  controller('timeline-history-not-compared', {
    bug: 'A shorter log is taken for a prefix, though it ends in a promotion that no other server has seen.',
    killedBy: 'C1',
    edit: [
      { find: '!endsOnTimelineOf(lease.timelineByEpoch ?? {}, logEnd)', replace: 'false' },
      // The rebuild of a stalled standby would mostly hide the bug. C1 passes with this edit alone.
      { find: 'silentMs > 4 * leaseMs', replace: 'false' },
    ],
  }),
  independentElection('vote-remembered-in-memory', {
    bug: 'Having voted is remembered only in memory, so a restarted first voter also casts the second vote.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '  #silenceMs = 0;', replace: '  #silenceMs = 0;\n  #votedTerm = -1;' },
      {
        find: '|| state.node === name) return undefined;',
        replace:
          '|| (state.node === name && this.#votedTerm === state.term)) return undefined;\n    this.#votedTerm = state.term;',
      },
    ],
  }),
  independentController('boots-in-old-role-without-store', {
    bug: 'Before the store has answered, a stopped server is started in its old role instead of fenced.',
    killedBy: 'B3',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'if (!(await this.#machine.node.isRunning())) await this.#fence();\n    else if',
        replace:
          'if (!(await this.#machine.node.isRunning())) {\n      await installBaseBackup(this.#machine.node);\n      await this.#machine.node.start();\n    } else if',
      },
    ],
  }),
  independentController('older-term-taken-for-prefix', {
    bug: 'Any log that is not ahead of the election base is taken for a prefix, even one of an older term.',
    killedBy: 'C1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'own.term === base?.term && !base.isForked',
        replace: 'base !== undefined && !base.isForked',
      },
    ],
  }),
  controller('lease-counts-from-first-renewal', {
    bug: 'A lease that was taken and not yet renewed counts as expired, so one error stops the primary.',
    killedBy: 'A1',
    find: 'this.#leaseExpiresAtMs = performance.now() + this.#machine.leaseMs;',
    replace: '',
  }),
  controller('remote-write', {
    bug: 'Commits wait only until a standby has the WAL in its memory.',
    killedBy: 'A1',
    find: 'synchronous_standby_names: `ANY 1',
    replace: "synchronous_commit: 'remote_write', synchronous_standby_names: `ANY 1",
  }),
]);
