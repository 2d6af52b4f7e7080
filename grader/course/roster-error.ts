/** An unusable roster. The message names the line and value; `advice` says how to fix it. */
export class RosterError extends Error {
  override readonly name = 'RosterError';
  readonly advice: string | undefined;

  constructor(message: string, advice?: string) {
    super(message);
    this.advice = advice;
  }
}
