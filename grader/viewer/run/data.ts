/** The data of a run's page. It is plain JSON, small enough to be embedded. */

import type { Chart, Verdict } from '../../results/report.ts';
import type { EventKind, MessageHeader } from '../../trace/event.ts';
import type { DeliveryOutcome } from '../../trace/format.ts';
import type { RecordedEntry, Site } from '../../trace/path.ts';
import type { BarRow, GridCell, RingRow, Shape } from '../../trace/state-diagram.ts';

export interface RunPageData {
  readonly title: string;
  readonly lab: string;
  readonly scenario: string;
  /** A published run has none, because it may be a hidden one. */
  readonly seed?: number | undefined;
  readonly verdict: Verdict;
  /** The command that replays the run; '' where there is no terminal. */
  readonly command: string;
  /** A description of how the run was shrunk. */
  readonly shrunk?: string;
  readonly finding?: PageFinding;
  /** Set for the run behind a figure of a handout, which has no finding. */
  readonly figure?: PageFigure;
  /** The measurements of the run, if it has any. */
  readonly chart?: Chart;
  /** The lab's state diagram, if it has one for this run. */
  readonly frames?: PageFrames | undefined;
  /** As far as the reader may see it. */
  readonly code?: PageCode | undefined;
  /** After this event, only one node goes on, as a shadow. The grader plays the others. */
  readonly shadow?: { readonly event: number; readonly lane: number } | undefined;
  readonly nodes: readonly string[];
  readonly events: readonly PageEvent[];
  /** Index of the event where the rule broke, or of the last one. */
  readonly initialEvent: number;
}

export interface PageCode {
  /** The lines of the files that events come from. */
  readonly files: Readonly<Record<string, readonly string[]>>;
  readonly sites: readonly Site[];
  readonly paths: readonly (readonly RecordedEntry[])[];
  /** An index into `paths`, and the earlier event in which the work of this one began. */
  readonly byEvent: Readonly<Record<number, readonly [path: number, begunAt?: number]>>;
}

export interface PageFigure {
  readonly program: 'reference' | 'mutant' | 'skeleton';
  /** The rows or moments of the figure. Playing goes from one to the next. */
  readonly stops: readonly {
    readonly event: number;
    readonly atMs: number;
    readonly text: string;
  }[];
}

export interface PageFinding {
  readonly rule: string;
  readonly evidence: string;
  readonly lookAt?: string;
  /** The lab's drawing of the evidence, in text; '' if it has none. */
  readonly drawing: string;
  /** A suspect step begins with `> `. */
  readonly steps?: { readonly title: string; readonly entries: readonly PageEntry[] } | undefined;
  readonly story: readonly PageEntry[];
  /** The operations that cannot all be legal, with the indices of their events. */
  readonly counterexample: readonly RunPageOperation[];
  /** The events that begin the calls which the finding is about. */
  readonly markedCalls: readonly { readonly call: number; readonly isCulprit: boolean }[];
  /** The message or the output that has broken the rule. Its step may go on before the run ends. */
  readonly judgedEvent?: number | undefined;
  /** The nodes that the finding is about. */
  readonly subjectNodes: readonly string[];
  /** The lanes of the nodes of its evidence, calls and steps. The page opens with all of them. */
  readonly evidenceLanes: readonly number[];
  /** These lanes, and those of the nodes that its events and its story involve. */
  readonly nodes: readonly number[];
}

/** A line of the steps or the story of a finding. */
export interface PageEntry {
  readonly atMs: number;
  readonly text: string;
  /** The index of its event, if it is about a single one. */
  readonly event?: number | undefined;
  /** How many entries were left out before this one. */
  readonly omittedBefore?: number | undefined;
}

/**
 * The states of a diagram. A frame applies from its event onwards, and indexes into `heads` and
 * `rows`, whose cells index into `cells`.
 */
export interface PageFrames {
  readonly frames: readonly {
    readonly event: number;
    /** Undefined where a long run keeps no picture. */
    readonly shapes?:
      | readonly { readonly head: number; readonly rows: readonly number[] }[]
      | undefined;
  }[];
  /** Shapes without their rows. */
  readonly heads: readonly Shape[];
  readonly rows: readonly PageRow[];
  readonly cells: readonly (GridCell | null)[];
}

export type PageRow = BarRow | (Omit<RingRow, 'cells'> & { readonly cells: readonly number[] });

export interface RunPageOperation {
  readonly client: string;
  readonly text: string;
  readonly fromMs: number;
  /** Absent when it was never answered. */
  readonly toMs?: number;
  readonly isCulprit: boolean;
  /** The index of the event that begins it. */
  readonly call?: number | undefined;
}

export interface PageEvent extends DeliveryOutcome {
  /** Virtual milliseconds. */
  readonly atMs: number;
  /** Index into `nodes`; absent for a cluster-wide event. */
  readonly lane?: number;
  /** The kind of trace event, or `fail` for the violation. */
  readonly kind: EventKind | 'fail';
  /** For a send, the message body. Empty for its other events, and for a state change. */
  readonly text: string;
  /** Shared by a send and by its deliveries and losses. */
  readonly messageId?: number;
  /** The message header; only set on a send. */
  readonly header?: MessageHeader;
  /** The lab's short summary of the message. */
  readonly summary?: string | undefined;
  /** The line of the program that has sent, written or emitted this: `raft.ts:41`. */
  readonly location?: string | undefined;
  /** What a disk operation has done. `to` is the new name of a renamed file. */
  readonly disk?: {
    readonly kind: string;
    readonly file: string;
    readonly to?: string;
    readonly isFailed?: true;
  };
  /** The writes that begin right after this event. Each ends with an event of the kind `disk`. */
  readonly begunWrites?: readonly { readonly lane: number; readonly file: string }[];
  /** The `messageId` of each copy that the network makes right after this event. */
  readonly copies?: readonly number[];
  /** Fields of `inspect` that changed. */
  readonly changes?: Readonly<Record<string, unknown>>;
  /** Those of them that `inspect` no longer has. */
  readonly removed?: readonly string[] | undefined;
  /** Shared by the call and the return of a client operation. */
  readonly operation?: number;
  /** The result of the call, which is shown after it. */
  readonly resultText?: string;
  /** All links that are cut from now on: `n1>n2`. */
  readonly cuts?: readonly string[];
  readonly clock?: { readonly node: string; readonly rate?: number; readonly jumpMs?: number };
}

/** The last of the state changes that directly follow an event, or else the event itself. */
export function lastChangeOf(events: readonly Pick<PageEvent, 'kind'>[], i: number): number {
  let last = i;
  while (['change', 'state'].includes(events[last + 1]?.kind ?? '')) last++;
  return last;
}

/** A judged event that lies further before the violation is out of sight from there. */
const VISIBLE_EVENTS = 8;

/** The event that a page opens on: the first step that is known to be wrong, or else the end. */
export function firstShownEvent({ finding, initialEvent }: RunPageData): number {
  const judged = finding?.judgedEvent ?? initialEvent;
  const suspect = finding?.steps?.entries.find(({ text }) => text.startsWith('> '));
  return suspect?.event ?? (initialEvent - judged > VISIBLE_EVENTS ? judged : initialEvent);
}

export const originOf = ({ lab, seed }: RunPageData): string =>
  seed === undefined ? lab : `${lab}, seed ${seed}`;

/** The file and the line of `raft.ts:41`. */
export function splitLocation(location: string): { file: string; line: number } {
  const colon = location.lastIndexOf(':');
  return { file: location.slice(0, colon), line: Number(location.slice(colon + 1)) };
}
