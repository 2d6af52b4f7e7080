/** Draws a state diagram: each of its shapes below its title, with the finding's subject in sight. */
import { type DiagramContent, type Shape, shapesOf } from '../../../trace/state-diagram.ts';
import { createElement } from '../../shared/browser/dom.ts';
import { renderBars } from './shapes/bars.ts';
import { renderGrid } from './shapes/grid.ts';
import { Mover } from './shapes/mover.ts';
import { renderRing } from './shapes/ring.ts';

const LEFT_OUT_TEXT =
  'This run is too long for a picture at each event. The events that the finding lists have one, and so do those that lead up to its end.';

export class StateDiagramView {
  readonly element = createElement('section', 'state-diagram');
  /** One for each shape, by its position. */
  readonly #movers: Mover[] = [];
  #hasShownSubject = false;

  constructor() {
    this.element.tabIndex = 0;
    this.element.setAttribute('aria-label', 'state of the protocol');
    new ResizeObserver(() => this.#place()).observe(this.element);
  }

  show(diagram: DiagramContent | undefined, subjectNodes: readonly string[] = []): void {
    const shapes = shapesOf(diagram);
    const placeholder = createElement(
      'p',
      '',
      diagram === undefined ? LEFT_OUT_TEXT : 'There is no state to draw yet.',
    );
    const { scrollTop } = this.element;
    this.element.replaceChildren(
      ...(shapes.length === 0
        ? [placeholder]
        : shapes.flatMap((shape, i) => this.#render(shape, i, subjectNodes))),
    );
    this.element.scrollTop = scrollTop;
    this.#place();
  }

  #render(shape: Shape, position: number, subjectNodes: readonly string[]): HTMLElement[] {
    this.#movers[position] ??= new Mover();
    const mover = this.#movers[position];
    const { title, caption, omitted } = shape;
    const body =
      shape.kind === 'ring'
        ? renderRing(shape)
        : shape.kind === 'bars'
          ? renderBars(shape)
          : renderGrid(shape);
    mover.follow(body.querySelector('.movable') ?? body);
    const names = [...body.querySelectorAll('strong')];
    const subjects = names.filter(({ textContent }) => subjectNodes.includes(textContent));
    if (subjects.length < names.length)
      for (const name of subjects) name.classList.add('is-subject');
    const note = omitted === undefined ? caption : `${caption}. Left out: ${omitted}`;
    const heading = createElement('h2', '', title, ' ', createElement('span', '', note));
    return [createElement('div', 'shape-head', heading, mover.element), body];
  }

  #place(): void {
    for (const mover of this.#movers) mover.place();
    const subject = this.element.querySelector('strong.is-subject')?.getBoundingClientRect();
    if (this.#hasShownSubject || !subject?.height) return;
    this.#hasShownSubject = true;
    const hiddenPx = subject.bottom + 8 - this.element.getBoundingClientRect().bottom;
    if (hiddenPx > 0) this.element.scrollTop += hiddenPx;
  }
}
