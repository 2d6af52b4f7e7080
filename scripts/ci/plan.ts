/** The jobs of CI: those of every run, and the deep suites. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  isServerLab,
  isSimulated,
  isSpecification,
  type Lab,
  type ServerLab,
} from '../../grader/lab/lab.ts';
import { ROOT } from '../../grader/os/root.ts';
import { openRepository, type Repository } from '../repository.ts';
import { programPathsOf } from './fingerprint.ts';
import type { Job, Suite } from './job.ts';
import { findLongTests } from './long-tests.ts';

const npmCommand = (script: string, args = '') => `npm run --silent ${script} -- ${args}`.trim();
const nodeCommand = (version: number, args: string) => `npx -y -p node@${version} node ${args}`;

const languageCheck = (name: string) => npmCommand('ts', `tests/languages/verify.ts ${name}`);

const contractTestOf = ({ slug }: Lab) => `tests/contract/${slug}.test.ts`;

const NODE_VERSIONS = [22, 24, 26];

/**
 * Kafka and Cassandra start so slowly that their always-run jobs have only one scenario. Their jars
 * are fetched on first use.
 */
const isFromMaven = ({ on }: ServerLab) => on === 'kafka' || on === 'cassandra';

const withJars = (system: string) => `sh scripts/setup/with-jars.sh ${system} `;

function withLocalServers(lab: ServerLab, command: string): string {
  const jarsWrapper = isFromMaven(lab) ? withJars(lab.on) : '';
  return `FAULTLAB_BACKEND=local ${jarsWrapper}${command}`;
}

const localServersCommand = (lab: ServerLab, args: string) =>
  withLocalServers(lab, npmCommand('servers', `--lab ${lab.slug} ${args}`));

/**
 * The exclusive labs saturate both cores and have tight deadlines, so concurrent jobs would leave
 * them undecided.
 */
const laneOf = (lab: ServerLab) =>
  isFromMaven(lab) || lab.store !== undefined ? 'exclusive' : 'servers';

/** `npm test` grades the reference of a lab in TLA+, and these jobs its independent solutions. */
function alternativeJobs({ slug }: Lab): Job[] {
  const folder = `solutions/${slug}/alternatives`;
  if (!existsSync(join(ROOT, folder))) return [];
  return readdirSync(join(ROOT, folder)).map((name) => ({
    name: `${slug}:${name}`,
    command: `npx lab grade ${folder}/${name} --lab ${slug}`,
    lane: 'core',
  }));
}

/**
 * The servers of `postgres-lag` restart; `postgres-isolation` restores snapshots of one container.
 */
const POSTGRES_IN_CONTAINERS = [
  'FAULTLAB_BACKEND=containers bash scripts/verify/backends.sh with-images',
  npmCommand('servers', '--lab postgres-lag,postgres-isolation --only reference --seeds 1'),
].join(' ');

/** What every run checks, whatever has changed. */
export function alwaysRunJobs(labs: readonly Lab[]): Job[] {
  const cpuJob = (name: string, command: string): Job => ({ name, command, lane: 'cpu' });
  return [
    // The README's command. It runs alone, because users are told how long it takes.
    { name: 'npm test', command: 'npm test', lane: 'exclusive' },
    cpuJob('lint of Go and Python', languageCheck('lint')),
    cpuJob('demo', 'npx lab demo'),
    ...NODE_VERSIONS.map((n) =>
      cpuJob(`demo on Node ${n}`, nodeCommand(n, 'bin/lab.mjs demo raft')),
    ),
    cpuJob(
      'references and alternatives',
      npmCommand('soundness', '--alternatives --seeds 2 --reference 2'),
    ),
    ...labs.filter(isSpecification).flatMap(alternativeJobs),
    cpuJob(
      'editor tests',
      'npx vitest run --no-isolate --dir labs && npx vitest run --no-isolate --dir outages',
    ),
    { name: 'containers', command: POSTGRES_IN_CONTAINERS, lane: 'servers' },
    ...labs.filter(isServerLab).map((lab): Job => {
      const scenario = isFromMaven(lab) ? ` --scenario ${lab.parts[0]?.scenarios[0]?.id}` : '';
      return {
        name: `${lab.slug}:reference`,
        command: localServersCommand(lab, `--only reference --seeds 1${scenario}`),
        lane: laneOf(lab),
      };
    }),
  ];
}

