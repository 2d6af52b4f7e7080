/** How containers find this process. Without Docker. */
import { expect, test } from 'vitest';
import { wayBack } from './containers.ts';

test.each([
  ['on a bridge of this machine', { Gateway: '127.0.0.1' }, '127.0.0.1', '127.0.0.1'],
  [
    'on a bridge of which only the network is told',
    { Subnet: '127.0.0.0/8' },
    '127.0.0.1',
    '127.0.0.1',
  ],
  // An address for documentation, which no machine has: nobody can listen there.
  ['on a bridge elsewhere', { Gateway: '198.51.100.1' }, '127.0.0.1', 'host.docker.internal'],
])('containers %s', async (_, bridge, proxyHost, proxyAddress) => {
  const { probe, ...way } = await wayBack(bridge);
  probe.close();
  expect(way).toEqual({ proxyHost, proxyAddress });
  expect(probe.isHeard()).toBe(false);
});
