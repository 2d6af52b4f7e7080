/** The gateway for `curl`: the key is in the path, and the value is the body. */
import type { IncomingMessage, RequestListener } from 'node:http';
import type { Socket } from 'node:net';
import { describeFailure, type Gateway, LIMITS, RequestError } from './gateway.ts';
import type { StoreInput } from './history.ts';

interface HttpReply {
  readonly status: number;
  /** A byte string. */
  readonly body: string;
}

const KEY_PREFIX = '/kv/';
const USAGE = `GET    /kv/KEY            reads a key
PUT    /kv/KEY            writes the body to it
PUT    /kv/KEY?from=OLD   writes it if the key holds OLD
POST   /kv/KEY?append     adds the body to its end
DELETE /kv/KEY            removes its value`;

/** A value must never be shown as a page, nor be loaded by one. */
const HEADERS = {
  'content-type': 'text/plain; charset=utf-8',
  'x-content-type-options': 'nosniff',
  'cross-origin-resource-policy': 'same-origin',
  'cache-control': 'no-store',
};

const message = (status: number, text: string): HttpReply => ({
  status,
  body: Buffer.from(`${text}\n`).toString('latin1'),
});

/**
 * A page can make a browser send requests to this machine. The browser then names the page's origin
 * or, after DNS rebinding, the page's host.
 */
const isFromWebPage = ({ headers }: IncomingMessage) =>
  headers.origin !== undefined ||
  (headers['sec-fetch-site'] ?? 'none') !== 'none' ||
  !/^(127\.0\.0\.1|localhost)(:\d+)?$/i.test(headers.host ?? '');

/** Unlike `decodeURIComponent`, it gives bytes, which need not be UTF-8. */
const unescapeBytes = (text: string) =>
  text.replace(/%([\da-f]{2})/gi, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));

async function readBody(request: IncomingMessage): Promise<string> {
  const tooLarge = () =>
    new RequestError(`a value may have ${LIMITS.valueBytes} bytes`, { isTooLarge: true });
  if (Number(request.headers['content-length']) > LIMITS.valueBytes) throw tooLarge();
  let body = '';
  for await (const chunk of request.setEncoding('latin1').iterator({ destroyOnReturn: false })) {
    body += chunk;
    if (body.length > LIMITS.valueBytes) throw tooLarge();
  }
  return body;
}

async function inputOf(request: IncomingMessage): Promise<StoreInput> {
  const { method, url = '' } = request;
  const [, path = '', query = ''] = /^([^?]*)\??(.*)$/s.exec(url) ?? [];
  const key = unescapeBytes(path.slice(KEY_PREFIX.length));
  const [, from] = /^from=([^&]*)$/.exec(query) ?? [];
  if (path.startsWith(KEY_PREFIX)) {
    if (method === 'GET' && query === '') return { kind: 'get', key };
    if (method === 'DELETE' && query === '') return { kind: 'remove', key };
    if (method === 'PUT' && query === '')
      return { kind: 'put', key, value: await readBody(request) };
    if (method === 'PUT' && from !== undefined) {
      const to = await readBody(request);
      return { kind: 'cas', key, from: unescapeBytes(from.replaceAll('+', ' ')), to };
    }
    if (method === 'POST' && query === 'append')
      return { kind: 'append', key, value: await readBody(request) };
  }
  throw new RequestError(`that is none of the requests of this store:\n${USAGE}`);
}

async function answer(gateway: Gateway, request: IncomingMessage): Promise<HttpReply> {
  if (isFromWebPage(request))
    return message(403, 'this store serves programs at 127.0.0.1 or localhost, and no web page');
  if (request.url === '/' && request.method === 'GET') return message(200, USAGE);
  const input = await inputOf(request);
  const result = await gateway.perform(input);
  if (result.outcome !== 'ok') {
    const [status, code] = result.outcome === 'fail' ? [503, 'REFUSED'] : [504, 'UNKNOWN'];
    return message(status, `${code} ${describeFailure(result, input.kind === 'get')}`);
  }
  const { values, done } = result.output;
  if (done === false && input.kind === 'cas') return message(412, 'the key holds another value');
  if (values === undefined && done !== false) return message(200, 'OK');
  const [value, ...siblings] = values ?? [];
  if (value === undefined) return message(404, 'this key has no value');
  if (siblings.length === 0) return { status: 200, body: value };
  // One value on each line, so only these characters need escaping.
  const escaped = [value, ...siblings].map((text) => text.replace(/[%\n]/g, encodeURIComponent));
  return { status: 300, body: `${escaped.join('\n')}\n` };
}

/** Node hands over pipelined requests at once, so each waits here for the one before it. */
export function createHttpListener(gateway: Gateway): RequestListener {
  const queues = new WeakMap<Socket, { last: Promise<unknown>; length: number }>();
  const answerInTurn = async (request: IncomingMessage): Promise<HttpReply> => {
    const queue = queues.getOrInsertComputed(request.socket, () => ({
      last: Promise.resolve(),
      length: 0,
    }));
    if (queue.length >= LIMITS.pipelinedRequests)
      throw new RequestError(`the limit is ${LIMITS.pipelinedRequests} requests in a pipeline`);
    const run = () => answer(gateway, request).finally(() => queue.length--);
    const reply = queue.last.then(run, run);
    queue.last = reply;
    queue.length += 1;
    return reply;
  };
  return async (request, response) => {
    const { status, body } = await answerInTurn(request).catch((error: Error) =>
      message(error instanceof RequestError && error.isTooLarge ? 413 : 400, error.message),
    );
    request.resume();
    response.writeHead(status, { ...HEADERS, 'content-length': body.length }).end(body, 'latin1');
  };
}
