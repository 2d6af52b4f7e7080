/**
 * Compares the checker with TLC on third-party models, in verdict and counts. Each is cut at the
 * depth at which it has a few thousand states. It needs `TLA2TOOLS_JAR`.
 *
 *     npm run ts -- scripts/verify/tla-projects.ts Spec.tla[=Other.cfg]…
 */
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type CheckSummary, check } from '../../grader/tla/check.ts';
import { TlaError } from '../../grader/tla/errors.ts';
import { modelAt, withDepthLimit } from '../../grader/tla/testing/models.ts';
import { runTlc } from '../../grader/tla/testing/run-tlc.ts';
import { summaryOf } from '../../grader/tla/tlc/summary.ts';

const STATES_MAX = 4000;

function tryCheck(...args: Parameters<typeof check>): CheckSummary | undefined {
  try {
    return check(...args);
  } catch (error) {
    if (error instanceof TlaError) return undefined;
    throw error;
  }
}

/** The counts at a violation depend on the order of the search, so they are left out. */
function formatOutcome(summary: CheckSummary | undefined): string {
  if (summary === undefined) return 'error';
  const { outcome, distinct, generated } = summary;
  if (outcome.kind === 'found') return outcome.finding.kind;
  return `${outcome.kind}, ${distinct} distinct of ${generated}`;
}

const models = process.argv.slice(2);
if (models.length === 0 || !process.env.TLA2TOOLS_JAR) {
  console.error('tla-projects: name some .tla files, and set TLA2TOOLS_JAR');
  process.exit(2);
}

let matchCount = 0;
for (const model of models) {
  const [path = '', config = path.replace(/\.tla$/, '.cfg')] = model.split('=');
  const fullModel = modelAt(path, readFileSync(config, 'utf8'));
  const probe = tryCheck(fullModel, { limits: { statesMax: STATES_MAX } });
  // The level at which the probe has stopped is incomplete.
  const depth = (probe?.depth ?? 1) - (probe?.outcome.kind === 'undecided' ? 1 : 0);
  const sources = withDepthLimit(fullModel, Math.max(1, depth));
  const ourResult = formatOutcome(tryCheck(sources));
  const summary = summaryOf(runTlc(sources, resolve(dirname(path))), sources);
  const tlcResult = summary === undefined ? 'ended without a verdict' : formatOutcome(summary);
  if (ourResult === tlcResult) matchCount++;
  const line = `${config} to depth ${depth}: ${ourResult}`;
  console.log(ourResult === tlcResult ? `✓ ${line}` : `✗ ${line}; TLC: ${tlcResult}`);
}
console.log(`${matchCount} of ${models.length} models get TLC's answer`);
process.exitCode = matchCount === models.length ? 0 : 1;
