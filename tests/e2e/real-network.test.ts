/** `lab up --network real`: firewall rules act on a cluster, and on nothing else. */
import { readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { fetchStatus, findCluster, listClusters, stopDaemon } from '../../cli/servers/daemons.ts';
import { openBackend } from '../../grader/servers/backend.ts';
import { findTool } from '../../grader/servers/network/namespaces.ts';
import { whyNetworkUnsupported } from '../../grader/servers/network/support.ts';
import { DEEP, lab, temporaryFolder } from './shell.ts';

const folder = temporaryFolder();
const runLab = (args: string, exitCode = 0) => lab(args, { cwd: folder(), exitCode });
const eventually = <T>(probe: () => T) => expect.poll(probe, { timeout: 60_000, interval: 300 });

const skipReason =
  (await whyNetworkUnsupported()) ??
  (await openBackend('postgres', 'local').then(() => undefined, String));
if (skipReason) console.warn(`skipped, no real network: ${skipReason}`);

function namespacesInUse(): string[] {
  return readdirSync('/proc').flatMap((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/ns/net`);
    } catch {
      return [];
    }
  });
}

async function startCluster() {
  expect(await runLab('up postgres --healthy --network real')).toContain('n2  10.0.0.2');
  const cluster = findCluster(folder());
  const paths = Object.values(cluster.topology ?? {}).map(({ namespace }) => namespace);
  const namespaces = [`/proc/${cluster.pid}/ns/net`, ...paths].map((path) => readlinkSync(path));
  // Add no firewall rule unless the switch, the three nodes and the host have separate namespaces.
  expect(new Set([...namespaces, readlinkSync('/proc/self/ns/net')]).size).toBe(5);
  return {
    cluster,
    remainingNamespaces: () => namespacesInUse().filter((id) => namespaces.includes(id)),
  };
}

test('other platforms say why they have no real network', async () => {
  expect(await whyNetworkUnsupported('darwin')).toContain('only Linux');
});

describe.skipIf(skipReason)('a real network', DEEP, () => {
  beforeAll(() => writeFileSync(join(folder(), 'package.json'), '{"name": "faultlab"}'));
  afterAll(async () => {
    for (const cluster of listClusters(folder())) await stopDaemon(folder(), cluster);
  }, DEEP.timeout);

  test('rules cut single links, heal removes them, and down leaves nothing', async () => {
    const { cluster, remainingNamespaces } = await startCluster();
    const remarks = async () =>
      (await fetchStatus(cluster))?.nodes.map((node) => node.remarks.join());
    await runLab('shell postgres n1 iptables -A INPUT -s 10.0.0.2 -j DROP');
    await eventually(remarks).toEqual(['', 'does not stream', '']);
    expect(await runLab('shell postgres n3 cut n1')).toContain('OUTPUT -d 10.0.0.1 -j DROP');
    await eventually(remarks).toEqual(['', 'does not stream', 'does not stream']);
    await runLab(
      'shell postgres n1 iptables -A INPUT -s 10.0.0.100 -p tcp -j REJECT --reject-with tcp-reset',
    );
    await eventually(async () => (await fetchStatus(cluster))?.tally?.refused).toBeGreaterThan(0);
    if (findTool('nft')) await runLab('shell postgres n1 nft add table inet wall');
    for (const node of ['n1', 'n3']) await runLab(`shell postgres ${node} heal`);
    if (findTool('nft'))
      expect(await runLab('shell postgres n1 nft list tables')).not.toContain('wall');
    await eventually(remarks).toEqual(['', '', '']);
    expect(await runLab('shell postgres n2 -c SELECT(inet_server_addr())')).toContain('10.0.0.2');
    expect(await runLab('shell postgres n1 cut n9', 2)).toContain('n2, n3, clients');
    await runLab('down postgres');
    await eventually(remainingNamespaces).toEqual([]);
  });

  test('a killed daemon leaves no namespace, not even that of a frozen node', async () => {
    const { cluster, remainingNamespaces } = await startCluster();
    await runLab('shell postgres n2 freeze');
    expect(new Set(remainingNamespaces()).size).toBe(4);
    process.kill(cluster.pid, 'SIGKILL');
    await eventually(remainingNamespaces).toEqual([]);
  });

  test('it is refused for a lab and for containers, and so is iptables without it', async () => {
    expect(await runLab('up postgres-lag --network real', 2)).toContain('for a healthy cluster');
    expect(await runLab('up postgres --network rael', 2)).toContain('real');
    const options = { cwd: folder(), exitCode: 3, env: { FAULTLAB_BACKEND: 'containers' } };
    expect(await lab('up postgres --network real', options)).toContain('cannot work here');
    await runLab('up postgres');
    expect(await runLab('shell postgres n1 iptables --version', 2)).toContain('--network real');
  });
});
