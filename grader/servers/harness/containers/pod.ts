/**
 * A pod: the containers of one run of other people's code. It is the counterpart of the sandbox.
 * The first container is the supervisor, which has the scenario, its clients and the proxies. Its
 * network has only a loopback interface, and the servers' containers join that. Their files are on a
 * volume in memory. So nothing of a pod is published or mounted on this machine, and all that leaves
 * it are the supervisor's requests for containers, and its result. Import this file lazily.
 */
import { basename } from 'node:path';
import { PassThrough } from 'node:stream';
import { Probe } from '../../../os/probe.ts';
import type { ToolResult } from '../../common.ts';
import { InfrastructureError } from '../../wait.ts';
import { type Limit, MEMORY_MB_MAX } from '../machines/limits.ts';
import {
  clusterLabelsOf,
  createClusterFolder,
  markContainersGone,
  markHasContainers,
  removeCluster,
  SHARED_FOLDER,
} from '../machines/registry.ts';
import { containerUser } from '../machines/server-user.ts';
import { askDocker, connectToDocker, requireImage } from './docker.ts';
import { dockerEngine } from './docker-engine.ts';
import { type Container, type ContainerSpec, runTool } from './engine.ts';
import { IMAGES, imageNameOf } from './images.ts';
import {
  CACHE_FOLDER,
  type HostCalls,
  type PodContainerSpec,
  type Role,
  SOCKET_FOLDER,
  type SupervisorCalls,
} from './pod-protocol.ts';
import { Rpc } from './rpc.ts';

export interface PodSpec {
  /** The supervisor's program, which calls `supervisePod`. */
  readonly file: string;
  readonly env: Readonly<Record<string, string>>;
  /** What the supervisor can read of this machine, and the folders in there that it finds empty. */
  readonly readable: readonly string[];
  readonly hidden: readonly string[];
  /** The programs that the containers of the submission can read. */
  readonly submissionFiles: readonly string[];
  /** Only for a pod that runs no submission. */
  readonly canWriteCache: boolean;
}

const VOLUME_SIZES = { files: '4g', sockets: '64k' } as const;
/** While so much waits for the supervisor, the output of its servers is dropped. */
const BACKLOG_BYTES_MAX = 32 * 1024 * 1024;

/** What an image says about itself is the same in every pod. */
const queries = new Map<string, ToolResult>();

const readOnly = (path: string) => `${path}:${path}:ro`;

export class Pod {
  readonly #spec: PodSpec;
  /** Owns the containers and volumes, so that the reaper removes them if this process dies. */
  readonly #folder = createClusterFolder();
  readonly #input = new PassThrough();
  readonly #rpc: Rpc<SupervisorCalls>;
  readonly #containers: Promise<Container>[] = [];
  readonly #containersByKey = new Map<number, Container>();
  readonly #supervisor: Promise<Container>;
  #closed: Promise<void> | undefined;

