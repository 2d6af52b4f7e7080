/** Formats views and bounds for evidence and stories. */

/** Formats a time limit: `1.2 s`. */
export const formatTimeLimit = (ms: number) => `${ms / 1000} s`;

const VIEW_TEMPLATES: Readonly<Record<string, string>> = {
  alive: 'regards % as alive',
  suspect: 'suspects %',
  dead: 'declares % dead',
  left: 'knows that % has left',
};

/** `declares n3 dead`. A submission may have reported anything. */
export function formatView(view: unknown): string {
  const { of: subject, state } = (view ?? {}) as Readonly<Record<string, unknown>>;
  const isComplete = typeof state === 'string' && subject !== undefined;
  const template = isComplete ? VIEW_TEMPLATES[state] : undefined;
  return template?.replace('%', String(subject)) ?? `reports ${JSON.stringify(view)}`;
}
