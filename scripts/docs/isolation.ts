import type { BlockGenerators } from '../../cli/authoring/blocks.ts';
import { escapeCell, table } from '../../cli/authoring/markdown.ts';
import { NAME_CHARS_MAX } from '../../grader/bundler/file-names.ts';
import { MESSAGE_BYTES_MAX } from '../../grader/cluster/delivery.ts';
import { LOG_LINES_MAX } from '../../grader/cluster/process.ts';
import { BUILD_MIB_MAX, BUILD_TOOLS_MAX } from '../../grader/languages/go/build-limits.ts';
import { MEMORY_MB_MAX as PYTHON_MB_MAX } from '../../grader/languages/python/interpreter.ts';
import { ISOLATIONS, type Isolation } from '../../grader/os/isolation.ts';
import { TIMERS_MAX } from '../../grader/realm/globals.ts';
import { RSS_BYTES_MAX } from '../../grader/runners/simulation/process-host.ts';
import { RUN_TIMEOUT_MS } from '../../grader/runners/simulation/time-limits.ts';
import { MEMORY_MB_MAX, PROCESSES_MAX } from '../../grader/servers/harness/machines/limits.ts';
import { DISK_BYTES_MAX } from '../../grader/sim/disk-request.ts';
import { EVENTS_MAX } from '../../grader/sim/simulation.ts';
import { LIMITS } from '../../grader/submission/collect.ts';
import { ZIP_LIMITS } from '../../grader/submission/unpack.ts';
import {
  CASES,
  ESCAPE_ATTEMPTS,
  type ExpectedOutcome,
  OTHER_CASES,
  SELF_DESTRUCTIVE_ATTEMPTS,
} from '../../grader/testdata/hostile/cases.ts';
import { PYTHON_CASES } from '../../grader/testdata/hostile/python-cases.ts';

export const isolationBlocks: BlockGenerators = {
  limits: limitsTable,
  ...Object.fromEntries(ISOLATIONS.map((level) => [`hostile ${level}`, () => attackTable(level)])),
  'hostile python': pythonTable,
  otherwise: () => otherDefencesTable(),
};

/** What may be handed in, and what a run may use. */
function limitsTable(): string {
  const formatMib = (bytes: number) => `${bytes / 1024 / 1024} MiB`;
  const formatCount = (n: number) => n.toLocaleString('en');
  return table(
    ['What', 'At most'],
    [
      ['source files of a submission', formatCount(LIMITS.files)],
      ['one of them', formatMib(LIMITS.fileBytes)],
      ['all of them together', formatMib(LIMITS.totalBytes)],
      ['nested folders', formatCount(LIMITS.depth)],
      ['entries of a zip file that a student hands in', formatCount(ZIP_LIMITS.entries)],
      [
        'what is unpacked of it',
        `${formatCount(ZIP_LIMITS.files)} files, ${formatMib(ZIP_LIMITS.bytes)}`,
      ],
      ['zip files inside one another', formatCount(ZIP_LIMITS.depth)],
      ['a file name', `${NAME_CHARS_MAX} characters`],
      ['a message between nodes', formatMib(MESSAGE_BYTES_MAX)],
      ['all files on a node’s simulated disk', formatMib(DISK_BYTES_MAX)],
      ['waiting timers of a node', formatCount(TIMERS_MAX)],
      ['lines that a node logs in a run (later ones are left out)', formatCount(LOG_LINES_MAX)],
      ['turns of the simulation in a run (a lab can allow more)', formatCount(EVENTS_MAX)],
      ['memory of the process that runs a submission', formatMib(RSS_BYTES_MAX)],
      ['memory of a node in Python', `${PYTHON_MB_MAX} MiB`],
      ['memory of compiling and linking Go (not measured on Windows)', `${BUILD_MIB_MAX} MiB`],
      ['compilers and linkers of Go that run at a time', formatCount(BUILD_TOOLS_MAX)],
      ['CPU time of a run that does not return', `${RUN_TIMEOUT_MS / 1000} s`],
      [
        'on real servers: memory of a node, and of the submission’s own code',
        `${MEMORY_MB_MAX} MiB each`,
      ],
      ['on real servers: their processes and threads', `${PROCESSES_MAX} each`],
    ],
  );
}

function describeOutcome(outcome: ExpectedOutcome): string {
  if (outcome.as === 'honest') return 'it has no effect';
  if (outcome.as === 'unbuilt') return 'it does not build; the message names file and line';
  if (outcome.as === 'refused') return 'it is refused as a whole';
  const matchesRule = (ruleId: string) => outcome.rule.source.includes(ruleId);
  if (matchesRule('event-storm')) return 'it reaches one of the limits, and the run fails';
  if (matchesRule('endless-loop') || matchesRule('out-of-memory'))
    return 'it is stopped, and the run fails';
  if (matchesRule('node-threw')) return 'its node crashes, and the run fails';
  if (matchesRule('contract')) return 'it breaks a rule of the API, and the run fails';
  return 'the run fails';
}

/** The attacks that this level is the first to stop, and the outcome of each. */
function attackTable(level: Isolation): string {
  const rows = [
    ...CASES.map(({ description, expected }) => ({
      from: 'home',
      cells: [description, describeOutcome(expected)],
    })),
    ...ESCAPE_ATTEMPTS.map(({ description, from }) => ({
      from,
      cells: [description, 'is denied'],
    })),
    ...SELF_DESTRUCTIVE_ATTEMPTS.map(({ description }) => ({
      from: 'official',
      cells: [description, 'the run fails'],
    })),
  ].filter(({ from }) => from === level);
  return table(
    ['A submission that …', 'Result'],
    rows.map(({ cells }) => cells.map(escapeCell)),
  );
}

function pythonTable(): string {
  return table(
    ['A submission in Python that …', 'Result'],
    PYTHON_CASES.map(({ description, expected }) => [description, describeOutcome(expected)]),
  );
}

const otherDefencesTable = () =>
  table(
    ['A submission that …', 'Answer'],
    OTHER_CASES.map(({ description, outcome }) => [description, outcome].map(escapeCell)),
  );
