/** Draws a state picture. */
import type { Grid, GridCell, GridRow } from '../../../trace/state-picture.ts';
import { createElement } from '../../shared/browser/dom.ts';

const COLOURS = 6;

export class StatePictureView {
  readonly element = createElement('section', 'state-picture');

  constructor() {
    this.element.tabIndex = 0;
    this.element.setAttribute('aria-label', 'state of the protocol');
  }

  show(picture: Grid | undefined): void {
    if (picture === undefined || picture.rows.length === 0) {
      this.element.replaceChildren(
        createElement('p', '', 'No picture of the state at this event.'),
      );
      return;
    }
    const columns = picture.columns.map((name) => createElement('th', '', name));
    const table = createElement(
      'table',
      '',
      createElement('tr', '', createElement('td'), createElement('td'), ...columns),
      ...picture.rows.map(rowView),
    );
    const title = createElement(
      'h2',
      '',
      picture.title,
      createElement('span', '', picture.caption),
    );
    this.element.replaceChildren(title, table);
  }
}

function rowView({ label, note = '', cells }: GridRow): HTMLElement {
  const name = createElement('th', '', label);
  name.scope = 'row';
  return createElement('tr', '', name, createElement('td', 'note', note), ...cells.map(cellView));
}

function cellView(cell: GridCell | null): HTMLElement {
  if (cell === null) return createElement('td');
  const { text, colour, style, detail } = cell;
  const view = createElement('td', `cell ${style}`, text);
  if (colour !== undefined) view.style.setProperty('--term', `var(--term${colour % COLOURS})`);
  if (detail !== undefined) view.title = detail;
  return view;
}
