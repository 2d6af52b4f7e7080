/** The parts of a static site that its backend, its editor and its steering share. */
import { ProgramBuilder } from './programs.ts';
import { SiteRunner } from './runs.ts';
import { SiteStorage } from './storage.ts';

export interface SiteServices {
  readonly storage: SiteStorage;
  readonly builder: ProgramBuilder;
  readonly runner: SiteRunner;
}

export function createServices(): SiteServices {
  const storage = new SiteStorage();
  const builder = new ProgramBuilder(storage);
  return { storage, builder, runner: new SiteRunner(builder) };
}
