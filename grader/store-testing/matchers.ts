/**
 * Vitest matchers for histories. An undecided history fails them, with or without `.not`: a check
 * that gave up has shown nothing. They are synchronous, so that a forgotten `await` cannot make a
 * test pass; the page is written when the test has finished.
 */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type {
  BuiltInModelSpec,
  CheckerOptions,
  CheckSpec,
  CustomModelSpec,
} from '../checkers/index.ts';
import { isReplaceable, writeAtomically } from '../os/files.ts';
import { plural } from '../results/text.ts';
import { PAGE_SIGNATURE } from '../viewer/shared/page-signature.ts';
import {
  type CheckedHistory,
  checkRecordedHistory,
  type HistorySource,
  renderHistoryPage,
} from './check-history.ts';
import { Recorder } from './recorder.ts';

interface PageOption {
  /**
   * The file for the page of the history, or false for none.
   * @default a file in `.lab/histories/`, if the assertion fails
   */
  readonly html?: string | false;
}

type AnyModel = CustomModelSpec<unknown, unknown, unknown>['model'] | BuiltInModelSpec['model'];
type LinearizableOptions = CheckerOptions & PageOption & Pick<BuiltInModelSpec, 'initial'>;

export interface HistoryMatchers {
  /** Asserts that a `Recorder` or a history is linearizable for a model. */
  toBeLinearizable(model: AnyModel, options?: LinearizableOptions): void;
  /** Asserts any spec that `verifyHistory` takes, such as an isolation level. */
  toBeConsistent(spec: CheckSpec & PageOption): void;
}

interface MatcherContext {
  readonly isNot: boolean;
  readonly currentTestName?: string;
  readonly testPath?: string;
}

export const historyMatchers = {
  toBeLinearizable(
    this: MatcherContext,
    received: HistorySource,
    model: AnyModel,
    options?: LinearizableOptions,
  ) {
    // Both a model name and a model object are valid, but TypeScript cannot distribute the union.
    return matchHistory(this, received, {
      ...options,
      model,
      consistency: 'linearizable',
    } as CheckSpec);
  },
  toBeConsistent(this: MatcherContext, received: HistorySource, spec: CheckSpec & PageOption) {
    return matchHistory(this, received, spec);
  },
};

function matchHistory(
  context: MatcherContext,
  received: HistorySource,
  { html, ...spec }: CheckSpec & PageOption,
) {
  const { isNot, currentTestName = 'history' } = context;
  if (typeof html === 'string' && !isReplaceable(html, PAGE_SIGNATURE))
    throw new Error(
      `${html} is no page of a history, so it stays as it is: give html another file`,
    );
  const checkedHistory = checkRecordedHistory(received, spec);
  const { verdict, summary, lines } = checkedHistory.checkerResult;
  const isExpectedVerdict = verdict === (isNot ? 'violated' : 'ok');
  const file = html ?? (!isExpectedVerdict && defaultPagePath(context));
  const hasPage = file !== false && savePage(file, checkedHistory, currentTestName);
  const message = () =>
    [
      isNot
        ? `expected a violation, but the history is ${summary.replace(/^ok: /, 'ok; ')}`
        : summary,
      ...lines,
      ...(verdict === 'undecided' ? adviceFor(checkedHistory, received) : []),
      ...(hasPage ? [`  Page: ${file}`] : []),
    ].join('\n');
  return { pass: isNot ? !isExpectedVerdict : isExpectedVerdict, message };
}

/** Named after the test. The hash keeps apart tests of the same name in several files. */
function defaultPagePath({ currentTestName = 'history', testPath }: MatcherContext) {
  const nameParts = currentTestName.toLowerCase().match(/[a-z\d]+/g) ?? [];
  const hash = createHash('sha256').update(`${testPath} ${currentTestName}`).digest('hex');
  return join(
    '.lab',
    'histories',
    `${[...nameParts.slice(0, 8), hash.slice(0, 6)].join('-')}.html`,
  );
}

/** Returns false outside of a test, where nothing would wait for the page. */
function savePage(file: string, checkedHistory: CheckedHistory, title: string): boolean {
  try {
    onTestFinished(async () =>
      writeAtomically(file, await renderHistoryPage(checkedHistory, title)),
    );
    return true;
  } catch {
    return false;
  }
}

function adviceFor(
  { checkerResult: { evidence } }: CheckedHistory,
  received: HistorySource,
): string[] {
  const isAtLimit =
    (evidence.type === 'limit' && evidence.steps > 0) ||
    (evidence.type === 'isolation' && evidence.result.undecided.stepsMax !== undefined);
  const errors = received instanceof Recorder ? received.errors : [];
  return [
    ...(isAtLimit ? ['  The option stepsMax raises that limit.'] : []),
    ...(errors.length > 0 ? [`  ${plural(errors.length, 'call')} threw, first: ${errors[0]}`] : []),
  ];
}
