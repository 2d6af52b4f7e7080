/** `lab publish [folder]`: writes a learner's notes, postmortems and results as a static site. */
import { join, resolve } from 'node:path';
import { loadAllLabs } from '../../grader/lab/catalog.ts';
import { findWorkspace } from '../../grader/os/workspace.ts';
import { sanitize, sanitizeLine } from '../../grader/results/sanitize.ts';
import { plural, wrap } from '../../grader/results/text.ts';
import { defineCommand } from '../command.ts';
import { readArticles } from '../publish/articles.ts';
import { checkFolder, writeSite } from '../publish/folder.ts';
import { buildFiles, FRONT_PAGE } from '../publish/pages.ts';
import { gradeAfresh, type LabResult } from '../publish/results.ts';
import { UsageError } from '../terminal/errors.ts';
import { findLab, splitList, startedLabs } from '../workspace/select.ts';
import { displayPath } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'write your notes, postmortems and results as a static site',
  arguments: { folder: { type: 'optional', help: 'default: published/ in your workspace' } },
  options: {
    labs: { type: 'text', value: 'labs', help: 'grade only these labs, or none' },
    answers: { type: 'flag', help: 'also show your answers to the closing questions' },
    dryRun: { type: 'flag', help: 'only list the pages and the code that they quote' },
  },
  async run(ui, options) {
    const root = findWorkspace();
    const folder = resolve(options.folder ?? join(root, 'published'));
    const named = splitList(options.labs).filter((slug) => slug !== 'none');
    const toGrade = options.labs === undefined ? startedLabs(root) : named.map(findLab);
    const tell = (name: string, text: string) =>
      ui.out(...wrap(sanitizeLine(`${name}: ${text}`), 80, { indent: 4 }));
    const { labs, errors } = await loadAllLabs();
    // Only a lab that loads can tell which of its scenarios are hidden.
    if (errors.length > 0) throw errors[0];
    const articles = await readArticles(root, labs, options.answers === true, tell);
    const earlierSite = checkFolder(folder, [FRONT_PAGE, ...articles.map(({ page }) => page)]);
    for (const { note, quotes } of articles) {
      tell(note.path, quotes.length === 0 ? 'quotes no code' : 'quotes this code');
      for (const { text, refusal } of quotes) {
        const lines = text.split('\n').map((line) => `  | ${sanitize(line)}`);
        ui.out(...(refusal ? [...lines.slice(0, 1), `    is left out, as ${refusal}`] : lines));
      }
    }
    if (options.dryRun) return 0;
    if (toGrade.length > 0) ui.out('', `Grading ${plural(toGrade.length, 'lab')} afresh …`);
    const results: LabResult[] = [];
    for (const lab of labs.filter(({ slug }) => toGrade.some((other) => other.slug === slug))) {
      const result = await gradeAfresh(ui, root, lab, (text) => tell(lab.slug, text));
      if (result) results.push(result);
    }
    // An earlier site is emptied instead, so that it keeps nothing that has been withdrawn.
    if (articles.length + results.length + Object.keys(earlierSite).length === 0) {
      const advice = 'pass a scenario, or write a note with lab explain --write';
      throw new UsageError({ problem: 'there is nothing to publish yet', advice });
    }
    const files = await buildFiles(articles, results, labs);
    await writeSite(folder, files);
    const front = displayPath(join(folder, FRONT_PAGE));
    ui.out('', `Wrote ${plural(files.size, 'page')}. Open ${front} in a browser.`);
    ui.out(`To put them online: ${ui.command} read publishing`);
    return 0;
  },
});
