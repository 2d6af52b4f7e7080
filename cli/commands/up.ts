/**
 * `lab up <lab> [scenario]`: starts a scenario's broken cluster to repair by hand, or a cluster to
 * break: a healthy one of a system, or the student's own store.
 */
import { join } from 'node:path';
import type { ServerLab } from '../../grader/lab/lab.ts';
import { isServerLab } from '../../grader/lab/lab.ts';
import type { AnyServerScenario } from '../../grader/lab/scenario.ts';
import { taskNamed } from '../../grader/progress/progress.ts';
import { problemLines } from '../../grader/report/terminal.ts';
import { wrap } from '../../grader/results/text.ts';
import type { DaemonOptions } from '../../grader/runners/servers/daemon-protocol.ts';
import {
  buildStore,
  isLiveLab,
  type LiveLab,
  type StoreSource,
} from '../../grader/runners/servers/store.ts';
import { whyPlatformUnsupported } from '../../grader/servers/backend.ts';
import { ServerError } from '../../grader/servers/common.ts';
import { CLIENTS_ADDRESS } from '../../grader/servers/network/namespaces.ts';
import { openPort } from '../../grader/servers/systems/store/port.ts';
import {
  isSystemName,
  loadSystem,
  SYSTEM_NAMES,
  type SystemName,
} from '../../grader/servers/systems.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { defineCommand } from '../command.ts';
import { BACKEND_OPTION, useBackend } from '../options.ts';
import {
  clusterNameOf,
  listClusters,
  type RunningCluster,
  startDaemon,
} from '../servers/daemons.ts';
import { chooseSource, SOURCE_OPTIONS } from '../servers/own-store.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { readProgress, recordEndOfTrack } from '../workspace/progress.ts';
import { requireScenario, resolveLab } from '../workspace/select.ts';
import { findWorkspace, workFolder } from '../workspace/workspace.ts';

/** One thousand above that of Redis, which may run here too. */
const DEFAULT_GATEWAY_PORT = 7379;

export const command = defineCommand({
  summary: 'start real servers: your own store, or the broken cluster of a lab',
  arguments: { lab: { type: 'optional' }, scenario: { type: 'optional' } },
  options: {
    seed: {
      type: 'count',
      value: 'seed',
      min: 0,
      help: 'the variant of the scenario (default: 1)',
    },
    healthy: {
      type: 'flag',
      help: `a whole cluster with clients, to break freely; in place of the lab, name a system: ${SYSTEM_NAMES.join(', ')}`,
    },
    backend: BACKEND_OPTION,
    network: {
      type: 'text',
      value: 'kind',
      help: 'for --healthy or your store, on Linux: real gives each node an address and a firewall of its own, for iptables and nft (default: proxy)',
    },
    port: {
      type: 'count',
      value: 'number',
      min: 0,
      max: 65_535,
      help: `where redis-cli and curl reach your store (default: ${DEFAULT_GATEWAY_PORT}, or else a free one)`,
    },
    ...SOURCE_OPTIONS,
  },
  async run(
    ui,
    { lab: slug, scenario: id, seed, healthy, network: kind, backend, ...storeOptions },
  ) {
    useBackend(backend);
    const network = parseNetwork(kind);
    const root = findWorkspace();
    if (healthy || isSystemName(slug)) {
      const system = requireSystem(slug);
      rejectStoreOptions(system, storeOptions);
      if (id !== undefined || seed !== undefined) {
        const problem = 'a healthy cluster has neither a scenario nor a seed';
        throw new UsageError({ problem, advice: `lab up ${system} --healthy` });
      }
      if (network === 'real' && !(await checkRealNetwork(ui))) return 3;
      return startCluster(ui, root, { healthy: system, network }, (state) =>
        describeHealthyCluster(ui, system, state),
      );
    }
    const lab = await resolveLab(root, slug);
    if (isLiveLab(lab)) {
      if (id !== undefined || seed !== undefined) {
        const problem = 'your store runs with neither a scenario nor a seed';
        throw new UsageError({ problem, advice: `lab up ${lab.slug}` });
      }
      const source = chooseSource(root, lab, storeOptions);
      if (network === 'real' && !(await checkRealNetwork(ui))) return 3;
      const exitCode = await startStore(ui, root, lab, {
        source,
        network,
        port: storeOptions.port,
      });
      if (exitCode === 0 && source.folder === workFolder(root, lab.slug)) {
        await recordEndOfTrack(root, lab.slug);
        if (taskNamed(await readProgress(root), lab.slug)?.best === 0) {
          const notice = `Your ${lab.slug} has not passed any scenario yet, so expect it to lose writes.`;
          ui.out('', ui.style.colours.yellow(notice), `Next: ${ui.command} test ${lab.slug}`);
        }
      }
      return exitCode;
    }
    if (network === 'real') {
      const problem =
        '--network real is for a healthy cluster: the faults of a lab need the proxies';
      throw new UsageError({ problem, advice: 'lab up <system> --healthy --network real' });
    }
    if (!isServerLab(lab)) {
      const problem = `${lab.slug} does not run on real servers: there are none to bring up`;
      throw new UsageError({ problem, advice: `lab test ${lab.slug}` });
    }
    rejectStoreOptions(lab.slug, storeOptions);
    const scenario = chooseScenario(lab, id);
    const recordDir = join(root, '.lab', 'servers', `${lab.slug}-${scenario.id}-hand`);
    const options = { lab: lab.slug, scenario: scenario.id, seed: seed ?? 1, recordDir };
    return startCluster(ui, root, options, (state) =>
      describeScenarioCluster(ui, lab, scenario, state),
    );
  },
});

