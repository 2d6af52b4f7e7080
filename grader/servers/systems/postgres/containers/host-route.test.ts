/** Tests the route from containers to this process. Needs no Docker. */
import { expect, test } from 'vitest';
import { findHostRoute } from './host-route.ts';

test.each([
  ['on a bridge of this machine', { Gateway: '127.0.0.1' }, '127.0.0.1', '127.0.0.1'],
  ['on a bridge that reports only its subnet', { Subnet: '127.0.0.0/8' }, '127.0.0.1', '127.0.0.1'],
  // An address for documentation, which no machine has: nobody can listen there.
  ['on a bridge elsewhere', { Gateway: '198.51.100.1' }, '127.0.0.1', 'host.docker.internal'],
])('containers %s', async (_, bridge, proxyHost, proxyAddress) => {
  const { probe, ...route } = await findHostRoute(bridge);
  probe.close();
  expect(route).toEqual({ proxyHost, proxyAddress });
  expect(probe.wasReached()).toBe(false);
});
