/**
 * Cuts npm's lockfile down to some of the packages of its project. npm could do that, but it would
 * need the network, and might choose other versions.
 */

/** Version ranges by the name of the package. */
export type Versions = Readonly<Record<string, string>>;

interface LockedPackage {
  readonly dependencies?: Versions;
  readonly devDependencies?: Versions;
  readonly optionalDependencies?: Versions;
  readonly peerDependencies?: Versions;
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>;
  readonly dev?: boolean;
  readonly optional?: boolean;
  readonly devOptional?: boolean;
  readonly peer?: boolean;
}

/** Version 3 of the format. The keys of `packages` are folders; '' is the project. */
export interface Lockfile {
  readonly packages: Readonly<Record<string, LockedPackage>>;
}

export interface Roots {
  readonly dependencies: Versions;
  readonly devDependencies: Versions;
}

/** The lockfile of a project that has only these dependencies. */
export function pruneLockfile(lockfile: Lockfile, roots: Roots): Lockfile {
  const { packages } = lockfile;
  const production = Object.keys(roots.dependencies);
  const all = [...production, ...Object.keys(roots.devDependencies)];
  const kept = reachable(packages, all, { withOptional: true });
  const required = reachable(packages, all, { withOptional: false });
  const inProduction = reachable(packages, production, { withOptional: true });
  const requiredInProduction = reachable(packages, production, { withOptional: false });

  /** `npm ci --omit` goes by these flags, and does not compute them again. */
  function withFlags(folder: string, locked: LockedPackage): LockedPackage {
    const { dev, optional, devOptional, peer, ...rest } = locked;
    const flags = {
      ...(inProduction.has(folder) ? {} : { dev: true }),
      ...(required.has(folder) ? {} : { optional: true }),
    };
    const isDevOrOptional = Object.keys(flags).length === 0 && !requiredInProduction.has(folder);
    return { ...rest, ...flags, ...(isDevOrOptional ? { devOptional: true } : {}) };
  }

  const { peerDependencies, peerDependenciesMeta, ...project } = packages[''] ?? {};
  const entries = Object.entries(packages)
    .filter(([folder]) => kept.has(folder))
    .map(([folder, locked]) => [folder, withFlags(folder, locked)]);
  return {
    ...lockfile,
    packages: { '': { ...project, ...roots }, ...Object.fromEntries(entries) },
  };
}

/** The folders of the packages `names`, and of all that they depend on. */
function reachable(
  packages: Lockfile['packages'],
  names: readonly string[],
  { withOptional }: { readonly withOptional: boolean },
): ReadonlySet<string> {
  const folders = new Set(names.flatMap((name) => resolve(packages, '', name) ?? []));
  for (const folder of folders) {
    const { dependencies, optionalDependencies, peerDependencies, peerDependenciesMeta } =
      packages[folder] ?? {};
    const needed = [
      ...Object.keys({ ...dependencies, ...(withOptional ? optionalDependencies : {}) }),
      // npm installs no optional peer.
      ...Object.keys(peerDependencies ?? {}).filter(
        (name) => !peerDependenciesMeta?.[name]?.optional,
      ),
    ];
    for (const name of needed) {
      const found = resolve(packages, folder, name);
      if (found !== undefined) folders.add(found);
    }
  }
  return folders;
}

/** Node's rule: the package is in the nearest `node_modules` at or above the folder `from`. */
function resolve(packages: Lockfile['packages'], from: string, name: string): string | undefined {
  const folder = from === '' ? `node_modules/${name}` : `${from}/node_modules/${name}`;
  if (folder in packages) return folder;
  if (from === '') return undefined;
  return resolve(packages, from.slice(0, Math.max(0, from.lastIndexOf('/node_modules/'))), name);
}
