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

/** An installed package has these inside `dist/`. A copy builds itself, and so needs them. */
const BUNDLED_PACKAGES = ['@hono/node-server', '@preact/signals', 'hono', 'markdown-it', 'preact'];

interface Packages {
  /** Grading needs these. */
  readonly needed: readonly string[];
  /** Dev dependencies, for users who run the system in Docker instead of installing it. */
  readonly forDocker: readonly string[];
}

const IN_PLAIN_CONTAINERS: Packages = { needed: ['execa'], forDocker: ['testcontainers'] };

const PACKAGES_OF_SYSTEMS: Readonly<Record<SystemName, Packages>> = {
  postgres: { needed: ['execa'], forDocker: ['testcontainers', '@testcontainers/postgresql'] },
  patroni: IN_PLAIN_CONTAINERS,
  etcd: IN_PLAIN_CONTAINERS,
  redis: IN_PLAIN_CONTAINERS,
  'redis-cluster': IN_PLAIN_CONTAINERS,
  kafka: { needed: ['execa', 'kafka-ts'], forDocker: [] },
  cassandra: { needed: ['execa', 'cassandra-driver'], forDocker: [] },
  zookeeper: { needed: ['execa'], forDocker: [] },
};

export interface ManifestOptions {
  /** The systems that the labs run on. */
  readonly systems: readonly SystemName[];
  /** Whether some lab can run as tests in an editor. */
  readonly hasEditorTests: boolean;
}

/** Returns the text of both files, by name. */
export function manifestFiles({ systems, hasEditorTests }: ManifestOptions) {
  const { files, peerDependencies, peerDependenciesMeta, ...course } = JSON.parse(
    readText(join(ROOT, 'package.json')),
  );
  const versions: Versions = { ...course.dependencies, ...course.devDependencies };
  const pick = (names: readonly string[]): Versions =>
    Object.fromEntries(
      Object.entries(versions)
        .filter(([name]) => names.includes(name))
        .sort(([a], [b]) => (a < b ? -1 : 1)),
    );
  const packages = systems.map((system) => PACKAGES_OF_SYSTEMS[system]);
  const dependencies = pick([
    ...Object.keys(course.dependencies),
    ...BUNDLED_PACKAGES,
    ...packages.flatMap(({ needed }) => needed),
  ]);
  const devDependencies = pick([
    'typescript',
    ...(hasEditorTests ? ['vitest'] : []),
    ...packages.flatMap(({ forDocker }) => forDocker),
  ]);
  const scripts = {
    prepare: 'node scripts/build.mjs',
    ...(hasEditorTests ? { test: 'vitest run labs outages' } : {}),
  };
  return {
    'package.json': toJson({ ...course, scripts, dependencies, devDependencies }),
    'package-lock.json': toJson(pruneLockfile(readLockfile(), { dependencies, devDependencies })),
  };
}

function readLockfile(): Lockfile {
  const file = join(ROOT, 'package-lock.json');
  // npm does not publish a top-level lockfile, so an installed package has a copy in `dist/`.
  return JSON.parse(readText(existsSync(file) ? file : join(ROOT, 'dist', 'package-lock.json')));
}

const toJson = (value: unknown) => `${JSON.stringify(value, null, 2)}\n`;
