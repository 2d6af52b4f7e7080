/** Echo, yours to build. */
export default class Echo {
  /** Resolves to the string that it was given. */
  async echo(text: string): Promise<string> {
    // TODO(A): return `text`.
    void text;
    return '';
  }
}
