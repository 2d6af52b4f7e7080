/**
 * The mutants are triggers that resemble this outage without reproducing it, and plausible repairs
 * that are wrong: most of them cope when something was done, but not when nobody knows whether it
 * was.
 */
import { defineMutants, type Mutant, mutantsIn } from 'faultlab';
import variants from './variants.ts';

const USE_INDEPENDENT_SOLUTION = variants.find(({ name }) => name === 'independent')?.edit ?? [];

const mutateTrigger = mutantsIn('trigger.ts');
const RESTART = "{ do: 'restart-store', loads: 0, writable: 0, atMs: 60_000, forMs: 90_000 },";

const mutate = mutantsIn('recharge.ts');
const independentRecharge = mutantsIn('alternatives/independent/recharge.ts');
const DEDUCT = 'const balance = await this.#billing.add(account, -amount, id);';
const BALANCE_CHECK = 'if (balance >= THRESHOLD) return;';
const CHARGE = 'await this.#billing.charge(account, id);';
const CREDIT = 'await this.#billing.add(account, RECHARGE, `recharge-${id}`);';

/**
 * The shipped order of steps, which trusts the store's balance, with `charge` as the charging step.
 */
const inShippedOrder = (
  charge: string,
  balanceCheck = 'if (balance < THRESHOLD) {',
): Mutant['edit'] => [
  {
    file: 'recharge.ts',
    find: DEDUCT,
    replace: 'const balance = (await this.#billing.balance(account)) - amount;',
  },
  { file: 'recharge.ts', find: BALANCE_CHECK, replace: balanceCheck },
  { file: 'recharge.ts', find: CHARGE, replace: charge },
  {
    file: 'recharge.ts',
    find: CREDIT,
    replace: `${CREDIT}\n    }\n    await this.#billing.add(account, -amount, id);`,
  },
];
const FIELD_DECLARATION = 'readonly #billing: Billing;';

/** Runs `precaution` before every deduction, once a usage has failed with this error. */
const withStepAfterError = (errorName: string, precaution: string): Mutant['edit'] => [
  {
    file: 'recharge.ts',
    find: 'async used(',
    replace: `#hasFailed = false;
used(usage: Usage): Promise<void> {
return this.#price(usage).catch((error) => {
this.#hasFailed ||= error.name === '${errorName}';
throw error;
});
}
async #price(`,
  },
  { file: 'recharge.ts', find: DEDUCT, replace: `if (this.#hasFailed) ${precaution}\n${DEDUCT}` },
];

