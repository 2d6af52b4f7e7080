/**
 * Chooses how much of several lists fits into a number of rows. It knows nothing about their
 * content: it tries a selection, and asks how many rows that takes.
 */

/** A list whose pieces are ordered by importance, so that a selection is the number that it shows. */
export interface Claim {
  readonly pieceCount: number;
  /** How many of its pieces are shown even if the screen then scrolls. */
  readonly neededCount: number;
  /** Its share of the free rows, relative to the other lists. */
  readonly weight: number;
}

export interface RowBudget {
  /** The rows of the screen. */
  readonly rows: number;
  /** What even the needed pieces must not exceed. */
  readonly rowsMax: number;
}

/**
 * Adds the needed pieces, and then always the piece after which its list is furthest below its share.
 * A list ends at its first piece that does not fit, so no piece displaces a better one.
 */
export function shareRows<Name extends string>(
  claims: Readonly<Record<Name, Claim>>,
  budget: RowBudget,
  rowsOf: (counts: Readonly<Record<Name, number>>) => number,
): Record<Name, number> {
  const names = Object.keys(claims) as Name[];
  const zeros = () => Object.fromEntries(names.map((name) => [name, 0])) as Record<Name, number>;
  const [counts, usedRows] = [zeros(), zeros()];
  let rows = rowsOf(counts);
  const fill = (countOf: (claim: Claim) => number, limit: number) => {
    for (;;) {
      const offers = names.flatMap((name) => {
        if (counts[name] >= countOf(claims[name])) return [];
        const cost = rowsOf({ ...counts, [name]: counts[name] + 1 }) - rows;
        const load = (usedRows[name] + cost) / claims[name].weight;
        return rows + cost <= Math.max(limit, rows) ? { name, cost, load } : [];
      });
      if (offers.length === 0) return;
      const { name, cost } = offers.reduce((a, b) => (b.load < a.load ? b : a));
      counts[name]++;
      usedRows[name] += cost;
      rows += cost;
    }
  };
  fill(({ neededCount, pieceCount }) => Math.min(neededCount, pieceCount), budget.rowsMax);
  fill(({ pieceCount }) => pieceCount, budget.rows);
  return counts;
}
