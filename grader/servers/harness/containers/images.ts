/** The image of each system. This file loads no package, so that any code can name them. */
import { join } from 'node:path';
import { ROOT } from '../../../os/root.ts';

export interface ImageChoice {
  /** The environment variable that names another image. */
  readonly variable: string;
  /** The image of the system's makers, or Docker's official one. */
  readonly default: string;
  /** A script of `scripts/setup` that builds the image, if no registry has it. */
  readonly script?: string;
}

export const IMAGES = {
  /** In a grading, it runs the scenario and the submission. */
  node: { variable: 'FAULTLAB_NODE_IMAGE', default: 'node:26-slim' },
  postgres: { variable: 'FAULTLAB_PG_IMAGE', default: 'postgres:17-alpine' },
  patroni: {
    variable: 'FAULTLAB_PATRONI_IMAGE',
    default: 'faultlab-patroni:4',
    script: 'patroni-image.sh',
  },
  etcd: { variable: 'FAULTLAB_ETCD_IMAGE', default: 'quay.io/coreos/etcd:v3.6.15' },
  redis: { variable: 'FAULTLAB_REDIS_IMAGE', default: 'redis:8-alpine' },
  zookeeper: { variable: 'FAULTLAB_ZOOKEEPER_IMAGE', default: 'zookeeper:3.9' },
  kafka: { variable: 'FAULTLAB_KAFKA_IMAGE', default: 'apache/kafka:4.1.2' },
  cassandra: { variable: 'FAULTLAB_CASSANDRA_IMAGE', default: 'cassandra:5.0' },
} as const satisfies Record<string, ImageChoice>;

export const imageNameOf = (choice: ImageChoice): string =>
  process.env[choice.variable] || choice.default;

/** Docker answers, and lacks only the image. */
export class MissingImageError extends Error {
  override readonly name = 'MissingImageError';
  /** What gets the default image. Undefined for an image that the user has named. */
  readonly fetchCommand: readonly [string, ...string[]] | undefined;

  /** `engine` is the program `docker` or `podman`. */
  constructor(choice: ImageChoice, engine: string) {
    const image = imageNameOf(choice);
    const isDefault = image === choice.default;
    super(
      isDefault
        ? `the image ${image} is not here yet: lab up, lab test and lab grade fetch it when they need it`
        : `there is no image ${image}: ${engine} pull ${image}, or unset ${choice.variable}`,
    );
    if (!isDefault) return;
    this.fetchCommand = choice.script
      ? ['sh', join(ROOT, 'scripts', 'setup', choice.script), image]
      : [engine, 'pull', image];
  }
}
