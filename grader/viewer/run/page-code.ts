/** The program's code as a page holds it: the files, and the path that each event took through them. */
import type { Replay, TraceLine } from '../../grading/replay.ts';
import { entryOf, type RecordedEntry, type Site } from '../../trace/path.ts';
import { type PageCode, type PageEvent, splitLocation } from './data.ts';

/** Earlier events have no path, so that the page of a long run stays small. */
const EVENTS_WITH_PATHS_MAX = 50_000;

/** `events` are those of the trace, with the violation if there is one. */
export function pageCodeOf(
  trace: readonly TraceLine[],
  events: readonly PageEvent[],
  sources: Replay['sources'] = {},
): PageCode | undefined {
  if (Object.keys(sources).length === 0) return undefined;
  const pageIndices = [...events.keys()].filter((i) => events[i]?.kind !== 'fail');
  const siteIds = new Map<Site, number>();
  const pathIds = new Map<string, number>();
  const beginnings = beginningsIn(trace);
  const byEvent: Record<number, PageCode['byEvent'][number]> = {};
  for (let i = Math.max(0, trace.length - EVENTS_WITH_PATHS_MAX); i < trace.length; i++) {
    const entries = (trace[i]?.path ?? [])
      .filter(({ site }) => Object.hasOwn(sources, site.file))
      .map((entry) => entryOf(entry, siteIds.getOrInsert(entry.site, siteIds.size)));
    const begunAt = pageIndices[beginnings.get(i) ?? -1];
    if (entries.length === 0 && begunAt === undefined) continue;
    const path = pathIds.getOrInsert(JSON.stringify(entries), pathIds.size);
    byEvent[pageIndices[i] ?? i] = begunAt === undefined ? [path] : [path, begunAt];
  }
  const sites = [...siteIds.keys()];
  const usedFiles = new Set([
    ...sites.map(({ file }) => file),
    ...events.map(({ location }) => location && splitLocation(location).file),
  ]);
  const files = Object.entries(sources)
    .filter(([file]) => usedFiles.has(file))
    .map(([file, text]) => [file, text.split(/\r?\n/)]);
  const paths = [...pathIds.keys()].map((json): RecordedEntry[] => JSON.parse(json));
  return { files: Object.fromEntries(files), sites, paths, byEvent };
}

/**
 * The earlier event in which the work of an event began, by their indices. A handler decides when it gets a
 * request, but replies only after an fsync. So a reply or a result began with its request or call, and anything
 * else that follows a disk operation began with the event that started the operation.
 */
export function beginningsIn(trace: readonly TraceLine[]): Map<number, number> {
  const requests = new Map<string, number>();
  const answered = new Map<number, number>();
  const started = new Map<number, number>();
  for (const [i, { node, details }] of trace.entries()) {
    const { kind, wire, call, cause } = details;
    const key = `${node} ${wire ? `rpc ${wire.rpc}` : call}`;
    if (kind === 'call' || (kind === 'deliver' && wire.kind === 'request')) requests.set(key, i);
    if (cause === undefined) continue;
    if (kind === 'disk') started.set(i, started.get(cause) ?? cause);
    const isAnswer = kind === 'return' || (kind === 'send' && wire.kind === 'reply');
    const request = isAnswer ? requests.get(key) : undefined;
    if (request === undefined || request === cause) continue;
    answered.set(i, request);
    answered.getOrInsert(cause, request);
  }
  const beginnings = new Map<number, number>();
  for (const [i, { details }] of trace.entries()) {
    const handled = details.kind === 'disk' ? i : (details.cause ?? i);
    const beginning = answered.get(i) ?? answered.get(handled) ?? started.get(handled);
    if (beginning !== undefined) beginnings.set(i, beginning);
  }
  return beginnings;
}
