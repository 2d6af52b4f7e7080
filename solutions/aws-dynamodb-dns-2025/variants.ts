/** The variants are other correct repairs, which the grader must accept. */
import type { Variant } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const edit = (find: string, replace: string) => ({ file: 'enact.ts', find, replace });

const PLANS = 'const plans = await this.#dns.plans();';
const CHANGE = 'const change = { endpoint, plan: newest, ifPlan: current };';
const ADVANCE_LOOP =
  'for (const endpoint of this.#dns.endpoints) {\n      inUse.add(await this.#advance(endpoint, newest));\n    }';

const variants: readonly Variant[] = [
  {
    name: 'fencing-token',
    what: 'A lease of 8 s, and its token with every change and removal: whoever has lost it is refused.',
    edit: [
      edit(
        PLANS,
        `const token = await this.#dns.lease(8000);\n    if (token === undefined) return;\n    ${PLANS}`,
      ),
      edit('await this.#advance(endpoint, newest)', 'await this.#advance(endpoint, newest, token)'),
      edit(
        'async #advance(endpoint: string, newest: Plan)',
        'async #advance(endpoint: string, newest: Plan, token: number)',
      ),
      edit(CHANGE, 'const change = { endpoint, plan: newest, token };'),
      edit('await this.#dns.remove(plan);', 'await this.#dns.remove(plan, token);'),
    ],
  },
  {
    name: 'all-at-once',
    what: 'All endpoints of a round are changed at the same time, each on its own condition.',
    edit: [
      edit(
        ADVANCE_LOOP,
        'const had = await Promise.all(\n      this.#dns.endpoints.map((endpoint) => this.#advance(endpoint, newest)),\n    );\n    for (const plan of had) inUse.add(plan);',
      ),
    ],
  },
  {
    name: 'keeps-twenty',
    what: 'Twice as many generations are kept.',
    edit: [edit('const GENERATIONS_KEPT = 10;', 'const GENERATIONS_KEPT = 20;')],
  },
  {
    name: 'long-lease',
    what: 'Conditions, and a lease of 18 s only to save requests.',
    edit: [edit(PLANS, `if ((await this.#dns.lease(18_000)) === undefined) return;\n${PLANS}`)],
  },
  {
    name: 'strict',
    what: 'The reference, which throws when the system breaks a promise about rounds or plans.',
    edit: [
      edit(
        'async round(',
        `#notBeforeMs = 0;

  async round(): Promise<void> {
    if (performance.now() < this.#notBeforeMs) throw new Error('a round comes too early');
    this.#notBeforeMs = Infinity;
    await this.#enact().finally(() => (this.#notBeforeMs = performance.now() + 999));
  }

  async #enact(`,
      ),
      edit(
        PLANS,
        `${PLANS}\nif (plans.length === 0 || plans.some((plan, i) => plan <= plans[i - 1])) throw new Error('plans: ' + plans);`,
      ),
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: one lasting leader that writes blindly and keeps three plans.',
    edit: useIndependentFix('enact.ts'),
  },
];

export default variants;
