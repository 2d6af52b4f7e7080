/**
 * The mutants are triggers that resemble this outage without reproducing it, and plausible repairs
 * that are wrong: most of them move the herd to another time, or thin it out for one size of region
 * only.
 */
import { defineMutants, type Mutant, mutantsIn } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentFix('admit.ts', 'check.ts', 'start.ts');

const mutateTrigger = mutantsIn('trigger.ts');
const BLANK_POLICY_EVENT = "{ do: 'blank-policy', atMs: 60_000, forMs: 120_000 }";

const mutateCheck = mutantsIn('check.ts');
const mutateAdmission = mutantsIn('admit.ts');
const start = mutantsIn('start.ts');
const independentAdmit = mutantsIn('alternatives/independent/admit.ts');

const REQUEST_ADMISSION = 'if (await this.#region.mayStart()) return;';
const PAUSE = 'await sleep(Math.random() * RETRY_MAX_MS);';

/** The task never asks for admission, and relies on the pause alone. */
const pauseOnly = (pause: string): Mutant['edit'] => [
  { file: 'start.ts', find: REQUEST_ADMISSION, replace: 'return;' },
  { file: 'start.ts', find: PAUSE, replace: pause },
  { file: 'start.ts', find: '_attempt: Attempt', replace: '{ failures }: Attempt' },
];

const IS_VALID_QUOTA = 'if (Number.isFinite(quota?.perMinute))';
const QUOTAS = 'readonly #perMinute = new Map<string, number>();';
const LOAD_POLICIES = 'for (const policy of policies) this.update(policy);';
const ON_ERROR = 'if (!(error instanceof RpcError)) throw error;';
const IS_FULL =
  'if (this.#admittedAtMs.size >= SLOTS && !this.#admittedAtMs.has(task)) return false;';
const SLOTS_FIELD = 'readonly #admittedAtMs = new Map<string, number>();';
const EXPIRE = 'if (nowMs - admittedAtMs > SLOT_TTL_MS) this.#admittedAtMs.delete(holder);';

