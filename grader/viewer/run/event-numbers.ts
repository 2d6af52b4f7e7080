/** Converts between the index of an event on a page, and the number by which questions name it. */
import { isNumbered } from '../../trace/event.ts';
import type { PageEvent } from './data.ts';

const hasNumber = (event?: PageEvent) => event && event.kind !== 'fail' && isNumbered(event.kind);

export function numberOfEvent(events: readonly PageEvent[], index: number): number | undefined {
  return hasNumber(events[index]) ? events.slice(0, index + 1).filter(hasNumber).length : undefined;
}

export function indexOfEventNumber(
  events: readonly PageEvent[],
  number: number,
): number | undefined {
  return [...events.keys()].filter((index) => hasNumber(events[index]))[number - 1];
}
