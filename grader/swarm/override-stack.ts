/**
 * A setting that several overlapping faults change, such as whether a link is cut. The latest fault
 * that has not ended decides its value, so the end of one fault does not undo another.
 */
export class OverrideStack<Value> {
  readonly #layers = new Map<string, { readonly value: Value }[]>();

  /**
   * Applies a value, and returns the function that withdraws it. `apply` is then called with the
   * value that remains, which is `undefined` if no fault does.
   */
  push(key: string, value: Value, apply: (value: Value | undefined) => void): () => void {
    const layer = { value };
    const layers = this.#layers.getOrInsert(key, []);
    const currentValue = () => layers.at(-1)?.value;
    const editAndApply = (edit: () => void) => {
      const previousValue = currentValue();
      edit();
      if (currentValue() !== previousValue) apply(currentValue());
    };
    editAndApply(() => layers.push(layer));
    return () => editAndApply(() => layers.splice(layers.indexOf(layer), 1));
  }

  has(key: string): boolean {
    return (this.#layers.get(key)?.length ?? 0) > 0;
  }
}