  /** The caller must close it. */
  constructor(spec: PodSpec) {
    this.#spec = spec;
    markHasContainers(this.#folder);
    this.#rpc = new Rpc((line) => this.#input.write(line), this.#handlers());
    this.#supervisor = this.#startSupervisor();
    this.#containers.push(this.#supervisor);
    this.#supervisor
      .then((supervisor) => this.#describeEnd(supervisor))
      .catch(({ message }: Error) => message)
      .then((reason) => this.#rpc.end(reason));
  }

  /** Gives the supervisor its job. @throws {InfrastructureError} if that fails, or the pod ends */
  work(job: unknown): Promise<unknown> {
    return this.#rpc.call('work', job);
  }

  /** The limit that the supervisor itself has reached. */
  async reachedLimit(): Promise<Limit | undefined> {
    return (await this.#supervisor).reachedLimit();
  }

  /** Tries whether it confines a server. @throws {Error} that says why not */
  async probe(): Promise<void> {
    const image = imageNameOf(IMAGES.node);
    const access = await this.#accessOf('server');
    using probe = new Probe();
    const [program = '', ...args] = probe.command;
    const { output } = await this.#runTool({ image, program, args, cwd: SHARED_FOLDER, ...access });
    const problem = probe.problemOf(output);
    if (problem) throw new Error(`a container ${problem}`);
  }

  /** Removes all containers and files. Never rejects. */
  close(): Promise<void> {
    this.#rpc.end('the run was ended');
    this.#closed ??= this.#remove()
      // The slow way blocks this process, and so all other runs.
      .then(() => markContainersGone(this.#folder))
      .catch(() => {})
      .finally(() => removeCluster(this.#folder));
    return this.#closed;
  }

  async #remove(): Promise<void> {
    const kill = (container: Container) => container.kill();
    await Promise.all(this.#containers.map((starting) => starting.then(kill, () => {})));
    const docker = await connectToDocker();
    const volumes = Object.keys(VOLUME_SIZES).map((name) => docker.getVolume(this.#volume(name)));
    await askDocker('remove a volume', Promise.all(volumes.map((volume) => volume.remove())));
  }

  #volume(name: string): string {
    return `faultlab-${basename(this.#folder)}-${name}`;
  }

  get #binds() {
    return {
      files: `${this.#volume('files')}:${SHARED_FOLDER}:nocopy`,
      sockets: `${this.#volume('sockets')}:${SOCKET_FOLDER}:nocopy`,
      cache: `${cacheVolume()}:${CACHE_FOLDER}:nocopy,${this.#spec.canWriteCache ? 'rw' : 'ro'}`,
    };
  }

  async #startSupervisor(): Promise<Container> {
    const { file, env, readable, hidden, canWriteCache } = this.#spec;
    const docker = await connectToDocker();
    const creating = Object.entries(VOLUME_SIZES).map(([name, size]) =>
      docker.createVolume({
        Name: this.#volume(name),
        Labels: clusterLabelsOf(this.#folder),
        DriverOpts: { type: 'tmpfs', device: 'tmpfs', o: `size=${size},mode=1777` },
      }),
    );
    await askDocker('create a volume', Promise.all(creating));
    const common = {
      image: imageNameOf(IMAGES.node),
      clusterFolder: this.#folder,
      network: 'none',
    } as const;
    const binds = Object.values(this.#binds);
    // A new volume belongs to root.
    const chmod = { program: 'chmod', args: ['1777', CACHE_FOLDER], user: '0:0' };
    if (canWriteCache) await runTool(dockerEngine, { ...common, ...chmod, binds });
    const spec = {
      ...common,
      program: 'node',
      // The limit of the container comes before that of the heap, as only that one is reported.
      args: ['--no-warnings', `--max-old-space-size=${2 * MEMORY_MB_MAX}`, file],
      env,
      binds: [...binds, ...readable.map(readOnly)],
      disksMb: Object.fromEntries(hidden.map((folder) => [folder, 1])),
      input: this.#input,
    };
    return dockerEngine.start(spec, (text) => this.#rpc.receive(text));
  }

  async #describeEnd(supervisor: Container): Promise<string> {
    const exitCode = await supervisor.exited;
    const { strayText } = this.#rpc;
    if (/Cannot find module|EACCES/.test(strayText))
      return `a container cannot read ${this.#spec.file}: keep the course in a folder that Docker shares, and that all users may read`;
    return `the grader's container has exited with code ${exitCode}: ${strayText.trim()}`;
  }

  async #accessOf(role: Role): Promise<Pick<ContainerSpec, 'clusterFolder' | 'network' | 'binds'>> {
    const { files, sockets, cache } = this.#binds;
    const launcher = [`${sockets},ro`, ...this.#spec.submissionFiles.map(readOnly)];
    const binds = { server: [files, cache], runbook: launcher, member: [files, ...launcher] }[role];
    const { id } = await this.#supervisor;
    const network = role === 'runbook' ? 'none' : (`container:${id}` as const);
    return { clusterFolder: this.#folder, network, binds };
  }

  #start(spec: ContainerSpec, onOutput: (text: string) => void): Promise<Container> {
    if (this.#closed) throw new InfrastructureError('the run was ended');
    const starting = dockerEngine.start(spec, onOutput);
    this.#containers.push(starting);
    return starting;
  }

  #runTool(spec: ContainerSpec): Promise<ToolResult> {
    return runTool({ start: (...args) => this.#start(...args) }, spec);
  }

  /** The supervisor reads what servers say, so it gets no say in what a container can reach. */
  #handlers(): HostCalls {
    const start = async (role: Role, spec: PodContainerSpec, onOutput: (text: string) => void) =>
      this.#start({ ...spec, input: undefined, ...(await this.#accessOf(role)) }, onOutput);
    return {
      imageId: requireImage,
      query: async (image, program, args) => {
        const key = JSON.stringify([image, program, args]);
        const spec = {
          image,
          program,
          args,
          clusterFolder: this.#folder,
          network: 'none',
        } as const;
        const result = queries.get(key) ?? (await this.#runTool(spec));
        if (this.#spec.canWriteCache) queries.set(key, result);
        return result;
      },
      start: async (key, role, spec) => {
        const container = await start(role, spec, (text) => {
          if (this.#input.writableLength < BACKLOG_BYTES_MAX) this.#rpc.notify('output', key, text);
        });
        this.#containersByKey.set(key, container);
        return container.id;
      },
      invoke: async (key, method, args) => {
        const container = this.#containersByKey.get(key) as Container;
        return method === 'exited'
          ? container.exited
          : Reflect.apply(container[method], container, args);
      },
    };
  }
}

/** Its files belong to one user. */
const cacheVolume = () => `faultlab-templates-${containerUser().replace(':', '-')}`;
