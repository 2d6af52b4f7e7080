/** Draws a state picture: each of its shapes below its title. */
import { type Picture, type Shape, shapesOf } from '../../../trace/state-picture.ts';
import { createElement } from '../../shared/browser/dom.ts';
import { barsView } from './shapes/bars.ts';
import { gridView } from './shapes/grid.ts';
import { ringView } from './shapes/ring.ts';

export class StatePictureView {
  readonly element = createElement('section', 'state-picture');

  constructor() {
    this.element.tabIndex = 0;
    this.element.setAttribute('aria-label', 'state of the protocol');
  }

  show(picture: Picture | undefined): void {
    const shapes = shapesOf(picture);
    const nothing = createElement('p', '', 'No picture of the state at this event.');
    this.element.replaceChildren(...(shapes.length === 0 ? [nothing] : shapes.flatMap(shapeView)));
  }
}

function shapeView(shape: Shape): HTMLElement[] {
  const title = createElement('h2', '', shape.title, ' ', createElement('span', '', shape.caption));
  if (shape.kind === 'ring') return [title, ringView(shape)];
  return [title, shape.kind === 'bars' ? barsView(shape) : gridView(shape)];
}
