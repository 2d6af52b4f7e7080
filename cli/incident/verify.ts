/** `lab verify incident`: judges the repair, and only then tells what the incident was. */
import { exitCodeOf } from '../../grader/results/report.ts';
import type { Episode } from '../../grader/runners/servers/episode.ts';
import { type RunningCluster, sendToDaemon } from '../servers/daemons.ts';
import type { Ui } from '../terminal/ui.ts';
import { INCIDENT, readCommands, recordOutcome } from '../workspace/incidents.ts';
import { displayPath } from '../workspace/workspace.ts';
import { findOpenIncident, messageOf } from './draw.ts';
import { formatReview, writePostmortem } from './review.ts';

/** A daemon of version 1.0 tells only what its scenario did, and counts no writes by node. */
function episodeOfVersion1(told: object, run: Episode['run']): Episode {
  const { causes: events } = told as { readonly causes: Episode['events'] };
  return { run, planted: events.map(({ text }) => text), events, writes: [] };
}

export async function verifyIncident(
  ui: Ui,
  root: string,
  cluster: RunningCluster,
): Promise<number> {
  const { symptom, pagedAtMs, run } = await findOpenIncident(root);
  const tookMs = Date.now() - pagedAtMs;
  ui.err('lab: checking, and putting the repair to the test with what comes next …');
  const response = await sendToDaemon(cluster, { type: 'check' });
  if (response.type !== 'verdict' || response.episode === undefined) {
    ui.err('lab: the cluster is gone', `  do: ${ui.command} incident`);
    return 3;
  }
  const { result, again } = response;
  if (again) {
    ui.err(
      'lab: this incident has been judged, and its review is in postmortems/',
      `  do: ${ui.command} down ${INCIDENT}, then ${ui.command} incident for the next one`,
    );
    return exitCodeOf(result);
  }
  const episode = run ? episodeOfVersion1(response.episode, run) : response.episode;
  const incident = { ...episode.run, pagedAtMs };
  if (result.verdict !== 'undecided')
    recordOutcome(root, { ...incident, tookMs, isSolved: result.verdict === 'passed' });
  const summary = (await messageOf(incident))?.cause;
  const causes = [...(summary ? [summary] : []), ...episode.planted];
  const commands = readCommands(root);
  const review = { ...incident, symptom, causes, result, episode, tookMs, commands };
  ui.out(
    ...formatReview(ui, review, displayPath(writePostmortem(root, review))),
    '',
    `The servers are as the check left them: ${ui.command} down ${INCIDENT}`,
  );
  return exitCodeOf(result);
}
