/** Shows an element that was made without Preact. */
import { useLayoutEffect, useRef } from 'preact/hooks';

export function DomElement({ element }: { readonly element: HTMLElement }) {
  const parent = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => parent.current?.replaceChildren(element), [element]);
  return <div ref={parent} style={{ display: 'contents' }} />;
}
