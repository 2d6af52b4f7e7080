/**
 * A lab of a workspace cannot be loaded. Each line of the message starts with a source location.
 */
export class LabLoadError extends Error {
  override readonly name = 'LabLoadError';
}
