/** Formats times, shares and values for evidence. */
import { seconds } from 'faultlab';

/** `1.204 s`: a time in a run, or how long something took. */
export const formatSeconds = (ms: number) => seconds(ms);

/** `61.2 s`, for runs that take minutes. */
export const formatRoundedSeconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;

/** 0.125 → `12.5 %`. */
export const percent = (share: number) => `${Math.round(1000 * share) / 10} %`;

/** Formats a time in seconds without a unit, as stories do. */
export const formatTimestamp = (ms: number) => (ms / 1000).toFixed(3);

const VALUE_CHARS_MAX = 130;

/** Formats a value like a JavaScript literal, with spaces at which a line can be wrapped. */
export function formatValue(value: unknown): string {
  const json = JSON.stringify(value) ?? 'undefined';
  const text = json
    .slice(0, 2 * VALUE_CHARS_MAX)
    .replace(/"(\w+)":|"(?:\\.|[^"\\])*"|,/g, (token, field) => {
      if (field !== undefined) return `${field}: `;
      return token === ',' ? ', ' : token.replaceAll('\\"', "'");
    });
  return text.length > VALUE_CHARS_MAX
    ? `${text.slice(0, VALUE_CHARS_MAX)}… (${json.length} characters)`
    : text;
}
