/**
 * This process as the supervisor of a pod (pod.ts). It cannot reach Docker, so it asks for its
 * containers on its standard streams.
 */
import { SUBMISSION } from '../machines/limits.ts';
import { useSubmissionHost } from '../machines/supervisor.ts';
import type { Container } from './engine.ts';
import { Launcher } from './launcher-client.ts';
import { usePodEngine } from './open-engine.ts';
import type {
  ContainerMethod,
  HostCalls,
  PodContainerSpec,
  Role,
  SupervisorCalls,
} from './pod-protocol.ts';
import { Rpc } from './rpc.ts';

const outputListeners = new Map<number, (text: string) => void>();
const launchers = new Map<Role, Launcher>();
let rpc: Rpc<HostCalls>;
let nextKey = 1;

/** Serves the job of the pod. The pod is removed after it, so the job need not clean up. */
export function supervisePod<Job>(work: (job: Job) => Promise<unknown>): void {
  rpc = new Rpc((line) => process.stdout.write(line), {
    work: (job) => work(job as Job),
    output: (key, text) => outputListeners.get(key)?.(text),
  } satisfies SupervisorCalls);
  process.stdin.setEncoding('utf8').on('data', (text: string) => rpc.receive(text));
  process.stdin.on('end', () => process.exit());
  usePodEngine({
    isPod: true,
    imageId: (choice) => rpc.call('imageId', choice),
    query: (...args) => rpc.call('query', ...args),
    start: (spec, onOutput) => start('server', spec, onOutput),
  });
  useSubmissionHost({
    fork: (file, execArgv, isMember) =>
      launcherOf(isMember ? 'member' : 'runbook').fork(file, execArgv),
    async reachedLimit() {
      const limits = await Promise.all(launchers.values().map((each) => each.reachedLimit()));
      const limit = limits.find(Boolean);
      return limit && { limit, who: SUBMISSION };
    },
  });
}

/** Starts the container for a submission's processes, unless it is there. */
export function launcherOf(role: 'runbook' | 'member'): Launcher {
  return launchers.getOrInsertComputed(role, () => new Launcher(role, (spec) => start(role, spec)));
}

async function start(
  role: Role,
  { image, program, args, env, cwd, user, disksMb }: PodContainerSpec,
  onOutput: (text: string) => void = () => {},
): Promise<Container> {
  const key = nextKey++;
  outputListeners.set(key, onOutput);
  const id = await rpc.call('start', key, role, { image, program, args, env, cwd, user, disksMb });
  const remote =
    (method: ContainerMethod) =>
    (...args: unknown[]) =>
      rpc.call('invoke', key, method, args) as Promise<never>;
  return {
    id,
    exited: remote('exited')().finally(() => outputListeners.delete(key)),
    signal: remote('signal'),
    listProcesses: remote('listProcesses'),
    pause: remote('pause'),
    unpause: remote('unpause'),
    exec: remote('exec'),
    reachedLimit: remote('reachedLimit'),
    kill: remote('kill'),
  };
}
