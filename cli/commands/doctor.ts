/** `lab doctor`: finds out what works on this machine by trying it. */

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, freemem, totalmem } from 'node:os';
import { join } from 'node:path';
import { course } from '../../grader/lab/catalog.ts';
import { isServerLab, type Lab, type ServerLab } from '../../grader/lab/lab.ts';
import {
  type ForeignLanguage,
  isForeign,
  LANGUAGE_NAMES,
  LANGUAGES,
} from '../../grader/lab/language-names.ts';
import { allowedLanguagesOf } from '../../grader/lab/language-offer.ts';
import { TOOLCHAINS } from '../../grader/languages/toolchains.ts';
import { makeFolders } from '../../grader/os/files.ts';
import { WORKER_FILE } from '../../grader/os/paths.ts';
import { whyNoSandbox } from '../../grader/os/sandbox.ts';
import { wrap } from '../../grader/results/text.ts';
import { whyPlatformUnsupported } from '../../grader/servers/backend.ts';
import { MissingImageError } from '../../grader/servers/harness/containers/images.ts';
import {
  describeCapabilities,
  type MachineBackend,
} from '../../grader/servers/harness/machines/machine.ts';
import { installScript } from '../../grader/servers/install-script.ts';
import { loadSystem, SYSTEM_NAMES, type SystemName } from '../../grader/servers/systems.ts';
import { parseIsolation } from '../class/options.ts';
import { defineCommand } from '../command.ts';
import { BACKEND_OPTION, useBackend } from '../options.ts';
import {
  gradingReadinessOf,
  missingDependenciesOf,
  type Readiness,
  readinessOf,
} from '../servers/readiness.ts';
import type { Ui } from '../terminal/ui.ts';
import { findLab, splitList, startedLabs } from '../workspace/select.ts';
import { displayPath, findWorkspace, workLanguage } from '../workspace/workspace.ts';

const MB = 1024 * 1024;
const SERVER_COLUMNS = 22;
const MEMORY_MB_MIN = 500;

/** A check returns what it found, or throws an error that says how to fix the problem. */
type Check = readonly [name: string, run: () => Promise<string> | string];

const CHECKS: readonly Check[] = [
  ['Node', () => process.version],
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
      const { transform, version } = await import('../../grader/bundler/esbuild.ts');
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
      makeFolders(folder);
      const probeFile = join(folder, `probe.${process.pid}`);
      writeFileSync(probeFile, 'probe');
      rmSync(probeFile);
      return `${root} is writable`;
    },
  ],
  [
    'Labs',
    async () => {
      const labs = await Promise.all(course.map(({ slug }) => findLab(slug).load()));
      return `${labs.length} loaded`;
    },
  ],
];

export const command = defineCommand({
  summary: 'show what works on this machine',
  arguments: {
    labs: { type: 'zeroOrMore', help: 'try only these, and fail if one cannot run here' },
  },
  options: {
    isolation: {
      type: 'text',
      value: 'level',
      help: 'home: do not ask whether lab grade can confine the servers of these labs (default: course)',
    },
    backend: BACKEND_OPTION,
    installScript: {
      type: 'flag',
      help: 'print a script for root that gets what lab grade lacks for them: images for Docker, or else servers on Debian or Ubuntu (default: of the labs in work/)',
    },
  },
  async run(ui, { labs: labArgs, installScript: wantsScript, isolation, backend }) {
    useBackend(backend);
    const labChecks =
      parseIsolation({ isolation }) === 'home' ? [smokeTestLab] : [smokeTestLab, checkGrading];
    const requestedLabs = await Promise.all(
      labArgs.flatMap(splitList).map((slug) => findLab(slug).load()),
    );
    if (wantsScript)
      return printInstallScript(
        ui,
        requestedLabs.length > 0 ? requestedLabs : await loadStartedLabs(),
      );
    let isHealthy = true;
    for (const [name, run] of CHECKS) {
      try {
        ui.out(...formatCheck(ui.style.colours.green('✓'), name, await run(), 10));
      } catch (error) {
        isHealthy = false;
        ui.out(...formatCheck(ui.style.colours.red('✗'), name, (error as Error).message, 10));
      }
    }
    for (const language of LANGUAGE_NAMES.filter(isForeign))
      if (!(await checkLanguage(ui, language, requestedLabs))) isHealthy = false;
    if (requestedLabs.length === 0) await showServers(ui);
    for (const lab of requestedLabs.filter(isServerLab))
      for (const check of labChecks) if (!(await check(ui, lab))) isHealthy = false;
    return isHealthy ? 0 : 3;
  },
});

/** Returns false if it is missing, and a requested lab (by default, any lab) was started in it. */
async function checkLanguage(
  ui: Ui,
  language: ForeignLanguage,
  requestedLabs: readonly Lab[],
): Promise<boolean> {
  const candidates = requestedLabs.length > 0 ? requestedLabs : course;
  if (!candidates.some((lab) => allowedLanguagesOf(lab).includes(language))) return true;
  const { green, yellow, red } = ui.style.colours;
  const { title } = LANGUAGES[language];
  const labs = requestedLabs.length > 0 ? requestedLabs : await loadStartedLabs().catch(() => []);
  const isNeeded = labs.some((lab) => workLanguage(findWorkspace(), lab) === language);
  try {
    ui.out(...formatCheck(green('✓'), title, await TOOLCHAINS[language].version(), 10));
    return true;
  } catch (error) {
    const text = `${isNeeded ? '' : `only for --language ${language}: `}${(error as Error).message}`;
    ui.out(...formatCheck(isNeeded ? red('✗') : yellow('-'), title, text, 10));
    return !isNeeded;
  }
}

