/**
 * Starts, finds and talks to the daemons of `lab up`. There is at most one for each lab, and it is
 * described in `.lab/up/<lab>.json` until `lab down`.
 */

import { fork } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { connect, type Server } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { setTimeout } from 'node:timers/promises';
import type { LoadedBundle } from '../../grader/bundler/loaded-bundle.ts';
import { writeAtomically } from '../../grader/os/files.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { ROOT } from '../../grader/os/root.ts';
import type {
  ClusterInfo,
  ClusterStatus,
  DaemonOptions,
  DaemonRequest,
  DaemonResponse,
  FromDaemon,
  ToDaemon,
} from '../../grader/runners/servers/daemon-protocol.ts';
import type { ToolResult } from '../../grader/servers/common.ts';
import { ServerError } from '../../grader/servers/common.ts';
import type { NodeHealth } from '../../grader/servers/harness/cluster/health.ts';
import { signal, startTimeOf } from '../../grader/servers/harness/machines/process-tree.ts';
import { reapClustersOf } from '../../grader/servers/harness/machines/registry.ts';
import type { NodeReply } from '../../grader/servers/harness/scenario/requests.ts';
import { errorOf } from '../../grader/servers/harness/scenario/requests.ts';
import { newNamespaceForkOptions } from '../../grader/servers/network/namespaces.ts';
import { DeadlineError, waitFor, withDeadline } from '../../grader/servers/wait.ts';
import { closestMatches, UsageError } from '../terminal/errors.ts';
import { INCIDENT } from '../workspace/incidents.ts';
import { displayPath, workFolder } from '../workspace/workspace.ts';

const DAEMON_FILE = join(ROOT, 'dist', 'grader', 'runners', 'servers', 'daemon.js');
const EXIT_TIMEOUT_MS = 10_000;

export interface RunningCluster extends ClusterInfo {
  /** The lab's slug, or the system's name for `lab up --healthy`. */
  readonly lab: string;
  readonly scenario: string;
  readonly seed: number;
  /** Distinguishes the daemon from a later process with the same pid. */
  readonly startedAt: string;
}

const stateFolder = (root: string) => join(root, '.lab', 'up');
const stateFile = (root: string, lab: string) => join(stateFolder(root), `${lab}.json`);

export const clusterNameOf = (options: DaemonOptions): string =>
  'lab' in options ? options.lab : 'store' in options ? options.store : options.healthy;

/** Says whose code a store runs. */
export function describeSource(
  root: string,
  { store, source: { folder } }: Extract<DaemonOptions, { store: string }>,
): string {
  if (folder === workFolder(root, store)) return 'your store';
  if (folder === solutionFolder(store)) return 'the reference solution';
  return `the store in ${displayPath(folder)}`;
}

/**
 * Starts a daemon, and resolves once the cluster is up and any scenario has injected its faults.
 * While the daemon loads, `prepareStore` builds the code of a store and opens its gateway's socket.
 * @throws {Error}, which is a {@link ServerError} if the store's code is at fault
 */
