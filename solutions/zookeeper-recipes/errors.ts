/** Helpers that ignore or retry expected ZooKeeper errors, and rethrow all others. */
import { type ErrorCode, ZooKeeperError } from 'faultlab/zookeeper';

export function rethrowUnless(error: unknown, ...expected: ErrorCode[]): undefined {
  if (!(error instanceof ZooKeeperError && expected.includes(error.code))) throw error;
}

/** Repeats an attempt for as long as it fails with this code. */
export async function retryOn<T>(code: ErrorCode, attempt: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      rethrowUnless(error, code);
    }
  }
}
