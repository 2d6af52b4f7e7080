/** The answer of the local server to a test is a stream of these, one line of JSON each. */
import type { GradingProgress } from '../grading/options.ts';
import type { TestOutcome } from './backend.ts';

export type TestMessage =
  | { readonly type: 'progress'; readonly progress: GradingProgress }
  | { readonly type: 'outcome'; readonly outcome: TestOutcome }
  | { readonly type: 'error'; readonly text: string };
