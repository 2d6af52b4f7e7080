/** Requests to Patroni's REST API. Their arguments may come from a submission. */

import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { clampDelay } from '../../../os/limits.ts';
import { ServerError } from '../../common.ts';
import type { Endpoint } from '../etcd/gateway.ts';
import { password } from '../postgres/password.ts';
import type { RestMethod, RestOptions, RestResponse } from './api.ts';
import { ADMIN_USER } from './conf.ts';

const METHODS: readonly RestMethod[] = ['GET', 'POST', 'PATCH', 'PUT', 'DELETE'];
const REQUEST_TIMEOUT_MS = 60_000;

interface RestRequest extends RestOptions {
  readonly method: RestMethod;
  readonly path: string;
}

/** @throws {ServerError} when the request is malformed, or gets no response */
export async function sendRequest(
  { name, address }: Endpoint,
  { method, path, body, withinMs = REQUEST_TIMEOUT_MS }: RestRequest,
): Promise<RestResponse> {
  if (!METHODS.includes(method))
    throw new ServerError(`rest got the method ${JSON.stringify(method)}: ${METHODS.join(', ')}`);
  if (!/^\/[!-~]*$/.test(path))
    throw new ServerError(`rest got the path ${JSON.stringify(path)}: give one such as /cluster`);
  if (!(withinMs > 0))
    throw new ServerError(`rest got withinMs ${withinMs}: give a duration such as 2000`);
  const signal = AbortSignal.timeout(Math.ceil(clampDelay(withinMs)));
  const auth = `${ADMIN_USER}:${password()}`;
  const content = JSON.stringify(body);
  try {
    const httpRequest = request({ ...address, method, path, auth, signal, agent: false });
    // An error after the headers also ends the response, and is reported from there.
    const [response] = await once(httpRequest.on('error', () => {}).end(content), 'response');
    return { status: response.statusCode, body: parseBody(await text(response)) };
  } catch (error) {
    const reason = signal.aborted ? ` in ${withinMs / 1000} s` : `: ${(error as Error).message}`;
    throw new ServerError(`Patroni on ${name} did not answer ${method} ${path}${reason}`);
  }
}

function parseBody(content: string): unknown {
  try {
    return JSON.parse(content);
  } catch {
    return content;
  }
}