const SIMULATOR_PATHS = [
  'sim',
  'realm',
  'cluster',
  'swarm',
  'trace',
  'bundler',
  'runners/simulation',
].map((layer) => `grader/${layer}`);

/** The deep suites, in the order in which they run: the most informative first. */
export function deepSuites(labs: readonly Lab[]): Suite[] {
  const [simulatedLabs, serverLabs] = [labs.filter(isSimulated), labs.filter(isServerLab)];
  const repository = openRepository();
  const serverSuite =
    (name: string, checks: string) =>
    (lab: ServerLab): Suite => ({
      name: `${lab.slug}:${name}`,
      command: localServersCommand(lab, `--only ${checks}`),
      lane: laneOf(lab),
      inputs: {
        labs: [lab.slug],
        feedbackOf: [lab.slug],
        paths: ['scripts/verify/servers.ts', 'scripts/verify/no-op.ts'],
      },
    });
  const serverMutantSuites = serverLabs.map(serverSuite('mutants', 'skeleton,no-op,mutants'));
  return [
    // A CI run has time for only some exclusive suites. The mutant suites go first, because only
    // they catch a scenario that is too lenient.
    ...serverMutantSuites.filter(({ lane }) => lane === 'exclusive'),
    ...longTestSuites(repository, labs),
    ...simulatedLabs.map((lab) => contractSuite(repository, lab)),
    ...simulatedLabs.map(soundnessSuite),
    ...serverLabs.map(serverSuite('variants', 'reference,variants')),
    ...serverLabs.filter((lab) => existsSync(join(ROOT, strictSolutionOf(lab)))).map(strictSuite),
    ...simulatedLabs.filter(({ hunts }) => hunts !== undefined).map(huntSuite),
    ...simulatedLabs.map(mutantSuite),
    ...languageSuites(),
    ...simulatedLabs
      .filter((lab) => existsSync(join(ROOT, survivorsFileOf(lab))))
      .map(mutationSuite),
    ...serverMutantSuites.filter(({ lane }) => lane !== 'exclusive'),
    ...backendSuites(serverLabs),
    ...graderSuites(),
  ];
}

/** The only test that starts Kafka and Cassandra, too. */
const TEST_OF_ALL_SYSTEMS = 'cli/commands/down.test.ts';
const WITH_ALL_JARS = withJars('kafka') + withJars('cassandra');

/** One suite for each file with long tests that is not the contract of a simulated lab. */
function longTestSuites(repository: Repository, labs: readonly Lab[]): Suite[] {
  const coveredFiles = labs.filter(isSimulated).map(contractTestOf);
  const vitest = [
    'bash scripts/verify/backends.sh with-images npx vitest run --tags-filter=long',
    '--reporter=default --reporter=./scripts/ci/skip-reporter.ts',
  ].join(' ');
  return findLongTests(repository, labs)
    .filter(({ file }) => !coveredFiles.includes(file))
    .map(({ file, inputs }) => ({
      name: `long:${file}`,
      command: `${file === TEST_OF_ALL_SYSTEMS ? WITH_ALL_JARS : ''}${vitest} ${file}`,
      lane: file === TEST_OF_ALL_SYSTEMS ? 'servers' : 'core',
      inputs: { exactFiles: inputs },
    }));
}

/**
 * The long tests of a lab's contract. They compare failure messages, so they depend on the
 * reporting code. Messages cite programs by line, so a comment in a program counts too.
 */
