/** The files of a learner's site. Each page is whole by itself, and links only to its neighbours. */
import { join } from 'node:path';
import type { Lab } from '../../grader/lab/lab.ts';
import { ROOT } from '../../grader/os/root.ts';
import { htmlLine } from '../../grader/report/formats/html.ts';
import { scenariosIn } from '../../grader/results/report.ts';
import { plural } from '../../grader/results/text.ts';
import { pageOf } from '../../grader/viewer/run/page.ts';
import { bundleFile } from '../../grader/viewer/shared/build-page.ts';
import { VERSION } from '../version.ts';
import type { Article } from './articles.ts';
import type { Figures } from './figures.ts';
import { countPassed, type LabResult } from './results.ts';

export const FRONT_PAGE = 'index.html';
const POLICY = "default-src 'none'; style-src 'unsafe-inline'; img-src data:";

export async function buildFiles(
  allArticles: readonly Article[],
  results: readonly LabResult[],
  labs: readonly Lab[],
): Promise<Map<string, Buffer>> {
  const styles = await bundleFile(join(ROOT, 'grader', 'app', 'browser'), 'published.css');
  const about = allArticles.find(({ page }) => page === FRONT_PAGE);
  const articles = allArticles.filter((article) => article !== about);
  const name = htmlLine(about?.title ?? 'Notes on distributed systems');
  const files = new Map<string, Buffer>();
  const addPage = (page: string, title: string, body: string) => {
    const html = `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="${POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1"><title>${title}</title><style>${styles}</style></head>
<body><main>${body}</main><footer>Made with Faultlab ${VERSION}, a lab course in distributed systems.</footer></body></html>\n`;
    files.set(page, Buffer.from(html));
  };
  const bylineOf = ({ note: { kind, lab: slug, date } }: Article) => {
    const words = [date, kind, labs.find((lab) => lab.slug === slug)?.title].filter(Boolean);
    return `<p class="byline">${htmlLine(words.join(' · '))}</p>`;
  };
  for (const article of articles) {
    const title = htmlLine(article.title);
    const head = `<nav><a href="${FRONT_PAGE}">← ${name}</a></nav>${bylineOf(article)}<h1>${title}</h1>`;
    addPage(article.page, title, `${head}<article class="prose">${article.html}</article>`);
  }
  for (const [page, run] of allArticles.flatMap(({ runsByPage }) => [...runsByPage]))
    files.set(page, Buffer.from(await pageOf(run)));
  const cards = articles.map((article) => {
    const { page, title, html } = article;
    // The last section has the conclusion.
    const [lesson = ''] =
      /<p>(?!<a|<img|<em)(?:(?!<\/p>).)*[^?]<\/p>/s.exec(html.split('<h2').at(-1) ?? '') ?? [];
    const [figure] = /<img src="data:image\/svg[^"]*"/.exec(html) ?? [];
    return `<a class="card" href="${page}"><div>${bylineOf(article)}<h2>${htmlLine(title)}</h2><p>${lesson.replaceAll(/<[^>]*>/g, '')}</p></div>${figure ? `${figure} alt="">` : ''}</a>`;
  });
  const intro = `<h1>${name}</h1><div class="prose intro">${about?.html ?? '<p>What went wrong in my systems, why, and what holds now.</p>'}</div>`;
  addPage(FRONT_PAGE, name, intro + cards.join('\n') + resultsOf(results));
  return files;
}

function resultsOf(results: readonly LabResult[]): string {
  if (results.length === 0) return '';
  return `<section class="prose"><h2>What my code passes</h2>
<p>Faultlab’s grader ran my code under injected faults on ${Temporal.Now.plainDateISO()}, when this site was written. That is evidence, not proof: it tries many runs, not all. Open a lab to see how to check its result.</p>
${results.map(labOf).join('\n')}${results.map(({ lab, figures }) => (figures ? figuresOf(lab, figures) : '')).join('')}</section>`;
}

function labOf({ lab, report, references }: LabResult): string {
  const parts = lab.parts.flatMap(({ id, title, scenarios }) => {
    const passed = countPassed(report.parts.find((part) => part.id === id)?.scenarios ?? []);
    const count = scenarios.filter(({ hidden }) => !hidden).length;
    return count === 0 ? [] : { title, passed, count };
  });
  const passed = countPassed(scenariosIn(report));
  const count = parts.reduce((sum, part) => sum + part.count, 0);
  const runs = scenariosIn(report).reduce((sum, { seedsPassed }) => sum + seedsPassed, 0);
  const option = references.length > 0 ? ` --with-reference ${references.join(',')}` : '';
  const basis = option && `, on the course’s solution to ${references.join(' and ')}`;
  return `<details><summary><span>${htmlLine(lab.title)}${basis}</span><span${passed === count ? ' class="passed">✓ ' : '>'}${passed} of ${count} scenarios</span></summary>
<p>${htmlLine(lab.summary)}</p>${tableOf([['Part', 'Passed'], ...parts.map((part) => [part.title, `${part.passed} of ${part.count}`])])}
<p>My code has passed ${plural(runs, 'run')}. To repeat them, run this in a copy of my repository. With the same code, the report’s <code>submission</code> is <code>${report.submission}</code>.</p>
<pre tabindex="0"><code>npm ci\nnpx lab test ${lab.slug} --all${option} --json</code></pre></details>`;
}

const figuresOf = (lab: Lab, { table, day, remarks }: Figures) =>
  `<h2>My store, measured</h2><p>${htmlLine(`${lab.title}, as real processes on ${day}. ${remarks.join(' ')}`)} To measure it on your machine, run <code>npx lab bench ${lab.slug}</code>.</p>
${tableOf(table).replace('<th>yours', '<th>mine')}`;

function tableOf(rows: readonly (readonly string[])[]): string {
  const cellsOf = (cells: readonly string[], tag: string) =>
    cells.map((cell) => `<${tag}>${htmlLine(cell).replace(/^ /, '&emsp;')}</${tag}>`).join('');
  const html = rows.map((cells, i) => `<tr>${cellsOf(cells, i === 0 ? 'th' : 'td')}</tr>`);
  return `<div class="scrolls" tabindex="0"><table class="numbers">${html.join('')}</table></div>`;
}
