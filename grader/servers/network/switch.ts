/** Builds a cluster's network: a bridge in the daemon's namespace, and a veth pair per node. */
import { once } from 'node:events';
import { openSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { execa } from 'execa';
import type { NodeId } from '../../node.ts';
import { runUtilitySync } from '../harness/machines/exec.ts';
import { InfrastructureError } from '../wait.ts';
import { CLIENTS_ADDRESS, findTool, type Host, inHostNamespace } from './namespaces.ts';

/** Runs `ip` on a host or, without one, in the daemon's namespace. */
function runIp(commandLine: string, host?: Host): void {
  const command = { file: findTool('ip') ?? 'ip', args: commandLine.split(' ') };
  const { file, args } = host ? inHostNamespace(host, command) : command;
  const { error } = runUtilitySync(file, args);
  if (error) throw new InfrastructureError(`this kernel refuses "ip ${commandLine}": ${error}`);
}

/** @throws {InfrastructureError} unless this process is in a new namespace, which has no address */
export function createSwitch(): void {
  if (Object.keys(networkInterfaces()).length > 0)
    throw new InfrastructureError('the switch needs a network namespace of its own');
  runIp('link set lo up');
  // A bridge without a MAC address of its own changes it as ports come and go.
  runIp('link add switch address 02:00:00:00:01:00 up type bridge');
  runIp(`address add ${CLIENTS_ADDRESS}/24 dev switch`);
}

/** Creates the namespace of a node. Its `eth0` is plugged into the port with the node's name. */
export async function attachHost(name: NodeId, hostNumber: number): Promise<Host> {
  const host = { address: `10.0.0.${hostNumber}`, namespace: await createNamespace() };
  runIp(`link add ${name} type veth peer name eth0 netns ${host.namespace}`);
  runIp(`link set ${name} master switch up`);
  runIp(`address add ${host.address}/24 dev eth0`, host);
  for (const device of ['lo', 'eth0']) runIp(`link set ${device} up`, host);
  return host;
}

/** An open file descriptor keeps the namespace alive until this process exits. */
async function createNamespace(): Promise<string> {
  const creator = execa('unshare', ['--net', 'sh', '-c', 'echo; cat'], { cleanup: false });
  await Promise.race([once(creator.stdout, 'data'), creator]);
  const descriptor = openSync(`/proc/${creator.pid}/ns/net`, 'r');
  creator.stdin.end();
  await creator;
  return `/proc/${process.pid}/fd/${descriptor}`;
}
