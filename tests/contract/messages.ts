/**
 * Tests that each give what a student reads about a failure, and one that holds all of it against `messages.txt`.
 * That one makes the messages of tests that were left out, so it is right whichever tests were chosen.
 */
import { join } from 'node:path';
import { expect, test } from 'vitest';

/** Options of a test that `npm test` runs, and of one that it leaves to `npm run test:long`. */
export const QUICK = { timeout: 0 };
export const LONG = { timeout: 0, tags: ['long'] };

/** Makes its value when it is first asked for. */
export function lazy<T>(make: () => Promise<T>): () => Promise<T> {
  let made: Promise<T> | undefined;
  return () => {
    made ??= make();
    return made;
  };
}

export function messageTests(solution: string) {
  const messages: (() => Promise<string>)[] = [];
  let areAllQuick = true;
  return {
    /** `run` asserts the failure, and returns its message. */
    fails(title: string, isQuick: boolean, run: () => Promise<string>): void {
      const said = lazy(run);
      messages.push(said);
      areAllQuick &&= isQuick;
      test(title, isQuick ? QUICK : LONG, async () => void (await said()));
    },
    areApproved(): void {
      const title = 'the messages are those that were read and approved';
      test(title, areAllQuick ? QUICK : LONG, async () => {
        const texts: string[] = [];
        for (const said of messages) texts.push(await said());
        await expect(`${texts.join('\n\n')}\n`).toMatchFileSnapshot(join(solution, 'messages.txt'));
      });
    },
  };
}
