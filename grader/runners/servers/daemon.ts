/**
 * The daemon behind `lab up`. It runs a scenario as a grading does, but pauses where the submission
 * would repair the cluster, so that a person can. Requests arrive on a socket in the cluster's
 * folder, and `check` resumes the scenario to get its verdict. With `--healthy` there is no
 * scenario, only clients that write, and the person injects the faults. A student's own store runs
 * in the same way, with a gateway for real clients.
 */

import { once } from 'node:events';
import { chmodSync } from 'node:fs';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import type { LoadedBundle } from '../../bundler/loaded-bundle.ts';
import { isServerLab, scenariosOf } from '../../lab/lab.ts';
import { loadLab } from '../../lab/load.ts';
import type { SeedResult } from '../../results/report.ts';
import { provideBackend } from '../../servers/backend.ts';
import { ServerError } from '../../servers/common.ts';
import { FAULTS } from '../../servers/harness/cluster/faults.ts';
import { healthOf } from '../../servers/harness/cluster/health.ts';
import { CLIENTS } from '../../servers/harness/cluster/links.ts';
import type { Servers } from '../../servers/harness/cluster/servers.ts';
import { Traffic } from '../../servers/harness/cluster/traffic.ts';
import { toolInput } from '../../servers/harness/machines/tool-input.ts';
import type { ScenarioContext } from '../../servers/harness/scenario/context.ts';
import {
  RequestHandler,
  type RequestInterceptor,
  replyOf,
} from '../../servers/harness/scenario/requests.ts';
import { openNamespaceBackend } from '../../servers/network/backend.ts';
import type { System } from '../../servers/system.ts';
import { StoreServers } from '../../servers/systems/store/cluster.ts';
import { commandsOf, runCommand } from '../../servers/systems/store/commands.ts';
import { Gateway } from '../../servers/systems/store/gateway.ts';
import { keepClustersOnDisk, openStoreBackend } from '../../servers/systems/store/installation.ts';
import { serveGateway } from '../../servers/systems/store/port.ts';
import { ReadBack } from '../../servers/systems/store/read-back.ts';
import { loadSystem, type SystemName } from '../../servers/systems.ts';
import type {
  ClusterInfo,
  DaemonOptions,
  DaemonRequest,
  DaemonResponse,
  FromDaemon,
  ToDaemon,
} from './daemon-protocol.ts';
import { beginEpisode, type Episode } from './episode.ts';
import { runScenario, type ScenarioRun } from './run.ts';
import { isLiveLab, storeSpecOf } from './store.ts';

type StoreOptions = Extract<DaemonOptions, { store: string }>;

const notifyParent = (message: FromDaemon) =>
  process.connected && process.send?.(message, () => {});
let options: DaemonOptions;
const shutdown = new AbortController();
let resumeScenario = () => {};
let verdict: Promise<SeedResult> | undefined;
let traffic: Traffic | undefined;
let isChecked = false;
let endEpisode: (() => Episode) | undefined;
let store:
  | { readonly cluster: StoreServers; readonly gateway: Gateway; readonly readBack: ReadBack }
  | undefined;
const storeArrived = Promise.withResolvers<{ bundle: LoadedBundle; listener: Server }>();
/** True once `lab up` has written the state file by which `lab down` finds this daemon. */
let isRegistered = false;

async function serve(cluster: Servers): Promise<string> {
  const handler = new RequestHandler(cluster, { intercept: interceptorOf(cluster) });
  const socket = join(cluster.folder, 'daemon.sock');
  const server = createServer((client) => {
    const input = new PassThrough();
    const askForInput = () => {
      respond(client, { type: 'wants-input' });
      return input;
    };
    client.on('error', () => {}).on('close', () => input.end());
    createInterface({ input: client })
      .on('error', () => {})
      .on('line', async (line) => {
        const request = parseRequest(line);
        if (request === undefined) client.destroy();
        else if (request.type === 'input') {
          if (request.bytes === undefined) input.end();
          else input.write(request.bytes, 'base64');
        } else {
          const source = request.type === 'op' && request.hasInput ? askForInput : undefined;
          respond(client, await toolInput.run(source, () => handle(cluster, handler, request)));
        }
      });
  });
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  chmodSync(socket, 0o600);
  return socket;
}

