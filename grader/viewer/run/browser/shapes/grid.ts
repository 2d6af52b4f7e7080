/** Draws a grid as a table. The other shapes reuse `renderCell`. */
import type { Grid, GridCell, GridRow } from '../../../../trace/state-diagram.ts';
import { createElement } from '../../../shared/browser/dom.ts';

const COLOUR_COUNT = 6;

export function renderGrid({ columns, rows }: Pick<Grid, 'columns' | 'rows'>): HTMLElement {
  const names = columns.map((name) => createElement('th', '', name));
  const head = createElement('tr', 'columns', createElement('td'), createElement('td'), ...names);
  return createElement('table', '', ...(names.length > 0 ? [head] : []), ...rows.map(renderRow));
}

function renderRow({ label, note = '', cells }: GridRow): HTMLElement {
  const name = createElement('th', '', label);
  name.scope = 'row';
  const views = cells.map((cell) => (cell === null ? createElement('td') : renderCell('td', cell)));
  return createElement('tr', '', name, createElement('td', 'note', note), ...views);
}

export function renderCell(
  name: 'td' | 'div',
  { text, colour, style, detail }: GridCell,
): HTMLElement {
  const view = createElement(name, `cell ${style}`, text);
  if (colour !== undefined) view.style.setProperty('--term', `var(--term${colour % COLOUR_COUNT})`);
  if (detail !== undefined) view.title = detail;
  return view;
}
