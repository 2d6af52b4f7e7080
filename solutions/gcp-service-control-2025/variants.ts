/** The variants are other correct repairs, which the grader must accept. */
import type { Variant } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const IS_FULL =
  'if (this.#admittedAtMs.size >= SLOTS && !this.#admittedAtMs.has(task)) return false;';
const SLOTS_FIELD = 'readonly #admittedAtMs = new Map<string, number>();';

const variants: readonly Variant[] = [
  {
    name: 'five-places',
    what: 'Five tasks start at the same time, one for each CPU of the datastore.',
    edit: [{ file: 'admit.ts', find: 'const SLOTS = 8;', replace: 'const SLOTS = 5;' }],
  },
  {
    name: 'waits-at-the-door',
    what: 'First come, first served: refused tasks keep their place in a line.',
    edit: [
      {
        file: 'admit.ts',
        find: 'readonly #admittedAtMs = new Map<string, number>();',
        replace:
          'readonly #admittedAtMs = new Map<string, number>();\n  readonly #line = new Map<string, number>();',
      },
      {
        file: 'admit.ts',
        find: 'if (this.#admittedAtMs.size >= SLOTS && !this.#admittedAtMs.has(task)) return false;',
        replace:
          'this.#line.set(task, nowMs);\n    for (const [other, askedMs] of this.#line) if (nowMs - askedMs > 10_000) this.#line.delete(other);\n    const free = SLOTS - this.#admittedAtMs.size;\n    const isFirst = [...this.#line.keys()].slice(0, free).includes(task);\n    if (!isFirst && !this.#admittedAtMs.has(task)) return false;\n    this.#line.delete(task);',
      },
    ],
  },
  {
    name: 'lets-through-the-unknown',
    what: 'A blank policy replaces the one before: its requests pass until it is mended.',
    edit: [
      {
        file: 'check.ts',
        find: 'if (Number.isFinite(quota?.perMinute)) this.#perMinute.set(name, quota?.perMinute as number);',
        replace:
          'if (Number.isFinite(quota?.perMinute)) this.#perMinute.set(name, quota?.perMinute as number);\n    else this.#perMinute.delete(name);',
      },
    ],
  },
  {
    name: 'asks-more-often',
    what: 'Tasks ask twice as often.',
    edit: [
      {
        file: 'start.ts',
        find: 'const RETRY_MAX_MS = 4000;',
        replace: 'const RETRY_MAX_MS = 2000;',
      },
    ],
  },
  {
    name: 'in-batches',
    what: 'Ten tasks are let in together, and the next ten when all of these have started or must have been killed.',
    edit: [
      { file: 'admit.ts', find: SLOTS_FIELD, replace: `${SLOTS_FIELD}\n#tickets = 0;` },
      {
        file: 'admit.ts',
        find: IS_FULL,
        replace:
          'if (this.#admittedAtMs.size === 0) this.#tickets = 10;\nif (!this.#admittedAtMs.has(task) && this.#tickets-- <= 0) return false;',
      },
    ],
  },
  {
    name: 'strict',
    what: 'The reference, but it throws when the system breaks a promise of contract.ts.',
    edit: [
      {
        file: 'check.ts',
        find: 'update({ name, quota }: Policy): void {',
        replace: `update({ name, quota }: Policy): void {
          if (quota !== undefined && !(quota.perMinute >= 0)) throw new Error('neither a quota nor blank');`,
      },
      {
        file: 'start.ts',
        find: 'async before(_attempt: Attempt): Promise<void> {',
        replace: `#isWaiting = false;
        async before({ failures }: Attempt): Promise<void> {
          if (this.#isWaiting) throw new Error('a task failed before it began to start');
          if (!Number.isInteger(failures) || failures < 0) throw new Error('not a count');
          this.#isWaiting = true;
          await this.#awaitTurn();
          this.#isWaiting = false;
        }
        async #awaitTurn(): Promise<void> {`,
      },
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: a queue without chance, and no limit under a blank policy.',
    edit: useIndependentFix('admit.ts', 'check.ts', 'start.ts'),
  },
];

export default variants;
