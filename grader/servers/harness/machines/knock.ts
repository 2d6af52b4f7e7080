import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

/** Listens until it is closed, and says whether anybody came. */
export async function waitForKnock(host: string) {
  let isHeard = false;
  const server = createServer((socket) => {
    isHeard = true;
    socket.on('error', () => {}).destroy();
  });
  server.listen(0, host);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { port, isHeard: () => isHeard, close: () => void server.close() };
}
