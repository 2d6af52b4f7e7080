/**
 * Renders the Markdown of handouts, hints and the manual. The only markup that passes through is
 * `<br>`, which tables need. Anything else that looks like HTML is shown as text.
 */

import MarkdownIt, { type Token } from 'markdown-it';
import { addAnchor } from '../text/anchor.ts';
import type { Html } from './course.ts';
import { highlight } from './highlight.ts';

export interface MarkdownSection {
  /** Empty for the text before the first heading below the title. */
  readonly heading: string;
  readonly anchor: string;
  readonly text: string;
}

export interface RenderedMarkdown {
  readonly title: string;
  readonly html: Html;
  readonly sections: readonly MarkdownSection[];
}

/**
 * Maps a link or image target to a URL. If it returns undefined, only the text is shown. `playback`
 * asks for the page that plays the run behind an image.
 */
export type ResolveLink = (
  target: string,
  kind: 'link' | 'image' | 'playback',
) => string | undefined;

const markdown = new MarkdownIt({ html: true });
const { escapeHtml } = markdown.utils;
markdown.set({
  highlight(code, language) {
    if (language !== 'diff') return language === 'ts' ? highlight(code, escapeHtml) : '';
    return escapeHtml(code)
      .replaceAll(/^\+.*/gm, '<ins>$&</ins>')
      .replaceAll(/^-.*/gm, '<del>$&</del>');
  },
});
const { rules } = markdown.renderer;

rules.html_inline = (tokens, i) => renderHtml(tokens[i]?.content ?? '');
rules.html_block = rules.html_inline;
// Scrollable regions must be keyboard-focusable.
rules.table_open = () => '<div class="scrolls" tabindex="0"><table>';
rules.table_close = () => '</table></div>';

const renderImage = rules.image as NonNullable<typeof rules.image>;
rules.image = (tokens, i, ...rest) => {
  const [image, href] = [renderImage(tokens, i, ...rest), tokens[i]?.meta?.playback];
  if (typeof href !== 'string') return image;
  return `<a class="playable" href="${escapeHtml(href)}">${image}<span>Play this run</span></a>`;
};

function renderHtml(html: string): string {
  const visibleHtml = html.replaceAll(/<!--[\s\S]*?-->/g, '');
  return /^<br ?\/?>$/.test(visibleHtml) ? '<br>' : escapeHtml(visibleHtml);
}

export function renderMarkdown(text: string, resolve: ResolveLink): RenderedMarkdown {
  const tokens = markdown.parse(text, {});
  for (const { children } of tokens) resolveLinks(children ?? [], resolve);
  const { title, sections } = anchorHeadings(tokens);
  const html = markdown.renderer.render(tokens, markdown.options, {});
  return { title, sections, html: html.replaceAll('<pre>', '<pre tabindex="0">') as Html };
}

/** Renders a source file as a page. */
export function renderSource(path: string, code: string): Html {
  const body = path.endsWith('.ts') ? highlight(code, escapeHtml) : escapeHtml(code);
  return `<h1>${escapeHtml(path)}</h1><pre tabindex="0"><code>${body}</code></pre>` as Html;
}

function resolveLinks(inlineTokens: readonly Token[], resolve: ResolveLink): void {
  let isDeadLink = false;
  for (const token of inlineTokens) {
    if (token.type === 'link_open') {
      const href = resolve(String(token.attrGet('href')), 'link');
      isDeadLink = href === undefined;
      token.hidden = isDeadLink;
      token.attrSet('href', href ?? '');
      if (!href?.startsWith('#')) token.attrSet('target', '_blank');
    } else if (token.type === 'link_close') token.hidden = isDeadLink;
    else if (token.type === 'image') {
      const target = String(token.attrGet('src'));
      const source = resolve(target, 'image');
      token.meta = { playback: resolve(target, 'playback') };
      if (source === undefined) token.type = 'text';
      else token.attrSet('src', source);
    }
  }
}

/** Gives each heading the anchor that GitHub gives it, and collects the text below it. */
function anchorHeadings(tokens: readonly Token[]): Omit<RenderedMarkdown, 'html'> {
  let title = '';
  let section = { heading: '', anchor: '', text: '' };
  const sections = [section];
  const anchors = new Set<string>();
  for (const [i, token] of tokens.entries()) {
    const previousToken = tokens[i - 1];
    if (previousToken?.type !== 'heading_open') {
      if (token.type === 'inline' || token.type === 'fence') section.text += ` ${textOf(token)}`;
      continue;
    }
    const heading = textOf(token);
    const anchor = addAnchor(anchors, heading);
    // Use a data attribute, because an id could collide with the application's own ids.
    previousToken.attrSet('data-section', anchor);
    if (previousToken.tag === 'h1' && title === '') title = heading;
    else {
      section = { heading, anchor, text: '' };
      sections.push(section);
    }
  }
  for (const entry of sections) entry.text = entry.text.replaceAll(/\s+/g, ' ').trim();
  return { title, sections };
}

function textOf({ children, content }: Token): string {
  const isText = ({ type }: Token) => type === 'text' || type === 'code_inline';
  const isBreak = ({ type }: Token) => type.endsWith('break') || type === 'html_inline';
  const texts = children?.map((child) =>
    isText(child) ? child.content : isBreak(child) ? ' ' : '',
  );
  return texts?.join('') ?? content;
}