function loadStartedLabs(): Promise<Lab[]> {
  return Promise.all(startedLabs(findWorkspace()).map(({ load }) => load()));
}

async function printInstallScript(ui: Ui, labs: readonly Lab[]): Promise<number> {
  const missing = await Promise.all(labs.filter(isServerLab).map(missingDependenciesOf));
  const pulls = [...new Set(missing.flatMap(({ pulls }) => pulls))];
  for (const line of installScript(missing.flatMap(({ packages }) => packages))) ui.out(line);
  if (pulls.length > 0) ui.out('set -eu', ...pulls);
  return 0;
}

/** Boots a cluster on the backend that `lab test` would use. Returns whether that worked. */
async function smokeTestLab(ui: Ui, lab: ServerLab): Promise<boolean> {
  const { green, red } = ui.style.colours;
  const readiness = await readinessOf(lab);
  try {
    if (readiness.type === 'no backend') throw new Error(readiness.reason);
    if (readiness.type === 'unsupported') throw new Error(describeNotReady(readiness));
    ui.out(...formatCheck(green('✓'), lab.slug, await smokeTestCluster(lab.on, readiness.backend)));
    return true;
  } catch (error) {
    ui.out(...formatCheck(red('✗'), lab.slug, (error as Error).message));
    return false;
  }
}

/** Says where `lab grade` would run the lab, and returns whether it can. */
async function checkGrading(ui: Ui, lab: ServerLab): Promise<boolean> {
  const { green, red } = ui.style.colours;
  const { isReady, text } = await describeGrading(lab);
  ui.out(...formatCheck(isReady ? green('✓') : red('✗'), '  lab grade', text));
  return isReady;
}

async function describeGrading(lab: ServerLab): Promise<{ isReady: boolean; text: string }> {
  const readiness = await gradingReadinessOf(lab);
  if (readiness.type === 'no backend') return { isReady: false, text: readiness.reason };
  if (readiness.type === 'unsupported')
    return { isReady: false, text: describeNotReady(readiness) };
  const { kind, description } = readiness.backend;
  return {
    isReady: true,
    text: `${description}; confined ${kind === 'sandbox' ? 'in a sandbox' : 'by Docker'}`,
  };
}

async function showServers(ui: Ui): Promise<void> {
  const { green, yellow, bold } = ui.style.colours;
  const reason = whyPlatformUnsupported();
  if (reason !== undefined) {
    ui.out(...formatCheck(yellow('-'), 'Servers', reason, 10));
    return;
  }
  const gap = whyNoSandbox(true);
  const sandboxNote = gap
    ? `lab grade and lab batch need containers for these labs: ${gap}`
    : 'in lab grade and lab batch, a submission sees nothing but its own run';
  ui.out(
    '',
    bold('Labs on real servers (FAULTLAB_BACKEND chooses; default: the first that suits)'),
    ...formatCheck(gap ? yellow('-') : green('✓'), 'sandbox', sandboxNote),
  );
  for (const name of SYSTEM_NAMES) ui.out('', ...(await checkSystem(ui, name)));
}

/** Boots a cluster on each backend of a system, and reports which labs can run here. */
async function checkSystem(ui: Ui, name: SystemName): Promise<string[]> {
  const { green, yellow, bold } = ui.style.colours;
  const system = await loadSystem(name);
  const lines = [bold(system.title)];
  const workingBackends = new Set<string>();
  let lacksOnlyImage = false;
  for (const [kind, openBackend] of Object.entries(system.backends)) {
    try {
      lines.push(
        ...formatCheck(green('✓'), kind, await smokeTestCluster(name, await openBackend())),
      );
      workingBackends.add(kind);
    } catch (error) {
      lacksOnlyImage ||= error instanceof MissingImageError && error.fetchCommand !== undefined;
      lines.push(...formatCheck(yellow('-'), kind, (error as Error).message));
    }
  }
  const labs = await Promise.all(course.map(({ load }) => load()));
  const ownLabs = labs.filter(isServerLab).filter(({ on }) => on === name);
  for (const lab of ownLabs.slice(0, 1)) {
    const { isReady, text } = await describeGrading(lab);
    lines.push(...formatCheck(isReady ? green('✓') : yellow('-'), 'lab grade', text));
  }
  for (const lab of ownLabs) {
    const readiness = await readinessOf(lab);
    const isRunnable = readiness.type === 'ready' && workingBackends.has(readiness.backend.kind);
    const awaitsImage = lacksOnlyImage && readiness.type === 'no backend';
    const whyNot = awaitsImage
      ? 'in containers, once the image is here'
      : describeNotReady(readiness);
    const text = isRunnable ? `on ${readiness.backend.kind}` : whyNot;
    lines.push(...formatCheck(isRunnable ? green('✓') : yellow('-'), lab.slug, text));
  }
  return lines;
}

/** Why a lab does not run. */
function describeNotReady(readiness: Readiness): string {
  if (readiness.type === 'unsupported')
    return `not here: no ${describeCapabilities(readiness.missing)}`;
  return readiness.type === 'ready'
    ? `${readiness.backend.kind} does not work`
    : 'no backend works';
}

async function smokeTestCluster(name: SystemName, backend: MachineBackend): Promise<string> {
  const system = await loadSystem(name);
  const startMs = performance.now();
  const cluster = await system.create(backend, system.defaultSpec);
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  await cluster.destroy();
  return `${backend.description}; ${cluster.nodes.length} servers in ${seconds} s`;
}

function formatCheck(mark: string, name: string, text: string, columns = SERVER_COLUMNS): string[] {
  const [first = '', ...rest] = wrap(text, 78 - columns);
  const margin = ' '.repeat(columns + 2);
  return [`${mark} ${name.padEnd(columns)}${first}`, ...rest.map((line) => margin + line)];
}
