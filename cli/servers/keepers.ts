/** Clusters that `lab up` keeps: one per lab, in `.lab/up/<lab>.json`, until `lab down`. */
import { fork } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { writeWhole } from '../../grader/os/files.ts';
import { ROOT } from '../../grader/os/root.ts';
import type {
  Command,
  FromKeeper,
  KeeperAnswer,
  KeeperOptions,
  Kept,
  Overview,
  ToKeeper,
} from '../../grader/runners/servers/keeper.ts';
import type { Reply } from '../../grader/servers/harness/drill/requests.ts';
import { errorOf } from '../../grader/servers/harness/drill/requests.ts';
import { startOf } from '../../grader/servers/harness/machines/tree.ts';
import { waitFor } from '../../grader/servers/wait.ts';
import { nearest, UsageError } from '../terminal/errors.ts';

const KEEPER_FILE = join(ROOT, 'dist', 'grader', 'runners', 'servers', 'keeper.js');
const GONE_WITHIN_MS = 20_000;

export interface UpState extends Kept {
  /** The name of the system, for a cluster that began healthy. */
  readonly lab: string;
  readonly scenario: string;
  readonly seed: number;
  /** Distinguishes the keeper from a later process with its number. */
  readonly startedAt: string;
}

const upFolder = (root: string) => join(root, '.lab', 'up');
const stateFile = (root: string, lab: string) => join(upFolder(root), `${lab}.json`);

/** Starts a keeper; resolves once the cluster is broken as the scenario wants it. @throws {Error} */
export async function raise(
  root: string,
  options: KeeperOptions,
  onDoing: (text: string) => void,
): Promise<UpState> {
  const keeper = fork(KEEPER_FILE, [JSON.stringify(options)], {
    detached: true,
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  const kept = await new Promise<Kept>((resolve, reject) => {
    keeper.on('message', (message: FromKeeper) => {
      if (message.type === 'ready') resolve(message.kept);
      else if (message.type === 'doing') onDoing(message.text);
      else reject(new Error(message.text));
    });
    keeper.on('error', reject);
    keeper.on('exit', () => reject(new Error('the process that kept the cluster has ended')));
  });
  const { lab, scenario, seed } =
    'healthy' in options ? { lab: options.healthy, scenario: 'healthy', seed: 1 } : options;
  const startedAt = startOf(kept.pid) ?? '';
  const state: UpState = { ...kept, lab, scenario, seed, startedAt };
  try {
    mkdirSync(upFolder(root), { recursive: true });
    writeWhole(stateFile(root, lab), `${JSON.stringify(state, null, 2)}\n`);
  } catch (error) {
    // A cluster that no command finds would stay up for ever.
    keeper.kill();
    throw error;
  }
  const known: ToKeeper = { type: 'known' };
  await new Promise<void>((resolve) => {
    keeper.once('disconnect', resolve);
    keeper.send(known);
  });
  keeper.unref();
  return state;
}

/** What is up; files of keepers that are gone are removed. */
export function allUp(root: string): UpState[] {
  if (!existsSync(upFolder(root))) return [];
  // Any other file may be one that a `lab up` is just writing.
  const names = readdirSync(upFolder(root)).filter((name) => name.endsWith('.json'));
  return names.flatMap((name) => {
    const file = join(upFolder(root), name);
    try {
      const state = JSON.parse(readFileSync(file, 'utf8')) as UpState;
      if (state.startedAt && startOf(state.pid) === state.startedAt) return [state];
    } catch {
      // Not one of ours, or half written: of no use.
    }
    rmSync(file, { force: true });
    return [];
  });
}

/** The cluster of a lab, or the only one. @throws {UsageError} when there is none */
export function findUp(root: string, lab?: string): UpState {
  const all = allUp(root);
  const [only] = all;
  const found = lab === undefined && all.length === 1 ? only : all.find((up) => up.lab === lab);
  if (found) return found;
  const allowed = all.map((up) => up.lab);
  const isNode = all.some(({ nodes }) => nodes.some(({ name }) => name === lab));
  if ((lab === undefined || isNode) && all.length > 0) {
    const what = all.length > 1 ? 'several clusters are up' : `${lab} is a node, not a lab`;
    throw new UsageError({ what, allowed, todo: 'name the lab first' });
  }
  if (lab === undefined) throw new UsageError({ what: 'no cluster is up', todo: 'lab up <lab>' });
  const isMistyped = nearest(lab, allowed).length > 0;
  const todo = isMistyped ? 'give the name of one that is up' : `lab up ${lab}`;
  throw new UsageError({ what: `no cluster of ${lab} is up`, value: lab, allowed, todo });
}

/** Ends a cluster; resolves when nothing of it is left. */
export async function lower(root: string, up: UpState): Promise<void> {
  await ask(up, { type: 'down' }).catch(() => undefined);
  const isGone = () => startOf(up.pid) !== up.startedAt;
  await waitFor('the cluster to end', isGone, { withinMs: GONE_WITHIN_MS });
  forget(root, up.lab);
}

function forget(root: string, lab: string): void {
  rmSync(stateFile(root, lab), { force: true });
}

/** One command to a keeper, and its answer. */
export function ask(up: UpState, message: Command): Promise<KeeperAnswer> {
  return new Promise((resolve, reject) => {
    const client = connect(up.socket);
    client.on('error', reject);
    client.on('close', () => resolve({ type: 'gone' }));
    createInterface({ input: client })
      .on('error', reject)
      .on('line', (line) => {
        resolve(JSON.parse(line) as KeeperAnswer);
        client.end();
      });
    client.write(`${JSON.stringify(message)}\n`);
  });
}

/** An operation on a node. @throws {Error} as the node does */
export async function operate(
  up: UpState,
  node: string,
  op: string,
  ...args: readonly unknown[]
): Promise<unknown> {
  return resultIn(await ask(up, { type: 'op', node, op, args }));
}

/** Causes a fault, and resolves to what has happened. @throws {ServerError} */
export async function strike(
  up: UpState,
  fault: Extract<Command, { type: 'fault' }>,
): Promise<unknown> {
  requireCurrent(up);
  return resultIn(await ask(up, fault));
}

/** Undefined when the cluster is gone. */
export async function overviewOf(up: UpState): Promise<Overview | undefined> {
  requireCurrent(up);
  const answer = await ask(up, { type: 'look' }).catch(() => undefined);
  return answer?.type === 'overview' ? answer.overview : undefined;
}

function requireCurrent({ system, lab }: UpState): void {
  if (system !== undefined) return;
  const what = `an older version has started this cluster of ${lab}`;
  throw new UsageError({ what, todo: `lab down ${lab}, then up again` });
}

function resultIn(answer: KeeperAnswer): unknown {
  const reply: Reply | undefined = answer.type === 'reply' ? answer.reply : undefined;
  if (reply === undefined) throw new Error('the process that kept the cluster has ended: lab up');
  if (reply.ok) return reply.value;
  throw errorOf(reply.fault);
}
