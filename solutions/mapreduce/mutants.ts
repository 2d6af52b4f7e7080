/**
 * Mutants: common bugs around leases, attempts and commits. Each must be killed by the scenario it
 * names. Where one like it was found in a real system, the line above it says where.
 */
import { defineMutants, mutantsIn } from 'faultlab';

const coordinator = mutantsIn('coordinator.ts');
const journal = mutantsIn('journal.ts');
const worker = mutantsIn('worker.ts');

const edit = (file: string) => (find: string, replace: string) => ({ file, find, replace });
const inCoordinator = edit('coordinator.ts');
const inWorker = edit('worker.ts');

export default defineMutants([
  // ── One phase after the other ───────────────────────────────────────────────────────────────
  coordinator('reduces-when-maps-are-given-out', {
    bug: 'The reduce tasks begin when all map tasks have been given out.',
    killedBy: 'A2',
    common: true,
    find: 'maps.every(({ result }) => result);',
    replace: 'maps.every(({ result, running }) => result || running.size > 0);',
  }),
  worker('writes-too-much-at-once', {
    bug: 'An output is written with one request, and the answer is not looked at.',
    killedBy: 'A1',
    find: 'for (let at = 0; at === 0 || at < text.length; at += WRITE_CHARS_MAX) {\n        const piece = { name, at, text: text.slice(at, at + WRITE_CHARS_MAX) };',
    replace:
      'for (let at = 0; at === 0; at += WRITE_CHARS_MAX) {\n        const piece = { name, at, text };',
  }),
  worker('no-empty-output', {
    bug: 'An output without a line is never written.',
    killedBy: 'A1',
    find: 'at === 0 || at < text.length',
    replace: 'at < text.length',
  }),
  worker('map-output-on-the-file-service', {
    bug: 'Workers keep what maps have made on the file service, where it cannot be lost.',
    killedBy: 'A1',
    find: '      await disk.write(attempt, JSON.stringify(parts));\n',
    replace:
      "      await disk.write(attempt, JSON.stringify(parts));\n      const copy = { name: attempt, at: 0, text: JSON.stringify(parts).slice(0, 200) };\n      await this.#node.call(FILES, 'write', copy);\n",
  }),
  {
    name: 'leaves-when-there-is-nothing-to-do',
    bug: 'A worker ends when it hears for the first time that there is nothing more to do.',
    killedBy: 'A3',
    common: true,
    edit: [
      inWorker(
        '    for (;;) {\n      const assignment',
        '    for (let done = 0; ; ) {\n      const assignment',
      ),
      inWorker(
        'if (assignment === null) await sleep(IDLE_MS);\n      else await this.#runTask(assignment);',
        'if (assignment === null && done > 0) return;\n      if (assignment === null) await sleep(IDLE_MS);\n      else {\n        await this.#runTask(assignment);\n        done++;\n      }',
      ),
    ],
  },
  worker('asks-all-the-time', {
    bug: 'A worker that has nothing to do asks again after 5 ms.',
    killedBy: 'A4',
    find: 'const IDLE_MS = 100;',
    replace: 'const IDLE_MS = 5;',
  }),
  // ── Crashes and lost disks ──────────────────────────────────────────────────────────────────
  {
    name: 'leases-never-end',
    bug: 'A task that was given to a worker stays with it, whether or not it is ever heard of again.',
    killedBy: 'B1',
    edit: [
      inCoordinator('performance.now() - heardMs > LEASE_MS', 'heardMs > performance.now()'),
      inCoordinator('attempt.beganMs > limitMs;', 'attempt.beganMs > 1000 * limitMs;'),
    ],
  },
  worker('output-written-in-place', {
    bug: 'The output is written under its final name, piece by piece.',
    killedBy: 'B2',
    common: true,
    shown: true,
    find: '      const name = draftOf(attempt);\n',
    replace: "      const name = job.outputs[task] ?? '';\n",
  }),
  // As in https://github.com/discoproject/disco/issues/166
  coordinator('lost-map-output-stays-lost', {
    bug: 'A map task that was done once stays done, also when its output is gone.',
    killedBy: 'B3',
    common: true,
    find: 'if (source.result?.attempt === lost) source.result = undefined;',
    replace: 'if (source.result?.attempt === lost) continue;',
  }),
  worker('waits-for-a-dead-worker', {
    bug: 'Who reduces asks a worker that is gone for its pairs, again and again, and tells nobody.',
    killedBy: 'B3',
    common: true,
    find: 'return await retry(call, CALLS_MAX);',
    replace: 'return await retry(call);',
  }),
  // As in https://github.com/mesos/spark/pull/374
  {
    name: 'old-sources',
    bug: 'Where the pairs of each map task are is looked up once for a job, and never again.',
    killedBy: 'B3',
    edit: [
      inCoordinator(
        '  #attempts = 0;\n',
        '  #attempts = 0;\n  readonly #sources = new Map<string, Source[]>();\n',
      ),
      inCoordinator(
        "const sources = task.phase === 'map' ? [] : maps.flatMap(({ result }) => result ?? []);",
        "const sources = task.phase === 'map' ? [] : (this.#sources.get(job.id) ?? maps.flatMap(({ result }) => result ?? []));\n    if (task.phase === 'reduce') this.#sources.set(job.id, sources);",
      ),
    ],
  },
  // As in https://github.com/discoproject/disco/issues/208
  worker('reports-before-fsync', {
    bug: 'A map task is said to be done when its output is written, not when it is durable.',
    killedBy: 'B4',
    common: true,
    find: '      await disk.fsync(attempt);\n',
    replace: '',
  }),
  {
    name: 'takes-an-old-file-for-whole',
    bug: 'A worker that finds the output of a map task on its disk, from before a crash, does not run it again.',
    killedBy: 'B4',
    edit: [
      inWorker(
        "async #map({ job, task, attempt }: Assignment): Promise<Report['result']> {\n",
        "async #map({ job, task }: Assignment): Promise<Report['result']> {\n    const attempt = `${job.id}.map-${task}`;\n    if ((await this.#node.disk.read(attempt)) !== undefined) return 'done';\n",
      ),
      inWorker(
        'async #fetch({ worker, attempt }: Source, reduce: number): Promise<readonly Pair[] | null> {\n',
        "async #fetch({ worker, task, attempt: by }: Source, reduce: number): Promise<readonly Pair[] | null> {\n    const attempt = `${by.split('.')[0]}.map-${task}`;\n",
      ),
    ],
  },
  // As in https://github.com/apache/spark/pull/36564
  {
    name: 'renamed-and-reported-as-failed',
    bug: 'The answer to a rename is lost, the second one says "no such file", and the task is run again.',
    killedBy: 'B5',
    common: true,
    edit: [
      inCoordinator(
        "await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));",
        "const reply = await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));\n    if (!reply.ok) {\n      (work.reduces[task] as Task).result = undefined;\n      return;\n    }",
      ),
    ],
  },
  coordinator('second-report-is-one-too-many', {
    bug: 'A worker that repeats its report is told that nobody needs its output, and removes it.',
    killedBy: 'B5',
    find: 'if (task.result !== undefined) return task.result.attempt === attempt;',
    replace: 'if (task.result !== undefined) return false;',
  }),
  worker('disks-fill', {
    bug: 'What maps have made stays on the disks when the job is over.',
    killedBy: 'B6',
    find: 'if (!file.startsWith(`${job.id}.`)) await disk.remove(file);',
    replace: 'if (file === job.id) await disk.remove(file);',
  }),
  // ── Zombies and stragglers ──────────────────────────────────────────────────────────────────
  // As in https://github.com/apache/druid/pull/11194
  {
    name: 'one-draft-for-all-attempts',
    bug: 'All attempts at a task write to the same temporary file.',
    killedBy: 'C1',
    common: true,
    edit: [
      inWorker(
        '      const name = draftOf(attempt);\n',
        '      const name = draftOf(String(task));\n',
      ),
      inCoordinator('from: draftOf(attempt)', 'from: draftOf(String(task))'),
    ],
  },
  // As in https://github.com/apache/spark/pull/4155
  worker('workers-rename', {
    bug: 'A worker that is done gives its output the final name itself, and asks nobody.',
    killedBy: 'C1',
    common: true,
    find: "        await retry(write, CALLS_MAX);\n      }\n      return 'done';",
    replace:
      "        await retry(write, CALLS_MAX);\n      }\n      const args = { from: name, to: job.outputs[task] ?? '' };\n      await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));\n      return 'done';",
  }),
  // As in https://github.com/apache/spark/pull/16959
  coordinator('late-attempt-chosen-again', {
    bug: 'Whoever reports a reduce task has its output named, even if another attempt was chosen long ago.',
    killedBy: 'C1',
    find: 'if (task.result !== undefined) return task.result.attempt === attempt;',
    replace: "if (task.result !== undefined && phase === 'map') return true;",
  }),
  // As in https://github.com/apache/spark/pull/21577
  coordinator('report-of-another-job', {
    bug: 'A report names its task, and is counted for whichever job is under way.',
    killedBy: 'C1',
    common: true,
    find: 'if (this.#state?.job.id !== report.job) return false;',
    replace: 'if (this.#state === undefined) return false;',
  }),
  coordinator('report-without-its-attempt', {
    bug: 'A report ends whichever attempt at the task is known, not the one that sent it.',
    killedBy: 'C2',
    find: 'const source = { task: report.task, worker, attempt };',
    replace:
      'const [other] = task.running.keys();\n    const source = { task: report.task, worker, attempt: other ?? attempt };',
  }),
  coordinator('no-backups', {
    bug: 'A task is given to a second worker only when the first one is silent.',
    killedBy: 'C2',
    common: true,
    find: 'return performance.now() - attempt.beganMs > limitMs;',
    replace: 'return performance.now() - attempt.beganMs > 1000 * limitMs;',
  }),
  {
    name: 'lease-from-the-start-of-the-job',
    bug: 'The lease of a task is counted from when the job began.',
    killedBy: 'C4',
    edit: [
      inCoordinator(
        '  readonly job: Job;\n  readonly maps',
        '  readonly beganMs: number;\n  readonly job: Job;\n  readonly maps',
      ),
      inCoordinator(
        '  return {\n    job,\n',
        '  return {\n    beganMs: performance.now(),\n    job,\n',
      ),
      inCoordinator(
        'for (const [attempt, { heardMs }] of running)',
        'for (const attempt of running.keys())',
      ),
      inCoordinator(
        'performance.now() - heardMs > LEASE_MS',
        'performance.now() - this.#state.beganMs > LEASE_MS',
      ),
    ],
  },
  // As in https://github.com/PowerJob/PowerJob/issues/1033
  {
    name: 'busy-for-long-is-stuck',
    bug: 'A worker that has been at one task for 5 s is taken for stuck: the task is taken away, and its report refused.',
    killedBy: 'C3',
    common: true,
    edit: [
      inCoordinator(
        'for (const [attempt, { heardMs }] of running)',
        'for (const [attempt, { heardMs, beganMs }] of running)',
      ),
      inCoordinator(
        'performance.now() - heardMs > LEASE_MS',
        'performance.now() - Math.min(heardMs, beganMs + 4000) > LEASE_MS',
      ),
      inCoordinator(
        "if (result === 'failed') return false;",
        "if (result === 'failed' || began === undefined) return false;",
      ),
    ],
  },
  {
    name: 'backups-for-everything',
    bug: 'A worker that has nothing to do always gets a task that somebody else is at.',
    killedBy: 'C4',
    common: true,
    edit: [
      inCoordinator('const BACKUP_FACTOR = 2;', 'const BACKUP_FACTOR = 0;'),
      inCoordinator('const BACKUP_MS_MIN = 300;', 'const BACKUP_MS_MIN = 0;'),
    ],
  },
  // As in https://github.com/PowerJob/PowerJob/issues/1104
  coordinator('late-beat-undoes-what-is-done', {
    bug: 'A sign of life that comes after the report makes the task "running" again.',
    killedBy: 'C5',
    find: 'const known = running.get(attempt);',
    replace:
      'const known = running.get(attempt);\n      const task = this.#state?.reduces.find(({ result }) => result?.attempt === attempt);\n      if (task) task.result = undefined;',
  }),
  coordinator('rename-given-up', {
    bug: 'A rename without an answer is given up, and the task run again; the rename arrives later.',
    killedBy: 'C5',
    find: "await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));",
    replace:
      "try {\n      await this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS });\n    } catch {\n      (work.reduces[task] as Task).result = undefined;\n      return;\n    }",
  }),
  // ── The coordinator restarts ────────────────────────────────────────────────────────────────
  coordinator('maps-forgotten', {
    bug: 'After a restart all map tasks are run again: only the choice of outputs was written down.',
    killedBy: 'D1',
    find: "await this.#journal.add(phase === 'map' ? { mapped: source } : { chosen: source });",
    replace: "if (phase === 'reduce') await this.#journal.add({ chosen: source });",
  }),
  // As in https://github.com/PowerJob/PowerJob/issues/12
  coordinator('attempts-numbered-anew', {
    bug: 'After a restart the coordinator counts its attempts from one again, while workers are still at the old ones.',
    killedBy: 'D3',
    common: true,
    find: '`${job.id}.${this.#incarnation}.${++this.#attempts}`',
    replace: '`${job.id}.${++this.#attempts}`',
  }),
  coordinator('job-begins-again', {
    bug: 'Whoever asks for a job again after a restart begins it anew.',
    killedBy: 'D1',
    find: 'if (this.#state?.job.id !== job.id) {',
    replace: 'if (this.#state?.job !== job) {',
  }),
  journal('no-fsync-of-the-journal', {
    bug: 'The records of the coordinator are written, but not durable.',
    killedBy: 'D1',
    find: '    await this.#disk.fsync(FILE);\n',
    replace: '',
  }),
  coordinator('chosen-and-never-renamed', {
    bug: 'After a restart the coordinator knows which attempt it has chosen, and takes its output for named.',
    killedBy: 'D2',
    find: 'for (const task of this.#state?.reduces ?? []) if (task.result) void this.#commit(task.result);',
    replace:
      'for (const task of this.#state?.reduces ?? []) task.isCommitted = task.result !== undefined;\n    if (this.#state?.reduces.every(isFinished)) this.#state.finish();',
  }),
]);
