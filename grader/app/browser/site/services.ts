/** The parts of a static site that its backend, its editor and its steering share. */
import { Programs } from './programs.ts';
import { Runs } from './runs.ts';
import { SiteStorage } from './storage.ts';

export interface SiteServices {
  readonly storage: SiteStorage;
  readonly programs: Programs;
  readonly runs: Runs;
}

export function createServices(): SiteServices {
  const storage = new SiteStorage();
  const programs = new Programs(storage);
  return { storage, programs, runs: new Runs(programs) };
}
