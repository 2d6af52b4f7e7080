/**
 * Remembers which run killed each mutant, in `.lab/mutation/<lab>.json`. That run is tried first
 * the next time, so a wrong or damaged cache costs only time.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { writeAtomically } from '../../os/files.ts';
import { findWorkspace } from '../../os/workspace.ts';
import type { Run } from './jobs.ts';

const CacheFile = z.record(z.string(), z.object({ scenario: z.string(), seed: z.number() }));

/** An interrupted check loses at most the kills of this period. */
const SAVE_EVERY_MS = 1000;

export class KillCache {
  readonly #file: string;
  readonly #killers: Map<string, Run>;
  #savedAtMs = Number.NEGATIVE_INFINITY;

  constructor(slug: string) {
    this.#file = join(findWorkspace(), '.lab', 'mutation', `${slug}.json`);
    this.#killers = readKillers(this.#file);
  }

  killerOf(key: string): Run | undefined {
    return this.#killers.get(key);
  }

  record(key: string, killer: Run | undefined): void {
    if (killer === undefined) this.#killers.delete(key);
    else this.#killers.set(key, killer);
    if (performance.now() - this.#savedAtMs >= SAVE_EVERY_MS) this.save();
  }

  /** @throws {Error} when the file cannot be written */
  save(): void {
    writeAtomically(this.#file, JSON.stringify(Object.fromEntries(this.#killers)));
    this.#savedAtMs = performance.now();
  }
}

function readKillers(file: string): Map<string, Run> {
  try {
    return new Map(Object.entries(CacheFile.parse(JSON.parse(readFileSync(file, 'utf8')))));
  } catch {
    return new Map();
  }
}
