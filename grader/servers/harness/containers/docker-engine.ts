/** Starts containers through Testcontainers. Import it lazily, through `openEngine`. */
import { finished } from 'node:stream/promises';
import { GenericContainer, getContainerRuntimeClient, StartupCheckStrategy } from 'testcontainers';
import { InfrastructureError } from '../../wait.ts';
import {
  clusterLabelsOf,
  createClusterFolder,
  markHasContainers,
  removeCluster,
} from '../machines/registry.ts';
import { containerUser } from '../machines/server-user.ts';
import { askDocker, connectToDocker, inspectImage, requireImage } from './docker.ts';
import { DockerContainer, RESOURCE_LIMITS } from './docker-container.ts';
import {
  type Container,
  type ContainerSpec,
  DOCKER_HOST_NAME,
  type Engine,
  runTool,
} from './engine.ts';

const SCRATCH_DISK_MB = 64;

/** Skips the startup check: the caller polls its server, and a tool may have exited already. */
class NoWait extends StartupCheckStrategy {
  override async checkStartupState() {
    return 'SUCCESS' as const;
  }
}

/** Docker would publish on all interfaces, and Testcontainers has no option to change that. */
export function publishOnLoopback(portBindings: object = {}): void {
  for (const binding of Object.values(portBindings).flat()) binding.HostIp = '127.0.0.1';
}

class ProcessContainer extends GenericContainer {
  container: DockerContainer | undefined;
  outputEnded: Promise<unknown> | undefined;
  readonly #spec: ContainerSpec;
  readonly #onOutput: (text: string) => void;

  /** `volumes` are those that the image declares. Docker would put them on its disk, without a limit. */
  constructor(spec: ContainerSpec, volumes: readonly string[], onOutput: (text: string) => void) {
    super(spec.image);
    this.#spec = spec;
    this.#onOutput = onOutput;
    const { network, binds = [], disksMb, user = containerUser() } = spec;
    const scratch = ['/tmp', ...volumes].map((path) => [path, SCRATCH_DISK_MB] as const);
    const disks = [...scratch, ...Object.entries(disksMb ?? {})];
    if (spec.input) Object.assign(this.createOpts, { OpenStdin: true, StdinOnce: true });
    // A health check would run commands in the container, which must not meet a pause.
    this.createOpts.Healthcheck = { Test: ['NONE'] };
    Object.assign(this.hostConfig, RESOURCE_LIMITS, {
      ReadonlyRootfs: true,
      Binds: binds,
      LogConfig: { Type: 'none', Config: {} },
    });
    this.withEntrypoint([spec.program])
      .withCommand([...spec.args])
      .withEnvironment({ ...spec.env })
      .withUser(user)
      .withWorkingDir(spec.cwd ?? '/')
      .withTmpFs(
        Object.fromEntries(disks.map(([path, mb]) => [path, `rw,exec,mode=1777,size=${mb}m`])),
      )
      .withDroppedCapabilities('ALL')
      .withSecurityOpt('no-new-privileges')
      .withLabels(clusterLabelsOf(spec.clusterFolder))
      .withWaitStrategy(new NoWait());
    if (typeof network === 'string') this.withNetworkMode(network);
    else {
      this.withExposedPorts({ container: network.port, host: network.port });
      publishOnLoopback(this.hostConfig.PortBindings);
    }
    if (network === 'bridge' || typeof network === 'object')
      this.withExtraHosts([{ host: DOCKER_HOST_NAME, ipAddress: 'host-gateway' }]);
    // Java looks up the name of its machine, and there is nobody to ask.
    if (network === 'none') this.withHostname('localhost');
  }

  /** Attaches before the process starts, so that none of its output is missed. */
  protected override async containerCreated(id: string): Promise<void> {
    const { container } = await getContainerRuntimeClient();
    this.container = await DockerContainer.open(id);
    const output = await container.attach(container.getById(id));
    this.outputEnded = finished(output.on('data', this.#onOutput)).catch(() => {});
    const { input } = this.#spec;
    if (input === undefined) return;
    const stdin = await container.getById(id).attach({ stream: true, stdin: true, hijack: true });
    input.pipe(stdin.on('error', () => {}).resume());
  }
}

async function start(spec: ContainerSpec, onOutput: (text: string) => void): Promise<Container> {
  await connectToDocker();
  let starter: ProcessContainer | undefined;
  try {
    const volumes = Object.keys((await inspectImage(spec.image)).Config?.Volumes ?? {});
    starter = new ProcessContainer(spec, volumes, onOutput);
    await askDocker('start a container', starter.start());
    return (starter.container as DockerContainer).removeAtExit(starter.outputEnded);
  } catch (error) {
    await starter?.container?.kill().catch(() => {});
    const { message } = error as Error;
    throw new InfrastructureError(`a container of ${spec.image} does not start: ${message}`);
  }
}

export const dockerEngine: Engine = {
  isPod: false,
  imageId: requireImage,
  start,
  query(image, program, args) {
    const clusterFolder = createClusterFolder();
    markHasContainers(clusterFolder);
    const spec = { image, program, args, clusterFolder, network: 'none' } as const;
    return runTool({ start }, spec).finally(() => removeCluster(clusterFolder));
  },
};
