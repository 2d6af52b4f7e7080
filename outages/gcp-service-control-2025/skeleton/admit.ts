/**
 * Which tasks the datastore lets start: all of them, because on 12 June 2025 no task asked it. You
 * may change it in part F. Part R always runs on this version.
 */
export class Admission {
  /** A task asks whether it may begin to read, if its `Start` asks at all. */
  mayStart(_task: string): boolean {
    return true;
  }

  /** A task has read all rows. A task that was killed does not report this. */
  started(_task: string): void {}
}
