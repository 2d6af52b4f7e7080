/** An answer becomes what the command ends with: lines to print, an exit code, the data of a page. */
import type { Answer } from '../../grader/tla/check.ts';
import {
  type Covered,
  explainError,
  resultJson,
  tellCoverage,
  tellResult,
} from '../../grader/tla/index.ts';
import { countsText, coverageJson, headline } from '../../grader/tla/report.ts';
import { lineOf, type PageData, type PageModel, pageStep } from '../../grader/viewer/tla/data.ts';
import type { Ending, Job } from './job.ts';
import type { Sources } from './sources.ts';

export function endingOf(
  answer: Answer & { readonly coverage?: readonly Covered[] },
  job: Job,
  sources: Sources,
): Ending {
  const { options } = job;
  const coverage = options.coverage ? answer.coverage : undefined;
  const lines = options.json
    ? [
        JSON.stringify(
          { ...resultJson(answer), coverage: coverage && coverageJson(coverage) },
          null,
          2,
        ),
      ]
    : [...tellResult(answer), ...(coverage?.length ? ['', ...tellCoverage(coverage)] : [])];
  const ending = { lines, code: exitCode(answer) };
  if (options.page === undefined) return ending;
  return { ...ending, page: pageData(pageModel(answer.variables, job, sources), answer) };
}

/** Of `lab tla explore`. */
export function unchecked(variables: readonly string[], job: Job, sources: Sources): Ending {
  const model = pageModel(variables, job, sources);
  const title = model.specification.name;
  const page: PageData = {
    model,
    verdict: 'not checked',
    title,
    counts: '',
    details: [],
    steps: [],
  };
  return { lines: [`Open the page in a browser to walk through ${title}.`], code: 0, page };
}

function exitCode({ outcome }: Answer): number {
  if (outcome.kind === 'found') return outcome.finding.kind === 'error' ? 2 : 1;
  return outcome.kind === 'holds' || outcome.limit === 'random' ? 0 : 3;
}

function pageModel(variables: readonly string[], job: Job, sources: Sources): PageModel {
  const { specification, config, modules } = sources;
  return { specification, config, modules, variables, seed: job.options.seed };
}

function pageData(model: PageModel, answer: Answer): PageData {
  const { outcome, notes } = answer;
  const about = {
    model,
    title: headline(answer).replace(/^holds: /, ''),
    counts: countsText(answer),
    details: notes,
  };
  if (outcome.kind !== 'found') return { ...about, verdict: outcome.kind, steps: [] };
  const { finding } = outcome;
  const steps = finding.trace.steps.map(pageStep);
  if (finding.kind === 'deadlock') return { ...about, verdict: 'violated', steps };
  if (finding.kind === 'error') {
    const details = [...explainError(finding.error), ...notes];
    return { ...about, verdict: 'error', details, steps };
  }
  const { loopsTo } = finding.trace;
  const last = loopsTo === undefined ? steps.pop() : undefined;
  if (last !== undefined) steps.push({ ...last, broken: finding.name });
  return { ...about, verdict: 'violated', at: lineOf(finding.at), steps, loopsTo };
}
