/** The messages that the local server streams during a test, as JSON lines. */
import type { GradingProgress } from '../grading/options.ts';
import type { TestOutcome } from './backend.ts';

export type TestMessage =
  | { readonly type: 'progress'; readonly progress: GradingProgress }
  | { readonly type: 'outcome'; readonly outcome: TestOutcome }
  | { readonly type: 'error'; readonly text: string };
