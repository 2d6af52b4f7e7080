/** The state picture below the diagram, for the selected event. */
import type { GridCell, GridRow } from '../../../trace/state-picture.ts';
import { createElement } from '../../shared/browser/dom.ts';
import type { PageFrames } from '../data.ts';

const COLOURS = 6;

export class StatePictureView {
  readonly element = createElement('section', 'state-picture');
  readonly #frames: PageFrames;

  constructor(frames: PageFrames) {
    this.#frames = frames;
    this.element.tabIndex = 0;
    this.element.setAttribute('aria-label', 'state of the protocol after the selected event');
  }

  /** The events after which the picture changes. */
  changesAt(event: number): boolean {
    return this.#frames.frames.some((frame) => frame.event === event);
  }

  show(event: number): void {
    const { frames, heads, rows } = this.#frames;
    const frame = frames.findLast((candidate) => candidate.event <= event);
    const head = heads[frame?.head ?? -1];
    if (head === undefined || frame === undefined || frame.rows.length === 0) {
      this.element.replaceChildren(
        createElement('p', '', 'No picture of the state at this event.'),
      );
      return;
    }
    const columns = head.columns.map((name) => createElement('th', '', name));
    const table = createElement(
      'table',
      '',
      createElement('tr', '', createElement('td'), createElement('td'), ...columns),
      ...frame.rows.flatMap((id) => (rows[id] ? rowView(rows[id]) : [])),
    );
    const title = createElement('h2', '', head.title, createElement('span', '', head.caption));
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
