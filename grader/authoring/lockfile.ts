/**
 * Prunes an npm lockfile to a subset of the project's dependencies. npm could do that, but it would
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

export interface RootDependencies {
  readonly dependencies: Versions;
  readonly devDependencies: Versions;
}

/** The lockfile of a project that has only these dependencies. */
export function pruneLockfile(lockfile: Lockfile, roots: RootDependencies): Lockfile {
  const { packages } = lockfile;
  const productionRoots = Object.keys(roots.dependencies);
  const allRoots = [...productionRoots, ...Object.keys(roots.devDependencies)];
  const keptFolders = findReachableFolders(packages, allRoots, { withOptional: true });
  const requiredFolders = findReachableFolders(packages, allRoots, { withOptional: false });
  const productionFolders = findReachableFolders(packages, productionRoots, { withOptional: true });
  const requiredProductionFolders = findReachableFolders(packages, productionRoots, {
    withOptional: false,
  });

  /** `npm ci --omit` trusts these flags and does not recompute them. */
  function withFlags(folder: string, entry: LockedPackage): LockedPackage {
    const { dev, optional, devOptional, peer, ...rest } = entry;
    const flags = {
      ...(productionFolders.has(folder) ? {} : { dev: true }),
      ...(requiredFolders.has(folder) ? {} : { optional: true }),
    };
    const isDevOrOptional =
      Object.keys(flags).length === 0 && !requiredProductionFolders.has(folder);
    return { ...rest, ...flags, ...(isDevOrOptional ? { devOptional: true } : {}) };
  }

  const { peerDependencies, peerDependenciesMeta, ...project } = packages[''] ?? {};
  const entries = Object.entries(packages)
    .filter(([folder]) => keptFolders.has(folder))
    .map(([folder, entry]) => [folder, withFlags(folder, entry)]);
  return {
    ...lockfile,
    packages: { '': { ...project, ...roots }, ...Object.fromEntries(entries) },
  };
}

/** The folders of the packages `names`, and of all that they depend on. */
function findReachableFolders(
  packages: Lockfile['packages'],
  names: readonly string[],
  { withOptional }: { readonly withOptional: boolean },
): ReadonlySet<string> {
  const folders = new Set(names.flatMap((name) => resolvePackage(packages, '', name) ?? []));
  for (const folder of folders) {
    const { dependencies, optionalDependencies, peerDependencies, peerDependenciesMeta } =
      packages[folder] ?? {};
    const dependencyNames = [
      ...Object.keys({ ...dependencies, ...(withOptional ? optionalDependencies : {}) }),
      // npm installs no optional peer.
      ...Object.keys(peerDependencies ?? {}).filter(
        (name) => !peerDependenciesMeta?.[name]?.optional,
      ),
    ];
    for (const name of dependencyNames) {
      const resolvedFolder = resolvePackage(packages, folder, name);
      if (resolvedFolder !== undefined) folders.add(resolvedFolder);
    }
  }
  return folders;
}

/** Node's rule: the package is in the nearest `node_modules` at or above `fromFolder`. */
function resolvePackage(
  packages: Lockfile['packages'],
  fromFolder: string,
  name: string,
): string | undefined {
  const folder = fromFolder === '' ? `node_modules/${name}` : `${fromFolder}/node_modules/${name}`;
  if (folder in packages) return folder;
  if (fromFolder === '') return undefined;
  return resolvePackage(
    packages,
    fromFolder.slice(0, Math.max(0, fromFolder.lastIndexOf('/node_modules/'))),
    name,
  );
}