function rejectStoreOptions(name: string, options: object): void {
  const [option] =
    Object.entries(options).find(([, value]) => value !== undefined && value !== false) ?? [];
  if (option === undefined) return;
  const flag = `--${option.replace(/[A-Z]/g, '-$&').toLowerCase()}`;
  const problem = `${flag} is for a store of your own, such as kv-raft, and ${name} is none`;
  throw new UsageError({ problem, advice: `leave ${flag} out` });
}

function parseNetwork(kind = 'proxy'): 'real' | undefined {
  if (kind === 'real') return kind;
  if (kind === 'proxy') return undefined;
  const problem = `there is no network ${JSON.stringify(kind)}`;
  throw new UsageError({
    problem,
    value: kind,
    allowed: ['proxy', 'real'],
    advice: 'give one of these',
  });
}

/** Whether this machine can build a real network. If not, prints why and what to do. */
async function checkRealNetwork(ui: Ui): Promise<boolean> {
  const { whyNetworkUnsupported } = await import('../../grader/servers/network/support.ts');
  const reason = await whyNetworkUnsupported();
  if (reason === undefined) return true;
  ui.err(
    ...wrap(`lab: --network real cannot work here: ${reason}`, 80),
    '  do: without that option, the fault cut partitions a cluster',
  );
  return false;
}

function requireSystem(name: string | undefined): SystemName {
  if (isSystemName(name)) return name;
  const problem = `--healthy needs the name of a system${name ? `, and got ${JSON.stringify(name)}` : ''}`;
  throw new UsageError({
    problem,
    value: name,
    allowed: SYSTEM_NAMES,
    advice: 'lab up <system> --healthy',
  });
}

async function startStore(
  ui: Ui,
  root: string,
  lab: LiveLab,
  {
    port,
    ...options
  }: { source: StoreSource; network: 'real' | undefined; port: number | undefined },
): Promise<number> {
  const prepare = async () => ({
    bundle: await buildStore(lab, options.source),
    listener: await openPort(port ?? DEFAULT_GATEWAY_PORT).catch(({ code }) => {
      if (port === undefined) return openPort(0);
      const problem = `port ${port} is ${code === 'EADDRINUSE' ? 'taken' : 'not allowed'}`;
      throw new UsageError({ problem, advice: 'give another --port, or 0 for any free one' });
    }),
  });
  const describe = async (state: RunningCluster) => describeStore(ui, state);
  return startCluster(ui, root, { store: lab.slug, ...options }, describe, prepare);
}

async function startCluster(
  ui: Ui,
  root: string,
  options: DaemonOptions,
  describe: (state: RunningCluster) => Promise<string[]>,
  prepareStore?: Parameters<typeof startDaemon>[3],
): Promise<number> {
  const reason = whyPlatformUnsupported();
  if (reason !== undefined) {
    ui.err(...wrap(`lab: ${reason}`, 80));
    return 3;
  }
  const name = clusterNameOf(options);
  const existingCluster = listClusters(root).find((state) => state.lab === name);
  if (existingCluster) {
    const scenarioSuffix =
      'lab' in options ? `: ${existingCluster.scenario}, variant ${existingCluster.seed}` : '';
    const problem = `a cluster of ${name} is up already${scenarioSuffix}`;
    throw new UsageError({ problem, advice: `lab shell ${name}, or lab down ${name} first` });
  }
  try {
    const onProgress = (text: string) => ui.err(...wrap(`lab: starting ${text}`, 80));
    const state = await startDaemon(root, options, onProgress, prepareStore);
    ui.out(...(await describe(state)));
    return 0;
  } catch (error) {
    if (error instanceof UsageError) throw error;
    if (error instanceof SubmissionBuildError) {
      ui.out(...problemLines(error.problems, ui.style));
      return 1;
    }
    const isOwnFault = error instanceof ServerError;
    const advice = isOwnFault ? `test ${name} says what is wrong` : 'doctor says what works here';
    ui.err(...wrap(`lab: ${(error as Error).message}`, 80), `  do: ${ui.command} ${advice}`);
    return isOwnFault ? 1 : 3;
  }
}

/** The scenario that was named, or the first that can be solved by hand. */
function chooseScenario(lab: ServerLab, id: string | undefined): AnyServerScenario {
  const scenarios = lab.parts.flatMap((part) => part.scenarios);
  const scenarioId =
    id === undefined ? scenarios.find((s) => s.byHand)?.id : requireScenario(lab, id).id;
  const scenario = scenarios.find((s) => s.id === (scenarioId ?? scenarios[0]?.id));
  if (scenario) return scenario;
  throw new UsageError({ problem: `${lab.slug} has no scenarios`, advice: 'lab list' });
}

