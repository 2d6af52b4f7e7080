/** A roster that cannot be used. The message names the line and value; `todo` says what to do. */
export class RosterError extends Error {
  override readonly name = 'RosterError';
  readonly todo: string | undefined;

  constructor(message: string, todo?: string) {
    super(message);
    this.todo = todo;
  }
}
