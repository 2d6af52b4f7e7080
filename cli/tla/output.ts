/**
 * Converts the answer of a model checker to the command's output: lines, exit code and page data.
 */

import { coverageJson, formatCounts, formatHeadline } from '../../grader/tla/exports/display.ts';
import {
  type ActionCoverage,
  type CheckSummary,
  explainError,
  formatCoverage,
  formatResult,
  resultJson,
} from '../../grader/tla/index.ts';
import {
  lineOf,
  type PageModel,
  type TlaPageData,
  toPageStep,
} from '../../grader/viewer/tla/data.ts';
import type { JobOutput, TlaJob } from './job.ts';
import type { TlaSources } from './sources.ts';

export function outputOf(
  summary: CheckSummary & { readonly coverage?: readonly ActionCoverage[] },
  job: TlaJob,
  sources: TlaSources,
): JobOutput {
  const { options } = job;
  const coverage = options.coverage ? summary.coverage : undefined;
  const lines = options.json
    ? [
        JSON.stringify(
          { ...resultJson(summary), coverage: coverage && coverageJson(coverage) },
          null,
          2,
        ),
      ]
    : [...formatResult(summary), ...(coverage?.length ? ['', ...formatCoverage(coverage)] : [])];
  const output = { lines, code: exitCode(summary) };
  if (options.page === undefined) return output;
  return { ...output, page: pageData(pageModel(summary.variables, job, sources), summary) };
}

/** The output of `lab tla explore`: a page of the model, without a verdict. */
export function explorationOutput(
  variables: readonly string[],
  job: TlaJob,
  sources: TlaSources,
): JobOutput {
  const model = pageModel(variables, job, sources);
  const title = model.specification.name;
  const page: TlaPageData = {
    model,
    verdict: 'not checked',
    title,
    counts: '',
    details: [],
    steps: [],
  };
  return { lines: [`Open the page in a browser to walk through ${title}.`], code: 0, page };
}

function exitCode({ outcome }: CheckSummary): number {
  if (outcome.kind === 'found') return outcome.finding.kind === 'error' ? 2 : 1;
  return outcome.kind === 'holds' || outcome.limit === 'random' ? 0 : 3;
}

function pageModel(variables: readonly string[], job: TlaJob, sources: TlaSources): PageModel {
  const { specification, config, modules } = sources;
  return { specification, config, modules, variables, seed: job.options.seed };
}

function pageData(model: PageModel, summary: CheckSummary): TlaPageData {
  const { outcome, notes } = summary;
  const common = {
    model,
    title: formatHeadline(summary).replace(/^holds: /, ''),
    counts: formatCounts(summary),
    details: notes,
  };
  if (outcome.kind !== 'found') return { ...common, verdict: outcome.kind, steps: [] };
  const { finding } = outcome;
  const steps = finding.trace.steps.map(toPageStep);
  if (finding.kind === 'deadlock') return { ...common, verdict: 'violated', steps };
  if (finding.kind === 'error') {
    const details = [...explainError(finding.error), ...notes];
    return { ...common, verdict: 'error', details, steps };
  }
  const { loopsTo } = finding.trace;
  const last = loopsTo === undefined ? steps.pop() : undefined;
  if (last !== undefined) steps.push({ ...last, violatedProperty: finding.name });
  return { ...common, verdict: 'violated', at: lineOf(finding.at), steps, loopsTo };
}
