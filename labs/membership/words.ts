/** How messages, stories and replays tell what happens. */
import type { SimulatedLab } from 'faultlab';

/** `1.2 s`: a bound. */
export const short = (ms: number) => `${ms / 1000} s`;

const THINKS: Readonly<Record<string, string>> = {
  alive: 'regards % as alive',
  suspect: 'suspects %',
  dead: 'declares % dead',
  left: 'knows that % has left',
};

/** `declares n3 dead`. A submission may have reported anything. */
export function viewWords(view: unknown): string {
  const { of, state } = (view ?? {}) as Readonly<Record<string, unknown>>;
  const words = typeof state === 'string' ? THINKS[state] : undefined;
  return words?.replace('%', String(of)) ?? `reports ${JSON.stringify(view)}`;
}

export const outputFormatters: NonNullable<SimulatedLab['outputFormatters']> = {
  view: viewWords,
  heard: (value) => `hears ${String((value as { from?: unknown } | null)?.from)}`,
};
