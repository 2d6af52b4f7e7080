/** How a submission in each foreign language is built. The builders are loaded on demand. */
import type { BundleResult } from '../bundler/loaded-bundle.ts';
import type { ForeignLanguage } from '../lab/language.ts';

/** The texts of a program's files, by their paths. */
export type Module = ReadonlyMap<string, string>;

interface Toolchain {
  /** Says what is installed. @throws {LanguageUnavailableError} with what to install */
  version(): Promise<string>;
  /** May use the empty folder `scratch`. @throws {LanguageUnavailableError} */
  build(files: Module, scratch: string, isUntrusted: boolean): Promise<BundleResult>;
  /**
   * Turns the module of the lab `slug`, without the library and the manifests, into a package that
   * another lab can import. The paths of the result are relative to the folder `slug`.
   */
  asPackage(files: Module, slug: string): Promise<Module>;
}

export const TOOLCHAINS: Readonly<Record<ForeignLanguage, Toolchain>> = {
  go: {
    version: async () => (await import('./go/build.ts')).goVersion(),
    build: async (...args) => (await import('./go/build.ts')).buildGo(...args),
    asPackage: async (files) => (await import('./go/raft-package.ts')).raftAsPackage(files),
  },

  python: {
    version: async () => (await import('./python/pyodide.ts')).pyodideVersion(),
    build: async (files) => (await import('./python/build.ts')).buildPython(files),
    asPackage: async (files) => files,
  },
};
