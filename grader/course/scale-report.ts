/** Gives a report another number of points, as a course does for an exam. */
import { roundPoints } from '../results/points.ts';
import type { Report } from '../results/report.ts';

export function scaleReport(report: Report, points: number): Report {
  const scaled = <T extends { readonly points: number; readonly earned: number }>(item: T): T => ({
    ...item,
    points: roundPoints((item.points * points) / (report.points || 1)),
    earned: roundPoints((item.earned * points) / (report.points || 1)),
  });
  const parts = report.parts.map((part) => ({
    ...scaled(part),
    scenarios: part.scenarios.map(scaled),
  }));
  return { ...scaled(report), parts };
}
