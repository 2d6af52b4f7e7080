/** The variants are other correct repairs, which the grader must accept. */
import type { Variant } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const edit = (find: string, replace: string) => ({ file: 'advertise.ts', find, replace });

const MINORITY_CHECK = 'return cutOff.length < PANIC_THRESHOLD * views.length;';
const WITHDRAW_DECISION = `if (await this.#isInMinority()) this.#site.withdraw();
      else this.#site.advertise();`;

const variants: readonly Variant[] = [
  {
    name: 'more-patience',
    what: 'Five rounds of probes may fail before a site asks the others.',
    edit: [edit('const FAILED_ROUNDS_MAX = 3;', 'const FAILED_ROUNDS_MAX = 5;')],
  },
  {
    name: 'a-site-that-is-well',
    what: 'A site withdraws only while at least half of the sites that answer could take its visitors over.',
    edit: [
      edit(
        MINORITY_CHECK,
        'const well = views.filter(({ reached, isAdvertised }) => reached > 0 && isAdvertised);\n    return well.length > 0 && well.length >= cutOff.length;',
      ),
    ],
  },
  {
    name: 'asks-one-after-another',
    what: 'The others are asked in turn, and only until the answer is certain.',
    edit: [
      edit(
        'const answers = await Promise.all(this.#site.others.map((other) => this.#site.getView(other)));\n    const views = answers.filter((view) => view !== undefined);\n    const cutOff = views.filter(({ reached }) => reached === 0);\n    return cutOff.length < PANIC_THRESHOLD * views.length;',
        'let [well, cutOff] = [0, 0];\n    for (const other of this.#site.others) {\n      const view = await this.#site.getView(other);\n      if (view !== undefined && view.reached > 0) well++;\n      else if (view !== undefined) cutOff++;\n      if (Math.max(well, cutOff) * 2 > this.#site.others.length) break;\n    }\n    return cutOff < PANIC_THRESHOLD * (well + cutOff);',
      ),
    ],
  },
  {
    name: 'stays-at-first',
    what: 'A site that has withdrawn comes back as soon as most others are cut off; but it waits longer before it goes.',
    edit: [
      edit(
        WITHDRAW_DECISION,
        'const isInMinority = await this.#isInMinority();\n      if (!isInMinority) this.#site.advertise();\n      else if (this.#failedRounds >= FAILED_ROUNDS_MAX + 2) this.#site.withdraw();',
      ),
    ],
  },
  {
    name: 'strict',
    what: 'The reference, which throws when the system breaks a promise about checks or answers.',
    edit: [
      edit(
        'async check(',
        `#notBeforeMs = 0;

  async check(): Promise<void> {
    const pauseMs = this.#site.reached === 0 && this.#notBeforeMs > 0 ? 1000 : 0;
    if (performance.now() < this.#notBeforeMs + pauseMs) throw new Error('a check comes too early');
    if (this.#site.others.length !== 29) throw new Error('the others have changed');
    this.#notBeforeMs = Infinity;
    await this.#decide();
    this.#notBeforeMs = performance.now() + 4999;
  }

  async #decide(`,
      ),
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: one healthy witness is reason enough to withdraw.',
    edit: useIndependentFix('advertise.ts'),
  },
  {
    name: 'two-rounds-and-hold-down',
    what: 'A site withdraws after two failed rounds if another is healthy and advertised, and returns after six good ones.',
    edit: [
      {
        file: 'advertise.ts',
        find: 'const FAILED_ROUNDS_MAX = 3;',
        replace: 'const FAILED_ROUNDS_MAX = 2;',
      },
      {
        file: 'advertise.ts',
        find: 'readonly #site: SiteHandle;',
        replace: 'readonly #site: SiteHandle;\n#goodRounds = 0;',
      },
      {
        file: 'advertise.ts',
        find: 'if (this.#site.reached > 0) {',
        replace:
          'if (this.#site.reached === 0) this.#goodRounds = 0;\nif (this.#site.reached > 0) {',
      },
      {
        file: 'advertise.ts',
        find: 'this.#failedRounds = 0;',
        replace: 'this.#failedRounds = 0;\nif (++this.#goodRounds < 6) return;',
      },
      {
        file: 'advertise.ts',
        find: 'return cutOff.length < PANIC_THRESHOLD * views.length;',
        replace: 'return views.some(({ reached, isAdvertised }) => reached > 0 && isAdvertised);',
      },
    ],
  },
];

export default variants;
