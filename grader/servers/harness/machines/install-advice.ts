/**
 * Installation hints for missing or outdated programs. If the distribution's package is too old,
 * the hint must not recommend that package again.
 */
import { existsSync } from 'node:fs';

export type PackageManager = 'apt' | 'brew';

/** Where Homebrew links its formulae: the first on Apple silicon, the second on Intel. */
export const HOMEBREW_ROOTS = ['/opt/homebrew/opt', '/usr/local/opt'];

export interface ProgramSources {
  /** The packages of Debian and Ubuntu. */
  readonly apt: string;
  /** Homebrew's formula. It is always current. */
  readonly brew: string;
  /** How to get a current version from upstream. */
  readonly download: string;
}

export interface InstallAdvice {
  readonly ifMissing: string;
  readonly ifTooOld: string;
}

/** This machine's package manager, or 'other' if there are no hints for it. */
export function localPackageManager(): PackageManager | 'other' {
  if (process.platform === 'darwin') return 'brew';
  return existsSync('/etc/debian_version') ? 'apt' : 'other';
}

export function adviceFor(
  { apt, brew, download }: ProgramSources,
  manager = localPackageManager(),
): InstallAdvice {
  if (manager === 'brew')
    return { ifMissing: `brew install ${brew}`, ifTooOld: `brew install ${brew}` };
  return {
    ifMissing:
      manager === 'apt'
        ? `apt-get install ${apt}`
        : `install your system's package, or ${download}`,
    ifTooOld: download,
  };
}
