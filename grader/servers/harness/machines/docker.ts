/** One process in a container of its own, by the `docker` command. */
import type { ToolResult } from '../../common.ts';
import { InfrastructureError } from '../../wait.ts';
import { identity, runCommand } from './identity.ts';
import type { ServerCommand } from './installation.ts';
import { CLUSTER_LABEL } from './registry.ts';

const WITHIN_MS = 60_000;

export interface Process extends ServerCommand {
  readonly image: string;
  /** The name of its cluster's folder. */
  readonly cluster: string;
  /** All that it sees of this machine, and all that it can write to. */
  readonly folders: readonly string[];
  readonly cwd: string;
}

/** Never rejects, not even where there is no such command. */
export function docker(
  args: readonly string[],
  { withinMs = WITHIN_MS, env = {} } = {},
): Promise<ToolResult> {
  const options = { cwd: '/', withinMs, env: { ...(process.env as object), ...env } };
  return runCommand({ file: 'docker', args }, options).catch(({ message }: Error) => ({
    exitCode: 1,
    output: message,
  }));
}

/** The id of a container that has not started, and that is removed when it ends. */
export async function createContainer({
  image,
  cluster,
  folders,
  cwd,
  program,
  args,
  env = {},
}: Process): Promise<string> {
  const { uid = process.getuid?.(), gid = process.getgid?.() } = identity;
  const options = [
    ...['--rm', '--read-only', '--network=host', '--cap-drop=ALL', '--entrypoint='],
    ...[`--user=${uid}:${gid}`, `--workdir=${cwd}`, `--label=${CLUSTER_LABEL}=${cluster}`],
    ...folders.map((folder) => `--volume=${folder}:${folder}`),
    // Without their values: other users can read a command line.
    ...Object.keys(env).map((name) => `--env=${name}`),
  ];
  const { output } = await docker(['create', ...options, image, program, ...args], { env });
  const id = /^[\da-f]{64}$/m.exec(output)?.[0];
  if (id) return id;
  throw new InfrastructureError(`a container of ${image} cannot be made: ${output.trim()}`);
}

export async function runContainer(tool: Process, withinMs = WITHIN_MS): Promise<ToolResult> {
  const id = await createContainer(tool);
  const result = await docker(['start', '--attach', id], { withinMs });
  // When the time was up, only the command has been stopped.
  if (result.exitCode !== 0) await docker(['rm', '--force', '--volumes', id]);
  return result;
}
