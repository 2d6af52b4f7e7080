/**
 * A state picture shows the state of a protocol at the selected event of a run's page: logs, slots,
 * shards. A lab derives it from the trace, so it never changes a run or a verdict.
 */
import type { TraceRecord } from './trace.ts';

/** Follows one run, event by event. A submission may send anything: if this throws, it is dropped. */
export interface StatePicture {
  /** Takes the next event, and returns whether the picture may have changed. */
  update(record: Pick<TraceRecord, 'atMs' | 'node' | 'facts'>): boolean;
  draw(): Grid;
}

/** A table of small cells, usually with one row for each node. Without rows, nothing is shown. */
export interface Grid {
  readonly title: string;
  /** What the texts and styles of the cells mean. */
  readonly caption: string;
  readonly columns: readonly string[];
  readonly rows: readonly GridRow[];
}

/** One row of a {@link Grid}. */
export interface GridRow {
  readonly label: string;
  /** A few words beside the label: `leader, term 3`. */
  readonly note?: string | undefined;
  /** One for each column. `null` leaves a gap. */
  readonly cells: readonly (GridCell | null)[];
}

/** One cell of a {@link Grid}. */
export interface GridCell {
  readonly text: string;
  /** Equal numbers get the same colour, as terms do in the diagram. @default grey */
  readonly colour?: number | undefined;
  /** `solid` is for what is final, `outline` for what may change, `faint` for what is gone. */
  readonly style: 'solid' | 'outline' | 'faint';
  /** Shown when the pointer rests on the cell. */
  readonly detail?: string | undefined;
}
