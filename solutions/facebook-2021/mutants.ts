/**
 * The mutants are triggers that resemble this outage without reproducing it, and plausible repairs
 * that are wrong: most of them are right for one number of sites, or for one order of events.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import variants from './variants.ts';

const USE_INDEPENDENT_SOLUTION = variants.find(({ name }) => name === 'independent')?.edit ?? [];

const mutateTrigger = mutantsIn('trigger.ts');
const COMMAND = "{ do: 'run-command', share: 1, atMs: 60_000 }";

const mutate = mutantsIn('advertise.ts');
const independentAdvertise = mutantsIn('alternatives/independent/advertise.ts');
const WITHDRAW_DECISION = `if (await this.#isInMinority()) this.#site.withdraw();
      else this.#site.advertise();`;
const MINORITY_CHECK = 'return cutOff.length < PANIC_THRESHOLD * views.length;';

const HEALTHY_CHECK = 'if (this.#site.reached > 0) {';
const RESET_FAILURES = 'this.#failedRounds = 0;\n      this.#site.advertise();';
const FIELD_DECLARATION = 'readonly #site: SiteHandle;';
const POLL_PEERS =
  'const answers = await Promise.all(this.#site.others.map((other) => this.#site.getView(other)));';
const CUT_OFF = 'const cutOff = views.filter(({ reached }) => reached === 0);';

/** While the condition holds, each poll lengthens the time until the next one. */
const backsOffWhile = (condition: string) => [
  {
    file: 'advertise.ts',
    find: FIELD_DECLARATION,
    replace: `${FIELD_DECLARATION}\n#polls = 0;\n#askAtMs = 0;`,
  },
  {
    file: 'advertise.ts',
    find: RESET_FAILURES,
    replace: `${RESET_FAILURES}\nthis.#polls = this.#askAtMs = 0;`,
  },
  {
    file: 'advertise.ts',
    find: WITHDRAW_DECISION,
    replace: `if (Date.now() < this.#askAtMs) return;
      ${WITHDRAW_DECISION}
      this.#polls = ${condition} ? this.#polls + 1 : 0;
      this.#askAtMs = Date.now() + Math.min(60_000, 1000 * 2 ** this.#polls);`,
  },
];

