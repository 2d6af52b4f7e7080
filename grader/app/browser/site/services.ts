/** The parts of a static site that its backend, its editor and its steering share. */
import { ProgramBuilder } from './programs.ts';
import { SiteRunner } from './runs.ts';
import { SiteStorage } from './storage.ts';

export interface SiteServices {
  readonly storage: SiteStorage;
  readonly programs: ProgramBuilder;
  readonly runs: SiteRunner;
}

export function createServices(): SiteServices {
  const storage = new SiteStorage();
  const programs = new ProgramBuilder(storage);
  return { storage, programs, runs: new SiteRunner(programs) };
}
