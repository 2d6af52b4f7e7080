/** A member in a child of this process, which may touch only its own folder. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../../os/paths.ts';
import { InfrastructureError, withDeadline } from '../../wait.ts';
import { forkSubmission, signalSubmission } from '../machines/supervisor.ts';
import type { Boot, FromMember } from './protocol.ts';

export const MEMBER_FILE = join(ROOT, 'dist', 'grader', 'servers', 'harness', 'live', 'main.js');
const START_TIMEOUT_MS = 20_000;

export interface ForkedMember {
  /** Rejects if the process ends first. */
  readonly booted: Promise<void>;
  readonly exited: Promise<void>;
  signal(name: NodeJS.Signals): void;
}

/** `clusterFolder` is removed with the cluster, and the process ends with it. */
export function forkMember(
  clusterFolder: string,
  boot: Boot,
  onMessage: (message: FromMember) => void,
): ForkedMember {
  const { dataDir, node, bundle } = boot;
  mkdirSync(dataDir, { recursive: true });
  const child = forkSubmission({ file: MEMBER_FILE, clusterFolder, dataDir });
  child.on('error', () => {});
  const exited = new Promise<void>((resolve) => child.once('close', () => resolve()));
  const description = `the process of ${node?.id ?? 'the clients'} to start`;
  const booted = new Promise<void>((resolve, reject) => {
    child.on('message', (message: FromMember) =>
      message.type === 'booted' ? resolve() : onMessage(message),
    );
    void exited.then(() => reject(new InfrastructureError(`waited for ${description}: it ended`)));
  });
  child.send({ ...boot, bundle: { code: bundle.code, map: bundle.map } } satisfies Boot, () => {});
  return {
    booted: withDeadline(description, START_TIMEOUT_MS, booted),
    exited,
    signal: (name) => signalSubmission(child, name),
  };
}
