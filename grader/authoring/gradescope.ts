/**
 * The files of a Gradescope autograder: the grader with one lab, a set-up script and a run script.
 * They suit the platform's defaults: Ubuntu 22.04, 768 MB of memory and ten minutes.
 */
import { isServerLab, type Lab, scenariosOf } from '../lab/lab.ts';
import { requirementsOf } from '../servers/backend.ts';
import type { SystemName } from '../servers/systems.ts';
import { GO_VERSION, graderFiles, namesGo } from './export.ts';
import { type Files, readTemplate } from './export-sources.ts';

export const GRADESCOPE_DEFAULTS = { jobs: 1, minutes: 10 };
/** The longest timeout that the platform offers. */
export const GRADESCOPE_MINUTES_MAX = 40;

const ETCD_TOO_OLD = 'its Ubuntu has an etcd that is too old';
const REDIS_TOO_OLD = 'its Ubuntu has a Redis that is too old';
const UNSUPPORTED_REASONS: Readonly<Record<SystemName, string | undefined>> = {
  postgres: undefined,
  patroni: ETCD_TOO_OLD,
  etcd: ETCD_TOO_OLD,
  redis: REDIS_TOO_OLD,
  'redis-cluster': REDIS_TOO_OLD,
  kafka: 'a cluster of Kafka needs more memory than an autograder has',
  cassandra: 'a ring of Cassandra needs more memory than an autograder has',
  zookeeper: 'its Ubuntu has a ZooKeeper that is too old',
};

/** Why the lab cannot be graded on Gradescope; undefined if it can. */
export function whyNotOnGradescope(lab: Lab): string | undefined {
  if (!isServerLab(lab)) return undefined;
  if (requirementsOf(scenariosOf(lab)).includes('disk-limit'))
    return 'an autograder may not mount the small disks that this lab fills';
  return UNSUPPORTED_REASONS[lab.on];
}

export interface GradescopeOptions {
  readonly lab: string;
  readonly assignment?: string | undefined;
  /** The labs that this lab uses. */
  readonly uses: readonly string[];
  /** The system of a lab on real servers. */
  readonly system?: SystemName | undefined;
  /** The used labs whose reference solution is included. Students submit the others. */
  readonly references: readonly string[];
  readonly detail: string;
  /** The contents of a seed set file. If omitted, the public seeds are used. */
  readonly seedSet?: string | undefined;
  /** The policy for late work, as JSON. Without it, nothing is deducted. */
  readonly latePolicy?: string | undefined;
  /** Worker processes, or clusters at a time. */
  readonly jobs?: number;
  /** The autograder's timeout, as it is set on the platform. */
  readonly minutes?: number;
}

/** Returns the contents of each file, by its path in the zip archive. */
export async function gradescopeFiles(options: GradescopeOptions): Promise<Files> {
  const { lab, uses, system, references, detail, seedSet, latePolicy } = options;
  const { jobs, minutes } = { ...GRADESCOPE_DEFAULTS, ...options };
  const args = [
    '--lab',
    lab,
    ...(options.assignment === undefined ? [] : ['--assignment', options.assignment]),
    '--detail',
    detail,
    '--jobs',
    jobs,
    ...(references.length > 0 ? ['--with-reference', references.join(',')] : []),
    ...(seedSet === undefined ? [] : ['--seed-set', '../seeds.json']),
    ...(latePolicy === undefined ? [] : ['--late-policy', '../late-policy.json']),
  ];
  const scripts = {
    'setup.sh': readTemplate('gradescope-setup.sh')
      .replace(/^lab=.*/m, `lab=${lab}`)
      .replace(/^go=.*/m, `go=${(await namesGo([lab])) ? `${GO_VERSION}.0` : ''}`),
    run_autograder: readTemplate('gradescope-run.sh').replace(/^minutes=.*/m, `minutes=${minutes}`),
    options: `${args.join('\n')}\n`,
    ...(seedSet === undefined ? {} : { 'seeds.json': seedSet }),
    ...(latePolicy === undefined ? {} : { 'late-policy.json': latePolicy }),
  };
  const grader = await graderFiles({
    labs: [...uses, lab],
    references,
    systems: system === undefined ? {} : { [lab]: system },
  });
  return new Map([
    ...Object.entries(scripts).map(([name, text]) => [name, Buffer.from(text)] as const),
    ...[...grader].map(([name, contents]) => [`faultlab/${name}`, contents] as const),
  ]);
}
