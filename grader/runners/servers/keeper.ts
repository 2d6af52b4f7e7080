/**
 * Keeps a broken cluster for a person: the process behind `lab up`. It runs the script of a scenario
 * as grading does, up to the point where the submission would repair; there it waits. Commands come
 * over a socket in the cluster's folder; `check` lets the script go on to its verdict. With `--healthy`
 * there is no script but clients that write, and the person does the breaking.
 */
import { chmodSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { isOnServers, scenariosOf } from '../../lab/lab.ts';
import { loadLab } from '../../lab/load.ts';
import type { SeedResult } from '../../results/report.ts';
import { findBackend } from '../../servers/backend.ts';
import { ServerError } from '../../servers/common.ts';
import { FAULTS, type FaultName } from '../../servers/harness/cluster/faults.ts';
import { healthOf, type NodeHealth } from '../../servers/harness/cluster/health.ts';
import type { Request } from '../../servers/harness/cluster/operations.ts';
import type { Servers } from '../../servers/harness/cluster/servers.ts';
import { type Tally, Traffic } from '../../servers/harness/cluster/traffic.ts';
import {
  type Interceptor,
  type Reply,
  RequestHandler,
  replyOf,
} from '../../servers/harness/drill/requests.ts';
import type { System } from '../../servers/system.ts';
import { loadSystem, type SystemName } from '../../servers/systems.ts';
import { type Conduct, conduct } from './run.ts';

export type KeeperOptions =
  | {
      readonly lab: string;
      readonly scenario: string;
      readonly seed: number;
      readonly keepIn: string;
    }
  | { readonly healthy: SystemName };

export interface Overview {
  readonly nodes: readonly NodeHealth[];
  /** Only a cluster that began healthy has clients that count. */
  readonly tally: Tally | undefined;
}

/** What the keeper tells `lab up`. */
export interface Kept {
  /** Absent in what older versions have written: PostgreSQL, with a keeper that knows neither `fault` nor `look`. */
  readonly system?: SystemName;
  readonly pid: number;
  readonly socket: string;
  readonly backend: string;
  readonly nodes: readonly {
    readonly name: string;
    readonly port: number;
    readonly dataDir: string;
    readonly about?: string;
  }[];
  readonly archiveDir: string;
  /** The servers' password, for `PGPASSFILE`; absent in what older versions have written, whose servers ask for none. */
  readonly passFile?: string;
  /** False when the scenario judges code: there is nothing for a person to repair. */
  readonly byHand: boolean;
}

export type FromKeeper =
  | { readonly type: 'doing'; readonly text: string }
  | { readonly type: 'ready'; readonly kept: Kept }
  | { readonly type: 'trouble'; readonly text: string };

export interface ToKeeper {
  readonly type: 'known';
}

export type Command =
  | ({ readonly type: 'op' } & Request)
  | {
      readonly type: 'fault';
      readonly fault: FaultName;
      readonly node: string;
      readonly others: readonly string[];
    }
  | { readonly type: 'look' }
  | { readonly type: 'check' }
  | { readonly type: 'down' };

export type KeeperAnswer =
  | { readonly type: 'reply'; readonly reply: Reply }
  /** `again`: that of an earlier check, as the check itself changes the cluster. */
  | { readonly type: 'verdict'; readonly result: SeedResult; readonly again: boolean }
  | { readonly type: 'overview'; readonly overview: Overview }
  | { readonly type: 'gone' };

const tell = (message: FromKeeper) => process.connected && process.send?.(message, () => {});
const options = JSON.parse(process.argv[2] ?? '{}') as KeeperOptions;
const down = new AbortController();
let letGo = () => {};
let verdict: Promise<SeedResult> | undefined;
let traffic: Traffic | undefined;
let isChecked = false;
/** Whether `lab up` has written down where this cluster is: from then on `lab down` finds it. */
let isKnown = false;

async function serve(cluster: Servers): Promise<string> {
  const handler = new RequestHandler(cluster, { intercept: unlessFrozen(cluster) });
  const socket = join(cluster.folder, 'keeper.sock');
  const server = createServer((client) => {
    client.on('error', () => {});
    createInterface({ input: client })
      .on('error', () => {})
      .on('line', (line) => {
        void answer(cluster, handler, JSON.parse(line) as Command).then((reply) =>
          say(client, reply),
        );
      });
  });
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  chmodSync(socket, 0o600);
  return socket;
}

function say(client: Socket, answer: KeeperAnswer): void {
  client.write(`${JSON.stringify(answer)}\n`, () => {
    if (answer.type === 'gone') down.abort();
  });
}

async function answer(
  cluster: Servers,
  handler: RequestHandler,
  command: Command,
): Promise<KeeperAnswer> {
  if (command.type === 'op') return { type: 'reply', reply: await handler.perform(command) };
  if (command.type === 'fault') {
    const strike = () =>
      FAULTS[command.fault].strike(cluster.node(command.node), cluster, command.others);
    return { type: 'reply', reply: await replyOf(strike) };
  }
  if (command.type === 'look') {
    const nodes = await healthOf(cluster);
    return { type: 'overview', overview: { nodes, tally: await traffic?.tally(nodes) } };
  }
  if (command.type === 'down') return { type: 'gone' };
  const again = isChecked;
  isChecked = true;
  letGo();
  return verdict ? { type: 'verdict', result: await verdict, again } : { type: 'gone' };
}

/** A machine that stands still would let a person wait for ever. */
function unlessFrozen(cluster: Servers): Interceptor {
  return async ({ node, op }, perform) => {
    if (op === 'logTail' || !cluster.node(node).isPaused) return perform();
    throw new ServerError(`${node} is frozen: heal it first`);
  };
}

/** Nothing is broken, and nothing will be judged. */
function healthyScenario({ healthy: { nodes, ...cluster } }: System): Conduct['scenario'] {
  return {
    nodes,
    cluster,
    async run(drill) {
      traffic = await Traffic.start(drill.cluster);
      drill.atEnd(async () => traffic?.stop());
      await drill.open();
    },
  };
}

async function whatToKeep(): Promise<
  { on: SystemName } & Pick<Conduct, 'scenario' | 'seed' | 'keepIn'>
> {
  if ('healthy' in options) {
    const on = options.healthy;
    return { on, scenario: healthyScenario(await loadSystem(on)), seed: 1 };
  }
  const lab = await loadLab(options.lab);
  if (!isOnServers(lab)) throw new Error(`${options.lab} does not run on real servers`);
  const scenario = scenariosOf(lab).find(({ id }) => id === options.scenario);
  if (scenario === undefined) throw new Error(`${options.lab} has no ${options.scenario}`);
  return { on: lab.on, scenario, seed: options.seed, keepIn: options.keepIn };
}

async function main(): Promise<void> {
  const { on, scenario, seed, keepIn } = await whatToKeep();
  const backend = await findBackend(on);
  tell({
    type: 'doing',
    text: `${scenario.nodes} server${scenario.nodes === 1 ? '' : 's'}, ${backend.words}`,
  });
  let settle: (result: SeedResult) => void = () => {};
  verdict = new Promise((resolve) => {
    settle = resolve;
  });
  const result = await conduct({
    system: await loadSystem(on),
    backend,
    scenario,
    seed,
    keepIn,
    signal: down.signal,
    equip(cluster) {
      const hand = async (byHand: boolean) => {
        const socket = await serve(cluster);
        const { nodes: about, hasArchive, passFile } = await cluster.introduce();
        const nodes = cluster.nodes.map(({ name, port, dataDir }, i) => ({
          name,
          port,
          dataDir,
          about: about[i],
        }));
        const archiveDir = hasArchive ? cluster.archiveDir : '';
        const kept = {
          system: on,
          pid: process.pid,
          socket,
          backend: backend.words,
          nodes,
          archiveDir,
          passFile,
          byHand,
        };
        tell({ type: 'ready', kept });
        await new Promise<void>((resolve) => {
          letGo = byHand ? resolve : () => {};
        });
      };
      // A scenario may open several programs.
      let opened: Promise<void> | undefined;
      const open = () => {
        opened ??= hand(false);
        return opened as Promise<never>;
      };
      return { open, byHand: () => hand(true) };
    },
    async onJudged(judged) {
      settle(judged);
      if (judged.undecided) tell({ type: 'trouble', text: judged.undecided });
      // The servers stay up to be looked at, until `lab down`.
      await new Promise((resolve) => down.signal.addEventListener('abort', resolve));
    },
  });
  if (result.undecided) tell({ type: 'trouble', text: result.undecided });
}

for (const name of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(name, () => down.abort());
process.on('message', (message: ToKeeper) => {
  isKnown = message.type === 'known';
  process.disconnect?.();
});
// `lab up` was ended while the servers were starting: nobody would ever find them.
process.on('disconnect', () => {
  if (!isKnown) down.abort();
});
main()
  .catch((error: Error) => tell({ type: 'trouble', text: error.message }))
  .finally(() => process.exit());
