/**
 * Inspects values that a submission has thrown or returned. Any access to them may run hostile
 * code.
 */
import type { BUNDLE_NAME } from '../bundler/loaded-bundle.ts';

/** A copy, because that module does not belong in a realm. */
const BUNDLE: typeof BUNDLE_NAME = 'submission.js';

/** WebKit leaves the places in evaluated code out of a stack, but has the first one as properties. */
type WebKitError = Partial<Record<'stack' | 'line' | 'column', unknown>>;

/** Describes a thrown value. Never throws, even if the value's getters do. */
export function describeThrown(error: unknown): string {
  try {
    if (error instanceof Error) {
      const { name, message } = error;
      return `${typeof name === 'string' ? name : 'Error'}: ${typeof message === 'string' ? message : ''}`;
    }
    if ((typeof error === 'object' && error !== null) || typeof error === 'function')
      return 'something that is not an Error';
    return `${typeof error === 'string' ? JSON.stringify(error) : String(error)} (not an Error)`;
  } catch {
    return 'an error that cannot be read';
  }
}

/** For errors that the realm makes long after the program's line has run: the stack of that line. */
const origins = new WeakMap<object, string>();

/** Wraps `reject`, so that its error is reported with the present stack. The program sees no change. */
export function withOrigin(reject: (error: object) => void): (error: object) => void {
  const stack = stackOf(new Error());
  return (error) => {
    origins.set(error, stack);
    reject(error);
  };
}

export function stackOf(error: unknown): string {
  const origin = origins.get(error as object);
  if (origin !== undefined) return origin;
  try {
    const { stack, line, column } = (error instanceof Error ? error : {}) as WebKitError;
    if (typeof stack !== 'string') return '';
    const isWebKit =
      typeof line === 'number' && typeof column === 'number' && !stack.includes(BUNDLE);
    return isWebKit ? `${BUNDLE}:${line}:${column}` : stack.slice(0, 4000);
  } catch {
    return '';
  }
}

export function isThenable(value: unknown): boolean {
  return (
    typeof value === 'object' &&
    value !== null &&
    typeof (value as { then?: unknown }).then === 'function'
  );
}
