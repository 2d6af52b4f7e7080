/** The best points that a student has reached in a lab. They never go down. */
import type { Report } from './report.ts';

/** For the whole lab in one grading, by part, and by scenario. */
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
