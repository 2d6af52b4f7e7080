import { type EtcdDrill, errorOf, type Interceptor } from '../../kit/etcd.ts';

/** The first request of each of these operations is carried out, and its reply is lost. */
export function losingFirstReplies(drill: EtcdDrill, operations: readonly string[]): Interceptor {
  const remaining = new Set(operations);
  return async ({ node, op }, perform) => {
    const answer = await perform();
    if (!remaining.delete(op)) return answer;
    drill.note(`${op} is carried out, and its reply is lost`);
    throw errorOf(node, 'no-answer');
  };
}