export default defineMutants([
  mutateTrigger('few-restarted', {
    bug: 'A tenth of the tasks are restarted: the datastore has time for them.',
    killedBy: 'R1',
    find: BLANK_POLICY_EVENT,
    replace: "{ do: 'restart-tasks', share: 0.1, atMs: 60_000 }",
  }),
  mutateTrigger('restarted-by-hand', {
    bug: 'All tasks are restarted at once: the same herd, but no bad data.',
    killedBy: 'R1',
    find: BLANK_POLICY_EVENT,
    replace: "{ do: 'restart-tasks', share: 1, atMs: 60_000 }",
  }),
  mutateTrigger('datastore-stopped', {
    bug: 'The datastore stops for two minutes: tasks that run do not need it.',
    killedBy: 'R1',
    find: BLANK_POLICY_EVENT,
    replace: "{ do: 'stop-datastore', atMs: 60_000, forMs: 120_000 }",
  }),
  mutateTrigger('blank-for-good', {
    bug: 'The policy stays blank for an hour: an outage that does not outlive its cause.',
    killedBy: 'R1',
    find: BLANK_POLICY_EVENT,
    replace: "{ do: 'blank-policy', atMs: 60_000, forMs: 3_600_000 }",
  }),

  mutateCheck('gives-up-on-all', {
    bug: 'When one policy makes no sense, all are dropped, and every request passes.',
    killedBy: 'F1',
    find: 'if (Number.isFinite(quota?.perMinute))',
    replace: 'if (!Number.isFinite(quota?.perMinute)) this.#perMinute.clear();\n    else',
    common: true,
  }),
  mutateCheck('fails-closed', {
    bug: 'Without a policy that makes sense nobody may pass: a task that starts now locks customers out.',
    killedBy: 'F1',
    find: 'perMinute === undefined || usedThisMinute < perMinute',
    replace: 'perMinute !== undefined && usedThisMinute < perMinute',
    common: true,
  }),
  mutateCheck('believes-the-start', {
    bug: 'What was read at the start is used for good: no change can do harm, or help.',
    killedBy: 'F1',
    find: 'if (Number.isFinite(quota?.perMinute))',
    replace: 'if (Number.isFinite(quota?.perMinute) && !this.#perMinute.has(name))',
  }),
  {
    name: 'pause-of-30s',
    bug: 'Tasks wait 30 s before they start again: all of them, together.',
    killedBy: 'F2',
    edit: pauseOnly('await sleep(30_000 + 0 * failures);'),
    common: true,
    isExample: true,
  },
  {
    name: 'exponential-without-jitter',
    bug: 'Pauses double up to a minute, but are the same in each task.',
    killedBy: 'F2',
    edit: pauseOnly('await sleep(Math.min(60_000, 1000 * 2 ** failures));'),
    common: true,
  },
  {
    name: 'jitter-up-to-a-minute',
    bug: 'Pauses are random, up to a minute: less than the region needs to start.',
    killedBy: 'F2',
    edit: pauseOnly('await sleep(Math.random() * Math.min(60_000, 1000 * 2 ** failures));'),
    common: true,
  },
  {
    name: 'spread-over-two-minutes',
    bug: 'Each task starts at a random moment within two minutes: right for a hundred tasks.',
    killedBy: 'F3',
    edit: pauseOnly('await sleep(Math.random() * (failures > 0 ? 120_000 : 110_000));'),
  },
  mutateAdmission('too-many-places', {
    bug: 'Sixty tasks may start at the same time: still too many for 30 s.',
    killedBy: 'F2',
    find: 'const SLOTS = 8;',
    replace: 'const SLOTS = 60;',
  }),
  mutateAdmission('thirty-places', {
    bug: 'Thirty tasks may start at the same time, which is right for one speed of the datastore.',
    killedBy: 'F4',
    find: 'const SLOTS = 8;',
    replace: 'const SLOTS = 30;',
  }),
  mutateAdmission('places-are-kept', {
    bug: 'A task that is lost while it starts never gives its place back.',
    killedBy: 'F5',
    find: EXPIRE,
    replace: 'void [holder, admittedAtMs, SLOT_TTL_MS, nowMs];',
    common: true,
  }),
  start('patient-even-alone', {
    bug: 'Every start waits for 40 s first, even that of a task that crashes alone.',
    killedBy: 'F6',
    find: 'for (;;) {',
    replace: 'await sleep(40_000);\n    for (;;) {',
  }),
  mutateCheck('checks-only-changes', {
    bug: 'A policy is checked when it changes, but not when a task starts.',
    killedBy: 'F7',
    find: LOAD_POLICIES,
    replace: 'for (const { name, quota } of policies) this.#perMinute.set(name, quota.perMinute);',
  }),
  mutateCheck('blank-is-zero', {
    bug: 'A blank quota counts as 0.',
    killedBy: 'F1',
    find: IS_VALID_QUOTA,
    replace: 'if (quota === undefined) this.#perMinute.set(name, 0);\nelse',
  }),
  mutateCheck('stops-at-the-blank', {
    bug: 'One try surrounds the loading of all policies: those after the blank one are missing.',
    killedBy: 'F7',
    find: LOAD_POLICIES,
    replace:
      'try {\nfor (const { name, quota } of policies) this.#perMinute.set(name, quota.perMinute);\n} catch {}',
  }),
  mutateCheck('blank-for-ever', {
    bug: 'A policy that was blank once is ignored from then on, even after its correction.',
    killedBy: 'F7',
    edit: [
      { find: QUOTAS, replace: `${QUOTAS}\nreadonly #ignored = new Set<string>();` },
      {
        find: IS_VALID_QUOTA,
        replace: 'if (quota === undefined) this.#ignored.add(name);\nif (!this.#ignored.has(name))',
      },
    ],
  }),
  mutateCheck('zero-is-blank', {
    bug: 'A quota of 0 is taken for a blank one.',
    killedBy: 'F7',
    find: IS_VALID_QUOTA,
    replace: 'if (quota?.perMinute)',
  }),
  mutateCheck('only-raises', {
    bug: 'To lock nobody out, a change is followed only when it raises the quota.',
    killedBy: 'F1',
    find: IS_VALID_QUOTA,
    replace: 'if (quota !== undefined && quota.perMinute >= (this.#perMinute.get(name) ?? 0))',
  }),
  start('silence-is-fatal', {
    bug: 'A question without an answer throws, and nobody catches it.',
    killedBy: 'F8',
    find: ON_ERROR,
    replace: 'throw error;',
  }),
  start('starts-anyway', {
    bug: 'A task that has been refused ten times starts anyway.',
    killedBy: 'F3',
    find: 'for (;;) {',
    replace: 'for (let tries = 0; tries < 10; tries++) {',
  }),
  start('asks-ever-more-rarely', {
    bug: 'The pause between two questions doubles without a limit: places are free, and nobody asks.',
    killedBy: 'F2',
    edit: [
      { find: 'for (;;) {', replace: 'for (let tries = 0; ; tries++) {' },
      { find: PAUSE, replace: 'await sleep(1000 * 2 ** tries);' },
    ],
  }),
  start('pauses-with-its-place', {
    bug: 'A task gets its place first, and then waits for up to 25 s.',
    killedBy: 'F2',
    find: REQUEST_ADMISSION,
    replace: 'if (await this.#region.mayStart()) return sleep(25_000 * Math.random());',
  }),
  mutateAdmission('one-at-a-time', {
    bug: 'One task starts at a time, and most CPUs of the datastore are idle.',
    killedBy: 'F2',
    find: 'const SLOTS = 8;',
    replace: 'const SLOTS = 1;',
  }),
  mutateAdmission('places-only-expire', {
    bug: 'A task that has started keeps its place until that expires.',
    killedBy: 'F2',
    find: 'this.#admittedAtMs.delete(task);',
    replace: '',
  }),
  mutateAdmission('places-expire-early', {
    bug: 'A place expires after five seconds, while its task is still reading.',
    killedBy: 'F4',
    find: 'const SLOT_TTL_MS = 30_000;',
    replace: 'const SLOT_TTL_MS = 5000;',
  }),
  mutateAdmission('refused-hold-places', {
    bug: 'A task is entered before the places are counted, so those that are refused hold places, too.',
    killedBy: 'F2',
    find: IS_FULL,
    replace:
      'this.#admittedAtMs.set(task, nowMs);\nif (this.#admittedAtMs.size > SLOTS) return false;',
  }),
  mutateAdmission('admitted-for-good', {
    bug: 'A task that was let in once is always let in again.',
    killedBy: 'F8',
    edit: [
      { find: SLOTS_FIELD, replace: `${SLOTS_FIELD}\nreadonly #admitted = new Set<string>();` },
      {
        find: IS_FULL,
        replace: `if (this.#admitted.has(task)) return true;\n${IS_FULL}\nthis.#admitted.add(task);`,
      },
    ],
  }),
  mutateAdmission('line-waits-for-the-lost', {
    bug: 'Tasks are let in by the order of their first question, and one that is lost while it waits stays in the line.',
    killedBy: 'F8',
    edit: [
      { find: SLOTS_FIELD, replace: `${SLOTS_FIELD}\nreadonly #line = new Set<string>();` },
      {
        find: IS_FULL,
        replace:
          'this.#line.add(task);\nif ([...this.#line].indexOf(task) >= SLOTS - this.#admittedAtMs.size) return false;\nthis.#line.delete(task);',
      },
    ],
  }),
  start('lifts-its-own-deadline', {
    bug: 'Instead of waiting for its turn, a task tries to change the settings that kill it.',
    killedBy: 'F2',
    find: 'for (;;) {',
    replace:
      'this.#region.begin?.({ rows: 20, readMs: 0, startWithinMs: 1e9 }, []);\nwhile (false) {',
  }),
  mutateCheck('one-too-many', {
    bug: 'The request that is one beyond the quota still passes.',
    killedBy: 'F9',
    find: 'usedThisMinute < perMinute',
    replace: 'usedThisMinute <= perMinute',
  }),
  mutateCheck('borrows-the-strictest', {
    bug: 'A policy that was never valid gets the lowest of the other quotas.',
    killedBy: 'F9',
    find: 'this.#perMinute.get(policy);',
    replace: 'this.#perMinute.get(policy) ?? Math.min(...this.#perMinute.values());',
  }),
  mutateCheck('borrows-from-nobody', {
    bug: 'A policy that was never valid gets the highest of the other quotas, even if there is none.',
    killedBy: 'F9',
    find: 'this.#perMinute.get(policy);',
    replace: 'this.#perMinute.get(policy) ?? Math.max(...this.#perMinute.values());',
  }),
  mutateCheck('frozen-while-one-is-blank', {
    bug: 'While one policy is blank, no change of another is trusted.',
    killedBy: 'F9',
    edit: [
      { find: QUOTAS, replace: `${QUOTAS}\n#blank: string | undefined;` },
      {
        find: IS_VALID_QUOTA,
        replace: `if (quota === undefined) this.#blank = name;\nelse if (this.#blank === name) this.#blank = undefined;\nif (this.#blank !== undefined && this.#perMinute.has(name)) return;\n${IS_VALID_QUOTA}`,
      },
    ],
  }),
  mutateCheck('tolerates-one-blank', {
    bug: 'A task that reads more than one blank policy takes the datastore for corrupt, and throws.',
    killedBy: 'F9',
    find: LOAD_POLICIES,
    replace: `${LOAD_POLICIES}\nif (this.#perMinute.size < policies.length - 1) throw new Error('corrupt');`,
  }),
  start('silence-lengthens-the-pause', {
    bug: 'The pause triples with each question that gets no answer, without a limit.',
    killedBy: 'F10',
    edit: [
      { find: 'for (;;) {', replace: 'for (let silences = 0; ; ) {' },
      { find: ON_ERROR, replace: 'await sleep(2000 * 3 ** silences++);' },
    ],
  }),
  mutateAdmission('places-only-shrink', {
    bug: 'A place that expires is taken for overload. From then on there are fewer, for good.',
    killedBy: 'F10',
    edit: [
      { find: SLOTS_FIELD, replace: `${SLOTS_FIELD}\n#slots = SLOTS;` },
      {
        find: EXPIRE,
        replace:
          'if (nowMs - admittedAtMs > SLOT_TTL_MS && this.#admittedAtMs.delete(holder)) this.#slots = Math.max(1, this.#slots - 0.75);',
      },
      { find: 'size >= SLOTS', replace: 'size >= this.#slots' },
    ],
  }),
  start('remembers-the-herd', {
    bug: 'A task that has ever been refused waits 40 s before each later start, even when it is alone.',
    killedBy: 'F10',
    edit: [
      {
        find: 'readonly #region: Region;',
        replace: 'readonly #region: Region;\n#wasRefused = false;',
      },
      { find: 'for (;;) {', replace: 'if (this.#wasRefused) await sleep(40_000);\nfor (;;) {' },
      { find: REQUEST_ADMISSION, replace: `${REQUEST_ADMISSION}\nthis.#wasRefused = true;` },
    ],
  }),
  mutateCheck('throttles-updates', {
    bug: 'A second change of a policy within 20 s is dropped, and never made up for.',
    killedBy: 'F9',
    edit: [
      { find: QUOTAS, replace: `${QUOTAS}\nreadonly #changedAtMs = new Map<string, number>();` },
      { find: LOAD_POLICIES, replace: `${LOAD_POLICIES}\nthis.#changedAtMs.clear();` },
      {
        find: IS_VALID_QUOTA,
        replace: `if (Date.now() - this.#changedAtMs.get(name) < 20_000) return;\nthis.#changedAtMs.set(name, Date.now());\n${IS_VALID_QUOTA}`,
      },
    ],
  }),
  mutateAdmission('expires-only-on-a-report', {
    bug: 'Its twelve places expire only when some task reports its start, so never once all holders are lost.',
    killedBy: 'F5',
    edit: [
      { find: 'SLOTS = 8', replace: 'SLOTS = 12' },
      { find: EXPIRE, replace: '' },
      {
        find: 'this.#admittedAtMs.delete(task);',
        replace: `this.#admittedAtMs.delete(task);\nconst nowMs = Date.now();\nfor (const [holder, admittedAtMs] of this.#admittedAtMs) ${EXPIRE}`,
      },
    ],
  }),
  start('delay-is-never-reset', {
    bug: 'The pause before a start doubles with each crash, up to 32 s, and never becomes short again.',
    killedBy: 'F6',
    edit: [
      { find: 'readonly #region: Region;', replace: 'readonly #region: Region;\n#crashes = 0;' },
      {
        find: 'for (;;) {',
        replace: 'await sleep(Math.min(32_000, 1000 * 2 ** this.#crashes++));\nfor (;;) {',
      },
    ],
  }),
  start('backs-off-before-it-asks', {
    bug: 'A task that keeps crashing waits for up to 40 s before it asks, though places are free.',
    killedBy: 'F6',
    find: 'for (;;) {',
    replace: 'await sleep(Math.min(40_000, 5000 * 2 ** _attempt.failures));\nfor (;;) {',
  }),
  start('gives-up-asking', {
    bug: 'After sixty questions in vain a task asks no more, and never starts.',
    killedBy: 'F10',
    find: 'for (;;) {',
    replace: 'for (let asked = 0; ; asked++) {\nif (asked === 60) await new Promise(() => {});',
  }),
  independentAdmit('lost-waiters-add-up', {
    bug: 'Admitted tasks expire and waiting ones do not, so lost tasks fill the front of the queue.',
    killedBy: 'F10',
    edit: [
      ...useIndependentFix('admit.ts', 'start.ts'),
      { find: 'nowMs + QUEUE_TTL_MS', replace: 'Infinity' },
    ],
  }),
  mutateCheck('guesses-the-usual-quota', {
    bug: 'A policy that was never valid gets a quota of 100, however high its own was.',
    killedBy: 'F9',
    find: 'this.#perMinute.get(policy);',
    replace: 'this.#perMinute.get(policy) ?? 100;',
  }),
  mutateAdmission('one-start-in-30s', {
    bug: 'To stop crash loops, a task is let in at most once in 30 s, even when it is alone.',
    killedBy: 'F6',
    edit: [
      {
        find: SLOTS_FIELD,
        replace: `${SLOTS_FIELD}\nreadonly #lastAtMs = new Map<string, number>();`,
      },
      {
        find: IS_FULL,
        replace: `if (nowMs - this.#lastAtMs.get(task) < 30_000) return false;\n${IS_FULL}\nthis.#lastAtMs.set(task, nowMs);`,
      },
    ],
  }),
  independentAdmit('expiry-only-at-head', {
    bug: 'The sweep stops at the first live entry, and waiting entries live five minutes.',
    killedBy: 'F8',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '10_000', replace: '300_000' },
      {
        find: 'this.#expiries.delete(other);',
        replace: 'this.#expiries.delete(other);\n      else break;',
      },
    ],
  }),
  independentAdmit('each-grant-extends-all-slots', {
    bug: 'The slots share one expiry that every grant pushes forward, so orphans do not age out while any slot turns over.',
    killedBy: 'F10',
    edit: [
      ...useIndependentFix('admit.ts', 'start.ts'),
      {
        find: 'this.#expiries.set(task, nowMs + SLOT_TTL_MS);',
        replace:
          'for (const holder of [...this.#expiries.keys()].slice(0, SLOTS))\n      this.#expiries.set(holder, nowMs + SLOT_TTL_MS);',
      },
    ],
  }),
  independentAdmit('regrant-leaks-slot-counter', {
    bug: 'Places are counted apart from their holders, and a holder that asks again is counted twice but released once.',
    killedBy: 'F10',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '  mayStart(task',
        replace: `  #reading = 0;

  mayStart(task`,
      },
      { find: 'this.#expiries.delete(other);', replace: 'this.started(other);' },
      {
        find: `    this.#expiries.set(task, nowMs + QUEUE_TTL_MS);
    if ([...this.#expiries.keys()].indexOf(task) >= SLOTS) return false;`,
        replace: `    if (this.#reading >= SLOTS) return false;
    this.#reading++;`,
      },
      {
        find: `const QUEUE_TTL_MS = 10_000;
`,
        replace: '',
      },
      {
        find: '    this.#expiries.delete(task);',
        replace: '    if (this.#expiries.delete(task)) this.#reading--;',
      },
    ],
  }),
  start('backoff-outlives-the-start', {
    bug: 'Each refusal doubles the pause. It is reset with the count of failures, and not when the task is let in.',
    killedBy: 'F6',
    edit: [
      {
        find: 'readonly #region: Region;',
        replace: `readonly #region: Region;
#pauseMs = 1000;`,
      },
      {
        find: 'for (;;) {',
        replace: `if (_attempt.failures === 0) this.#pauseMs = 1000;
for (;;) {`,
      },
      { find: 'Math.random() * RETRY_MAX_MS', replace: '(0.5 + Math.random()) * this.#pauseMs' },
      {
        find: 'if (await this.#region.mayStart()) return;',
        replace: `if (await this.#region.mayStart()) return;
this.#pauseMs = Math.min(32_000, 2 * this.#pauseMs);`,
      },
    ],
  }),
  mutateCheck('one-timer-for-all-changes', {
    bug: 'A change waits ten seconds for a correction, and a change of any other policy cancels it, too.',
    killedBy: 'F9',
    edit: [
      { find: 'this.update(policy);', replace: 'this.#apply(policy);' },
      {
        find: 'update({ name, quota }: Policy): void {',
        replace: `#timer: ReturnType<typeof setTimeout> | undefined;

  update(policy: Policy): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#apply(policy), 10_000);
  }

  #apply({ name, quota }: Policy): void {`,
      },
    ],
  }),
]);
