/**
 * Inspects values that a submission has thrown or returned. Any access to them may run hostile
 * code.
 */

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

export function stackOf(error: unknown): string {
  try {
    const stack = error instanceof Error ? error.stack : '';
    return typeof stack === 'string' ? stack.slice(0, 4000) : '';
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
