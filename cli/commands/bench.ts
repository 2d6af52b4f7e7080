/** `lab bench [lab]`: measures a student's store on this machine, beside the reference and etcd. */
import { existsSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { solutionFolder } from '../../grader/os/paths.ts';
import { problemLines } from '../../grader/report/terminal.ts';
import { plural, wrap } from '../../grader/results/text.ts';
import {
  buildStore,
  isLiveLab,
  type LiveLab,
  type StoreSource,
  storeSpecOf,
} from '../../grader/runners/servers/store.ts';
import { openBackend, whyPlatformUnsupported } from '../../grader/servers/backend.ts';
import type { Contender } from '../../grader/servers/bench/contender.ts';
import { startEtcd } from '../../grader/servers/bench/etcd.ts';
import {
  type BenchWorkload,
  FILL_TIMEOUT_MS,
  type Measurement,
  measure,
  quantile,
  VALUE_BYTES,
} from '../../grader/servers/bench/measure.ts';
import { startOwnStore } from '../../grader/servers/bench/own-store.ts';
import { ServerError } from '../../grader/servers/common.ts';
import { keepClustersOnDisk } from '../../grader/servers/systems/store/installation.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { defineCommand } from '../command.ts';
import { saveFigures } from '../publish/figures.ts';
import { chooseSource, referenceSourceOf, SOURCE_OPTIONS } from '../servers/own-store.ts';
import { UsageError } from '../terminal/errors.ts';
import { StatusLine } from '../terminal/progress.ts';
import { resolveLab } from '../workspace/select.ts';
import { hashSources } from '../workspace/source-hashes.ts';
import { findWorkspace, workFolder } from '../workspace/workspace.ts';

const LABEL_WIDTH = 26;
const CELL_WIDTH = 14;

interface Entrant {
  readonly name: string;
  readonly start: () => Promise<Contender>;
  readonly rounds: Measurement[];
}

export const command = defineCommand({
  summary: 'measure your store on this machine, beside the reference and etcd',
  arguments: { lab: { type: 'optional' } },
  options: {
    clients: {
      type: 'count',
      value: 'count',
      min: 1,
      max: 256,
      default: 32,
      help: 'how many operations run at a time',
    },
    keys: {
      type: 'count',
      value: 'count',
      min: 1,
      max: 100_000,
      default: 100,
      help: 'how many keys they use in turn',
    },
    seconds: {
      type: 'count',
      value: 'count',
      min: 1,
      max: 600,
      default: 2,
      help: 'of writes, and of reads, in each round',
    },
    rounds: {
      type: 'count',
      value: 'count',
      min: 1,
      max: 100,
      default: 3,
      help: 'how often the stores take turns',
    },
    ...SOURCE_OPTIONS,
  },
  async run(ui, { lab: slug, clients, keys, seconds, rounds, ...sourceOptions }) {
    const root = findWorkspace();
    const lab = await resolveLab(root, slug);
    if (!isLiveLab(lab)) {
      const problem = `${lab.slug} is no key-value store that runs as real processes`;
      throw new UsageError({ problem, advice: 'name one that is, such as kv-raft' });
    }
    const source = chooseSource(root, lab, sourceOptions);
    const reason = whyPlatformUnsupported();
    if (reason !== undefined) {
      ui.err(...wrap(`lab: ${reason}`, 80));
      return 3;
    }
    keepClustersOnDisk();
    const workload = { clients, keys, durationMs: 1000 * seconds };
    const [load = 0] = loadavg();
    const code = hashSources(lab, { submission: source.folder, uses: source.uses });
    try {
      const { entrants, notes } = await entrantsOf(lab, source);
      await runRounds(entrants, workload, rounds);
      const method = `${plural(clients, 'client')}, ${plural(keys, 'key')}, values of ${VALUE_BYTES} bytes; the median of ${plural(rounds, 'round')}. All processes share ${plural(availableParallelism(), 'core')}, whose load was ${load.toFixed(1)} before.`;
      const remarks = [method];
      for (const entrant of entrants) {
        const held = Math.min(...entrant.rounds.map((round) => round.keys));
        if (held === keys) continue;
        const seconds = FILL_TIMEOUT_MS / 1000;
        remarks.push(
          `${entrant.name}: only ${plural(held, 'key')} were written in ${seconds} s, so it was measured with those.`,
        );
      }
      const table = tableOf(entrants);
      if (source.folder === workFolder(root, lab.slug))
        notes.push(saveFigures(source.folder, { code, table, remarks }));
      ui.out(...table.map(formatRow), '', ...wrap([...remarks, ...notes].join('\n'), 80));
      return 0;
    } catch (error) {
      if (error instanceof SubmissionBuildError) ui.out(...problemLines(error.problems, ui.style));
      else if (error instanceof ServerError)
        ui.err(
          ...wrap(`lab: ${error.message}`, 80),
          `  do: ${ui.command} test ${lab.slug} says what is wrong`,
        );
      else throw error;
      return 1;
    }
  },
});

/** `notes` say which stores are missing, and why. */
async function entrantsOf(lab: LiveLab, source: StoreSource) {
  const entrants: Entrant[] = [];
  const notes: string[] = [];
  const addStore = async (name: string, from: StoreSource) => {
    const spec = storeSpecOf(lab, from, await buildStore(lab, from));
    entrants.push({ name, start: () => startOwnStore(spec), rounds: [] });
  };
  if (source.folder !== solutionFolder(lab.slug)) await addStore('yours', source);
  if ([lab.slug, ...(lab.uses ?? [])].every((slug) => existsSync(solutionFolder(slug))))
    await addStore('reference', referenceSourceOf(lab));
  else notes.push('This copy of the course has no reference solution.');
  const etcd = await openBackend('etcd', 'local').catch(({ message }: Error) => {
    notes.push(`To compare with etcd: ${message}.`);
  });
  if (etcd)
    entrants.push({ name: `etcd ${etcd.version}`, start: () => startEtcd(etcd), rounds: [] });
  return { entrants, notes };
}

/** The stores take turns, each on a new cluster, so that a change of load hits them all. */
async function runRounds(entrants: readonly Entrant[], workload: BenchWorkload, count: number) {
  const status = new StatusLine();
  for (let round = 1; round <= count; round++) {
    for (const { name, start, rounds } of entrants) {
      const show = (phase: string) =>
        status.show(() => `round ${round} of ${count}, ${name}: ${phase}`, { immediate: true });
      try {
        show('start');
        await using contender = await start();
        rounds.push(await measure(contender, workload, show));
      } catch (error) {
        throw error instanceof ServerError ? new ServerError(`${name}: ${error.message}`) : error;
      } finally {
        status.clear();
      }
    }
  }
}

const formatRow = ([label = '', ...cells]: readonly string[]) =>
  label.padEnd(LABEL_WIDTH) + cells.map((cell) => cell.padStart(CELL_WIDTH)).join('');

function tableOf(entrants: readonly Entrant[]): string[][] {
  const line = (label: string, cells: readonly string[]) => [label, ...cells];
  const row = (label: string, figureOf: (round: Measurement) => number | undefined, digits = 0) =>
    line(
      label,
      entrants.map(({ rounds }) => {
        const median = quantile(
          rounds.flatMap((round) => figureOf(round) ?? []),
          0.5,
        );
        if (!Number.isFinite(median)) return Number.isNaN(median) ? '-' : 'never';
        return median.toLocaleString('en', {
          minimumFractionDigits: digits,
          maximumFractionDigits: digits,
        });
      }),
    );
  const failuresOf = ({ writes, reads }: Measurement) => writes.failures + reads.failures;
  const failures = entrants.map(({ rounds }) =>
    rounds.reduce((sum, round) => sum + failuresOf(round), 0),
  );
  return [
    line(
      '',
      entrants.map(({ name }) => name),
    ),
    ...(['writes', 'reads'] as const).flatMap((kind) => [
      row(`${kind} a second`, (round) => round[kind].perSecond),
      row('  median latency, ms', (round) => round[kind].medianMs, 1),
      row('  99th percentile, ms', (round) => round[kind].p99Ms, 1),
    ]),
    row('failover after a kill, ms', ({ failoverMs }) => failoverMs),
    ...(failures.some(Boolean) ? [line('failed, in all rounds', failures.map(String))] : []),
  ];
}
