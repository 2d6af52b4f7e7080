/** Restores the keyboard focus when a steering step removes the button that was pressed. */
import type { RefObject } from 'preact';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';

/**
 * When `state` has changed and the focus is lost, moves it to the section that had it, or else to
 * the first one. Sections that can take it have `tabindex="-1"`.
 */
export function useFocusRestore(root: RefObject<HTMLElement | null>, state: unknown): void {
  const section = useRef<HTMLElement | null>(null);
  useEffect(() => {
    const trackFocus = ({ target }: Event) => {
      if (target instanceof Element) section.current = target.closest('section');
    };
    const element = root.current;
    element?.addEventListener('focusin', trackFocus);
    return () => element?.removeEventListener('focusin', trackFocus);
  }, []);
  useLayoutEffect(() => {
    if (section.current === null || document.activeElement !== document.body) return;
    const target = section.current.isConnected
      ? section.current
      : root.current?.querySelector('section');
    target?.focus({ preventScroll: true });
  }, [state]);
}
