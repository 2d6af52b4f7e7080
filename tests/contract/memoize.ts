/** Computes each value once, on first use, so that tests can share it and still run one by one. */
export function memoize<Value, Key = void>(
  compute: (key: Key) => Promise<Value>,
): (key: Key) => Promise<Value> {
  const values = new Map<Key, Promise<Value>>();
  return (key) => {
    return values.getOrInsertComputed(key, () => compute(key));
  };
}