/** Opens the socket, and tells `lab up` that the cluster is ready. */
async function announce(
  cluster: Servers,
  fields: Pick<ClusterInfo, 'system' | 'backend' | 'topology' | 'byHand' | 'store'>,
): Promise<void> {
  const socket = await serve(cluster);
  const { nodes: about, hasArchive, passFile } = await cluster.describeCluster();
  const nodes = cluster.nodes.map(({ name, port, dataDir }, i) => ({
    name,
    port,
    dataDir,
    about: about[i],
  }));
  const archiveDir = hasArchive ? cluster.archiveDir : '';
  notifyParent({
    type: 'ready',
    info: { ...fields, pid: process.pid, socket, nodes, archiveDir, passFile },
  });
}

/** A killed client can leave a partial line, which must not crash the daemon. */
function parseRequest(line: string): DaemonRequest | undefined {
  try {
    return JSON.parse(line) ?? undefined;
  } catch {
    return undefined;
  }
}

function respond(client: Socket, response: DaemonResponse): void {
  client.write(`${JSON.stringify(response)}\n`, () => {
    if (response.type === 'gone') shutdown.abort();
  });
}

async function handle(
  cluster: Servers,
  handler: RequestHandler,
  request: Exclude<DaemonRequest, { type: 'input' }>,
): Promise<DaemonResponse> {
  if (request.type === 'op') return { type: 'reply', reply: await handler.perform(request) };
  if (request.type === 'fault') {
    const inject = () =>
      FAULTS[request.fault].inject(cluster.node(request.node), cluster, request.others);
    const reply = await replyOf(inject);
    if (reply.ok)
      store?.cluster.noteFault([request.fault, request.node, ...request.others].join(' '));
    return { type: 'reply', reply };
  }
  if (request.type === 'look') {
    const nodes = await healthOf(cluster);
    const stats = await traffic?.collectStats(nodes);
    const tally = stats && store ? store.cluster.completeStats(stats) : stats;
    if (endEpisode) await hideOwnSessions(cluster);
    return {
      type: 'overview',
      overview: { nodes: [...nodes, ...(store?.cluster.clients.problems() ?? [])], tally },
    };
  }
  if (request.type === 'history')
    return store ? { type: 'history', history: store.cluster.recording } : { type: 'gone' };
  if (request.type === 'down') return { type: 'gone' };
  const again = isChecked;
  isChecked = true;
  const episode = endEpisode?.();
  resumeScenario();
  return verdict ? { type: 'verdict', result: await verdict, again, episode } : { type: 'gone' };
}

/** Where the grader has looked last would point at the cause of an incident. */
async function hideOwnSessions({ nodes }: Servers): Promise<void> {
  await Promise.all(nodes.map((node) => node.hideGraderSessions()));
}

function interceptorOf(cluster: Servers): RequestInterceptor {
  return async ({ node, op, args }, perform) => {
    if (store && node === CLIENTS) {
      if (op === 'logTail') return store.cluster.clients.logTail(Number(args[0]));
      if (op === 'doubtAll') return store.cluster.ledger.doubtAll();
      if (op === 'readBackProgress') return store.readBack.progress();
      return runCommand(store.gateway, args.map(String));
    }
    // A request to a frozen node would hang for ever.
    if (op === 'logTail' || !cluster.node(node).isPaused) return perform();
    throw new ServerError(`${node} is frozen: heal it first`);
  };
}

/** A scenario that only starts clients. It breaks nothing and has no verdict. */
function healthyScenario({ defaultSpec: { nodes, ...cluster } }: System): ScenarioRun['scenario'] {
  return {
    nodes,
    cluster,
    async run(ctx) {
      traffic = await Traffic.start(ctx.cluster);
      ctx.atEnd(async () => traffic?.stop());
      await ctx.open();
    },
  };
}

async function resolveTarget(
  options: Exclude<DaemonOptions, StoreOptions>,
): Promise<{ on: SystemName } & Pick<ScenarioRun, 'scenario' | 'seed' | 'recordDir'>> {
  if ('healthy' in options) {
    const on = options.healthy;
    return { on, scenario: healthyScenario(await loadSystem(on)), seed: 1 };
  }
  const lab = await loadLab(options.lab);
  if (!isServerLab(lab)) throw new Error(`${options.lab} does not run on real servers`);
  const scenario = scenariosOf(lab).find(({ id }) => id === options.scenario);
  if (scenario === undefined) throw new Error(`${options.lab} has no ${options.scenario}`);
  return { on: lab.on, scenario, seed: options.seed, recordDir: options.recordDir };
}