export default defineMutants([
  mutateTrigger('read-only-but-full', {
    bug: 'The store cannot be written, but has its balances: only accounts that happen to be low are charged.',
    killedBy: 'R1',
    find: RESTART,
    replace: RESTART.replace('loads: 0', 'loads: 1'),
  }),
  mutateTrigger('empty-but-writable', {
    bug: 'The store is empty, but can be written: everybody is charged once, and that is all.',
    killedBy: 'R1',
    find: RESTART,
    replace: RESTART.replace('writable: 0', 'writable: 1'),
  }),
  mutateTrigger('too-short', {
    bug: 'The configuration is corrected after ten seconds: everybody is charged twice or so.',
    killedBy: 'R1',
    find: RESTART,
    replace: RESTART.replace('90_000', '10_000'),
  }),
  mutateTrigger('store-unreachable', {
    bug: 'The store cannot be reached: no balance, no charge.',
    killedBy: 'R1',
    find: RESTART,
    replace: "{ do: 'cut-store', atMs: 60_000, forMs: 120_000 },",
  }),
  mutateTrigger('answers-lost', {
    bug: 'The gateway charges, and its answers are lost: the same on the statements, but another cause.',
    killedBy: 'R1',
    find: RESTART,
    replace: "{ do: 'lose-answers', share: 1, atMs: 60_000, forMs: 120_000 },",
  }),

  mutate('once-a-minute', {
    bug: 'An account is charged at most once a minute.',
    killedBy: 'F1',
    common: true,
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\n  readonly #chargedAtMs = new Map<string, number>();`,
      },
      ...inShippedOrder(
        'if (Date.now() - (this.#chargedAtMs.get(account) ?? -60_000) < 60_000) return;\n      this.#chargedAtMs.set(account, Date.now());\n      await this.#billing.charge(account);',
      ),
    ],
  }),
  {
    name: 'key-alone',
    bug: 'Each usage has a key, but the store is trusted when it says 0.',
    killedBy: 'F1',
    common: true,
    isExample: true,
    edit: inShippedOrder(CHARGE),
  },
  mutate('swallows-the-refusal', {
    bug: 'A usage that cannot be deducted is forgotten, so that nothing is tried again.',
    killedBy: 'F1',
    find: DEDUCT,
    replace:
      'let balance = THRESHOLD;\n    try {\n      balance = await this.#billing.add(account, -amount, id);\n    } catch {}',
  }),
  mutate('breaker-for-ten-minutes', {
    bug: 'After a refusal the worker charges nobody for ten minutes.',
    killedBy: 'F1',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n  #quietUntilMs = 0;` },
      {
        find: DEDUCT,
        replace:
          'if (Date.now() < this.#quietUntilMs) return void (await this.#billing.add(account, -amount, id));\n    const balance = await this.#billing.add(account, -amount, id).catch((error) => {\n      this.#quietUntilMs = Date.now() + 600_000;\n      throw error;\n    });',
      },
    ],
  }),
  {
    name: 'zero-is-unknown',
    bug: 'A balance of 0 is ignored; any other is trusted.',
    killedBy: 'F2',
    common: true,
    edit: inShippedOrder(CHARGE, 'if (balance + amount !== 0 && balance < THRESHOLD) {'),
  },
  mutate('no-key', {
    bug: 'The deduction comes first, but a charge without an answer is made again.',
    killedBy: 'F3',
    find: CHARGE,
    replace: 'await this.#billing.charge(account);',
    common: true,
  }),
  mutate('key-of-the-attempt', {
    bug: 'A new key is drawn each time: no two charges have the same.',
    killedBy: 'F3',
    find: CHARGE,
    replace: 'await this.#billing.charge(account, String(Math.random()));',
  }),
  mutate('adds-without-id', {
    bug: 'What was charged is added without an id.',
    killedBy: 'F4',
    find: CREDIT,
    replace: 'await this.#billing.add(account, RECHARGE);',
    common: true,
  }),
  mutate('pending-in-memory', {
    bug: 'What was charged but not yet added is kept in a variable.',
    killedBy: 'F5',
    common: true,
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\n  readonly #pending = new Map<string, string>();`,
      },
      {
        find: CHARGE,
        replace:
          'const key = this.#pending.get(account) ?? String(Math.random());\n    this.#pending.set(account, key);\n    await this.#billing.charge(account, key);',
      },
      {
        find: CREDIT,
        replace:
          'await this.#billing.add(account, RECHARGE, `recharge-${key}`);\n    this.#pending.delete(account);',
      },
    ],
  }),
  mutate('adds-first', {
    bug: 'The money is added before the card is charged: a worker that crashes in between gives it away.',
    killedBy: 'F5',
    edit: [
      { find: CHARGE, replace: CREDIT.replace('recharge-', 'added-') },
      { find: CREDIT, replace: CHARGE },
    ],
  }),
  mutate('asks-what-was-charged', {
    bug: 'Before a charge, the last one is added if it has not been yet; there is no key.',
    killedBy: 'F6',
    common: true,
    edit: [
      {
        find: BALANCE_CHECK,
        replace: `${BALANCE_CHECK}\n    const known = (await this.#billing.charges(account)).at(-1);\n    if (known !== undefined && (await this.#billing.add(account, RECHARGE, known.id)) >= THRESHOLD) return;`,
      },
      { find: CHARGE, replace: 'const charge = await this.#billing.charge(account);' },
      { find: CREDIT, replace: 'await this.#billing.add(account, RECHARGE, charge);' },
    ],
  }),
  mutate('gives-up-on-a-bad-day', {
    bug: 'A worker that has failed to reach the store more than ten times leaves recharging to people.',
    killedBy: 'F7',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n  #failures = 0;` },
      {
        find: DEDUCT,
        replace:
          'const balance = await this.#billing.add(account, -amount, id).catch((error) => {\n      if (error.name === "RpcError") this.#failures++;\n      throw error;\n    });\n    if (this.#failures > 10) return;',
      },
    ],
  }),
  mutate('key-of-the-account', {
    bug: 'The key is the account: it is charged once in its life.',
    killedBy: 'F8',
    find: CHARGE,
    replace: 'await this.#billing.charge(account, account);',
    common: true,
  }),
  mutate('asks-each-time', {
    bug: 'The list of charges is read for every usage.',
    killedBy: 'F8',
    find: DEDUCT,
    replace: `await this.#billing.charges(account);\n    ${DEDUCT}`,
  }),
  mutate('never-recharges', {
    bug: 'Recharging is switched off.',
    killedBy: 'F8',
    find: CHARGE,
    replace: 'if (balance < THRESHOLD) return;\n    await this.#billing.charge(account, id);',
  }),
  mutate('deducts-without-id', {
    bug: 'The usage is deducted without an id, once more each time it comes again.',
    killedBy: 'F3',
    find: DEDUCT,
    replace: 'const balance = await this.#billing.add(account, -amount);',
  }),
  mutate('one-id-for-both', {
    bug: 'Deduction and credit have the same id, so the store takes the credit for a repetition.',
    killedBy: 'F8',
    find: CREDIT,
    replace: 'await this.#billing.add(account, RECHARGE, id);',
  }),
  mutate('key-of-the-minute', {
    bug: 'The key is the account and the minute: a second try in the next minute is a new charge.',
    killedBy: 'F3',
    find: CHARGE,
    replace: 'await this.#billing.charge(account, account + Math.floor(Date.now() / 60_000));',
  }),
  mutate('key-of-the-balance', {
    bug: 'The key is the account and its balance, which may be the same the next time a charge is due.',
    killedBy: 'F8',
    find: CHARGE,
    replace: 'await this.#billing.charge(account, [account, balance].join());',
  }),
  mutate('key-of-a-counter', {
    bug: 'Keys are numbered in memory: after a restart, old ones are used again.',
    killedBy: 'F5',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\nreadonly #counts = new Map<string, number>();`,
      },
      {
        find: CHARGE,
        replace:
          'const count = this.#counts.get(account) ?? 0;\nawait this.#billing.charge(account, String(count));',
      },
      { find: CREDIT, replace: `${CREDIT}\nthis.#counts.set(account, count + 1);` },
    ],
  }),
  mutate('key-of-the-list', {
    bug: 'The key is the number of charges so far, which a charge without an answer has raised.',
    killedBy: 'F3',
    find: CHARGE,
    replace:
      'await this.#billing.charge(account, String((await this.#billing.charges(account)).length));',
  }),
  mutate('silence-is-success', {
    bug: 'A charge without an answer counts as made, and the money is added.',
    killedBy: 'F9',
    find: CHARGE,
    replace: 'await this.#billing.charge(account, id).catch(() => {});',
  }),
  mutate('leaves-it-to-the-next', {
    bug: 'After a charge without an answer the usage is done. The next usage charges, under its own key.',
    killedBy: 'F3',
    find: CHARGE,
    replace: `try {\n${CHARGE}\n} catch {\nreturn;\n}`,
  }),
  mutate('credit-not-awaited', {
    bug: 'An error of the credit is swallowed: the usage is done, though the money may not have been added.',
    killedBy: 'F4',
    find: CREDIT,
    replace: `try {\n${CREDIT}\n} catch {}`,
  }),
  mutate('refused-credit-is-dropped', {
    bug: 'A credit that the store refuses is dropped, so that the card is not charged again.',
    killedBy: 'F10',
    find: CREDIT,
    replace: `try {\n${CREDIT}\n} catch (error) {\nif (error.name !== 'ReadOnlyError') throw error;\n}`,
  }),
  mutate('seen-is-done', {
    bug: 'A usage is marked as seen before the work, and skipped when it comes again.',
    killedBy: 'F1',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\nreadonly #seen = new Set<string>();`,
      },
      { find: DEDUCT, replace: `if (this.#seen.has(id)) return;\nthis.#seen.add(id);\n${DEDUCT}` },
    ],
  }),
  mutate('reads-after-writing', {
    bug: 'The deduction comes first, but the balance is read afterwards: the store may restart in between.',
    killedBy: 'F10',
    find: DEDUCT,
    replace:
      'await this.#billing.add(account, -amount, id);\nconst balance = await this.#billing.balance(account);',
  }),
  mutate('charged-is-done', {
    bug: 'When the gateway lists a charge under this key, the usage is done, though nothing was added.',
    killedBy: 'F3',
    find: CHARGE,
    replace: `if ((await this.#billing.charges(account)).some(({ key }) => key === id)) return;\n${CHARGE}`,
  }),
  mutate('takes-the-deduction-back', {
    bug: 'When the charge fails the deduction is taken back. Its id stays used, so it is never made again.',
    killedBy: 'F3',
    find: CHARGE,
    replace: `try {\n${CHARGE}\n} catch (error) {\nawait this.#billing.add(account, amount, 'undo-' + id);\nthrow error;\n}`,
  }),
  mutate('three-tries', {
    bug: 'After three charges without an answer the usage is given up.',
    killedBy: 'F3',
    find: CHARGE,
    replace: `for (let tries = 1; ; tries++) {\ntry {\n${CHARGE}\nbreak;\n} catch {\nif (tries === 3) return;\n}\n}`,
  }),
  mutate('cools-down', {
    bug: 'All steps have ids, and to be safe no account is recharged twice within a minute, however much it uses.',
    killedBy: 'F7',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\nreadonly #notBeforeMs = new Map<string, number>();`,
      },
      {
        find: BALANCE_CHECK,
        replace: `${BALANCE_CHECK}\nif (Date.now() < (this.#notBeforeMs.get(account) ?? 0)) return;`,
      },
      { find: CREDIT, replace: `${CREDIT}\nthis.#notBeforeMs.set(account, Date.now() + 60_000);` },
    ],
  }),
  mutate('waits-ever-longer', {
    bug: 'The deduction is tried until the store answers, with a pause that doubles without a limit.',
    killedBy: 'F11',
    find: DEDUCT,
    replace: `let balance;\nfor (let pauseMs = 100; balance === undefined; pauseMs *= 2) {\nbalance = await this.#billing.add(account, -amount, id).catch((error) => {\nif (error.name !== 'RpcError') throw error;\nreturn new Promise((resolve) => setTimeout(resolve, pauseMs));\n});\n}`,
  }),
  mutate('no-list-means-charged', {
    bug: 'The gateway is asked whether this usage was charged before, and no answer counts as yes.',
    killedBy: 'F11',
    find: CHARGE,
    replace: `const known = await this.#billing.charges(account).catch(() => [{ key: id }]);\nif (!known.some(({ key }) => key === id)) ${CHARGE}`,
  }),
  mutate('credit-owed-in-memory', {
    bug: 'A credit that the store refuses is noted in memory for the next usage, and lost in a crash.',
    killedBy: 'F12',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\nreadonly #owed = new Map<string, string>();`,
      },
      {
        find: DEDUCT,
        replace: `const owed = this.#owed.get(account);\nif (owed) await this.#billing.add(account, RECHARGE, 'recharge-' + owed);\nthis.#owed.delete(account);\n${DEDUCT}`,
      },
      {
        find: CREDIT,
        replace: `try {\n${CREDIT}\n} catch (error) {\nif (error.name !== 'ReadOnlyError') throw error;\nthis.#owed.set(account, id);\n}`,
      },
    ],
  }),
  mutate('key-names-the-day', {
    bug: 'The key of a charge includes the date, so a retry after midnight is another charge.',
    killedBy: 'F6',
    find: CHARGE,
    replace: 'await this.#billing.charge(account, id + new Date().toDateString());',
  }),
  mutate('cooldown-skips-charge', {
    bug: 'An account is not charged again within 5 s, though a backlog of usages needs that.',
    killedBy: 'F13',
    edit: [
      {
        find: 'async used(',
        replace: 'readonly #chargedAtMs = new Map<string, number>();\nasync used(',
      },
      {
        find: BALANCE_CHECK,
        replace:
          'if (balance >= THRESHOLD || Date.now() - (this.#chargedAtMs.get(account) ?? 0) < 5000) return;',
      },
      {
        find: '`recharge-${id}`);',
        replace: '`recharge-${id}`);\nthis.#chargedAtMs.set(account, Date.now());',
      },
    ],
  }),
  mutate('credit-left-to-next-usage', {
    bug: 'A credit that fails is left to the next usage, which finds the charge in the list.',
    killedBy: 'F13',
    edit: [
      {
        find: CHARGE,
        replace:
          "const charges = await this.#billing.charges(account);\nconst last = charges.at(-1);\nif (last && (await this.#billing.add(account, RECHARGE, last.id)) >= THRESHOLD) return;\nconst charge = await this.#billing.charge(account, account + '-' + charges.length);",
      },
      {
        find: CREDIT,
        replace: 'await this.#billing.add(account, RECHARGE, charge).catch(() => {});',
      },
    ],
  }),
  mutate('reads-before-write-check', {
    bug: 'The balance is read before the write that shows whether the store can be trusted.',
    killedBy: 'F10',
    find: DEDUCT,
    replace:
      'const balance = await this.#billing.balance(account);\nawait this.#billing.add(account, -amount, id);',
  }),
  mutate('charge-left-to-next-usage', {
    bug: 'A charge without an answer is left to the next usage, which may never come.',
    killedBy: 'F13',
    edit: [
      {
        find: CHARGE,
        replace:
          "const charges = await this.#billing.charges(account);\nconst last = charges.at(-1);\nif (last && (await this.#billing.add(account, RECHARGE, last.id)) >= THRESHOLD) return;\nconst charge = await this.#billing.charge(account, account + '-' + charges.length).catch(() => {});\nif (charge === undefined) return;",
      },
      { find: CREDIT, replace: 'await this.#billing.add(account, RECHARGE, charge);' },
    ],
  }),
  mutate('gateway-backoff-uncapped', {
    bug: 'A charge is tried until the gateway answers, with a pause that grows without a limit.',
    killedBy: 'F11',
    find: CHARGE,
    replace:
      'for (let pauseMs = 1000; !(await this.#billing.charge(account, id).catch(() => {})); pauseMs *= 1.5)\nawait new Promise((resolve) => setTimeout(resolve, pauseMs));',
  }),
  mutate('gives-up-after-thirty-tries', {
    bug: 'A usage whose charge got no answer thirty times is done, though the card may have been charged.',
    killedBy: 'F11',
    edit: [
      { find: 'async used(', replace: 'readonly #tries = new Map<string, number>();\nasync used(' },
      {
        find: CHARGE,
        replace:
          'const tries = (this.#tries.get(id) ?? 0) + 1;\nthis.#tries.set(id, tries);\nif (tries > 30) return;\nawait this.#billing.charge(account, id);',
      },
    ],
  }),
  independentRecharge('recheck-by-plain-read', {
    bug: 'After crediting the previous charge, the balance is checked again by a plain read.',
    killedBy: 'F10',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'if (length > 0 && (await credit(length)) > LOW_BALANCE) return;',
        replace:
          'if (length > 0) await credit(length);\n    if ((await this.#billing.balance(account)) > LOW_BALANCE) return;',
      },
    ],
  }),
  independentRecharge('list-failure-is-empty', {
    bug: 'A failed listing of charges is taken for an empty list.',
    killedBy: 'F13',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'charges(account);', replace: 'charges(account).catch(() => []);' },
    ],
  }),
  independentRecharge('key-rotated-after-three-timeouts', {
    bug: 'After three unanswered charge attempts the key is considered stuck and is replaced.',
    killedBy: 'F11',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '  constructor(',
        replace: '  readonly #tries = new Map<string, number>();\n\n  constructor(',
      },
      {
        find: 'await this.#billing.charge(account, `${account} ${length + 1}`);',
        replace:
          'const key = `${account} ${length + 1}`;\n    const tries = this.#tries.get(key) ?? 0;\n    this.#tries.set(key, tries + 1);\n    await this.#billing.charge(account, `${key} ${Math.floor(tries / 3)}`);',
      },
    ],
  }),
  mutate('recharges-in-the-background', {
    bug: 'A usage is acknowledged before its recharge, which a crash of the worker loses.',
    killedBy: 'F13',
    find: `    await this.#billing.charge(account, id);
    await this.#billing.add(account, RECHARGE, \`recharge-\${id}\`);`,
    replace: `    this.#due.add(account);
    if (!this.#running.has(account)) void this.#recharge(account);
  }

  readonly #due = new Set<string>();
  readonly #running = new Set<string>();

  async #recharge(account: string): Promise<void> {
    this.#running.add(account);
    while (this.#due.delete(account)) {
      try {
        const charges = await this.#billing.charges(account);
        const last = charges.at(-1);
        if ((await this.#billing.add(account, last ? RECHARGE : 0, last?.id)) >= THRESHOLD) continue;
        const charge = await this.#billing.charge(account, \`\${account}-\${charges.length}\`);
        if ((await this.#billing.add(account, RECHARGE, charge)) < THRESHOLD) this.#due.add(account);
      } catch {
        this.#due.add(account);
        await new Promise((resolve) => setTimeout(resolve, 1000));
      }
    }
    this.#running.delete(account);`,
  }),
  mutate('unlisted-charge-is-dropped', {
    bug: 'A charge that got no answer and is not in the list is left to the next usage, though it may still arrive.',
    killedBy: 'F13',
    edit: [
      {
        find: 'await this.#billing.charge(account, id);',
        replace: `const charges = await this.#billing.charges(account);
const last = charges.at(-1);
if (last && (await this.#billing.add(account, RECHARGE, last.id)) >= THRESHOLD) return;
const charge = await this.#billing.charge(account, account + '-' + charges.length).catch(async () => (await this.#billing.charges(account))[charges.length]?.id);
if (charge === undefined) return;`,
      },
      { find: `\`recharge-\${id}\``, replace: 'charge' },
    ],
  }),
  mutate('refused-credit-left-to-next-usage', {
    bug: 'A credit that a read-only store refuses is left to the next usage, which may never come.',
    killedBy: 'F13',
    edit: [
      {
        find: 'await this.#billing.charge(account, id);',
        replace: `const charges = await this.#billing.charges(account);
const last = charges.at(-1);
if (last && (await this.#billing.add(account, RECHARGE, last.id)) >= THRESHOLD) return;
const charge = await this.#billing.charge(account, account + '-' + charges.length);`,
      },
      {
        find: `\`recharge-\${id}\`);`,
        replace: `charge).catch((error) => {
if (error.name !== 'ReadOnlyError') throw error;
});`,
      },
    ],
  }),
  mutate('credit-backoff-uncapped', {
    bug: 'A credit is tried until the store answers, with a pause that doubles without a limit.',
    killedBy: 'F11',
    find: `await this.#billing.add(account, RECHARGE, \`recharge-\${id}\`);`,
    replace: `for (let pauseMs = 100; ; pauseMs *= 2) {
try {
await this.#billing.add(account, RECHARGE, 'recharge-' + id);
return;
} catch (error) {
if (error.name !== 'RpcError') throw error;
await new Promise((resolve) => setTimeout(resolve, pauseMs));
}
}`,
  }),
  mutate('long-pause-after-refusal', {
    bug: 'A refused deduction is followed by a pause of 52 s, which is too long for the last usage.',
    killedBy: 'F13',
    find: DEDUCT,
    replace:
      "const balance = await this.#billing.add(account, -amount, id).catch(async (error) => {\nif (error.name === 'ReadOnlyError') await new Promise((resolve) => setTimeout(resolve, 52_000));\nthrow error;\n});",
  }),
  {
    name: 'lists-ever-after-refusal',
    bug: 'After one refusal, a worker reads the list of charges for every usage, and never stops.',
    killedBy: 'F8',
    edit: withStepAfterError('ReadOnlyError', 'await this.#billing.charges(account);'),
  },
  {
    name: 'probes-ever-after-timeout',
    bug: 'After one timeout, a worker probes the store five times for every usage, and never stops.',
    killedBy: 'F11',
    edit: withStepAfterError(
      'RpcError',
      'for (let i = 0; i < 5; i++) this.#billing.balance(account).catch(() => {});',
    ),
  },
]);
