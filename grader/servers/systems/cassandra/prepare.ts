/**
 * What is made once for each Java and Cassandra: the classes of LabNode.java; an archive of all classes that a ring
 * loads, which spares every later JVM their parsing; and a data directory with the built-in schema, which new nodes
 * would otherwise all make and send to each other.
 */
import { createHash } from 'node:crypto';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { ROOT } from '../../../os/paths.ts';
import { asServer, runCommand } from '../../harness/machines/identity.ts';
import { quickJvmFlags } from '../../harness/machines/java.ts';
import { localBackend } from '../../harness/machines/local.ts';
import type { Backend } from '../../harness/machines/machine.ts';
import { claimFolder, removeFolder, stateFolder } from '../../harness/machines/registry.ts';
import { InfrastructureError } from '../../wait.ts';
import { CassandraServers } from './cluster.ts';
import { LOGBACK_XML } from './conf.ts';
import { findCassandra, installationOf, type Programs } from './installation.ts';
import type { CassandraServer } from './server.ts';

const SOURCE = join(ROOT, 'grader', 'servers', 'systems', 'cassandra', 'LabNode.java');
const STEP_WITHIN_MS = 300_000;

const archiveFlag = (folder: string) => `-XX:SharedArchiveFile=${join(folder, 'classes.jsa')}`;

/** @throws {Error} that says what is missing and what to install */
export async function localCassandra(): Promise<Backend> {
  const programs = await findCassandra();
  // A JVM ignores an archive when the date of a jar has changed.
  const dates = programs.jars.map((jar) => statSync(jar).mtimeMs);
  const recipe = JSON.stringify([programs, dates, readFileSync(SOURCE, 'utf8'), LOGBACK_XML]);
  const templates = join(stateFolder(), 'templates');
  mkdirSync(templates, { recursive: true, mode: 0o711 });
  const folder = join(
    templates,
    `cassandra-${createHash('sha256').update(recipe).digest('hex').slice(0, 12)}`,
  );
  if (!existsSync(folder)) await prepare(programs, folder);
  return localBackend({
    ...installationOf(programs, { folder, classFlag: () => archiveFlag(folder) }),
    template: async () => join(folder, 'data'),
  });
}

async function prepare(programs: Programs, target: string): Promise<void> {
  // In a claimed folder, so that Ctrl-C leaves nothing.
  const claimed = claimFolder();
  const folder = join(claimed, 'prepared');
  const classPath = ['-cp', programs.jars.join(delimiter)];
  const where = { cwd: folder, withinMs: STEP_WITHIN_MS };
  const java = async (what: string, ...words: string[]) => {
    const args = [...quickJvmFlags({ heapMb: 256 }), ...classPath, ...words];
    const { exitCode, output } = await runCommand({ file: programs.java.program, args }, where);
    if (exitCode !== 0)
      throw new InfrastructureError(`java could not ${what}: ${output.trim().slice(-600)}`);
  };
  const share = () => {
    for (const name of ['.', ...readdirSync(folder, { recursive: true, encoding: 'utf8' })])
      chmodSync(join(folder, name), 0o755);
  };
  try {
    mkdirSync(folder);
    writeFileSync(join(folder, 'logback.xml'), LOGBACK_XML);
    // One of the other jars has a package java.lang, which the compiler refuses.
    const needed = programs.jars.filter((jar) =>
      /^(apache-cassandra|guava|slf4j-api)-/.test(basename(jar)),
    );
    // Cassandra comes with this compiler, so nobody needs a JDK.
    await java(
      'compile LabNode.java',
      'org.eclipse.jdt.internal.compiler.batch.Main',
      '-cp',
      needed.join(delimiter),
      '-17',
      '-nowarn',
      '-proc:none',
      '-d',
      folder,
      SOURCE,
    );
    share();
    if ((await runCommand(asServer('ls', programs.jars), where)).exitCode !== 0)
      throw new InfrastructureError(
        `root runs servers as another user, who cannot read ${programs.home}: move it to /opt`,
      );
    await rehearse(programs, folder);
    await java(
      'archive the classes',
      '-Xshare:dump',
      '-XX:SharedClassListFile=classes.txt',
      archiveFlag(folder),
    );
    share();
    renameSync(folder, target);
  } catch (error) {
    // Another process may have been faster.
    if (!existsSync(target)) throw error;
  } finally {
    removeFolder(claimed);
  }
}

/** Lets a small ring do what the labs do, and keeps its first schema and the list of its classes. */
async function rehearse(programs: Programs, folder: string): Promise<void> {
  const classFlag = (program: string) => `-XX:DumpLoadedClassList=${program}.classes`;
  const cluster = await CassandraServers.create(
    localBackend(installationOf(programs, { folder, classFlag })),
    { nodes: 2 },
  );
  try {
    const node = cluster.node('n1');
    await copySchema(node, join(folder, 'data'));
    await cluster.define('sample', { replicas: 2, tables: ['numbers (id int PRIMARY KEY)'] });
    await node.cql('INSERT INTO sample.numbers (id) VALUES (?)', { values: [1] });
    await node.held('sample.numbers');
    await node.nodetool('repair', '--full', 'sample');
    const lists = await Promise.all(
      ['server', 'nodetool'].map((program) => node.readFile(`../${program}.classes`)),
    );
    // The server is still writing its last line.
    const classes = new Set(lists.flatMap((list) => list.split('\n').slice(0, -1)));
    writeFileSync(join(folder, 'classes.txt'), `${[...classes].join('\n')}\n`);
  } finally {
    await cluster.destroy();
  }
}

async function copySchema(node: CassandraServer, dataDir: string): Promise<void> {
  const keyspace = join('data', 'system_schema');
  const tables = await node.list(keyspace);
  for (const table of tables) await node.compact(`system_schema.${table.split('-')[0]}`);
  await node.nodetool('snapshot', '--tag', 'first', 'system_schema');
  for (const table of tables) {
    const snapshot = join(node.dataDir, keyspace, table, 'snapshots', 'first');
    const filter = (path: string) => !path.endsWith('.json');
    cpSync(snapshot, join(dataDir, keyspace, table), { recursive: true, filter });
  }
}
