/**
 * Writes a drawing as an SVG file with the viewer's styles. An image cannot know the colours of
 * the page around it, so it always lies on a light card of its own.
 */

import { wrap } from '../../results/text.ts';
import { definePatterns } from '../run/browser/marks.ts';
import type { Attributes, Canvas } from '../shared/canvas.ts';
import { FigureError } from './error.ts';
import styleSheets from './style-sheets.ts';

export const WIDTH_MAX_PX = 720;
export const MARGIN_PX = 14;
export const LINE_PX = 17;
const FONT_PX = 13;

export class SvgElement implements Canvas {
  readonly #name: string;
  readonly #attributes: Attributes;
  readonly #text: string;
  readonly children: SvgElement[] = [];

  constructor(name = 'g', attributes: Attributes = {}, text = '') {
    this.#name = name;
    this.#attributes = attributes;
    this.#text = text;
  }

  add(name: string, attributes: Attributes, text?: string): SvgElement {
    const child = new SvgElement(name, attributes, text);
    this.children.push(child);
    return child;
  }

  toString(): string {
    const attributes = Object.entries(this.#attributes).map(([name, value]) => {
      const text =
        typeof value === 'number' ? `${+value.toFixed(1)}` : value.trim().replaceAll(/ +/g, ' ');
      return text === '' ? '' : ` ${name}="${escapeXml(text)}"`;
    });
    const start = `<${this.#name}${attributes.join('')}`;
    const contents = escapeXml(this.#text) + this.children.join('');
    return contents === '' ? `${start}/>` : `${start}>${contents}</${this.#name}>`;
  }
}

const escapeXml = (text: string) =>
  text.replaceAll(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);

export function svgFileOf(drawing: SvgElement, widthPx: number, heightPx: number): string {
  const [width, height] = [Math.ceil(widthPx), Math.ceil(heightPx)];
  if (width > WIDTH_MAX_PX)
    throw new FigureError(
      `it is ${width} px wide, and ${WIDTH_MAX_PX} fit: use shorter texts, or fewer columns or nodes`,
    );
  const card = { class: 'paper', x: 0.5, y: 0.5, width: width - 1, height: height - 1, rx: 6 };
  const body = [new SvgElement('rect', card), ...drawing.children].join('\n');
  const styles = stylesFor(body);
  const patterns = new SvgElement();
  definePatterns(patterns);
  const definitions = (patterns.children[0]?.children ?? [])
    .map(String)
    .filter((markup) => (styles + body).includes(`url(#${/id="(\w+)"/.exec(markup)?.[1]})`));
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}">`,
    withLightColours(`<style>svg{font:${FONT_PX}px var(--sans);fill:var(--ink)}${styles}</style>`),
    ...definitions.map(withLightColours),
    body,
    '</svg>\n',
  ].join('\n');
}

/** The rules whose classes all occur in the markup. */
function stylesFor(markup: string): string {
  const classes = new Set(
    [...markup.matchAll(/class="(.*?)"/g)].flatMap(([, names = '']) => names.split(' ')),
  );
  const isUsed = (selector: string) =>
    selector.match(/(?<=\.)[\w-]+/g)?.every((name) => classes.has(name));
  return [...styleSheets.rules.matchAll(/^ *(svg [^{]+)\{([^}]*)\}/gm)]
    .map(([, selectors = '', declarations = '']) => {
      const used = selectors
        .split(',')
        .filter(isUsed)
        .join(',')
        .replaceAll(/\s*svg /g, '');
      const compact = declarations.replaceAll(/pointer-events.*|(?<=[:;])\s+/g, '').trim();
      return used === '' ? '' : `${used.trim()}{${compact}}`;
    })
    .join('');
}

/** The light value of a token is its first. */
function withLightColours(text: string): string {
  return text.replaceAll(
    /var\((--\w+)\)/g,
    (variable, name) => new RegExp(`${name}: (.*);`).exec(styleSheets.tokens)?.[1] ?? variable,
  );
}

/** The width of a text in DejaVu Sans, the widest font that a reader is likely to get. */
export function widthOf(text: string, isBold = false): number {
  const ems = [...text].map((character) => {
    if (/[ijl.,:;'|/ ]/.test(character)) return 0.32;
    if (/[ftrI!()[\]-]/.test(character)) return 0.41;
    if (/[a-ln-vx-z\d$"?*_{}]/.test(character)) return 0.63;
    return /[A-LN-VX-Z]/.test(character) ? 0.75 : 1;
  });
  return ems.reduce((sum, em) => sum + em, 0) * FONT_PX * (isBold ? 1.14 : 1);
}

/** @throws {FigureError} if one word is too wide */
export function wrapToWidth(text: string, widthPx: number, isBold = false): string[] {
  const measure = (part: string) => widthOf(part, isBold);
  const words = text.split(' ').filter(Boolean);
  const wideWord = words.find((word) => measure(word) > widthPx);
  if (wideWord) throw new FigureError(`"${wideWord}" does not fit on a line: use a shorter label`);
  return words.length === 0 ? [] : wrap(words.join(' '), widthPx, { measure });
}
