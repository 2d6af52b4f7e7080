/** Cuts a run down to some of its events, with what the viewer needs to make sense of them. */
import type { RunModel } from '../run/browser/run.ts';
import type { PageEvent, PageFrames } from '../run/data.ts';

/** `positionOf` maps the index of an event in the run to its index among the kept ones. */
export function keepEvents(run: RunModel, window: readonly number[], cited: readonly number[]) {
  const context = contextOf(run, window[0] ?? 0);
  const indices = [...window, ...cited].flatMap((i) => {
    // The arrival of a message needs its send, and a return its call.
    const kind = run.events[i]?.kind;
    return [i, ...run.relatedEvents(i).slice(0, kind === 'call' ? 0 : 1)];
  });
  const kept = [...new Set([...context.keys(), ...indices])].sort((a, b) => a - b);
  const positionOf = (event: number) => kept.findIndex((i) => i >= event);
  const events = kept.map((i) => context.get(i) ?? (run.events[i] as PageEvent));
  return { events, frames: run.data.frames && framesAt(run.data.frames, positionOf), positionOf };
}

/** The few events before `first` that still matter then: cuts, and the state of each node. */
function contextOf(run: RunModel, first: number): Map<number, PageEvent> {
  const latest = new Map<string, [number, PageEvent]>();
  for (const [i, event] of run.events.slice(0, first).entries()) {
    const { kind, lane, cuts, changes } = event;
    if (cuts !== undefined) latest.set('cuts', [i, event]);
    if (kind === 'pause' || kind === 'resume') latest.set(`pause ${lane}`, [i, event]);
    if (kind === 'boot' || kind === 'restart' || kind === 'crash') {
      latest.set(`power ${lane}`, [i, event]);
      latest.delete(`state ${lane}`);
    }
    if (changes === undefined) continue;
    const earlier = latest.get(`state ${lane}`)?.[1].changes;
    latest.set(`state ${lane}`, [i, { ...event, changes: { ...earlier, ...changes } }]);
  }
  return new Map(latest.values());
}

/** Of the frames that fall on one kept event, the last remains. */
function framesAt(pageFrames: PageFrames, positionOf: (event: number) => number): PageFrames {
  const byPosition = new Map(pageFrames.frames.map((frame) => [positionOf(frame.event), frame]));
  byPosition.delete(-1);
  const frames = [...byPosition].map(([event, { shapes }]) => ({ event, shapes }));
  const used = [
    ...new Set(frames.flatMap(({ shapes = [] }) => shapes.flatMap(({ rows }) => rows))),
  ];
  return {
    ...pageFrames,
    rows: used.flatMap((id) => pageFrames.rows[id] ?? []),
    frames: frames.map(({ event, shapes }) => ({
      event,
      shapes: shapes?.map(({ head, rows }) => ({ head, rows: rows.map((id) => used.indexOf(id)) })),
    })),
  };
}
