/** Formats times and shares for evidence. */
import { seconds } from 'faultlab';

/** `1.204 s`: a time in a run, or how long something took. */
export const formatSeconds = (ms: number) => seconds(ms);

/** `61.2 s`, for runs that take minutes. */
export const formatRoundedSeconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;

/** 0.125 → `12.5 %`. */
export const percent = (share: number) => `${Math.round(1000 * share) / 10} %`;
