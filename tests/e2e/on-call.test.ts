/** `lab incident`, and the commands with which one looks around on a node. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, describe, expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { openBackend } from '../../grader/servers/backend.ts';
import type { SystemName } from '../../grader/servers/systems.ts';
import { DEEP, lab, temporaryFolder } from './shell.ts';

const root = temporaryFolder();
const works = (system: SystemName, kind: string) =>
  openBackend(system, kind).then(
    () => true,
    () => false,
  );

function inWorkspace(exitCode = 0) {
  writeFileSync(join(root(), 'package.json'), '{"name": "faultlab"}');
  return { cwd: root(), exitCode };
}

async function daemonCommandLine(): Promise<string> {
  const { pid } = JSON.parse(readFileSync(join(root(), '.lab', 'up', 'incident.json'), 'utf8'));
  return (await execa('ps', ['-ww', '-o', 'args=', '-p', String(pid)])).stdout;
}

afterEach(() => lab('down', inWorkspace()));

test.runIf(await works('postgres', 'local'))(
  'the cause of an incident is told only after the verdict',
  DEEP,
  async () => {
    const before = [
      await lab('incident postgres-lag --backend local', inWorkspace()),
      await lab('status incident', inWorkspace()),
      await lab('shell incident n1 ps aux', inWorkspace()),
      ...['up/incident.json', 'incidents/open'].map((name) =>
        readFileSync(join(root(), '.lab', name), 'utf8'),
      ),
      await daemonCommandLine(),
    ].join('\n');
    for (const node of ['n1', 'n2', 'n3']) {
      const sessions = await lab(
        `shell incident ${node} -c table/**/pg_stat_activity`,
        inWorkspace(),
      );
      expect(sessions).toMatch(/walsender|startup/);
      expect(sessions).not.toMatch(/\| faultlab /);
    }
    expect(before).toMatch(/Paged at .*shows old data.*n2 +reachable/s);
    expect(before).not.toMatch(/postgres-lag|\bB[12]\b|on purpose|forgotten/);

    const review = await lab('verify incident', inWorkspace(1));
    expect(review).toMatch(/^Not solved.*Causes.*Typed last.*n1: ps aux.*postgres-lag B[12]/ms);
    expect(review).toMatch(
      /recovery_min_apply_delay|pg_wal_replay_pause|max_standby_streaming_delay/,
    );
    const [postmortem = ''] = readdirSync(join(root(), 'postmortems'));
    expect(readFileSync(join(root(), 'postmortems', postmortem), 'utf8')).toMatch(
      /paged\n.*\$ n1: ps aux\n.*Not solved/s,
    );
  },
);

describe.each(['local', 'containers'])('a node, %s', DEEP, async (backend) => {
  test.runIf(await works('etcd', backend))('feels like a machine', async () => {
    await lab(`up etcd --healthy --backend ${backend}`, inWorkspace());
    const shell = (args: string, exitCode = 0) =>
      lab(`shell etcd n1 ${args}`, inWorkspace(exitCode));
    const withInput = (args: string, options: { input: string } | { stdin: 'pipe' }) =>
      execa(
        process.execPath,
        [join(ROOT, 'bin', 'lab.mjs'), 'shell', 'etcd', 'n1', ...args.split(' ')],
        { cwd: root(), ...options },
      );

    await withInput('put greeting', { input: 'from a pipe' });
    // An input that stays open holds up no program that does not read it.
    expect((await withInput('get greeting', { stdin: 'pipe' })).stdout).toContain('from a pipe');
    expect(await shell('ps aux')).toMatch(/^[^\n]*PID[^\n]*\n[^\n]*etcd[^\n]*n1[^\n]*$/);
    expect(await shell('grep -c . etcd.log')).toMatch(/^\d+$/);
    expect(await shell('tail /etc/hostname', 1)).toContain('is not a file of this cluster');
    expect(await shell('tc qdisc', 1)).toContain('a node has no program "tc"');

    await shell('slow 5000');
    expect(await shell('put slowly done --command-timeout=2s', 1)).toMatch(/deadline|timed out/i);
  });
});