async function runStore({ store: slug, source, network }: StoreOptions): Promise<void> {
  const lab = await loadLab(slug);
  if (!isLiveLab(lab)) throw new Error(`${slug} has no store to run`);
  const { bundle, listener } = await storeArrived.promise;
  keepClustersOnDisk();
  const local = openStoreBackend();
  const namespaceBackend = network === 'real' ? await openNamespaceBackend(local) : undefined;
  const spec = storeSpecOf(lab, source, bundle);
  notifyParent({ type: 'progress', text: `${slug} ${local.description}` });
  const cluster = await StoreServers.create(namespaceBackend ?? local, spec);
  try {
    const openSession = () => cluster.openSession();
    const readBack = new ReadBack(cluster.ledger, openSession);
    store = { cluster, gateway: new Gateway(lab.live, openSession), readBack };
    serveGateway(store.gateway, listener.removeAllListeners('connection'));
    traffic = await Traffic.start(cluster);
    const { port } = listener.address() as AddressInfo;
    await announce(cluster, {
      system: 'store',
      backend: local.description,
      topology: namespaceBackend?.topology,
      byHand: false,
      store: { port, guarantee: lab.live.guarantee, commands: commandsOf(lab.live) },
    });
    if (!shutdown.signal.aborted) await once(shutdown.signal, 'abort');
  } finally {
    traffic?.stop();
    store?.readBack.stop();
    await cluster.destroy();
  }
}

async function main(): Promise<void> {
  if ('store' in options) return runStore(options);
  const { on, scenario, seed, recordDir } = await resolveTarget(options);
  const isNetworkReal = 'healthy' in options && options.network === 'real';
  const namespaceBackend = isNetworkReal ? await openNamespaceBackend(on) : undefined;
  const backend =
    namespaceBackend ??
    (await provideBackend(on, scenario.requires, (command) =>
      notifyParent({
        type: 'progress',
        text: `to fetch an image, once, which can take minutes: ${command}`,
      }),
    ));
  notifyParent({
    type: 'progress',
    text: `${scenario.nodes} server${scenario.nodes === 1 ? '' : 's'}, ${backend.description}`,
  });
  let resolveVerdict: (result: SeedResult) => void = () => {};
  verdict = new Promise((resolve) => {
    resolveVerdict = resolve;
  });
  let context: ScenarioContext | undefined;
  const result = await runScenario({
    system: await loadSystem(on),
    backend,
    scenario: {
      ...scenario,
      run(ctx: ScenarioContext) {
        context = ctx;
        return scenario.run(ctx as never);
      },
    },
    seed,
    recordDir,
    signal: shutdown.signal,
    attach(cluster) {
      const waitForOperator = async (byHand: boolean) => {
        if (context && 'lab' in options && options.isIncident) {
          endEpisode = beginEpisode(context, {
            lab: options.lab,
            scenario: options.scenario,
            seed,
          });
          await hideOwnSessions(cluster);
        }
        await announce(cluster, {
          system: on,
          backend: backend.description,
          topology: namespaceBackend?.topology,
          byHand,
        });
        await new Promise<void>((resolve) => {
          resumeScenario = byHand ? resolve : () => {};
        });
      };
      // A scenario may open several programs.
      let opened: Promise<void> | undefined;
      const open = () => {
        opened ??= waitForOperator(false);
        return opened as Promise<never>;
      };
      return { open, waitForManualRepair: () => waitForOperator(true) };
    },
    async onVerdict(seedResult) {
      resolveVerdict(seedResult);
      if (seedResult.undecided) notifyParent({ type: 'error', text: seedResult.undecided });
      // The servers stay up for inspection until `lab down`.
      await new Promise((resolve) => shutdown.signal.addEventListener('abort', resolve));
    },
  });
  if (result.undecided) notifyParent({ type: 'error', text: result.undecided });
}

for (const name of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const)
  process.on(name, () => shutdown.abort());
process.on('message', (message: ToDaemon, handle) => {
  if (message.type === 'options') return start(message.options);
  if (message.type === 'store') {
    // Until the store is up, callers are turned away.
    const listener = (handle as Server).on('connection', (socket) => socket.destroy());
    storeArrived.resolve({ bundle: message.bundle, listener });
    return;
  }
  isRegistered = true;
  process.disconnect?.();
});
// If `lab up` exits before it has registered the cluster, no command could find it.
process.on('disconnect', () => {
  if (!isRegistered) shutdown.abort();
});

function start(given: DaemonOptions): void {
  options = given;
  main()
    .catch((error: Error) => {
      const isOwnFault = 'store' in options && error instanceof ServerError;
      notifyParent({ type: 'error', text: error.message, isOwnFault });
    })
    .finally(() => process.exit());
}
