/** A student's best scores in a lab. They never decrease. */
import type { Report } from './report.ts';

/** The best total of a single grading, and the best score of each part and each scenario. */
export interface BestPoints {
  lab: number;
  parts: Record<string, number>;
  scenarios: Record<string, number>;
}

export function updateBestPoints(best: BestPoints, report: Report): void {
  const keepMax = (scores: Record<string, number>, name: string, points: number) => {
    scores[name] = Math.max(scores[name] ?? 0, points);
  };
  for (const part of report.parts) {
    keepMax(best.parts, part.id, part.earned);
    for (const { id, earned } of part.scenarios) keepMax(best.scenarios, id, earned);
  }
  best.lab = Math.max(best.lab, report.earned);
}
