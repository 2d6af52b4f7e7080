/**
 * The shell script that installs systems on Debian or Ubuntu. The templates for grading platforms
 * run it, so that none of them has to know what a lab needs.
 */
import { join } from 'node:path';
import { ROOT } from '../os/root.ts';
import { IMAGES } from './harness/containers/images.ts';
import type { SystemName } from './systems.ts';

/** A system, the sandbox for grading, or the PostgreSQL image, which fills disks without root. */
export type Installable = SystemName | 'sandbox' | 'postgres-image';

const shellQuote = (word: string) => `'${word.replaceAll("'", `'\\''`)}'`;

const setupScript = (name: string) => shellQuote(join(ROOT, 'scripts', 'setup', name));

/** `findDistribution` looks in `/opt`. */
const fetchJars = (system: string) => `sh ${setupScript(`${system}-home.sh`)} /opt/${system}`;

const REDIS_STEPS = ['add redis-server'];

/** Cassandra 5 runs on no newer Java. The negative priority keeps all other packages of Debian 12 out. */
const JAVA_17_STEPS = [
  `if grep -qx ID=debian /etc/os-release && ! apt-cache policy openjdk-17-jre-headless | grep -q 'Candidate: [0-9]'; then`,
  '  # Debian 13 has no Java 17, so it comes from Debian 12.',
  "  printf 'Package: %s\\nPin: release n=bookworm*\\nPin-Priority: %s\\n\\n' 'openjdk-17-*' 500 '*' -1 > /etc/apt/preferences.d/faultlab-java",
  "  printf 'deb http://deb.debian.org/%s main\\n' 'debian bookworm' 'debian-security bookworm-security' > /etc/apt/sources.list.d/faultlab-java.list",
  '  apt-get update',
  'fi',
  'add openjdk-17-jre-headless',
];

const STEPS: Readonly<Record<Installable, readonly string[]>> = {
  postgres: [
    `major=$(apt-cache policy postgresql | sed -n 's/^ *Candidate: \\([0-9]*\\).*/\\1/p')`,
    'if [ "$major" -lt 15 ]; then',
    "  # This adds the repository of PostgreSQL's makers.",
    '  add postgresql-common ca-certificates gnupg',
    '  echo | /usr/share/postgresql-common/pgdg/apt.postgresql.org.sh',
    'fi',
    'add postgresql',
  ],
  sandbox: ['add bubblewrap'],
  'postgres-image': [`if command -v docker; then docker pull ${IMAGES.postgres.default}; fi`],
  patroni: [
    'add python3-venv',
    `sh ${setupScript('patroni-venv.sh')} /opt/patroni`,
    'ln -sf /opt/patroni/bin/patroni /opt/patroni/bin/patronictl /usr/local/bin',
  ],
  etcd: ['add etcd-server etcd-client'],
  redis: REDIS_STEPS,
  'redis-cluster': REDIS_STEPS,
  kafka: [
    'add openjdk-17-jre-headless || add default-jre-headless',
    'add maven',
    fetchJars('kafka'),
  ],
  cassandra: [...JAVA_17_STEPS, 'add maven', fetchJars('cassandra')],
  zookeeper: ['add openjdk-17-jre-headless || add default-jre-headless', 'add libzookeeper-java'],
};

const DEPENDENCIES: Partial<Record<Installable, readonly Installable[]>> = {
  patroni: ['postgres', 'etcd'],
};

/** The lines of the script; none if nothing is to be installed. It must be run as root. */
export function installScript(systems: readonly Installable[]): string[] {
  if (systems.length === 0) return [];
  const all = systems.flatMap((name) => [...(DEPENDENCIES[name] ?? []), name]);
  const steps = [...new Set(all.map((name) => STEPS[name]))].flat();
  return [
    'set -eu',
    'export DEBIAN_FRONTEND=noninteractive LC_ALL=C',
    'add() { apt-get install --yes --no-install-recommends "$@"; }',
    '# This script may come through a pipe, from which no program must read.',
    '{',
    ...['apt-get update', ...steps].map((line) => `  ${line}`),
    '} < /dev/null',
  ];
}