function contractSuite({ files }: Repository, lab: Lab): Suite {
  const tests = [
    ...['contract', 'messages'].map((name) => `tests/contract/${name}.ts`),
    ...['no-op-check', 'no-op-programs'].map((name) => `grader/authoring/${name}.ts`),
  ];
  const reportingPaths = ['grader/report/terminal.ts', 'grader/results'];
  const labFiles = [contractTestOf(lab), `solutions/${lab.slug}/messages.txt`];
  const programPaths = [lab.slug, ...(lab.uses ?? [])].flatMap(programPathsOf);
  const isProgramFile = (file: string) =>
    programPaths.some((path) => file === path || file.startsWith(`${path}/`));
  return {
    name: `${lab.slug}:contract`,
    command: npmCommand('test:long', contractTestOf(lab)),
    lane: 'cpu',
    inputs: {
      labs: [lab.slug],
      feedbackOf: [lab.slug],
      paths: [...labFiles, ...tests, ...reportingPaths, ...SIMULATOR_PATHS],
      exactFiles: files.filter(isProgramFile),
    },
  };
}

/** One seed of this lab costs as much as five of any other. */
const isSlow = ({ slug }: Lab) => slug === 'sharded-kv';

function soundnessSuite(lab: Lab): Suite {
  const seeds = isSlow(lab) ? '--seeds 1 --reference 2' : '--seeds 5 --reference 30';
  const command = npmCommand('soundness', `--lab ${lab.slug} ${seeds}`);
  return {
    name: `${lab.slug}:variants`,
    command,
    lane: 'cpu',
    inputs: {
      labs: [lab.slug],
      paths: ['scripts/verify/soundness.ts', 'grader/authoring/soundness.ts'],
    },
    commandForSeed: (firstSeed) => `${command} --first-seed ${firstSeed}`,
  };
}

const strictSolutionOf = ({ slug }: Lab) => `tests/strict/solutions/${slug}.ts`;

function strictSuite(lab: ServerLab): Suite {
  const script = 'tests/strict/verify.ts';
  return {
    name: `${lab.slug}:strict`,
    command: withLocalServers(lab, npmCommand('ts', `${script} ${lab.slug}`)),
    lane: laneOf(lab),
    inputs: {
      labs: [lab.slug],
      paths: [strictSolutionOf(lab), script, 'tests/strict/precondition.ts'],
    },
  };
}

function huntSuite({ slug }: Lab): Suite {
  const command = npmCommand('hunt', `--lab ${slug} --cpu-seconds 120`);
  return {
    name: `${slug}:hunt`,
    command,
    lane: 'cpu',
    inputs: {
      labs: [slug],
      paths: [
        'scripts/verify/hunt.ts',
        'grader/authoring/soundness-hunt.ts',
        'grader/authoring/bulk-runs.ts',
      ],
    },
    commandForSeed: (firstSeed) => `${command} --first-seed ${firstSeed}`,
  };
}

function mutantSuite({ slug }: Lab): Suite {
  return {
    name: `${slug}:mutants`,
    command: npmCommand('mutants', `--lab ${slug} --kills`),
    lane: 'cpu',
    inputs: {
      labs: [slug],
      paths: ['scripts/verify/kill-matrix.ts', `solutions/${slug}/kill-matrix.txt`],
    },
  };
}

const survivorsFileOf = ({ slug }: Lab) => `solutions/${slug}/survivors.txt`;

function mutationSuite(lab: Lab): Suite {
  const toolPaths = ['grader/authoring/mutation', 'cli/commands/check-mutation.ts'];
  return {
    name: `${lab.slug}:mutation`,
    command: `npx lab check ${lab.slug} --mutate`,
    lane: 'cpu',
    inputs: { labs: [lab.slug], paths: [survivorsFileOf(lab), ...toolPaths] },
  };
}

const PATRONI_IMAGE_SCRIPT = 'scripts/setup/patroni-image.sh';

