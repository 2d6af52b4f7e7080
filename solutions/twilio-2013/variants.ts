/** The variants are other correct repairs, which the grader must accept. */
import type { Variant } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const edit = (find: string, replace: string) => ({ file: 'recharge.ts', find, replace });

const DEDUCT = 'const balance = await this.#billing.add(account, -amount, id);';
const BALANCE_CHECK = 'if (balance >= THRESHOLD) return;';
const CHARGE = 'await this.#billing.charge(account, id);';
const CREDIT = 'await this.#billing.add(account, RECHARGE, `recharge-${id}`);';

const variants: readonly Variant[] = [
  {
    name: 'gateway-knows',
    what: 'The list of charges is the truth: each is added once, and the next one has the next number as its key.',
    edit: [
      edit(
        BALANCE_CHECK,
        `${BALANCE_CHECK}\n    const charges = await this.#billing.charges(account);\n    let now = balance;\n    for (const known of charges.slice(-2)) now = await this.#billing.add(account, RECHARGE, known.id);\n    if (now >= THRESHOLD) return;`,
      ),
      edit(
        CHARGE,
        'const charge = await this.#billing.charge(account, `${account}-${charges.length}`);',
      ),
      edit(CREDIT, 'await this.#billing.add(account, RECHARGE, charge);'),
    ],
  },
  {
    name: 'charges-first',
    what: 'As shipped, the card is charged before the usage is deducted; but the balance comes from a write of nothing.',
    edit: [
      edit(DEDUCT, 'const balance = (await this.#billing.add(account, 0)) - amount;'),
      edit(BALANCE_CHECK, 'if (balance < THRESHOLD) {'),
      edit(CREDIT, `${CREDIT}\n    }\n    await this.#billing.add(account, -amount, id);`),
    ],
  },
  {
    name: 'tries-again-at-once',
    what: 'A charge without an answer is tried three times under the same key before the usage is given back.',
    edit: [
      edit(
        CHARGE,
        'for (let tries = 1; ; tries++) {\n      try {\n        await this.#billing.charge(account, id);\n        break;\n      } catch (error) {\n        if (tries === 3) throw error;\n      }\n    }',
      ),
    ],
  },
  {
    name: 'charge-is-the-id',
    what: 'What is added carries the id of the charge, not that of the usage.',
    edit: [
      edit(CHARGE, `const charge = ${CHARGE}`),
      edit(CREDIT, 'await this.#billing.add(account, RECHARGE, charge);'),
    ],
  },
  {
    name: 'strict',
    what: 'The reference, which throws when the grader breaks a promise about usages.',
    edit: [
      edit(
        'async used(',
        `readonly #busy = new Set<string>();
  readonly #last = new Map<string, Usage>();
  readonly #passed = new Set<string>();

  async used(usage: Usage): Promise<void> {
    const { id, account, amount } = usage;
    const last = this.#last.get(account);
    if (![1, 2, 3].includes(amount)) throw new Error('a usage of ' + amount);
    if (this.#busy.has(account)) throw new Error('two usages of ' + account + ' at once');
    if (this.#passed.has(id)) throw new Error(id + ' comes again after a later usage');
    if (last?.id === id && last.amount !== amount) throw new Error(id + ' has changed');
    if (last !== undefined && last.id !== id) this.#passed.add(last.id);
    this.#last.set(account, usage);
    this.#busy.add(account);
    await this.#price(usage).finally(() => this.#busy.delete(account));
  }

  async #price(`,
      ),
    ],
  },
  {
    name: 'backs-off',
    what: 'The deduction is tried until the store answers, with a pause that doubles up to 30 s.',
    edit: [
      edit(
        DEDUCT,
        'let balance;\nfor (let pauseMs = 100; balance === undefined; pauseMs = Math.min(2 * pauseMs, 30_000))\nbalance = await this.#billing.add(account, -amount, id).catch(() => new Promise((resolve) => setTimeout(resolve, pauseMs)));',
      ),
    ],
  },
  {
    name: 'wary-for-a-minute',
    what: 'For a minute after a failed deduction, the list of charges is read for every usage.',
    edit: [
      edit('async used(', '#waryUntilMs = 0;\nasync used('),
      edit(
        DEDUCT,
        'const balance = await this.#billing.add(account, -amount, id).catch((error) => {\nthis.#waryUntilMs = Date.now() + 60_000;\nthrow error;\n});\nif (Date.now() < this.#waryUntilMs) await this.#billing.charges(account);',
      ),
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: recharges first and early, with numbered charges.',
    edit: useIndependentFix('recharge.ts'),
  },
  {
    name: 'reconciles-before-and-after',
    what: 'Adds the listed charges before and after each new one, which takes all three requests to the gateway.',
    edit: [
      {
        file: 'recharge.ts',
        find: 'await this.#billing.charge(account, id);',
        replace:
          'const reconcile = async () => {\nconst charges = await this.#billing.charges(account);\nlet left = balance;\nfor (const charge of charges.slice(-2)) left = await this.#billing.add(account, RECHARGE, charge.id);\nreturn { left, count: charges.length };\n};\nconst { left, count } = await reconcile();\nif (left >= THRESHOLD) return;\nawait this.#billing.charge(account, String(count));',
      },
      {
        file: 'recharge.ts',
        find: 'await this.#billing.add(account, RECHARGE, `recharge-${id}`);',
        replace: 'await reconcile();',
      },
    ],
  },
];

export default variants;