export async function startDaemon(
  root: string,
  options: DaemonOptions,
  onProgress: (text: string) => void,
  prepareStore?: () => Promise<{ readonly bundle: LoadedBundle; readonly listener: Server }>,
): Promise<RunningCluster> {
  const daemon = fork(DAEMON_FILE, {
    ...('network' in options && options.network === 'real' ? newNamespaceForkOptions() : {}),
    detached: true,
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  const info = await new Promise<ClusterInfo>((resolve, reject) => {
    daemon.send({ type: 'options', options } satisfies ToDaemon);
    prepareStore?.().then(
      ({ bundle, listener }) =>
        daemon.send({ type: 'store', bundle } satisfies ToDaemon, listener, () => listener.close()),
      (error) => {
        daemon.kill('SIGKILL');
        reject(error);
      },
    );
    daemon.on('message', (message: FromDaemon) => {
      if (message.type === 'ready') resolve(message.info);
      else if (message.type === 'progress') onProgress(message.text);
      else reject(new (message.isOwnFault ? ServerError : Error)(message.text));
    });
    daemon.on('error', reject);
    daemon.on('exit', () => reject(new Error('the daemon of the cluster has exited')));
  });
  const { scenario, seed } =
    'lab' in options
      ? options
      : { scenario: 'store' in options ? describeSource(root, options) : 'healthy', seed: 1 };
  const startedAt = startTimeOf(info.pid) ?? '';
  const names =
    'lab' in options && options.isIncident
      ? { lab: INCIDENT, scenario: 'on call', seed: 1 }
      : { lab: clusterNameOf(options), scenario, seed };
  const state: RunningCluster = { ...info, ...names, startedAt };
  try {
    mkdirSync(stateFolder(root), { recursive: true });
    writeAtomically(stateFile(root, state.lab), `${JSON.stringify(state, null, 2)}\n`);
  } catch (error) {
    // Without its state file, no command could ever stop this cluster.
    daemon.kill();
    throw error;
  }
  const registeredMessage: ToDaemon = { type: 'registered' };
  await new Promise<void>((resolve) => {
    daemon.once('disconnect', resolve);
    daemon.send(registeredMessage);
  });
  daemon.unref();
  return state;
}

/** The running clusters. Removes the state files of daemons that have exited. */
export function listClusters(root: string): RunningCluster[] {
  if (!existsSync(stateFolder(root))) return [];
  // Other files may be temporary files of a concurrent `lab up`.
  const names = readdirSync(stateFolder(root)).filter((name) => name.endsWith('.json'));
  return names.flatMap((name) => {
    const file = join(stateFolder(root), name);
    try {
      const state = JSON.parse(readFileSync(file, 'utf8')) as RunningCluster;
      if (state.startedAt && startTimeOf(state.pid) === state.startedAt) return [state];
    } catch {
      // A foreign or damaged file is removed like a stale one.
    }
    rmSync(file, { force: true });
    return [];
  });
}

/** The cluster of a lab or, without a lab, the only one. @throws {UsageError} if there is none */
export function findCluster(root: string, lab?: string): RunningCluster {
  const clusters = listClusters(root);
  const [firstCluster] = clusters;
  const match =
    lab === undefined && clusters.length === 1
      ? firstCluster
      : clusters.find((cluster) => cluster.lab === lab);
  if (match) return match;
  const allowed = clusters.map((cluster) => cluster.lab);
  const isNode = clusters.some(({ nodes }) => nodes.some(({ name }) => name === lab));
  if ((lab === undefined || isNode) && clusters.length > 0) {
    const problem = clusters.length > 1 ? 'several clusters are up' : `${lab} is a node, not a lab`;
    throw new UsageError({ problem, allowed, advice: 'name the lab first' });
  }
  if (lab === undefined)
    throw new UsageError({ problem: 'no cluster is up', advice: 'lab up <lab>' });
  const isMistyped = closestMatches(lab, allowed).length > 0;
  const advice = isMistyped
    ? 'give the name of one that is up'
    : lab === INCIDENT
      ? 'lab incident'
      : `lab up ${lab}`;
  throw new UsageError({ problem: `no cluster of ${lab} is up`, value: lab, allowed, advice });
}

/** Stops a cluster, and resolves once nothing is left of it. A daemon that hangs is killed. */
export async function stopDaemon(root: string, cluster: RunningCluster): Promise<void> {
  void sendToDaemon(cluster, { type: 'down' }).catch(() => undefined);
  const hasExited = () => startTimeOf(cluster.pid) !== cluster.startedAt;
  const waitForExit = () => waitFor('the cluster to end', hasExited, { withinMs: EXIT_TIMEOUT_MS });
  await waitForExit().catch(() => {
    if (!hasExited()) signal(cluster.pid, 'SIGKILL');
    return waitForExit();
  });
  reapClustersOf(cluster);
  removeStateFile(root, cluster.lab);
}

function removeStateFile(root: string, lab: string): void {
  rmSync(stateFile(root, lab), { force: true });
}

/** The daemon refuses this at once, which shows that it still works. */
const PING: DaemonRequest = { type: 'op', node: '', op: 'isRunning', args: [] };
const DEADLINES = { pingEveryMs: 5000, pingMs: 30_000, responseMs: 900_000 };

/** A daemon has stopped answering, or has not finished a request in time. */
class SilentDaemonError extends Error {}

/**
 * Sends one request to a daemon and waits for the response. That may take minutes, so meanwhile the
 * daemon must answer other requests. @throws {Error} if it does not, or after a quarter of an hour
 */
export async function sendToDaemon(
  cluster: RunningCluster,
  message: DaemonRequest,
  input?: Readable,
  { pingEveryMs, pingMs, responseMs } = DEADLINES,
): Promise<DaemonResponse> {
  const done = new AbortController();
  const { signal } = done;
  const ask = (request: DaemonRequest, withinMs: number, source?: Readable) =>
    withDeadline(
      `the daemon of ${cluster.lab}`,
      withinMs,
      exchange(cluster, request, signal, source),
    );
  const keepPinging = async (): Promise<never> => {
    for (;;) {
      await setTimeout(pingEveryMs, undefined, { signal });
      await ask(PING, pingMs);
    }
  };
  try {
    return await Promise.race([ask(message, responseMs, input), keepPinging()]);
  } catch (error) {
    if (!(error instanceof DeadlineError)) throw error;
    throw new SilentDaemonError(`${error.message}: lab down ${cluster.lab} removes its cluster`);
  } finally {
    done.abort();
  }
}

function exchange(
  cluster: RunningCluster,
  message: DaemonRequest,
  signal: AbortSignal,
  input: Readable | undefined,
): Promise<DaemonResponse> {
  return new Promise((resolve, reject) => {
    const client = connect({ path: cluster.socket, signal });
    const send = (request: DaemonRequest) => client.write(`${JSON.stringify(request)}\n`);
    client.on('error', reject);
    client.on('close', () => resolve({ type: 'gone' }));
    createInterface({ input: client })
      .on('error', reject)
      .on('line', (line) => {
        const response = JSON.parse(line) as DaemonResponse;
        if (response.type === 'wants-input') {
          input
            ?.on('data', (bytes: Buffer) =>
              send({ type: 'input', bytes: bytes.toString('base64') }),
            )
            .on('end', () => send({ type: 'input' }));
          // An input that is left open would keep this process alive.
          client.on('close', () => input?.destroy());
          return;
        }
        resolve(response);
        client.destroy();
      });
    send(message);
  });
}

/** Performs an operation on a node. @throws {Error} the error that the node reports */
export async function runNodeOperation(
  cluster: RunningCluster,
  node: string,
  op: string,
  ...args: readonly unknown[]
): Promise<unknown> {
  return unwrapReply(await sendToDaemon(cluster, { type: 'op', node, op, args }));
}

/** Runs a program on a node. @throws {Error} the error that the node reports */
export async function runNodeProgram(
  cluster: RunningCluster,
  node: string,
  argv: readonly string[],
  input?: Readable,
): Promise<ToolResult> {
  const request = {
    type: 'op',
    node,
    op: 'run',
    args: argv,
    hasInput: input !== undefined,
  } as const;
  return unwrapReply(await sendToDaemon(cluster, request, input)) as ToolResult;
}

/** Injects a fault, and resolves to a description of its effect. @throws {ServerError} */
export async function injectFault(
  cluster: RunningCluster,
  fault: Extract<DaemonRequest, { type: 'fault' }>,
): Promise<unknown> {
  return unwrapReply(await sendToDaemon(cluster, fault));
}

/** Resolves to undefined if the cluster is gone. */
export async function fetchStatus(cluster: RunningCluster): Promise<ClusterStatus | undefined> {
  const response = await sendToDaemon(cluster, { type: 'look' }).catch((error) => {
    if (error instanceof SilentDaemonError) throw error;
  });
  if (response?.type !== 'overview') return undefined;
  const { nodes } = response.overview;
  return cluster.lab === INCIDENT
    ? { nodes: nodes.map(asClientsSeeIt), tally: undefined }
    : response.overview;
}

/** The roles and remarks would give an incident's cause away. */
const asClientsSeeIt = ({ name, role }: NodeHealth): NodeHealth => ({
  name,
  role: ['down', 'frozen', 'silent'].includes(role) ? 'unreachable' : 'reachable',
  takesWrites: false,
  figures: {},
  remarks: [],
});

function unwrapReply(response: DaemonResponse): unknown {
  const reply: NodeReply | undefined = response.type === 'reply' ? response.reply : undefined;
  if (reply === undefined) throw new Error('the daemon of the cluster has exited: lab up');
  if (reply.ok) return reply.value;
  throw errorOf(reply.fault);
}
