/** How a container outside a pod reaches the proxies, which listen in this process. */
import { DOCKER_HOST_NAME } from '../../../harness/containers/engine.ts';
import { listenForProbe } from '../../../harness/containers/probe.ts';
import type { MachineGroup } from '../../../harness/machines/machine.ts';

export type HostRoute = Pick<MachineGroup, 'proxyHost' | 'proxyAddress'>;

/**
 * Finds the route, and opens a probe on it. With a native Docker, the gateway of its bridge is an
 * address of this machine. With Docker Desktop or WSL it is not, and Docker forwards
 * {@link DOCKER_HOST_NAME} to the loopback interface. Rootless Docker does neither, so the probe is
 * not reached.
 */
export async function findHostRoute(bridge: { Gateway?: string; Subnet?: string } = {}) {
  // Older versions of Docker report only the subnet. Its first address is the gateway.
  const gateway = bridge.Gateway ?? bridge.Subnet?.replace(/\d+\/\d+$/, '1') ?? '172.17.0.1';
  try {
    return { proxyHost: gateway, proxyAddress: gateway, probe: await listenForProbe(gateway) };
  } catch {
    const probe = await listenForProbe('127.0.0.1');
    return { proxyHost: '127.0.0.1', proxyAddress: DOCKER_HOST_NAME, probe };
  }
}
