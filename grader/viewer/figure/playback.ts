/**
 * The run behind a figure, for the viewer to play. It holds events and states, but no code, so it
 * can go where the solution cannot: into a site, and into the copy for students.
 */
import type { Figure } from '../../lab/figure.ts';
import type { Lab } from '../../lab/lab.ts';
import { loadDefinition } from '../../lab/load.ts';
import { LabLoadError } from '../../lab/load-error.ts';
import { lastChangeOf, type RunPageData } from '../run/data.ts';
import { FigureError } from './error.ts';
import { excerptOf, windowOf } from './excerpt.ts';
import { loadFigures } from './figures.ts';
import { isFromRun, parseFigurePath, playbackPathOf } from './files.ts';
import { keepEvents } from './keep-events.ts';
import { EventLines } from './patterns.ts';
import { recordRun } from './record.ts';
import { momentsOf } from './states.ts';

/** Of a longer window, only the end and the events of the figure are kept. */
const EVENTS_MAX = 1500;

/** The files of a course, and the playback of each figure among them. @throws {LabLoadError} */
export async function withPlaybacks(
  files: ReadonlyMap<string, Buffer>,
): Promise<Map<string, Buffer>> {
  const allFiles = new Map(files);
  const figuresByLab = new Map<string, readonly Figure[]>();
  for (const [path, contents] of files) {
    const { slug = '', name } = parseFigurePath(path) ?? {};
    if (name === undefined || !isFromRun(contents)) continue;
    if (!figuresByLab.has(slug)) figuresByLab.set(slug, await loadFigures(slug));
    const playback = await recordPlayback(
      await loadDefinition(slug),
      figuresByLab.get(slug) ?? [],
      name,
    );
    if (playback !== undefined) allFiles.set(playbackPathOf(path), playback);
  }
  return allFiles;
}

/** JSON, or undefined if no figure of that name comes from a run. @throws {LabLoadError} */
export async function recordPlayback(
  lab: Lab,
  figures: readonly Figure[],
  name: string,
): Promise<Buffer | undefined> {
  const figure = figures.find((candidate) => candidate.name === name);
  if (figure === undefined || !('run' in figure)) return undefined;
  try {
    const lines = new EventLines(await recordRun(lab, figure.run));
    return Buffer.from(JSON.stringify(playbackOf(lines, figure)));
  } catch (error) {
    if (!(error instanceof FigureError)) throw error;
    throw new LabLoadError(
      `the figure ${name} of ${lab.slug}: ${error.message}\n  do: mend it, and run: lab figures ${lab.slug}`,
    );
  }
}

function playbackOf(lines: EventLines, figure: Extract<Figure, { run: unknown }>): RunPageData {
  const { run } = lines;
  const stops =
    'states' in figure
      ? momentsOf(lines, figure).map(({ event, title }) => ({ event, text: title }))
      : [...excerptOf(lines, figure).shown]
          .map(([event, { text, note }]) => ({
            event,
            text: [text, note].filter(Boolean).join(': '),
          }))
          .filter(({ text }) => text !== '')
          .sort((a, b) => a.event - b.event);
  const window = windowOf(lines, 'states' in figure ? {} : figure)
    .filter((i) => !('states' in figure) || i <= lastChangeOf(run.events, stops.at(-1)?.event ?? 0))
    .slice(-EVENTS_MAX);
  const cited = stops.map(({ event }) => event);
  const { events, frames, positionOf } = keepEvents(run, window, cited);
  const { lab, scenario, seed, verdict, nodes } = run.data;
  const { program } = figure.run;
  return {
    lab,
    scenario,
    seed,
    verdict,
    nodes,
    command: '',
    title: `The figure “${figure.name.replaceAll('-', ' ')}”`,
    events,
    initialEvent: events.length - 1,
    frames,
    figure: {
      program: program === undefined ? 'reference' : program === 'skeleton' ? program : 'mutant',
      stops: stops.map(({ event, text }) => ({
        event: positionOf(event),
        atMs: run.events[event]?.atMs ?? 0,
        text,
      })),
    },
  };
}
