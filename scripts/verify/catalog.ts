/** All deep checks, in groups: one for each lab, and a few for what the labs share. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type CatalogEntry, course } from '../../grader/lab/catalog.ts';
import { isServerLab, isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { ROOT } from '../../grader/os/root.ts';
import { PORTS } from '../../tests/languages/ports.ts';
import type { Lane } from '../jobs/job.ts';
import { type Check, commandCheck, npmRun, vitestRun } from './check.ts';
import { laneOf, serverChecks } from './servers.ts';
import { simulatedChecks } from './simulated.ts';
import { specificationChecks } from './specifications.ts';

export interface Group {
  readonly name: string;
  /** A function, because loading all labs takes seconds. */
  readonly checks: () => Promise<readonly Check[]>;
}

/** Makes a command of Vitest fail if it skips a test. */
export const withoutSkips = (command: string): string =>
  `${command} --reporter=default --reporter=./scripts/jobs/skip-reporter.ts`;

const deepTests = (projects: readonly string[], args: readonly string[] = []): string =>
  withoutSkips(vitestRun(projects, ['--tags-filter=deep', ...args].join(' ')));

const contractFileOf = (slug: string) => `tests/contract/${slug}.test.ts`;

/** The contract tests that no lab's own check runs. */
const sharedContractFiles = () =>
  readdirSync(join(ROOT, 'tests', 'contract'))
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => `tests/contract/${name}`)
    .filter((file) => !course.some(({ slug }) => contractFileOf(slug) === file));

export function checksOf(lab: Lab, entry: CatalogEntry): Check[] {
  if (isServerLab(lab)) return serverChecks(lab, entry);
  const contract = commandCheck(
    `${lab.slug}:contract`,
    'the reference passes, and each planted bug dies',
    vitestRun(['contract'], contractFileOf(lab.slug)),
  );
  return [...(isSimulated(lab) ? simulatedChecks(lab, entry) : specificationChecks(lab)), contract];
}

type Row = readonly [name: string, claim: string, command: string, lane?: Lane];

const groupOf = (name: string, rows: () => readonly Row[] | Promise<readonly Row[]>): Group => ({
  name,
  checks: async () => (await rows()).map(([own, ...row]) => commandCheck(`${name}:${own}`, ...row)),
});

const onBackend = (name: string, claim: string, lane: Lane = 'servers'): Row => [
  name,
  claim,
  `bash scripts/verify/backends.sh ${name}`,
  lane,
];

const inLanguage = (name: string, claim: string): Row => [
  name,
  claim,
  npmRun('ts', `tests/languages/verify.ts ${name}`),
];

export const GROUPS: readonly Group[] = [
  ...course.map((entry) => ({
    name: entry.slug,
    checks: async () => checksOf(await entry.load(), entry),
  })),
  groupOf('backends', () => [onBackend('embedded', 'a reference passes on embedded binaries')]),
  groupOf('versions', () => [
    onBackend('valkey', 'the labs on Redis work on Valkey'),
    onBackend('newest-kafka', 'a cluster of the newest Kafka comes up', 'exclusive'),
  ]),
  groupOf('newest-postgres', async () =>
    (await Promise.all(course.map((entry) => entry.load())))
      .filter(isServerLab)
      .filter(({ on }) => on === 'postgres')
      .map((lab) => [
        lab.slug,
        'the reference passes',
        `bash scripts/verify/backends.sh newest-postgres ${lab.slug}`,
        laneOf(lab),
      ]),
  ),
  groupOf('languages', () => [
    inLanguage('vet', 'go vet finds nothing'),
    ...PORTS.map(
      ({ slug, language }): Row => [
        `${slug}-${language}`,
        'the reference passes, the skeleton earns nothing, a seed has one trace, and planted bugs die',
        npmRun('ts', `tests/languages/try.ts ${slug} ${language}`),
      ],
    ),
    inLanguage('mit', 'a Raft in the shapes of 6.5840 passes, and its planted bugs die'),
    inLanguage('line-protocol', 'its example in Python elects a leader'),
    inLanguage('etcd', 'etcd/raft passes raft, unless it is set up unsafely'),
    inLanguage('etcd-membership', 'etcd/raft passes raft-membership'),
  ]),
  { name: 'fuzz', checks: async () => (await import('./fuzz/fuzz.ts')).FUZZ_CHECKS },
  groupOf('course', () => [
    [
      'tests',
      'the deep contract tests that span several labs pass',
      deepTests(['contract'], sharedContractFiles()),
    ],
  ]),
  groupOf('tools', () => [
    [
      'tests',
      'the deep tests of the tools pass',
      deepTests(['unit', 'servers', 'e2e']),
      'exclusive',
    ],
    [
      'browsers',
      'the site, lab open and the pages pass their deep tests, also in Firefox and WebKitGTK',
      deepTests(['browser']),
    ],
    [
      'checkers',
      'the checkers agree with brute force',
      `HISTORIES=100000 ROSTERS=400 ${vitestRun(['unit'], 'grader/checkers grader/course/damaged')}`,
    ],
    [
      'tla',
      'the model checker agrees with a naive one',
      npmRun('ts', 'scripts/verify/tla-generated.ts --count 10000'),
    ],
    [
      'conform',
      'lab conform accepts each correct Raft',
      npmRun('ts', 'scripts/verify/conformance.ts --every 4'),
    ],
    ['repeat', 'reports under load are equal', npmRun('bench', 'repeat')],
    ['memory', 'a worker does not grow', npmRun('bench', 'memory')],
  ]),
];
