import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

/** Listens on a free port, to find out whether a container can connect to this address. */
export async function listenForProbe(host: string) {
  let wasReached = false;
  const server = createServer((socket) => {
    wasReached = true;
    socket.on('error', () => {}).destroy();
  });
  server.listen(0, host);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { port, wasReached: () => wasReached, close: () => void server.close() };
}
