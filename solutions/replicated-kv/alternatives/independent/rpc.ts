/** RPC timeouts as values instead of exceptions. */
import { RpcError } from 'faultlab/node';

/** The reply, or `undefined` if the call timed out and its outcome is unknown. */
export async function ignoreTimeout<Reply>(call: Promise<Reply>): Promise<Reply | undefined> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof RpcError) return undefined;
    throw error;
  }
}
