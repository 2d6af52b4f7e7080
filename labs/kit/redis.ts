/**
 * Helpers for the Redis labs: hooks that run between two requests of a submission, so that
 * scenarios do not depend on its speed.
 */
import { type Drill, RedisError } from 'faultlab';

type RedisDrill = Drill<'redis'> | Drill<'redis-cluster'>;

export interface InterceptedRequest {
  readonly node: string;
  /** A command as `SET x 1`, or the name and arguments of any other request, as `info`. */
  readonly text: string;
}

export interface RequestHooks {
  readonly before?: (request: InterceptedRequest) => unknown;
  /** Decides whether the request is performed, and what its answer is. */
  readonly around?: (
    request: InterceptedRequest,
    perform: () => Promise<unknown>,
  ) => Promise<unknown>;
  /** Runs before the answer is returned. `refusal` is the server's error, or empty. */
  readonly after?: (request: InterceptedRequest, refusal: string) => unknown;
  /** Decides for each successful request whether its answer is lost. */
  readonly losesAnswer?: (request: InterceptedRequest) => boolean;
}

/**
 * Runs `act` and lets the submission's requests through one at a time. If a hook throws, the
 * returned promise rejects with that error.
 */
export function withRequestHooks<T>(
  drill: RedisDrill,
  hooks: RequestHooks,
  act: () => Promise<T>,
): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    // After a verdict the submission gets no further answer, so that the story ends there.
    const hook = (step: () => unknown) =>
      new Promise((proceed) => void Promise.resolve().then(step).then(proceed, reject));
    const pass = async (request: InterceptedRequest, perform: () => Promise<unknown>) => {
      await hook(() => hooks.before?.(request));
      const answer = hooks.around ? hooks.around(request, perform) : perform();
      const refusal = await answer.then(
        () => '',
        (error) => (error instanceof RedisError ? error.reply : ''),
      );
      await hook(() => hooks.after?.(request, refusal));
      const value = await answer;
      if (!hooks.losesAnswer?.(request)) return value;
      drill.note(`the answer of ${request.node} is lost`);
      throw new RedisError({
        code: 'no-answer',
        message: `${request.node}: the connection was closed`,
      });
    };
    let last: Promise<unknown> = Promise.resolve();
    drill.intercept(({ node, op, args }, perform) => {
      const text = (op === 'command' ? args : [op, ...args]).join(' ');
      last = last.catch(() => {}).then(() => pass({ node, text }, perform));
      return last;
    });
    act().then(resolve, reject);
  }).finally(() => drill.intercept(undefined));
}

/** A predicate that is true only for the first request that contains this word. */
export function firstWith(word: string): (request: InterceptedRequest) => boolean {
  let count = 0;
  return ({ text }) => text.toLowerCase().includes(word.toLowerCase()) && ++count === 1;
}

/** Rotates the items by the seed: seeds 1, 2, 3 begin with the first, second, third. */
export function rotateBySeed<T extends readonly unknown[]>({ seed }: RedisDrill, ...items: T): T {
  const first = (seed - 1) % items.length;
  return [...items.slice(first), ...items.slice(0, first)] as unknown as T;
}
