/** `lab doctor`: finds out what works on this machine by trying it. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, freemem, totalmem } from 'node:os';
import { join } from 'node:path';
import { isOnServers } from '../../grader/lab/lab.ts';
import type { AnyServerScenario } from '../../grader/lab/scenario.ts';
import { WORKER_FILE } from '../../grader/os/paths.ts';
import { wrap } from '../../grader/results/text.ts';
import {
  type Backend,
  describeCapabilities,
} from '../../grader/servers/harness/machines/machine.ts';
import { loadSystem, SYSTEM_NAMES, type SystemName } from '../../grader/servers/systems.ts';
import { defineCommand } from '../command.ts';
import type { Ui } from '../terminal/ui.ts';
import { labOrLast } from '../workspace/select.ts';
import { displayPath, findWorkspace } from '../workspace/workspace.ts';

const MB = 1024 * 1024;
const SERVER_COLUMNS = 22;
const MEMORY_MB_MIN = 500;

/** A check returns what it found, or throws an error that says how to fix the problem. */
type Check = readonly [name: string, run: () => Promise<string> | string];

/** Requires `^20.19 || >=22.8`. The versions in between lack `vm.constants.DONT_CONTEXTIFY`. */
export function isNodeSupported(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major === 20) return minor >= 19;
  return major > 22 || (major === 22 && minor >= 8);
}

const CHECKS: readonly Check[] = [
  [
    'Node',
    () => {
      if (isNodeSupported(process.versions.node)) return process.version;
      throw new Error(
        `${process.version} lacks a way to keep nodes apart: install Node 22.8 or newer, or 20.19`,
      );
    },
  ],
  ['Cores', () => `${availableParallelism()}, one worker process each`],
  [
    'Memory',
    () => {
      const text = `${Math.round(totalmem() / MB)} MB, ${Math.round(freemem() / MB)} MB free`;
      if (totalmem() / MB >= MEMORY_MB_MIN) return text;
      throw new Error(`${text}: use --jobs 1`);
    },
  ],
  [
    'Compiler',
    async () => {
      const { transform, version } = await import('esbuild');
      const { code } = await transform('const x: number = 1;', { loader: 'ts' });
      if (code.includes('number')) throw new Error('esbuild does not translate TypeScript: npm ci');
      return `esbuild ${version}`;
    },
  ],
  [
    'Worker',
    () => {
      if (existsSync(WORKER_FILE)) return displayPath(WORKER_FILE);
      throw new Error(`${WORKER_FILE} is missing: npm run prepare`);
    },
  ],
  [
    'Files',
    () => {
      const root = findWorkspace();
      const folder = join(root, '.lab');
      mkdirSync(folder, { recursive: true });
      const probe = join(folder, `probe.${process.pid}`);
      writeFileSync(probe, 'probe');
      rmSync(probe);
      return `${root} is writable`;
    },
  ],
  [
    'Labs',
    async () => {
      const { course } = await import('../../grader/lab/catalog.ts');
      const labs = await Promise.all(course.map(({ slug }) => labOrLast('', slug).load()));
      return labs.map((lab) => lab.slug).join(', ');
    },
  ],
];

export const command = defineCommand({
  summary: 'show what works on this machine',
  async run(ui) {
    let isHealthy = true;
    for (const [name, run] of CHECKS) {
      try {
        ui.out(...formatCheck(ui.style.colours.green('✓'), name, await run(), 10));
      } catch (error) {
        isHealthy = false;
        ui.out(...formatCheck(ui.style.colours.red('✗'), name, (error as Error).message, 10));
      }
    }
    await showServers(ui);
    return isHealthy ? 0 : 3;
  },
});

async function showServers(ui: Ui): Promise<void> {
  const { green, yellow, bold } = ui.style.colours;
  const { supportsMountNamespaces } = await import(
    '../../grader/servers/harness/machines/mount-namespace.ts'
  );
  const confinement = supportsMountNamespaces()
    ? 'what runs on a node cannot write outside of its cluster'
    : 'not for local binaries: commands that name a file outside are refused, but what a server is told to run is not held back (Linux does that, and containers)';
  ui.out(
    '',
    bold('Labs on real servers (FAULTLAB_BACKEND chooses; default: the first that works)'),
    ...formatCheck(supportsMountNamespaces() ? green('✓') : yellow('-'), 'sandbox', confinement),
  );
  for (const name of SYSTEM_NAMES) ui.out('', ...(await checkSystem(ui, name)));
}

/** Boots a cluster on each backend of a system, and reports which labs can run here. */
async function checkSystem(ui: Ui, name: SystemName): Promise<string[]> {
  const { green, yellow, bold } = ui.style.colours;
  const system = await loadSystem(name);
  const lines = [bold(system.title)];
  let preferred: Backend | undefined;
  for (const [kind, open] of Object.entries(system.backends)) {
    try {
      const backend = await open();
      const startMs = performance.now();
      const cluster = await system.create(backend, system.healthy);
      const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
      await cluster.destroy();
      preferred ??= backend;
      const what = `${backend.description}; ${cluster.nodes.length} servers in ${seconds} s`;
      lines.push(...formatCheck(green('✓'), kind, what));
    } catch (error) {
      lines.push(...formatCheck(yellow('-'), kind, (error as Error).message));
    }
  }
  for (const { slug, scenarios } of await labsOn(name)) {
    const needs = scenarios.flatMap(({ requires = [] }) => requires);
    const missing = [...new Set(needs)].filter((name) => !preferred?.capabilities.has(name));
    const reason = preferred ? `not here: no ${describeCapabilities(missing)}` : 'no backend works';
    const isRunnable = preferred !== undefined && missing.length === 0;
    lines.push(
      ...formatCheck(
        isRunnable ? green('✓') : yellow('-'),
        slug,
        isRunnable ? `on ${preferred?.kind}` : reason,
      ),
    );
  }
  return lines;
}

function formatCheck(mark: string, name: string, text: string, columns = SERVER_COLUMNS): string[] {
  const [first = '', ...rest] = wrap(text, 78 - columns);
  const margin = ' '.repeat(columns + 2);
  return [`${mark} ${name.padEnd(columns)}${first}`, ...rest.map((line) => margin + line)];
}

async function labsOn(
  system: SystemName,
): Promise<{ slug: string; scenarios: readonly AnyServerScenario[] }[]> {
  const { course } = await import('../../grader/lab/catalog.ts');
  const labs = await Promise.all(course.map(({ load }) => load()));
  return labs
    .filter(isOnServers)
    .filter(({ on }) => on === system)
    .map(({ slug, parts }) => {
      return { slug, scenarios: parts.flatMap((part) => part.scenarios) };
    });
}