export default defineMutants([
  mutateTrigger('some-are-spared', {
    bug: 'Three sites of thirty keep their backbone: whoever looks for a DNS server finds one.',
    killedBy: 'R1',
    find: COMMAND,
    replace: "{ do: 'run-command', share: 0.9, atMs: 60_000 }",
  }),
  mutateTrigger('one-data-centre', {
    bug: 'One of three data centres is without power: the others answer.',
    killedBy: 'R1',
    find: COMMAND,
    replace: "{ do: 'stop-data-centres', count: 1, atMs: 60_000, forMs: 3_600_000 }",
  }),
  mutateTrigger('all-data-centres', {
    bug: 'All data centres are without power: sites withdraw, and no backbone was ever cut.',
    killedBy: 'R1',
    find: COMMAND,
    replace: "{ do: 'stop-data-centres', count: 3, atMs: 60_000, forMs: 3_600_000 }",
  }),
  mutateTrigger('dns-servers-down', {
    bug: 'The DNS servers of all sites are down: nobody finds them, and nobody has withdrawn.',
    killedBy: 'R1',
    find: COMMAND,
    replace: "{ do: 'stop-dns-servers', share: 1, atMs: 60_000, forMs: 3_600_000 }",
  }),
  mutateTrigger('without-internet', {
    bug: 'No site has a way to the internet: they are not found, and do not know it.',
    killedBy: 'R1',
    find: COMMAND,
    replace: "{ do: 'cut-internet', share: 1, atMs: 60_000, forMs: 3_600_000 }",
  }),

  mutate('never-withdraws', {
    bug: 'A site always stays: visitors come to sites that cannot serve them.',
    killedBy: 'F3',
    find: WITHDRAW_DECISION,
    replace: 'void this.#isInMinority;',
    common: true,
  }),
  mutate('waits-five-minutes', {
    bug: 'A site withdraws only after five minutes without a data centre.',
    killedBy: 'F3',
    find: `const FAILED_ROUNDS_MAX = 3;`,
    replace: 'const FAILED_ROUNDS_MAX = 60;',
    common: true,
  }),
  mutate('waits-a-minute', {
    bug: 'A site that reaches no data centre asks no other site, and waits for a minute before it withdraws.',
    killedBy: 'F1',
    find: WITHDRAW_DECISION,
    replace: 'if (this.#failedRounds >= 9) this.#site.withdraw();\n      void this.#isInMinority;',
    common: true,
    isExample: true,
  }),
  mutate('decides-once', {
    bug: 'A site that has withdrawn asks nobody any more, until it reaches a data centre again.',
    killedBy: 'F2',
    find: WITHDRAW_DECISION,
    replace: 'if (this.#site.isAdvertised && (await this.#isInMinority())) this.#site.withdraw();',
    common: true,
  }),
  mutate('one-tells-for-all', {
    bug: 'It is enough that one other site is cut off, too: then neither withdraws.',
    killedBy: 'F4',
    find: MINORITY_CHECK,
    replace: 'return cutOff.length === 0;',
  }),
  mutate('all-must-agree', {
    bug: 'A site stays only when every other site is cut off: if one does not answer, all withdraw.',
    killedBy: 'F5',
    find: MINORITY_CHECK,
    replace: 'return cutOff.length < this.#site.others.length;',
    common: true,
  }),
  mutate('silence-is-trouble', {
    bug: 'A site that does not answer counts as cut off.',
    killedBy: 'F6',
    find: MINORITY_CHECK,
    replace:
      'const silent = this.#site.others.length - views.length;\n    return cutOff.length + silent < PANIC_THRESHOLD * this.#site.others.length;',
    common: true,
  }),
  mutate('silence-is-health', {
    bug: 'A site that does not answer counts as healthy.',
    killedBy: 'F5',
    find: MINORITY_CHECK,
    replace: 'return cutOff.length < PANIC_THRESHOLD * this.#site.others.length;',
    common: true,
  }),
  mutate('one-round-is-enough', {
    bug: 'A site concludes that it is cut off from one round of lost probes.',
    killedBy: 'F7',
    find: `const FAILED_ROUNDS_MAX = 3;`,
    replace: 'const FAILED_ROUNDS_MAX = 1;',
  }),
  mutate('asks-all-the-time', {
    bug: 'Every site asks every other one in every round, even when all is well.',
    killedBy: 'F7',
    find: 'if (this.#site.reached > 0) {',
    replace:
      'const isInMinority = await this.#isInMinority();\n    if (this.#site.reached > 0 || isInMinority === undefined) {',
  }),
  mutate('never-comes-back', {
    bug: 'A site that reaches a data centre again stays withdrawn.',
    killedBy: 'F3',
    find: RESET_FAILURES,
    replace: 'this.#failedRounds = 0;',
  }),
  mutate('needs-every-data-centre', {
    bug: 'A site regards itself as cut off when one of the three data centres does not answer.',
    killedBy: 'F7',
    find: HEALTHY_CHECK,
    replace: 'if (this.#site.reached === 3) {',
  }),
  mutate('needs-most-data-centres', {
    bug: 'A site regards itself as cut off when it reaches only one data centre.',
    killedBy: 'F8',
    find: HEALTHY_CHECK,
    replace: 'if (this.#site.reached >= 2) {',
  }),
  mutate('others-need-every-data-centre', {
    bug: 'Another site counts as cut off when it lacks one of the three data centres.',
    killedBy: 'F8',
    find: CUT_OFF,
    replace: 'const cutOff = views.filter(({ reached }) => reached < 3);',
  }),
  mutate('counts-the-withdrawn', {
    bug: 'A site counts the others that have withdrawn, not those that are cut off.',
    killedBy: 'F1',
    find: CUT_OFF,
    replace: 'const cutOff = views.filter(({ isAdvertised }) => !isAdvertised);',
  }),
  mutate('last-one-stays', {
    bug: 'A site withdraws as long as any other is advertised.',
    killedBy: 'F1',
    find: MINORITY_CHECK,
    replace: 'return views.some(({ isAdvertised }) => isAdvertised);',
  }),
  mutate('nobody-answers-so-it-goes', {
    bug: 'A site withdraws unless most answers say "cut off", and so also when there is no answer at all.',
    killedBy: 'F9',
    find: MINORITY_CHECK,
    replace: 'return cutOff.length <= PANIC_THRESHOLD * views.length;',
  }),
  mutate('asks-the-same-three', {
    bug: 'Only the first three sites of the list are asked.',
    killedBy: 'F4',
    find: 'this.#site.others.map(',
    replace: 'this.#site.others.slice(0, 3).map(',
  }),
  mutate('asks-one-by-chance', {
    bug: 'One site, drawn by chance, speaks for all.',
    killedBy: 'F11',
    find: 'this.#site.others.map(',
    replace: '[this.#site.others[Math.floor(Math.random() * this.#site.others.length)]].map(',
  }),
  mutate('panics-at-a-third', {
    bug: 'Sites stay as soon as a third of the others are cut off.',
    killedBy: 'F4',
    find: 'const PANIC_THRESHOLD = 0.5;',
    replace: 'const PANIC_THRESHOLD = 1 / 3;',
  }),
  mutate('withdraws-and-then-asks', {
    bug: 'A site withdraws first, and asks a round later whether it should come back.',
    killedBy: 'F1',
    find: WITHDRAW_DECISION,
    replace: `if (this.#failedRounds === FAILED_ROUNDS_MAX) return this.#site.withdraw();\nif (this.#failedRounds === FAILED_ROUNDS_MAX + 1) return;\n${WITHDRAW_DECISION}`,
  }),
  mutate('panic-lasts', {
    bug: 'A site that has once decided to stay asks no more, even when the others are repaired.',
    killedBy: 'F9',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#stays = false;` },
      { find: RESET_FAILURES, replace: `${RESET_FAILURES}\nthis.#stays = false;` },
      {
        find: WITHDRAW_DECISION,
        replace:
          'this.#stays ||= !(await this.#isInMinority());\nif (this.#stays) this.#site.advertise();\nelse this.#site.withdraw();',
      },
    ],
  }),
  mutate('remembers-old-answers', {
    bug: 'For a site that does not answer, its last answer counts, however old.',
    killedBy: 'F9',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#last = [];` },
      {
        find: 'const views = answers.filter(',
        replace:
          'this.#last = answers.map((view, i) => view ?? this.#last[i]);\nconst views = this.#last.filter(',
      },
    ],
  }),
  mutate('strikes-off-the-silent', {
    bug: 'A site that has failed to answer once is never asked again.',
    killedBy: 'F9',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\n#alive: readonly string[] | undefined;`,
      },
      {
        find: POLL_PEERS,
        replace:
          'const asked = this.#alive ?? this.#site.others;\nconst answers = await Promise.all(asked.map((other) => this.#site.getView(other)));\nthis.#alive = asked.filter((_, i) => answers[i] !== undefined);',
      },
    ],
  }),
  mutate('one-site-always-stays', {
    bug: 'One chosen site never withdraws, as a last resort.',
    killedBy: 'F4',
    find: MINORITY_CHECK,
    replace: `if (!this.#site.others.includes('s1')) return false;\n${MINORITY_CHECK}`,
  }),
  mutate('panics-at-two-fifths', {
    bug: 'Sites stay as soon as two fifths of the others are cut off: right for twelve, wrong for thirteen.',
    killedBy: 'F10',
    find: 'const PANIC_THRESHOLD = 0.5;',
    replace: 'const PANIC_THRESHOLD = 0.4;',
  }),
  mutate('no-answer-no-change', {
    bug: 'Without any answer a site stays as it is, even if it has withdrawn.',
    killedBy: 'F10',
    find: MINORITY_CHECK,
    replace: `if (views.length === 0) return !this.#site.isAdvertised;\n${MINORITY_CHECK}`,
  }),
  mutate('never-forgets-failures', {
    bug: 'Failed rounds are counted for ever: after one cut, each lost round makes a site withdraw.',
    killedBy: 'F10',
    find: RESET_FAILURES,
    replace: 'this.#site.advertise();',
  }),
  mutate('needs-eight-healthy', {
    bug: 'A site withdraws only if eight others are well, however few are running.',
    killedBy: 'F10',
    find: MINORITY_CHECK,
    replace: 'return views.length - cutOff.length >= 8;',
  }),
  mutate('hold-down-never-decays', {
    bug: 'Each withdrawal doubles the time until a site that is well again advertises itself.',
    killedBy: 'F9',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: 'readonly #site: SiteHandle;\n#holdMs = 1000;\n#heldUntilMs = 0;',
      },
      {
        find: RESET_FAILURES,
        replace:
          'if (this.#failedRounds >= FAILED_ROUNDS_MAX) this.#heldUntilMs = Date.now() + (this.#holdMs *= 2);\nthis.#failedRounds = 0;\nif (Date.now() >= this.#heldUntilMs) this.#site.advertise();',
      },
    ],
  }),
  {
    name: 'withdrawn-asks-rarely',
    bug: 'A site that has withdrawn asks ever more rarely, in the end once a minute.',
    killedBy: 'F10',
    edit: backsOffWhile('!this.#site.isAdvertised'),
  },
  {
    name: 'staying-asks-rarely',
    bug: 'A site that has decided to stay asks ever more rarely, in the end once a minute.',
    killedBy: 'F10',
    edit: backsOffWhile('this.#site.isAdvertised'),
  },
  independentAdvertise('last-partial-batch-skipped', {
    bug: 'The last, incomplete batch of peers is not asked.',
    killedBy: 'F10',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'remainingPeers.length > 0', replace: 'remainingPeers.length >= BATCH_SIZE' },
    ],
  }),
  mutate('watch-outlives-the-cut', {
    bug: 'A withdrawn site polls its peers on a timer, which keeps running when the site is reconnected.',
    killedBy: 'F4',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\n#watch: ReturnType<typeof setInterval> | undefined;`,
      },
      {
        find: WITHDRAW_DECISION,
        replace: `if (!this.#site.isAdvertised || !(await this.#isInMinority())) return;
      this.#site.withdraw();
      this.#watch ??= setInterval(async () => {
        if (await this.#isInMinority()) return;
        this.#site.advertise();
        clearInterval(this.#watch);
        this.#watch = undefined;
      }, 20_000);`,
      },
    ],
  }),
  mutate('relies-on-sites-in-hold-down', {
    bug: 'A site returns only after six good rounds, but the others count on it from the first, and withdraw.',
    killedBy: 'F2',
    edit: [
      {
        find: 'readonly #site: SiteHandle;',
        replace: `readonly #site: SiteHandle;
#goodRounds = 0;`,
      },
      {
        find: 'if (this.#site.reached > 0) {',
        replace: `if (this.#site.reached === 0) this.#goodRounds = 0;
if (this.#site.reached > 0) {`,
      },
      {
        find: 'this.#failedRounds = 0;',
        replace: `this.#failedRounds = 0;
if (++this.#goodRounds < 6) return;`,
      },
    ],
  }),
  mutate('stopped-peers-never-rejoin', {
    bug: 'A site that is silent while others answer is taken for down, and is not asked again after it has started.',
    killedBy: 'F9',
    edit: [
      {
        find: 'readonly #site: SiteHandle;',
        replace: `readonly #site: SiteHandle;
#alive: readonly string[] | undefined;`,
      },
      {
        find: 'const answers = await Promise.all(this.#site.others.map((other) => this.#site.getView(other)));',
        replace: `const asked = this.#alive ?? this.#site.others;
    const answers = await Promise.all(asked.map((other) => this.#site.getView(other)));
    if (answers.some(Boolean)) this.#alive = asked.filter((_, i) => answers[i] !== undefined);`,
      },
    ],
  }),
]);
