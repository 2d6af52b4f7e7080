/**
 * Mutants: common bugs around leases, attempts and commits. Each must be killed by the scenario it
 * names. A link above a mutant points to a similar bug in a real system.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import variants from './variants.ts';

const SELECT_PUSH_COORDINATOR =
  variants.find(({ name }) => name === 'push-coordinator')?.edit ?? [];

const coordinator = mutantsIn('coordinator.ts');
const journal = mutantsIn('journal.ts');
const worker = mutantsIn('worker.ts');
const messages = mutantsIn('messages.ts');
const factLog = mutantsIn('alternatives/fact-log/solution.ts');
const pushCoordinator = mutantsIn('alternatives/push-coordinator/solution.ts');

const SELECT_FACT_LOG = variants.find(({ name }) => name === 'fact-log')?.edit ?? [];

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
    find: '      await disk.write(attempt, JSON.stringify(partitions));\n',
    replace:
      "      await disk.write(attempt, JSON.stringify(partitions));\n      const copy = { name: attempt, at: 0, text: JSON.stringify(partitions).slice(0, 200) };\n      await this.#node.call(FILES, 'write', copy);\n",
  }),
  worker('leaves-when-there-is-nothing-to-do', {
    bug: 'A worker ends when it hears for the first time that there is nothing more to do.',
    killedBy: 'A3',
    common: true,
    edit: [
      {
        find: '    for (;;) {\n      const assignment',
        replace: '    for (let done = 0; ; ) {\n      const assignment',
      },
      {
        find: 'if (assignment === null) await sleep(IDLE_MS);\n      else await this.#runTask(assignment);',
        replace:
          'if (assignment === null && done > 0) return;\n      if (assignment === null) await sleep(IDLE_MS);\n      else {\n        await this.#runTask(assignment);\n        done++;\n      }',
      },
    ],
  }),
  worker('asks-all-the-time', {
    bug: 'A worker that has nothing to do asks again after 5 ms.',
    killedBy: 'A4',
    find: 'const IDLE_MS = 100;',
    replace: 'const IDLE_MS = 5;',
  }),
  coordinator('coordinator-computes', {
    bug: 'The coordinator computes the outputs itself, and the workers run the map function on nothing.',
    killedBy: 'A1',
    edit: [
      {
        find: 'import { Journal }',
        replace: "import { mapped, reduced } from './jobs.ts';\nimport { Journal }",
      },
      {
        find: '    const args = { from: tempPathOf(attempt),',
        replace:
          "    const read = (name: string) => this.#node.call(FILES, 'read', { name });\n    const inputs = await Promise.all(jobState.job.inputs.map(read));\n    const text = reduced(jobState.job, inputs.flatMap((input, map) => mapped(jobState.job, map, input.text)[task]));\n    for (let at = 0; at < text.length; at += 256)\n      await this.#node.call(FILES, 'write', { name: tempPathOf(attempt), at, text: text.slice(at, at + 256) });\n    const args = { from: tempPathOf(attempt),",
      },
      { file: 'worker.ts', find: "input.ok ? input.text : ''", replace: "''" },
    ],
  }),
  worker('pairs-in-the-report', {
    bug: 'A worker sends a copy of its pairs to the coordinator, in case its disk is lost.',
    killedBy: 'A1',
    find: '      await disk.fsync(attempt);\n',
    replace:
      "      await disk.fsync(attempt);\n      await this.#node.call(COORDINATOR, 'beat', { attempt, partitions });\n",
  }),
  worker('encoded-pairs-through-the-coordinator', {
    bug: 'The coordinator keeps the pairs, in an encoding that hides the words, and hands them to the reduce tasks.',
    killedBy: 'A1',
    edit: [
      {
        find: '      await disk.fsync(attempt);\n',
        replace:
          "      const codes = [...JSON.stringify(partitions)].map((letter) => letter.charCodeAt(0));\n      await this.#node.call(COORDINATOR, 'keep', { attempt, codes });\n",
      },
      {
        find: '    if (worker === this.#node.id) return this.#readMapOutput(attempt, reduce);',
        replace:
          "    const codes = await this.#node.call(COORDINATOR, 'give', { attempt });\n    if (codes) return JSON.parse(String.fromCharCode(...codes))[reduce];",
      },
      {
        file: 'coordinator.ts',
        find: "    node.serve('beat',",
        replace:
          "    const kept = new Map();\n    node.serve('keep', ({ attempt, codes }) => kept.set(attempt, codes).size);\n    node.serve('give', ({ attempt }) => kept.get(attempt) ?? null);\n    node.serve('beat',",
      },
    ],
  }),
  coordinator('late-worker-is-ignored', {
    bug: 'The coordinator gives tasks only to the workers that it has heard of in its first second.',
    killedBy: 'A3',
    find: "    node.serve('ask', async (_args, from) => {\n",
    replace:
      "    const [known, bootedMs] = [new Set<NodeId>(), performance.now()];\n    node.serve('ask', async (_args, from) => {\n      if (performance.now() - bootedMs < 1000) known.add(from);\n      if (!known.has(from)) return null;\n",
  }),
  worker('asks-less-and-less', {
    bug: 'A worker that has nothing to do waits a little longer after each question.',
    killedBy: 'A4',
    edit: [
      {
        find: '    for (;;) {\n      const assignment',
        replace: '    for (let idleMs = IDLE_MS; ; ) {\n      const assignment',
      },
      {
        find: 'if (assignment === null) await sleep(IDLE_MS);',
        replace:
          'idleMs = assignment === null ? 1.02 * idleMs : IDLE_MS;\n      if (assignment === null) await sleep(idleMs);',
      },
    ],
  }),
  worker('heartbeats-never-stop', {
    bug: 'The timer for the heartbeats of a task is not stopped when the task is over.',
    killedBy: 'A4',
    find: '    clearInterval(heartbeatTimer);\n',
    replace: '',
  }),
  worker('first-digit-of-the-task', {
    bug: 'The pairs of a reduce task are looked up by the first digit of its number.',
    killedBy: 'A5',
    find: 'as Pair[][])[reduce]',
    replace: 'as Pair[][])[Number(String(reduce)[0])]',
  }),
  coordinator('one-reduce-at-a-time', {
    bug: 'A reduce task is given out only when no other one is running.',
    killedBy: 'A6',
    find: '    const task = tasks.find(({ running }) => running.size === 0)',
    replace:
      '    if (isMapped && tasks.some(({ running }) => running.size > 0)) return null;\n    const task = tasks.find(({ running }) => running.size === 0)',
  }),
  // ── Crashes and lost disks ──────────────────────────────────────────────────────────────────
  coordinator('leases-never-end', {
    bug: 'A task that was given to a worker stays with it, whether or not it is ever heard of again.',
    killedBy: 'B1',
    edit: [
      {
        find: 'performance.now() - renewedMs > LEASE_MS',
        replace: 'renewedMs > performance.now()',
      },
      { find: 'attempt.beganMs > limitMs;', replace: 'attempt.beganMs > 1000 * limitMs;' },
    ],
  }),
  worker('output-written-in-place', {
    bug: 'The output is written under its final name, piece by piece.',
    killedBy: 'B2',
    common: true,
    isExample: true,
    find: '      const name = tempPathOf(attempt);\n',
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
    find: 'return await retry(call, RPC_TRIES_MAX);',
    replace: 'return await retry(call);',
  }),
  // As in https://github.com/mesos/spark/pull/374
  coordinator('old-sources', {
    bug: 'Where the pairs of each map task are is looked up once for a job, and never again.',
    killedBy: 'B3',
    edit: [
      {
        find: '  #attempts = 0;\n',
        replace: '  #attempts = 0;\n  readonly #sources = new Map<string, OutputLocation[]>();\n',
      },
      {
        find: "const sources = task.phase === 'map' ? [] : maps.flatMap(({ result }) => result ?? []);",
        replace:
          "const sources = task.phase === 'map' ? [] : (this.#sources.get(job.id) ?? maps.flatMap(({ result }) => result ?? []));\n    if (task.phase === 'reduce') this.#sources.set(job.id, sources);",
      },
    ],
  }),
  // As in https://github.com/discoproject/disco/issues/208
  worker('reports-before-fsync', {
    bug: 'A map task is said to be done when its output is written, not when it is durable.',
    killedBy: 'B4',
    common: true,
    find: '      await disk.fsync(attempt);\n',
    replace: '',
  }),
  worker('takes-an-old-file-for-whole', {
    bug: 'A worker that finds the output of a map task on its disk, from before a crash, does not run it again.',
    killedBy: 'B4',
    edit: [
      {
        find: "async #map({ job, task, attempt }: Assignment): Promise<Report['result']> {\n",
        replace:
          "async #map({ job, task }: Assignment): Promise<Report['result']> {\n    const attempt = `${job.id}.map-${task}`;\n    if ((await this.#node.disk.read(attempt)) !== undefined) return 'done';\n",
      },
      {
        find: 'async #fetch(\n    { worker, attempt }: OutputLocation,\n    reduce: number,\n  ): Promise<readonly Pair[] | null> {\n',
        replace:
          "async #fetch({ worker, task, attempt: by }: OutputLocation, reduce: number): Promise<readonly Pair[] | null> {\n    const attempt = `${by.split('.')[0]}.map-${task}`;\n",
      },
    ],
  }),
  // As in https://github.com/apache/spark/pull/36564
  coordinator('renamed-and-reported-as-failed', {
    bug: 'The answer to a rename is lost, the second one says "no such file", and the task is run again.',
    killedBy: 'B5',
    common: true,
    find: "await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));",
    replace:
      "const reply = await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));\n    if (!reply.ok) {\n      (jobState.reduces[task] as Task).result = undefined;\n      return;\n    }",
  }),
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
  worker('forgets-its-files', {
    bug: 'A worker removes only the files that it remembers having written since its boot.',
    killedBy: 'B6',
    edit: [
      {
        find: '  readonly #functions: Functions;\n',
        replace: '  readonly #functions: Functions;\n  readonly #written: string[] = [];\n',
      },
      {
        find: '      for (const file of await disk.list())',
        replace: '      this.#written.push(attempt);\n      for (const file of this.#written)',
      },
    ],
  }),
  coordinator('four-attempts-at-most', {
    bug: 'A task that has been given out four times is never given out again.',
    killedBy: 'B8',
    edit: [
      {
        find: '  #attempts = 0;\n',
        replace: '  #attempts = 0;\n  readonly #tries = new Map<Task, number>();\n',
      },
      {
        find: '    if (task === undefined) return null;\n',
        replace:
          '    if (task === undefined || this.#tries.get(task) === 4) return null;\n    this.#tries.set(task, (this.#tries.get(task) ?? 0) + 1);\n',
      },
    ],
  }),
  worker('failed-write-is-skipped', {
    bug: 'A piece of the output that cannot be written is left out, and the task is reported as done.',
    killedBy: 'B9',
    find: 'await retry(write, RPC_TRIES_MAX);',
    replace: 'await retry(write, RPC_TRIES_MAX).catch(() => {});',
  }),
  coordinator('run-rejects-without-the-file-service', {
    bug: 'After ten renames without a reply, run rejects.',
    killedBy: 'B9',
    edit: [
      {
        find: "await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));",
        replace:
          "try {\n      await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }), 10);\n    } catch (error) {\n      return jobState.finish(Promise.reject(error));\n    }",
      },
      { find: 'finish: () => finish(),', replace: 'finish: (outcome) => finish(outcome),' },
    ],
  }),
  // As in https://github.com/apache/spark/pull/22202
  coordinator('success-unnoticed', {
    bug: 'A reduce task that is reported while lost map tasks run again is noted as done, and never renamed.',
    killedBy: 'B10',
    find: "if (phase === 'reduce') void this.#commit(source);",
    replace:
      "if (phase === 'reduce' && this.#state.maps.every(isFinished)) void this.#commit(source);",
  }),
  worker('pairs-kept-by-the-coordinator', {
    bug: 'Pairs that a worker has lost come from an encoded copy on the coordinator.',
    killedBy: 'B11',
    edit: [
      {
        find: '      await disk.fsync(attempt);\n',
        replace:
          "      await disk.fsync(attempt);\n      const codes = [...JSON.stringify(partitions)].map((letter) => letter.charCodeAt(0));\n      await this.#node.call(COORDINATOR, 'keep', { attempt, codes });\n",
      },
      {
        find: '    return text === undefined ? null :',
        replace:
          "    const copy = async () => JSON.parse(String.fromCharCode(...(await this.#node.call(COORDINATOR, 'give', { attempt }))));\n    return text === undefined ? (await copy())[reduce] :",
      },
      {
        file: 'coordinator.ts',
        find: "    node.serve('beat',",
        replace:
          "    const kept = new Map();\n    node.serve('keep', ({ attempt, codes }) => kept.set(attempt, codes).size);\n    node.serve('give', ({ attempt }) => kept.get(attempt) ?? null);\n    node.serve('beat',",
      },
    ],
  }),
  coordinator('distrusts-for-good', {
    bug: 'A worker whose pairs were lost once never gets a task again.',
    killedBy: 'B12',
    edit: [
      {
        find: '  #attempts = 0;\n',
        replace: '  #attempts = 0;\n  readonly #distrusted = new Set<NodeId>();\n',
      },
      {
        find: '    if (this.#state === undefined) return null;',
        replace: '    if (this.#state === undefined || this.#distrusted.has(worker)) return null;',
      },
      {
        find: "    if (result !== 'done') {\n",
        replace:
          "    if (result !== 'done') {\n      for (const source of result.lost) this.#distrusted.add(source.worker);\n",
      },
    ],
  }),
  // ── Zombies and stragglers ──────────────────────────────────────────────────────────────────
  // As in https://github.com/apache/druid/pull/11194
  worker('one-draft-for-all-attempts', {
    bug: 'All attempts at a task write to the same temporary file.',
    killedBy: 'C1',
    common: true,
    edit: [
      {
        find: '      const name = tempPathOf(attempt);\n',
        replace: '      const name = tempPathOf(String(task));\n',
      },
      {
        file: 'coordinator.ts',
        find: 'from: tempPathOf(attempt)',
        replace: 'from: tempPathOf(String(task))',
      },
    ],
  }),
  // As in https://github.com/apache/spark/pull/4155
  worker('workers-rename', {
    bug: 'A worker that is done gives its output the final name itself, and asks nobody.',
    killedBy: 'C1',
    common: true,
    find: "        await retry(write, RPC_TRIES_MAX);\n      }\n      return 'done';",
    replace:
      "        await retry(write, RPC_TRIES_MAX);\n      }\n      const args = { from: name, to: job.outputs[task] ?? '' };\n      await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));\n      return 'done';",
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
  coordinator('lease-from-the-start-of-the-job', {
    bug: 'The lease of a task is counted from when the job began.',
    killedBy: 'C4',
    edit: [
      {
        find: '  readonly job: Job;\n  readonly maps',
        replace: '  readonly beganMs: number;\n  readonly job: Job;\n  readonly maps',
      },
      {
        find: '  return {\n    job,\n',
        replace: '  return {\n    beganMs: performance.now(),\n    job,\n',
      },
      {
        find: 'for (const [attempt, { renewedMs }] of running)',
        replace: 'for (const attempt of running.keys())',
      },
      {
        find: 'performance.now() - renewedMs > LEASE_MS',
        replace: 'performance.now() - this.#state.beganMs > LEASE_MS',
      },
    ],
  }),
  // As in https://github.com/PowerJob/PowerJob/issues/1033
  coordinator('busy-for-long-is-stuck', {
    bug: 'A worker that has been at one task for 5 s is taken for stuck: the task is taken away, and its report refused.',
    killedBy: 'C3',
    common: true,
    edit: [
      {
        find: 'for (const [attempt, { renewedMs }] of running)',
        replace: 'for (const [attempt, { renewedMs, beganMs }] of running)',
      },
      {
        find: 'performance.now() - renewedMs > LEASE_MS',
        replace: 'performance.now() - Math.min(renewedMs, beganMs + 4000) > LEASE_MS',
      },
      {
        find: "if (result === 'failed') return false;",
        replace: "if (result === 'failed' || lease === undefined) return false;",
      },
    ],
  }),
  coordinator('backups-for-everything', {
    bug: 'A worker that has nothing to do always gets a task that somebody else is at.',
    killedBy: 'C4',
    common: true,
    edit: [
      { find: 'const BACKUP_FACTOR = 2;', replace: 'const BACKUP_FACTOR = 0;' },
      { find: 'const BACKUP_MS_MIN = 300;', replace: 'const BACKUP_MS_MIN = 0;' },
    ],
  }),
  // As in https://github.com/PowerJob/PowerJob/issues/1104
  coordinator('late-beat-undoes-what-is-done', {
    bug: 'A sign of life that comes after the report makes the task "running" again.',
    killedBy: 'C5',
    find: 'const lease = running.get(attempt);',
    replace:
      'const lease = running.get(attempt);\n      const task = this.#state?.reduces.find(({ result }) => result?.attempt === attempt);\n      if (task) task.result = undefined;',
  }),
  coordinator('rename-given-up', {
    bug: 'A rename without an answer is given up, and the task run again; the rename arrives later.',
    killedBy: 'C5',
    find: "await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));",
    replace:
      "try {\n      await this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS });\n    } catch {\n      (jobState.reduces[task] as Task).result = undefined;\n      return;\n    }",
  }),
  coordinator('backups-only-for-maps', {
    bug: 'Only map tasks get a second worker when they are slow.',
    killedBy: 'C2',
    find: '      const [attempt, ...others] = running.values();',
    replace:
      "      if (phase === 'reduce') return false;\n      const [attempt, ...others] = running.values();",
  }),
  // As in https://github.com/apache/spark/pull/4066
  coordinator('second-attempt-renamed', {
    bug: 'Until a rename is answered, each further report of the task replaces the draft that is renamed.',
    killedBy: 'C7',
    edit: [
      {
        find: 'if (task.result !== undefined) return task.result.attempt === attempt;',
        replace:
          "if (task.result !== undefined && phase === 'reduce') task.result = { task: report.task, worker, attempt };\n    if (task.result !== undefined) return true;",
      },
      {
        find: "await retry(() => this.#node.call(FILES, 'rename', args, { timeoutMs: TIMEOUT_MS }));",
        replace:
          "const latest = () => ({ ...args, from: tempPathOf(jobState.reduces[task].result.attempt) });\n    await retry(() => this.#node.call(FILES, 'rename', latest(), { timeoutMs: TIMEOUT_MS }));",
      },
    ],
  }),
  coordinator('draft-names-repeat-in-the-next-job', {
    bug: 'The name of a draft is unique within its job only, so a late rename finds a draft of the next job.',
    killedBy: 'C7',
    edit: [
      {
        find: '      this.#state = jobStateOf(job);\n',
        replace: '      this.#state = jobStateOf(job);\n      this.#attempts = 0;\n',
      },
      {
        find: 'from: tempPathOf(attempt)',
        replace: "from: tempPathOf(attempt.replace(jobState.job.id, ''))",
      },
      {
        file: 'worker.ts',
        find: '      const name = tempPathOf(attempt);\n',
        replace: "      const name = tempPathOf(attempt.replace(job.id, ''));\n",
      },
    ],
  }),
  // As in https://github.com/apache/spark/pull/14932
  worker('zombie-tidies-up', {
    bug: 'A worker whose report is not needed removes all drafts, also that of the attempt that counts.',
    killedBy: 'C8',
    find: "    this.#node.call(FILES, 'remove', { name: tempPathOf(attempt) }).catch(() => {});",
    replace:
      "    for (const name of await retry(() => this.#node.call(FILES, 'list', { prefix: tempPathOf(job.id) })))\n      this.#node.call(FILES, 'remove', { name }).catch(() => {});",
  }),
  // As in https://github.com/apache/spark/pull/20930
  coordinator('late-failure-undoes-the-choice', {
    bug: 'The report of a failed attempt opens its task again, even if another attempt has been chosen.',
    killedBy: 'C7',
    find: "    if (result === 'failed') return false;",
    replace:
      "    if (result !== 'done') task.result = undefined;\n    if (result === 'failed') return false;",
  }),
  // ── The coordinator restarts ────────────────────────────────────────────────────────────────
  coordinator('maps-forgotten', {
    bug: 'After a restart all map tasks are run again: only the choice of outputs was written down.',
    killedBy: 'D1',
    find: "await this.#journal.add(phase === 'map' ? { mapOutput: source } : { commitDecision: source });",
    replace: "if (phase === 'reduce') await this.#journal.add({ commitDecision: source });",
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
  journal('torn-record-spoils-the-next', {
    bug: 'A record ends with its line break, so the one after a torn record is unreadable, and reading stops there.',
    killedBy: 'D1',
    edit: [
      { find: '`\\n${JSON.stringify(entry)}`', replace: '`${JSON.stringify(entry)}\\n`' },
      {
        find: "    return text.split('\\n').flatMap((line) => {\n      try {",
        replace:
          "    let isDamaged = false;\n    return text.split('\\n').flatMap((line) => {\n      if (isDamaged) return [];\n      try {",
      },
      {
        find: '        return []; // empty, or torn',
        replace: '        isDamaged = true;\n        return [];',
      },
    ],
  }),
  coordinator('heartbeat-before-recovery', {
    bug: 'A heartbeat that arrives before the journal is read finds no job, and throws.',
    killedBy: 'D1',
    find: '...(this.#state?.maps ?? []),',
    replace: '...this.#state.maps,',
  }),
  coordinator('choice-not-saved', {
    bug: 'The coordinator renames a draft first, and then writes down that it has chosen it.',
    killedBy: 'D5',
    find: "    await this.#journal.add(phase === 'map' ? { mapOutput: source } : { commitDecision: source });\n    if (phase === 'reduce') void this.#commit(source);",
    replace:
      "    if (phase === 'map') await this.#journal.add({ mapOutput: source });\n    else void this.#commit(source).then(() => this.#journal.add({ commitDecision: source }));",
  }),
  coordinator('report-before-recovery', {
    bug: 'A report that comes again before the journal is read is refused, so its worker removes the chosen draft.',
    killedBy: 'D1',
    find: 'await this.#ready;\n      return this.#onReport',
    replace: 'return this.#onReport',
  }),
  coordinator('done-job-is-repaired', {
    bug: 'After a restart the coordinator finds that the outputs of its last job are gone, and makes them again.',
    killedBy: 'D6',
    find: '    for (const task of this.#state?.reduces ?? []) if (task.result) void this.#commit(task.result);',
    replace:
      "    const files = await retry(() => this.#node.call(FILES, 'list', { prefix: '' }));\n    for (const task of this.#state?.reduces ?? []) {\n      const names = [this.#state.job.outputs[task.task], tempPathOf(task.result?.attempt)];\n      if (names.some((name) => files.includes(name))) void this.#commit(task.result);\n      else task.result = undefined;\n    }",
  }),
  coordinator('incarnation-used-before-durable', {
    bug: 'Tasks are assigned before the new incarnation number is durable, so names of attempts recur.',
    killedBy: 'D9',
    find: 'await this.#journal.add({ incarnation: this.#incarnation });',
    replace: 'void this.#journal.add({ incarnation: this.#incarnation });',
  }),
  coordinator('job-used-before-durable', {
    bug: 'Tasks of a new job are assigned before that job is durable.',
    killedBy: 'D10',
    find: 'await this.#journal.rewrite(',
    replace: 'void this.#journal.rewrite(',
  }),
  coordinator('loser-told-before-durable', {
    bug: 'A second attempt at a reduce task hears that it has lost before the choice is durable, and deletes its draft.',
    killedBy: 'D10',
    find: "    if (phase === 'reduce' && task.result) await this.#journal.sync();\n",
    replace: '',
  }),
  coordinator('sync-before-the-choice', {
    bug: 'Each report of a reduce task first waits for the disk. Of two that wait together, the second hears that it has lost before the choice is durable.',
    killedBy: 'D10',
    find: "if (phase === 'reduce' && task.result) await",
    replace: "if (phase === 'reduce') await",
  }),
  coordinator('throttled-record-never-flushed', {
    bug: 'A map task that ends within 100 ms of the last write is only written with the next one.',
    killedBy: 'D1',
    find: "await this.#journal.add(phase === 'map' ? { mapOutput: source } : { commitDecision: source });",
    replace:
      "this.unwritten = [...(this.unwritten ?? []), phase === 'map' ? { mapOutput: source } : { commitDecision: source }];\nif (phase === 'map' && Date.now() - this.writtenAtMs < 100) return;\nthis.writtenAtMs = Date.now();\nawait Promise.all(this.unwritten.splice(0).map((entry) => this.#journal.add(entry)));",
  }),
  messages('backoff-without-limit', {
    bug: 'The pause between two attempts at a call doubles without a limit.',
    killedBy: 'B9',
    find: 'if (attempts >= attemptsMax) throw error;',
    replace:
      'if (attempts >= attemptsMax) throw error;\nawait new Promise((go) => setTimeout(go, 5 * 2 ** attempts));',
  }),
  coordinator('backup-budget-never-renewed', {
    bug: 'A job may have three backup attempts, but their count is not reset for the next job.',
    killedBy: 'C2',
    find: 'if (task === undefined) return null;',
    replace:
      'if (task === undefined) return null;\nif (task.running.size > 0 && (this.backups = (this.backups ?? 0) + 1) > 3) return null;',
  }),
  coordinator('first-location-recovered', {
    bug: 'Recovery keeps the first record of a map task, even if that output was lost and made again.',
    killedBy: 'D1',
    find: '.result = entry.mapOutput;',
    replace: '.result ??= entry.mapOutput;',
  }),
  factLog('zombie-recreates-the-draft', {
    bug: 'All attempts at a reduce task share a draft, which a zombie writes again for a late rename to find.',
    killedBy: 'C7',
    edit: [
      ...SELECT_FACT_LOG,
      { find: 'name: attemptId, at', replace: "name: job.id + '@' + task, at" },
      { find: "'rename', { from, to }", replace: "'rename', { from: job?.id + '@' + task, to }" },
    ],
  }),
  factLog('torn-record-hides-one-more', {
    bug: 'A record ends with its line break, so the one after a torn record is skipped with it.',
    killedBy: 'D1',
    edit: [
      ...SELECT_FACT_LOG,
      { find: "'facts', `\\n", replace: "'facts', `" },
      { find: '(record)}`', replace: '(record)}\\n`' },
    ],
  }),
  pushCoordinator('one-lost-map-per-round', {
    bug: 'A fetch failure invalidates only the first missing map output.',
    killedBy: 'B11',
    edit: [
      ...SELECT_PUSH_COORDINATOR,
      { find: 'of missing ?? [])', replace: 'of missing?.slice(0, 1) ?? [])' },
    ],
  }),
  pushCoordinator('coordinator-shares-draft-name', {
    bug: 'A coordinator that writes the drafts names them by job and task alone.',
    killedBy: 'C7',
    edit: [
      ...SELECT_PUSH_COORDINATOR,
      {
        find: '`draft of ${attempt} by ${this.#nextId++}`',
        replace: "`draft of ${attempt.split('/')[0]} task ${task}`",
      },
    ],
  }),
  factLog('cleanup-forgets-earlier-lives', {
    bug: 'Cleanup removes only the files of jobs seen in this life.',
    killedBy: 'B6',
    edit: [
      ...SELECT_FACT_LOG,
      {
        find: '  readonly #functions: Functions;',
        replace: '  readonly #functions: Functions;\n  readonly #jobs = new Set<string>();',
      },
      {
        find: 'const { disk } = this.#node;',
        replace: 'const { disk } = this.#node;\n    this.#jobs.add(job.id);',
      },
      {
        find: 'if (!file.startsWith(`${job.id}@`))',
        replace:
          "if (!file.startsWith(`${job.id}@`) && this.#jobs.has(file.split('@')[0] as string))",
      },
    ],
  }),
  coordinator('heartbeat-renews-nothing', {
    bug: 'A lease of 1 s counts from the assignment, whatever heartbeats come, so longer tasks run twice.',
    killedBy: 'C3',
    find: 'if (lease) lease.renewedMs = performance.now();',
    replace: '',
  }),
  factLog('reports-one-lost-map', {
    bug: 'A failed reduce task reports only the first map output that it could not fetch.',
    killedBy: 'B11',
    edit: [...SELECT_FACT_LOG, { find: 'return missing;', replace: 'return missing.slice(0, 1);' }],
  }),
  pushCoordinator('fetch-timeouts-add-up', {
    bug: 'A reduce task fetches one map output after another, and waits for a dead worker each time.',
    killedBy: 'B11',
    edit: [
      ...SELECT_PUSH_COORDINATOR,
      { find: 'location && this.#fetchPairs', replace: '() => location && this.#fetchPairs' },
      { find: 'await reply;', replace: 'await reply();' },
    ],
  }),
]);
