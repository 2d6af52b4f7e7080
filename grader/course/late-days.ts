/** Spends a student's late days where they save the most points. It does no I/O. */

/** One way to mark one assignment. */
export interface Offer {
  readonly lateDays: number;
  readonly points: number;
}

interface Plan<T> {
  readonly hundredths: number;
  readonly picks: readonly T[];
}

/**
 * Takes one offer from each list, for the highest total within the budget. Of equal totals it takes
 * the one that spends the fewest days, then the one that spends them earliest, and then the first
 * offers. Each list must have an offer that spends none.
 */
export function spendLateDays<T extends Offer>(
  offerLists: readonly (readonly T[])[],
  budget: number,
): readonly T[] {
  // The best plan for each number of days.
  let plans = new Map<number, Plan<T>>([[0, { hundredths: 0, picks: [] }]]);
  for (const offers of offerLists) {
    const next = new Map<number, Plan<T>>();
    for (const [spent, { hundredths, picks }] of [...plans].sort(([a], [b]) => b - a)) {
      for (const offer of offers) {
        const days = spent + offer.lateDays;
        const total = hundredths + Math.round(100 * offer.points);
        if (days <= budget && total > (next.get(days)?.hundredths ?? Number.NEGATIVE_INFINITY))
          next.set(days, { hundredths: total, picks: [...picks, offer] });
      }
    }
    plans = next;
  }
  const [best] = [...plans].sort(([a, x], [b, y]) => y.hundredths - x.hundredths || a - b);
  return best?.[1].picks ?? [];
}
