/**
 * What spares each node most of its start, made once for each Kafka and Java: a formatted data directory, and an
 * archive of the classes that a broker at work has loaded.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, renameSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { localBackend } from '../../harness/machines/local.ts';
import type { Backend } from '../../harness/machines/machine.ts';
import { stateFolder } from '../../harness/machines/registry.ts';
import { waitFor } from '../../wait.ts';
import { readAll } from './client.ts';
import { KafkaServers } from './cluster.ts';
import { installationOf, type Kafka } from './installation.ts';
import type { KafkaServer } from './server.ts';
import { WRITES } from './writes.ts';

const CLASSES = 'classes.jsa';
const STEP = { withinMs: 120_000, everyMs: 100 };

export function templatedBackend(kafka: Kafka): Backend {
  const { java, jars, version, home } = kafka;
  // Java ignores an archive when a jar has been touched since.
  const recipe = JSON.stringify([java, jars.map((jar) => [jar, statSync(jar).mtimeMs])]);
  const key = createHash('sha256').update(recipe).digest('hex').slice(0, 12);
  const folder = join(stateFolder(), 'templates', `kafka-${version}-${key}`);
  let made: Promise<void> | undefined;
  const template = async () => {
    if (!existsSync(folder)) made ??= make(kafka, folder);
    await made;
    return join(folder, 'data');
  };
  const installation = installationOf(kafka, { classArchive: join(folder, CLASSES) });
  return {
    ...localBackend({ ...installation, template }),
    words: `Kafka ${version} in ${home}, on Java ${java.major}`,
  };
}

/** In a cluster like any other, so that Ctrl-C leaves nothing of it. */
async function make(kafka: Kafka, target: string): Promise<void> {
  const serverFlags = [`-XX:ArchiveClassesAtExit=${CLASSES}`];
  const cluster = await KafkaServers.create(localBackend(installationOf(kafka, { serverFlags })), {
    nodes: 1,
  });
  try {
    const node = cluster.node('n1');
    await cluster.writes.prepare?.(node.name);
    await waitFor('a first broker to work', () => exercise(node).catch(() => false), STEP);
    // Writing the archive can take longer than a stop may.
    await node
      .stop()
      .catch(() => waitFor('a first broker to stop', async () => !(await node.isRunning()), STEP));
    await node.wipe();
    await node.format();
    mkdirSync(dirname(target), { recursive: true, mode: 0o711 });
    renameSync(dirname(node.dataDir), target);
  } catch (error) {
    // Another grader may have been quicker.
    if (!existsSync(target)) throw error;
  } finally {
    await cluster.destroy();
  }
}

async function exercise({ client }: KafkaServer): Promise<true> {
  const producer = { id: await client.newProducerId(), sequence: 0 };
  await client.produce(WRITES, 'any', { acks: 'all', producer });
  await readAll(client, WRITES);
  await client.coordinator('any');
  await client.heartbeat({
    group: 'any',
    member: 'any',
    epoch: 0,
    topic: WRITES.topic,
    partitions: [],
  });
  return true;
}