/** B2 suspends Patroni alone, and C1 kills, wipes and restarts nodes. */
const PATRONI_IN_CONTAINERS = [
  `sh ${PATRONI_IMAGE_SCRIPT} patroni:local "$FAULTLAB_PG_IMAGE"`,
  'export FAULTLAB_BACKEND=containers FAULTLAB_PATRONI_IMAGE=patroni:local',
  npmCommand('servers', '--lab postgres-patroni --scenario B2,C1'),
].join('; ');

function languageSuites(): Suite[] {
  const paths = [
    'grader/languages',
    'grader/submission/go.ts',
    'solutions/raft/go',
    'tests/languages',
  ];
  const suite = (name: string, slug = 'raft'): Suite => ({
    name: `languages:${name}`,
    command: languageCheck(name),
    lane: 'cpu',
    inputs: { labs: [slug], paths },
  });
  return [
    suite('vet'),
    suite('go'),
    suite('go-mutants'),
    suite('python'),
    suite('etcd'),
    suite('etcd-membership', 'raft-membership'),
  ];
}

function backendSuites(labs: readonly ServerLab[]): Suite[] {
  const script = 'scripts/verify/backends.sh';
  const suite = (name: string, slugs: readonly string[]): Suite => ({
    name: `backend:${name}`,
    command: `bash ${script} ${name}`,
    lane: labs.some((lab) => slugs.includes(lab.slug) && laneOf(lab) === 'exclusive')
      ? 'exclusive'
      : 'servers',
    inputs: { labs: slugs, paths: [script] },
  });
  const onNewestPostgres = ({ slug }: ServerLab): Suite => ({
    ...suite('newest-postgres', [slug]),
    name: `${slug}:newest-postgres`,
    command: `bash ${script} newest-postgres ${slug}`,
  });
  return [
    ...labs.filter(({ on }) => on === 'postgres').map(onNewestPostgres),
    suite('containers', ['postgres-lag', 'postgres-isolation', 'etcd-quorum', 'redis-sentinel']),
    suite('embedded', ['postgres-lag']),
    suite('valkey', ['redis-slots', 'redis-sentinel']),
    suite('newest-kafka', ['kafka-once']),
    suite('isolated-node-26', ['postgres-failover']),
    {
      name: 'backend:patroni-containers',
      command: `bash ${script} with-images sh -ec '${PATRONI_IN_CONTAINERS}'`,
      lane: 'servers',
      inputs: {
        labs: ['postgres-patroni'],
        paths: [script, PATRONI_IMAGE_SCRIPT, 'scripts/setup/patroni-venv.sh'],
      },
    },
  ];
}

function graderSuites(): Suite[] {
  const suite = (name: string, command: string, inputs: Suite['inputs']): Suite => ({
    name: `grader:${name}`,
    command,
    lane: 'cpu',
    inputs,
  });
  const [determinism, conformance] = ['determinism', 'conformance'].map(
    (name) => `scripts/verify/${name}.ts`,
  ) as [string, string];
  return [
    suite('determinism', npmCommand('ts', `${determinism} ${NODE_VERSIONS.join(' ')}`), {
      paths: [...SIMULATOR_PATHS, determinism],
    }),
    suite('fuzz', npmCommand('fuzz'), {
      paths: [
        'grader/checkers',
        'grader/testing/histories',
        'grader/course',
        'grader/text',
        'scripts/verify/fuzz.ts',
      ],
    }),
    suite('tla', npmCommand('ts', 'scripts/verify/tla-generated.ts --count 10000'), {
      paths: ['grader/tla', 'scripts/verify/tla-generated.ts'],
    }),
    suite('repeatability', npmCommand('bench', 'repeat memory'), {
      paths: [...SIMULATOR_PATHS, 'grader/grading'],
    }),
    suite('conformance', npmCommand('ts', `${conformance} --every 4`), {
      labs: ['raft', 'tla-raft'],
      paths: [conformance],
    }),
  ];
}
