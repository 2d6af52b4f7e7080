/**
 * Loads `labs/syllabus.json`: the order of the labs, their prerequisites, and the tracks. It may
 * name labs that an exported course lacks.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../os/root.ts';

/** A named path through the course. */
export interface Track {
  /** The name on the command line. */
  readonly name: string;
  /** The track's intended audience, in a few words. */
  readonly summary: string;
  readonly steps: readonly TrackStep[];
  /** The track ends when the student runs this lab's store with `lab up`. */
  readonly ending?: TrackEnding | undefined;
}

export interface TrackEnding {
  readonly lab: string;
  /** What to do with the store, as an imperative clause. */
  readonly summary: string;
}

export interface TrackStep {
  readonly lab: string;
  /** @default all parts */
  readonly parts?: readonly string[];
  /** The titles of the handout's steps to do, in place of `parts`. */
  readonly only?: readonly string[];
}

interface SyllabusFile {
  readonly order: readonly string[];
  /** The prerequisites of each lab, in addition to the labs that it `uses`. */
  readonly buildsOn?: Readonly<Record<string, readonly string[]>>;
  readonly tracks?: readonly Track[];
}

export const SYLLABUS: SyllabusFile = JSON.parse(
  readFileSync(join(ROOT, 'labs', 'syllabus.json'), 'utf8'),
);
