/** The symbols that mark events on a lane. They differ in shape, so they work without colour. */
import { appendSvg } from '../../shared/browser/dom.ts';

/**
 * Draws a square for a crash or pause, a ring for a start, a diamond for an output or a new role,
 * and a triangle for a client call or return.
 */
export function drawSymbol(parent: Element, kind: string, x: number, y: number): void {
  switch (kind) {
    case 'crash':
    case 'pause':
      appendSvg(parent, 'rect', { class: 'symbol bad', x: x - 5, y: y - 5, width: 10, height: 10 });
      break;
    case 'boot':
    case 'restart':
    case 'resume':
      appendSvg(parent, 'circle', { class: 'symbol ring', cx: x, cy: y, r: 4.5 });
      break;
    case 'emit':
    case 'state':
      appendSvg(parent, 'path', { class: 'symbol', d: `M${x} ${y - 6}l6 6l-6 6l-6 -6z` });
      break;
    case 'call':
      appendSvg(parent, 'path', { class: 'symbol client', d: `M${x + 5} ${y - 5}v10l-9 -5z` });
      break;
    case 'return':
      appendSvg(parent, 'path', { class: 'symbol client', d: `M${x - 4} ${y - 5}v10l9 -5z` });
      break;
    case 'change':
      appendSvg(parent, 'circle', { class: 'dot small', cx: x, cy: y, r: 1.8 });
      break;
    default:
      appendSvg(parent, 'circle', { class: 'dot', cx: x, cy: y, r: 3 });
  }
}
