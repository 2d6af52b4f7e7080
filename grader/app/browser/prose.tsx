/**
 * Shows rendered Markdown. This is the only place where the application sets markup from a string.
 */
import './prose.css';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Html } from '../course.ts';

interface ProseProps {
  readonly html: Html;
  /** Scrolls to `section`, if set, whenever the object identity changes. */
  readonly scrollTarget?: { readonly section?: string | undefined } | undefined;
}

export function Prose({ html, scrollTarget }: ProseProps) {
  const element = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (scrollTarget?.section === undefined) return;
    const selector = `[data-section="${CSS.escape(scrollTarget.section)}"]`;
    element.current?.querySelector(selector)?.scrollIntoView();
  }, [html, scrollTarget]);
  return <div ref={element} class="prose" dangerouslySetInnerHTML={{ __html: html }} />;
}
