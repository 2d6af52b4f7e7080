/** Shows rendered Markdown. This is the only place where the application sets markup from a string. */
import './prose.css';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Html } from '../course.ts';

interface ProseProps {
  readonly html: Html;
  /** Each new object scrolls to its section, if it names one. */
  readonly place?: { readonly section?: string | undefined } | undefined;
}

export function Prose({ html, place }: ProseProps) {
  const element = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (place?.section === undefined) return;
    const selector = `[data-section="${CSS.escape(place.section)}"]`;
    element.current?.querySelector(selector)?.scrollIntoView();
  }, [html, place]);
  return <div ref={element} class="prose" dangerouslySetInnerHTML={{ __html: html }} />;
}
