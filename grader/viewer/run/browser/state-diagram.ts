/** Draws a state diagram: each of its shapes below its title. */
import { type DiagramContent, type Shape, shapesOf } from '../../../trace/state-diagram.ts';
import { createElement } from '../../shared/browser/dom.ts';
import { renderBars } from './shapes/bars.ts';
import { renderGrid } from './shapes/grid.ts';
import { renderRing } from './shapes/ring.ts';

export class StateDiagramView {
  readonly element = createElement('section', 'state-diagram');

  constructor() {
    this.element.tabIndex = 0;
    this.element.setAttribute('aria-label', 'state of the protocol');
  }

  show(diagram: DiagramContent | undefined): void {
    const shapes = shapesOf(diagram);
    const placeholder = createElement('p', '', 'No picture of the state at this event.');
    this.element.replaceChildren(
      ...(shapes.length === 0 ? [placeholder] : shapes.flatMap(renderShape)),
    );
  }
}

function renderShape(shape: Shape): HTMLElement[] {
  const title = createElement('h2', '', shape.title, ' ', createElement('span', '', shape.caption));
  if (shape.kind === 'ring') return [title, renderRing(shape)];
  return [title, shape.kind === 'bars' ? renderBars(shape) : renderGrid(shape)];
}
