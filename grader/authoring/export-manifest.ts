/**
 * The package.json and the lockfile of a copy of the course. They have only what its labs need, in
 * the versions that the course is tested with. `npm ci --omit=dev` is enough to grade.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readText } from '../os/files.ts';
import { ROOT } from '../os/root.ts';
import type { SystemName } from '../servers/systems.ts';
import { type Lockfile, pruneLockfile, type Versions } from './lockfile.ts';

interface SystemPackages {
  /** Grading needs these. */
  readonly forGrading: readonly string[];
  /** Dev dependencies, for users who run the system in Docker instead of installing it. */
  readonly forDocker: readonly string[];
}

const GENERIC_CONTAINER_PACKAGES: SystemPackages = {
  forGrading: [],
  forDocker: ['testcontainers'],
};

const PACKAGES_BY_SYSTEM: Readonly<Record<SystemName, SystemPackages>> = {
  postgres: { forGrading: [], forDocker: ['testcontainers', '@testcontainers/postgresql'] },
  patroni: GENERIC_CONTAINER_PACKAGES,
  etcd: GENERIC_CONTAINER_PACKAGES,
  redis: GENERIC_CONTAINER_PACKAGES,
  'redis-cluster': GENERIC_CONTAINER_PACKAGES,
  kafka: { forGrading: ['kafka-ts'], forDocker: ['testcontainers'] },
  cassandra: { forGrading: ['cassandra-driver'], forDocker: ['testcontainers'] },
  zookeeper: GENERIC_CONTAINER_PACKAGES,
};

export interface ManifestOptions {
  /** The systems that the labs run on. */
  readonly systems: readonly SystemName[];
  /** Whether some lab can run as tests in an editor. */
  readonly hasEditorTests: boolean;
  /** Whether some lab may be solved in Python. */
  readonly hasPython: boolean;
}

/** Returns the text of both files, by name. */
export function manifestFiles({ systems, hasEditorTests, hasPython }: ManifestOptions) {
  const { files, peerDependencies, peerDependenciesMeta, ...courseManifest } = JSON.parse(
    readText(join(ROOT, 'package.json')),
  );
  const versions: Versions = { ...courseManifest.dependencies, ...courseManifest.devDependencies };
  const pickVersions = (names: readonly string[]): Versions =>
    Object.fromEntries(
      Object.entries(versions)
        .filter(([name]) => names.includes(name))
        .sort(([a], [b]) => (a < b ? -1 : 1)),
    );
  const packages = systems.map((system) => PACKAGES_BY_SYSTEM[system]);
  const dependencies = pickVersions([
    ...Object.keys(courseManifest.dependencies),
    ...(hasPython ? ['pyodide'] : []),
    ...packages.flatMap(({ forGrading }) => forGrading),
  ]);
  const devDependencies = pickVersions([
    'typescript',
    ...(hasEditorTests ? ['vitest'] : []),
    ...packages.flatMap(({ forDocker }) => forDocker),
  ]);
  const scripts = {
    prepare: 'node scripts/build.mjs',
    ...(hasEditorTests ? { test: 'vitest run' } : {}),
  };
  return {
    'package.json': toJson({ ...courseManifest, scripts, dependencies, devDependencies }),
    'package-lock.json': toJson(pruneLockfile(readLockfile(), { dependencies, devDependencies })),
  };
}

function readLockfile(): Lockfile {
  const file = join(ROOT, 'package-lock.json');
  // npm does not publish a top-level lockfile, so an installed package has a copy in `dist/`.
  return JSON.parse(readText(existsSync(file) ? file : join(ROOT, 'dist', 'package-lock.json')));
}

const toJson = (value: unknown) => `${JSON.stringify(value, null, 2)}\n`;
