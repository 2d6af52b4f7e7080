/**
 * A map with two keys. Invariants look up every entry of every message, and building string keys
 * would cost more than the checks themselves.
 */
export class Table<Row, Column, Value> {
  readonly #rows = new Map<Row, Map<Column, Value>>();

  get(row: Row, column: Column): Value | undefined {
    return this.#rows.get(row)?.get(column);
  }

  set(row: Row, column: Column, value: Value): void {
    const values = this.#rows.get(row);
    if (values === undefined) this.#rows.set(row, new Map<Column, Value>().set(column, value));
    else values.set(column, value);
  }
}