function formatNodes({ nodes, archiveDir, passFile, topology }: RunningCluster): string[] {
  return [
    ...nodes.flatMap(({ name, port, dataDir, about }) => {
      const address = topology ? `  ${topology[name]?.address}` : '';
      const line = `  ${name}${address}  ${about}  port ${port}`;
      return line.length + dataDir.length <= 78
        ? `${line}  ${dataDir}`
        : [line, `      ${dataDir}`];
    }),
    ...(topology ? [`  clients  ${CLIENTS_ADDRESS}  (only lab shell reaches this network)`] : []),
    ...(archiveDir ? [`  archive  ${archiveDir}`] : []),
    ...(passFile && !topology
      ? [`  password  for programs of your own: PGPASSFILE=${passFile}`]
      : []),
  ];
}

function formatCommands(
  ui: Ui,
  commands: readonly (readonly [args: string, description: string])[],
): string[] {
  const width = Math.max(...commands.map(([args]) => args.length));
  return commands.map(
    ([args, description]) => `  ${ui.command} ${args.padEnd(width)}  ${description}`,
  );
}

async function describeHealthyCluster(
  ui: Ui,
  name: SystemName,
  state: RunningCluster,
): Promise<string[]> {
  const { title, shell } = await loadSystem(name);
  return [
    ui.style.colours.bold(`${title} is up, and two clients write. Break it.`),
    '',
    ...formatNodes(state),
    '',
    ...formatCommands(ui, [
      [`status ${name} --follow`, 'watch it, in another terminal'],
      [`shell ${name} n1 kill`, 'also freeze, cut, heal, wipe'],
      [`shell ${name} n1 start`, 'all that a node can do: help'],
      [`shell ${name} n2 ${shell.example}`, `${shell.client} on a node`],
      [`down ${name}`, 'ends it, leaving nothing behind'],
    ]),
    ...(state.topology
      ? [
          '',
          '  Each node has a firewall of its own:',
          `  ${ui.command} shell ${name} n1 iptables -A INPUT -s ${state.topology.n2?.address} -j DROP`,
        ]
      : []),
  ];
}

function describeStore(ui: Ui, { lab, nodes, store, topology }: RunningCluster): string[] {
  const url = `127.0.0.1:${store?.port}/kv/greeting`;
  const first = nodes[0]?.name;
  const addressOf = (name: string) => (topology ? `  ${topology[name]?.address}` : '');
  return [
    ui.style.colours.bold(`${lab} is up, and clients write and read. Talk to it, and break it.`),
    '',
    ...nodes.map(({ name, about }) => `  ${name}${addressOf(name)}  ${about}`),
    '',
    `  redis-cli -p ${store?.port} set greeting hello`,
    `  redis-cli -p ${store?.port} get greeting`,
    `  curl -X PUT -d hello ${url}`,
    `  curl ${url}`,
    '',
    ...formatCommands(ui, [
      [`status ${lab} --follow`, 'watch it, in another terminal'],
      [`shell ${lab} ${first} kill`, 'or kill -9 a pid; also pause, cut'],
      [`shell ${lab} ${first} start`, 'on its data, with your newest code'],
      [`verify ${lab}`, 'judges all that clients were told'],
      [`down ${lab}`, 'ends it, leaving nothing behind'],
    ]),
    ...(topology
      ? [
          '',
          `  ${ui.command} shell ${lab} ${first} iptables -A INPUT -s ${CLIENTS_ADDRESS} -j DROP`,
        ]
      : []),
  ];
}

async function describeScenarioCluster(
  ui: Ui,
  { slug, on }: ServerLab,
  scenario: AnyServerScenario,
  state: RunningCluster,
): Promise<string[]> {
  const { bold } = ui.style.colours;
  const { shell } = await loadSystem(on);
  // Skip auxiliary nodes, such as Patroni's etcd, whose names have no number.
  const lastNode = state.nodes.findLast(({ name }) => /\d$/.test(name))?.name ?? 'n1';
  return [
    ...wrap(scenario.title, 76).map((line, i) => bold(`${i === 0 ? scenario.id : '  '}  ${line}`)),
    '',
    ...formatNodes(state),
    '',
    ...wrap(`Look at: ${scenario.hint ?? scenario.title}`, 78).map((line) => `  ${line}`),
    '',
    ...formatCommands(ui, [
      [`shell ${slug} n1`, `${shell.client} on a node`],
      [`shell ${slug} ${lastNode} help`, 'all that a node can do'],
      [`status ${slug} --follow`, 'how each node is, live'],
      [`logs ${slug} ${lastNode}`, 'what a server has logged'],
      state.byHand
        ? [`verify ${slug}`, 'is it repaired? judges once']
        : [`test ${slug} ${scenario.id}`, 'judges code; look around here'],
      [`down ${slug}`, 'ends it, leaving nothing behind'],
    ]),
    '',
    `  variant ${state.seed} (--seed); handout: ${ui.command} read ${slug}`,
  ];
}
