/**
 * Remembers which run killed each mutant, in `.lab/mutation/<lab>.json`. That run is tried first
 * the next time, so a wrong or damaged cache costs only time.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { writeAtomically } from '../../os/files.ts';
import { findWorkspace } from '../../os/workspace.ts';
import type { RunId } from './jobs.ts';

const cacheFileSchema = z.record(z.string(), z.object({ scenario: z.string(), seed: z.number() }));

/** An interrupted check loses at most this interval's worth of kills. */
const SAVE_INTERVAL_MS = 1000;

export class KillCache {
  readonly #file: string;
  readonly #killingRuns: Map<string, RunId>;
  #savedAtMs = Number.NEGATIVE_INFINITY;

  constructor(slug: string) {
    this.#file = join(findWorkspace(), '.lab', 'mutation', `${slug}.json`);
    this.#killingRuns = readKillingRuns(this.#file);
  }

  killingRunOf(key: string): RunId | undefined {
    return this.#killingRuns.get(key);
  }

  record(key: string, killingRun: RunId | undefined): void {
    if (killingRun === undefined) this.#killingRuns.delete(key);
    else this.#killingRuns.set(key, killingRun);
    if (performance.now() - this.#savedAtMs >= SAVE_INTERVAL_MS) this.save();
  }

  /** @throws {Error} when the file cannot be written */
  save(): void {
    writeAtomically(this.#file, JSON.stringify(Object.fromEntries(this.#killingRuns)));
    this.#savedAtMs = performance.now();
  }
}

function readKillingRuns(file: string): Map<string, RunId> {
  try {
    return new Map(Object.entries(cacheFileSchema.parse(JSON.parse(readFileSync(file, 'utf8')))));
  } catch {
    return new Map();
  }
}
