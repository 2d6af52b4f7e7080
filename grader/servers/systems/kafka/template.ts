/**
 * The template for one combination of Kafka and Java, which saves most of a node's startup time. It
 * has a formatted data directory and an archive of the classes that a working broker loads.
 */
import { renameSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { localBackend } from '../../harness/machines/local.ts';
import type { MachineBackend } from '../../harness/machines/machine.ts';
import { ensureTemplate, templateFolderOf } from '../../harness/machines/template-cache.ts';
import { waitFor } from '../../wait.ts';
import { readAll } from './client.ts';
import { KafkaServers } from './cluster.ts';
import { installationOf, type KafkaPrograms } from './installation.ts';
import type { KafkaServer } from './server.ts';
import { WORKLOAD_PARTITION } from './writes.ts';

const CLASS_ARCHIVE = 'classes.jsa';
const STEP_WAIT = { withinMs: 120_000, everyMs: 100 };

export function createLocalBackend(kafka: KafkaPrograms): MachineBackend {
  const { java, jars, version, home } = kafka;
  // A JVM ignores a class archive if the modification time of a jar has changed.
  const jarMtimesMs = jars.map((jar) => [jar, statSync(jar).mtimeMs]);
  const folder = templateFolderOf(`kafka-${version}`, [java, jarMtimesMs]);
  const template = async () => {
    await ensureTemplate(folder, (staging) => build(kafka, staging));
    return join(folder, 'data');
  };
  const installation = installationOf(kafka, { classArchive: join(folder, CLASS_ARCHIVE) });
  return {
    ...localBackend({ ...installation, template }),
    description: `Kafka ${version} in ${home}, on Java ${java.major}`,
  };
}

/** Runs one broker, so that Java archives its classes, and moves its folder to `target`. */
async function build(kafka: KafkaPrograms, target: string): Promise<void> {
  const serverFlags = [`-XX:ArchiveClassesAtExit=${CLASS_ARCHIVE}`];
  const cluster = await KafkaServers.create(localBackend(installationOf(kafka, { serverFlags })), {
    nodes: 1,
  });
  try {
    const node = cluster.node('n1');
    await cluster.writes.prepare?.(node.name);
    await waitFor('a first broker to work', () => warmUp(node).catch(() => false), STEP_WAIT);
    // Writing the archive can take longer than the time limit of `stop`.
    await node
      .stop()
      .catch(() =>
        waitFor('a first broker to stop', async () => !(await node.isRunning()), STEP_WAIT),
      );
    await node.wipe();
    await node.format();
    renameSync(dirname(node.dataDir), target);
  } finally {
    await cluster.destroy();
  }
}

async function warmUp({ client }: KafkaServer): Promise<true> {
  const producer = { id: await client.newProducerId(), sequence: 0 };
  await client.produce(WORKLOAD_PARTITION, 'any', { acks: 'all', producer });
  await readAll(client, WORKLOAD_PARTITION);
  await client.coordinator('any');
  await client.heartbeat({
    group: 'any',
    member: 'any',
    epoch: 0,
    topic: WORKLOAD_PARTITION.topic,
    partitions: [],
  });
  return true;
}
