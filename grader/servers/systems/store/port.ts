/**
 * The one port of the gateway. The first line of a connection says whether it speaks HTTP or the
 * protocol of Redis. All that a browser can send begins as HTTP or TLS, so no part of it, whatever
 * its path or its body, is ever read as a command of Redis.
 */
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { createServer, type Server, type Socket } from 'node:net';
import { type Gateway, LIMITS } from './gateway.ts';
import { createHttpListener } from './http.ts';
import { encodeReply, REQUEST_BYTES_MAX, serveRedis } from './redis-protocol.ts';

/** Listens on 127.0.0.1; with 0, on any free port. Rejects if the port cannot be had. */
export async function openPort(port: number): Promise<Server> {
  const listener = createServer();
  await once(listener.listen(port, '127.0.0.1'), 'listening');
  return listener;
}

/**
 * Waits for as much of the first line as it takes to tell, and leaves all bytes unread. A line past
 * the limit of Redis counts as Redis, which refuses it and ends the connection.
 */
function detectProtocol(socket: Socket, onDetected: (isRedis: boolean) => void): void {
  let [first, text] = ['', ''];
  const closeIfSilent = () => socket.end();
  const onData = (bytes: Buffer) => {
    const chunk = bytes.toString('latin1');
    first ||= chunk.charAt(0);
    text += chunk;
    const mayBeInline = /[a-z\s]/i.test(first);
    if (mayBeInline && !chunk.includes('\n') && text.length <= REQUEST_BYTES_MAX) return;
    socket.off('end', closeIfSilent).off('data', onData).pause().unshift(text, 'latin1');
    onDetected(first === '*' || (mayBeInline && !/^[^\n]* HTTP\/[\d.]+\r?\n/.test(text)));
  };
  socket.once('end', closeIfSilent).on('data', onData);
}

export function serveGateway(gateway: Gateway, listener: Server): void {
  // Otherwise Node drops the requests that still wait when a client has finished sending.
  const http = Object.assign(createHttpServer(createHttpListener(gateway)), {
    httpAllowHalfOpen: true,
  });
  let connectionCount = 0;
  listener.on('connection', (socket: Socket) => {
    socket.allowHalfOpen = true;
    socket.setNoDelay().on('error', () => socket.destroy());
    const isTooMany = ++connectionCount > LIMITS.connections;
    socket.once('close', () => connectionCount--);
    detectProtocol(socket, (isRedis) => {
      if (isTooMany) {
        const text = `the limit is ${LIMITS.connections} connections`;
        const httpReply = `HTTP/1.1 503 Service Unavailable\r\nconnection: close\r\n\r\n${text}\n`;
        socket.resume().end(isRedis ? encodeReply({ error: `ERR ${text}` }) : httpReply);
      } else if (isRedis) serveRedis(gateway, socket).catch(() => socket.destroy());
      else {
        http.emit('connection', socket);
        socket.resume();
      }
    });
  });
}
