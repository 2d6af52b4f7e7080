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
}

export interface TrackStep {
  readonly lab: string;
  /** @default all parts */
  readonly parts?: readonly string[];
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
