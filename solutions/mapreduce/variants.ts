/**
 * Correct implementations that decide differently where the contract leaves it open: edits of the
 * reference, and other implementations. No scenario may fail them.
 */
import type { Variant } from 'faultlab';

const editIn = (name: string) => (find: string, replace: string) => ({ file: name, find, replace });
const inCoordinator = editIn('coordinator.ts');
const inWorker = editIn('worker.ts');

/** Replaces the reference's coordinator and worker with those of another file. */
const useClassesFrom = (name: string, prefix: string) => [
  inCoordinator(
    '/**\n * The coordinator: gives tasks',
    `export { ${prefix}Coordinator as default } from './${name}';\n/**\n * The coordinator: gives tasks`,
  ),
  inCoordinator('export default class Coordinator', 'export class FirstCoordinator'),
  inWorker(
    '/**\n * A worker',
    `export { ${prefix}Worker as default } from './${name}';\n/**\n * A worker`,
  ),
  inWorker('export default class Worker', 'export class FirstWorker'),
];

const variants: readonly Variant[] = [
  {
    name: 'push-coordinator',
    what: 'The coordinator hands out the work, keeps no map output on disks, and writes all outputs: alternatives/push-coordinator/solution.ts.',
    edit: useClassesFrom('alternatives/push-coordinator/solution.ts', 'Push'),
  },
  {
    name: 'fact-log',
    what: 'Workers hand in a result and get a task with one request, and the coordinator keeps a list of facts: alternatives/fact-log/solution.ts.',
    edit: useClassesFrom('alternatives/fact-log/solution.ts', 'FactLog'),
  },
  {
    name: 'strict',
    what: 'Throws when the grader breaks a promise of the contract: about calls of run, names and inputs.',
    edit: [
      inCoordinator(
        '  async run(job: Job): Promise<void> {\n',
        `  readonly #calledWith = new Set<string>();
  #isRunning = false;

  async run(job: Job): Promise<void> {
    if (this.#calledWith.has(job.id)) throw new Error('run was called twice with one job');
    if (this.#isRunning) throw new Error('run was called while another job was running');
    const names = [job.id, ...job.inputs, ...job.outputs];
    if (new Set(names).size < names.length) throw new Error('a name occurs twice in a job');
    this.#calledWith.add(job.id);
    this.#isRunning = true;
    await this.#run(job);
    this.#isRunning = false;
  }

  async #run(job: Job): Promise<void> {
`,
      ),
      inCoordinator(
        "await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));",
        `const reply = await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));
    if (!reply.ok && reply.error === 'exists') throw new Error('an old output was not taken away');`,
      ),
      inWorker(
        'const partitions = await',
        "if (!input.ok) throw new Error('the file service has lost an input');\n      const partitions = await",
      ),
    ],
  },
  {
    name: 'patient',
    what: 'A worker has lost its task only after 3 s of silence.',
    edit: [inCoordinator('const LEASE_MS = 1000;', 'const LEASE_MS = 3000;')],
  },
  {
    name: 'hasty',
    what: 'A worker has lost its task after 600 ms of silence.',
    edit: [inCoordinator('const LEASE_MS = 1000;', 'const LEASE_MS = 600;')],
  },
  {
    name: 'no-signs-of-life',
    what: 'Workers do not say that they are alive: a task is open again after 3 s, and its late report still counts.',
    edit: [
      inCoordinator('const LEASE_MS = 1000;', 'const LEASE_MS = 3000;'),
      inWorker('const HEARTBEAT_MS = 250;', 'const HEARTBEAT_MS = 1_000_000;'),
    ],
  },
  {
    name: 'last-things-first',
    what: 'Tasks are given out from the last to the first.',
    edit: [
      inCoordinator(
        'const task = tasks.find(({ running }) => running.size === 0)',
        'const task = tasks.findLast(({ running }) => running.size === 0)',
      ),
    ],
  },
  {
    name: 'asks-rarely',
    what: 'A worker that has nothing to do asks every 250 ms.',
    edit: [inWorker('const IDLE_MS = 100;', 'const IDLE_MS = 250;')],
  },
  {
    name: 'impatient-calls',
    what: 'A call is repeated after 60 ms.',
    edit: [editIn('messages.ts')('const TIMEOUT_MS = 200;', 'const TIMEOUT_MS = 60;')],
  },
  {
    name: 'small-pieces',
    what: 'Outputs are written in pieces of 50 characters.',
    edit: [
      inWorker('at += WRITE_CHARS_MAX', 'at += 50'),
      inWorker(
        'text.slice(at, at + WRITE_CHARS_MAX)',
        'text.slice(at, at + Math.min(50, WRITE_CHARS_MAX))',
      ),
    ],
  },
  {
    name: 'pairs-in-memory-too',
    what: 'A worker also keeps its pairs in memory, and answers from there.',
    edit: [
      inWorker(
        '  readonly #functions: Functions;\n',
        '  readonly #functions: Functions;\n  readonly #made = new Map<AttemptId, readonly (readonly Pair[])[]>();\n',
      ),
      inWorker(
        'await disk.fsync(attempt);',
        'await disk.fsync(attempt);\n      this.#made.set(attempt, partitions);',
      ),
      inWorker(
        'const text = await this.#node.disk.read(attempt);',
        'const made = this.#made.get(attempt)?.[reduce];\n    if (made) return made;\n    const text = await this.#node.disk.read(attempt);',
      ),
    ],
  },
  {
    name: 'waits-out-late-renames',
    what: 'Leases last 3 s, calls time out after 1 s and are repeated after a pause, a backup needs a finished task to compare with, and a repeated rename is followed by 5 s for its late copies.',
    edit: [
      {
        file: 'messages.ts',
        find: 'import type { NodeContext, NodeId } from',
        replace: 'import { type NodeContext, type NodeId, sleep } from',
      },
      { file: 'messages.ts', find: 'const TIMEOUT_MS = 200;', replace: 'const TIMEOUT_MS = 1000;' },
      {
        file: 'messages.ts',
        find: 'throw error;',
        replace: 'throw error;\n      await sleep(200);',
      },
      {
        file: 'coordinator.ts',
        find: 'import type { NodeId } from',
        replace: 'import { type NodeId, sleep } from',
      },
      { file: 'coordinator.ts', find: 'const LEASE_MS = 1000;', replace: 'const LEASE_MS = 3000;' },
      {
        file: 'coordinator.ts',
        find: 'const medianMs =',
        replace: 'if (durationsMs.length === 0) return false;\n      const medianMs =',
      },
      {
        file: 'coordinator.ts',
        find: "await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));",
        replace:
          "const sentMs = performance.now();\n    await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));\n    if (performance.now() - sentMs > TIMEOUT_MS) await sleep(5000);",
      },
    ],
  },
];

export default variants;
