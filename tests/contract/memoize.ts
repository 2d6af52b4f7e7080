/**
 * Computes each value once, on first use, so that tests can share it and still run one by one. A
 * failure is not kept, because a test may be retried.
 */
export function memoize<Value, Key = void>(
  compute: (key: Key) => Promise<Value>,
): (key: Key) => Promise<Value> {
  const values = new Map<Key, Value>();
  return async (key) => {
    if (!values.has(key)) values.set(key, await compute(key));
    return values.get(key) as Value;
  };
}
