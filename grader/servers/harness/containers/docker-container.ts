/** One container of Docker, with its limits. Every request about it has a deadline. */
import { PassThrough, Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { BYTES_PER_MB } from '../../../os/limits.ts';
import type { ToolResult } from '../../common.ts';
import { InfrastructureError, withDeadline } from '../../wait.ts';
import { OUTPUT_LENGTH_MAX, overflowResult, timeoutResult } from '../machines/exec.ts';
import { type Limit, MEMORY_MB_MAX, PROCESSES_MAX } from '../machines/limits.ts';
import { PROCESS_COLUMNS } from '../machines/process-tree.ts';
import { askDocker, connectToDocker, type Docker } from './docker.ts';
import type { Container, ExecOptions } from './engine.ts';

const KILLED_EXIT_CODE = 137;

/** For `HostConfig`. Docker tells nobody of a refused fork, so there is room to be seen over the limit. */
export const RESOURCE_LIMITS = {
  Memory: MEMORY_MB_MAX * BYTES_PER_MB,
  MemorySwap: MEMORY_MB_MAX * BYTES_PER_MB,
  PidsLimit: PROCESSES_MAX + 64,
};

/** Docker refuses a request when the container has just exited. Only its silence is an error. */
const askUnlessGone = (purpose: string, request: Promise<unknown>) =>
  askDocker(
    purpose,
    request.catch(() => {}),
  ).then(() => {});

export class DockerContainer implements Container {
  readonly id: string;
  exited: Promise<number> = Promise.resolve(KILLED_EXIT_CODE);
  readonly #handle: ReturnType<Docker['getContainer']>;
  readonly #oomEvents: Readable;
  #limit: Limit | undefined;

  private constructor(docker: Docker, id: string, oomEvents: Readable) {
    this.id = id;
    this.#handle = docker.getContainer(id);
    this.#oomEvents = oomEvents.on('error', () => {});
    oomEvents.on('data', () => {
      this.#limit ??= 'memory';
    });
  }

  /** Only an event tells that the kernel has killed a process other than the first. */
  static async open(id: string): Promise<DockerContainer> {
    const docker = await connectToDocker();
    const filters = { container: [id], event: ['oom'] };
    const events = await askDocker('watch a container', docker.getEvents({ filters }));
    return new DockerContainer(docker, id, events as Readable);
  }

  /** Call this once it has started. */
  removeAtExit(outputEnded: Promise<unknown> | undefined): this {
    this.exited = (async () => {
      // Waiting fails if `kill` has removed the container in the meantime.
      const { StatusCode = KILLED_EXIT_CODE } = await this.#handle.wait().catch(() => ({}));
      const cleanUp = async () => {
        await outputEnded;
        if (StatusCode !== 0 && (await this.#handle.inspect()).State.OOMKilled)
          this.#limit ??= 'memory';
      };
      await askDocker('end a container', cleanUp()).catch(() => {});
      // What is left goes with the cluster's folder.
      await this.#remove().catch(() => {});
      return StatusCode as number;
    })();
    return this;
  }

  #remove(): Promise<void> {
    this.#oomEvents.destroy();
    return askUnlessGone('remove a container', this.#handle.remove({ force: true, v: true }));
  }

  async kill(): Promise<void> {
    await this.#remove();
    await askDocker('end a container', this.exited);
  }

  signal(signal: NodeJS.Signals): Promise<void> {
    return askUnlessGone('signal a container', this.#handle.kill({ signal }));
  }

  pause(): Promise<void> {
    return askUnlessGone('freeze a container', this.#handle.pause());
  }

  unpause(): Promise<void> {
    return askUnlessGone('thaw a container', this.#handle.unpause());
  }

  async listProcesses(): Promise<string> {
    const listing = this.#handle.top({ ps_args: `-o ${PROCESS_COLUMNS}` });
    const { Titles, Processes } = await askDocker('list processes', listing);
    return [Titles, ...Processes].map((row: string[]) => row.join('\t')).join('\n');
  }

  async reachedLimit(): Promise<Limit | undefined> {
    if (this.#limit || this.#oomEvents.destroyed) return this.#limit;
    const measuring = this.#handle.stats({ stream: false, 'one-shot': true });
    const stats = await askDocker('measure a container', measuring).catch(() => undefined);
    if ((stats?.pids_stats?.current ?? 0) > PROCESSES_MAX) this.#limit ??= 'processes';
    return this.#limit;
  }

  async exec(command: readonly string[], options: ExecOptions): Promise<ToolResult> {
    const { user, cwd, env, withinMs, input } = options;
    const stdin = input !== undefined;
    const starting = async () => {
      const exec = await this.#handle.exec({
        Cmd: [...command],
        User: user,
        WorkingDir: cwd,
        Env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
        AttachStdin: stdin,
        AttachStdout: true,
        AttachStderr: true,
      });
      return { exec, stream: await exec.start({ hijack: stdin, stdin }) };
    };
    const { exec, stream } = await askDocker('run a command', starting()).catch((error: Error) => {
      throw new InfrastructureError(error.message);
    });
    let output = '';
    const merged = new PassThrough({ encoding: 'utf8' }).on('data', (text: string) => {
      output += text;
      if (output.length > OUTPUT_LENGTH_MAX) stream.destroy();
    });
    this.#handle.modem.demuxStream(stream, merged, merged);
    if (stdin) (typeof input === 'string' ? Readable.from([input]) : input).pipe(stream);
    const ended = finished(stream, { writable: false }).catch(() => {});
    const isLate = await withDeadline('', withinMs, ended).catch(() => true);
    stream.destroy();
    await finished(merged.end());
    if (isLate) return timeoutResult(output, withinMs);
    if (output.length > OUTPUT_LENGTH_MAX) return overflowResult(output);
    const { ExitCode } = await askDocker('end a command', exec.inspect());
    return { exitCode: ExitCode ?? KILLED_EXIT_CODE, output };
  }
}
