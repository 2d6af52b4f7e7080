/** Takes a lab's state diagram at some moments of a run, as panels of cells. */
import type { CellsFigure, Panel, PanelRow, StateFigure } from '../../lab/figure.ts';
import type { Bars, Shape } from '../../trace/state-diagram.ts';
import { diagramAt } from '../run/browser/frames.ts';
import { lastChangeOf } from '../run/data.ts';
import { FigureError } from './error.ts';
import type { EventLines } from './patterns.ts';

export function momentsOf(lines: EventLines, { states }: StateFigure) {
  let event = -1;
  return states.map((state) => {
    event = lines.find(state.at, event + 1);
    return { ...state, event };
  });
}

export function statePanelsOf(lines: EventLines, figure: StateFigure): CellsFigure {
  let { caption } = figure;
  const panels = momentsOf(lines, figure).map(({ at, title, event }): Panel => {
    const shapes = diagramAt(lines.run.data.frames, lastChangeOf(lines.run.events, event)) ?? [];
    const shape = shapes.find((each) => each.title === (figure.shape ?? each.title));
    if (shape === undefined) {
      const titles = shapes.map((each) => `"${each.title}"`).join(', ') || 'no shape';
      throw new FigureError(`at "${at}" the lab's state diagram has ${titles}`);
    }
    caption ??= shape.caption;
    const labels = shape.rows.map(({ label }) => label);
    const unknown = figure.rows?.find((label) => !labels.includes(label));
    if (unknown !== undefined)
      throw new FigureError(`at "${at}" there is no row "${unknown}", but ${labels.join(', ')}`);
    const rows = shape.rows.filter(({ label }) => figure.rows?.includes(label) ?? true);
    const kept = { ...shape, rows } as Shape;
    return { ...(kept.kind === 'bars' ? panelOfBars(kept) : kept), title };
  });
  return { panels, caption };
}

/** As in the viewer, each instant has a column, and bars that overlap lie below each other. */
function panelOfBars({ fromMs: startMs, rows }: Bars): Panel {
  const times = rows.flatMap(({ bars }) =>
    bars.flatMap(({ fromMs, toMs }) => [fromMs, toMs ?? fromMs]),
  );
  const instants = [...new Set(times.map((ms) => Math.max(ms, startMs)))].sort((a, b) => a - b);
  const columnOf = (ms?: number) =>
    ms === undefined ? instants.length : instants.indexOf(Math.max(ms, startMs));
  const panelRows = rows.flatMap(({ label, bars }) => {
    const levels: { cells: PanelRow['cells'][number][]; end: number }[] = [{ cells: [], end: 0 }];
    for (const bar of bars.toSorted((a, b) => a.fromMs - b.fromMs)) {
      const from = columnOf(bar.fromMs);
      const span = Math.max(1, columnOf(bar.toMs) - from);
      const level = levels.find(({ end }) => end <= from) ?? { cells: [], end: 0 };
      if (!levels.includes(level)) levels.push(level);
      level.cells.push(...Array<null>(from - level.end).fill(null), { ...bar, span });
      level.end = from + span;
    }
    return levels.map(({ cells }, n) => ({ label: n === 0 ? label : '', cells }));
  });
  return { rows: panelRows };
}
