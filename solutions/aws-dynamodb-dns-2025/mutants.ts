/**
 * The mutants are triggers that resemble this outage without reproducing it, and plausible repairs
 * that are wrong: most of them make the window smaller, which is of no use to a process that may
 * stop for any length of time.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const mutateTrigger = mutantsIn('trigger.ts');
const STALL =
  "{ do: 'stall-enactor', enactor: 1, afterChanges: 2, generations: 11, atMs: 60_000 },";

const mutate = mutantsIn('enact.ts');
const independentEnact = mutantsIn('alternatives/independent/enact.ts');
const CHANGE = 'const change = { endpoint, plan: newest, ifPlan: current };';
const UNCONDITIONAL = 'const change = { endpoint, plan: newest };';
const CHECK = 'if (current >= newest) return current;';
const PLANS = 'const plans = await this.#dns.plans();';
const GENERATIONS_KEPT_LINE = 'const GENERATIONS_KEPT = 10;';

const FIELD_DECLARATION = 'readonly #dns: Dns;';
const CHANGE_CALL = 'const outcome = await this.#dns.change(change);';
const REPAIR_CALL =
  "if (outcome === 'inconsistent') await this.#dns.change({ ...change, repair: true });";
const IS_OLD = 'plan < Math.min(newest - GENERATIONS_KEPT, ...inUse)';
const NEWEST = 'const newest = plans.at(-1) ?? 0;';

export default defineMutants([
  mutateTrigger('too-early', {
    bug: 'The enactor goes on one generation earlier: its plan is old, but not yet due for removal.',
    killedBy: 'R1',
    find: STALL,
    replace: STALL.replace('11', '10'),
  }),
  mutateTrigger('too-late', {
    bug: 'The enactor goes on two generations later: its plan is gone, and its changes are refused.',
    killedBy: 'R1',
    find: STALL,
    replace: STALL.replace('11', '13'),
  }),
  mutateTrigger('killed', {
    bug: 'The enactor is killed and started again: it has forgotten its plan.',
    killedBy: 'R1',
    find: STALL,
    replace: "{ do: 'crash-enactor', enactor: 1, atMs: 60_000, forMs: 60_000 },",
  }),
  mutateTrigger('planner-stopped', {
    bug: 'There are no new plans for two minutes: records grow old, but stay.',
    killedBy: 'R1',
    find: STALL,
    replace: "{ do: 'stop-planner', atMs: 60_000, forMs: 120_000 },",
  }),
  mutateTrigger('deleted-by-hand', {
    bug: 'Somebody deletes the plan in use: the records are empty, but no race has emptied them.',
    killedBy: 'R1',
    find: STALL,
    replace: "{ do: 'delete-plan', atMs: 60_000 },",
  }),

  mutate('looks-before-it-writes', {
    bug: 'An enactor checks before each change that its plan is newer, and then changes unconditionally.',
    killedBy: 'F1',
    find: CHANGE,
    replace: UNCONDITIONAL,
    common: true,
    isExample: true,
  }),
  mutate('spares-plans-in-use', {
    bug: 'Clean-up spares plans that an endpoint has, but old plans are still put in place.',
    killedBy: 'F2',
    edit: [
      { find: CHANGE, replace: UNCONDITIONAL },
      { find: CHECK, replace: '' },
    ],
    common: true,
  }),
  mutate('lease-without-fence', {
    bug: 'Only the holder of a lease of 10 s changes anything, but nobody checks that it still holds it.',
    killedBy: 'F2',
    edit: [
      { find: CHANGE, replace: UNCONDITIONAL },
      { find: CHECK, replace: '' },
      {
        find: PLANS,
        replace: `if ((await this.#dns.lease(10_000)) === undefined) return;\n    ${PLANS}`,
      },
    ],
    common: true,
  }),
  mutate('lock-for-good', {
    bug: 'The first enactor takes a lease that never ends: the others are of no use.',
    killedBy: 'F5',
    find: PLANS,
    replace: `if ((await this.#dns.lease(1e9)) === undefined) return;\n    ${PLANS}`,
  }),
  mutate('keeps-a-hundred', {
    bug: 'A hundred generations are kept, so that no stall is long enough; old plans pile up.',
    killedBy: 'F7',
    edit: [
      { find: GENERATIONS_KEPT_LINE, replace: 'const GENERATIONS_KEPT = 100;' },
      { find: CHANGE, replace: UNCONDITIONAL },
    ],
  }),
  mutate('no-clean-up', {
    bug: 'No plan is ever removed.',
    killedBy: 'F7',
    find: 'await this.#dns.remove(plan);',
    replace: 'continue;',
  }),
  mutate('no-repair', {
    bug: 'A change that is refused as inconsistent is repeated without a change, again and again.',
    killedBy: 'F6',
    find: "if (outcome === 'inconsistent') await this.#dns.change({ ...change, repair: true });",
    replace: 'void outcome;',
    common: true,
  }),
  mutate('asks-without-end', {
    bug: 'Before each change the list of plans is read once more for every endpoint.',
    killedBy: 'F7',
    find: 'const { plan: current } = await this.#dns.record(endpoint);',
    replace:
      'await Promise.all(this.#dns.endpoints.map(() => this.#dns.plans()));\n    const { plan: current } = await this.#dns.record(endpoint);',
  }),
  mutate('condition-without-order', {
    bug: 'Each change has a condition, but is made whenever the plan differs, even to an older one.',
    killedBy: 'F1',
    find: CHECK,
    replace: 'if (current === newest) return current;',
  }),
  mutate('insists', {
    bug: 'A change whose condition fails is repeated with a fresh condition, without comparing the plans again.',
    killedBy: 'F1',
    find: REPAIR_CALL,
    replace: `${REPAIR_CALL}\nif (outcome === 'changed') await this.#dns.change({ ...change, ifPlan: (await this.#dns.record(endpoint)).plan });`,
  }),
  mutate('repairs-without-condition', {
    bug: 'Ordinary changes have a condition, but the repair of an empty record has none.',
    killedBy: 'F8',
    find: '{ ...change, repair: true }',
    replace: '{ endpoint, plan: newest, repair: true }',
  }),
  mutate('repair-alone', {
    bug: 'Every change is a repair, and has no condition: records are still set back, but do not stay empty.',
    killedBy: 'F1',
    find: CHANGE,
    replace: 'const change = { endpoint, plan: newest, repair: true };',
  }),
  mutate('looks-at-the-clock', {
    bug: 'In place of a condition, a round ends when it has taken more than ten seconds.',
    killedBy: 'F11',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#beganAtMs = 0;` },
      { find: PLANS, replace: `this.#beganAtMs = Date.now();\n${PLANS}` },
      {
        find: CHANGE,
        replace: `if (Date.now() - this.#beganAtMs > 10_000) return current;\n${UNCONDITIONAL}`,
      },
    ],
  }),
  mutate('fresh-token-old-plan', {
    bug: 'A new token is fetched for each change, so a plan from before a stall gets a valid one.',
    killedBy: 'F2',
    edit: [
      { find: CHECK, replace: 'if (current === newest) return current;' },
      {
        find: CHANGE,
        replace:
          'const token = await this.#dns.lease(1);\nif (token === undefined) return current;\nconst change = { endpoint, plan: newest, token };',
      },
    ],
  }),
  mutate('lease-of-a-minute', {
    bug: 'The lease lasts a minute: while its holder stalls, nobody may work.',
    killedBy: 'F3',
    find: PLANS,
    replace: `if ((await this.#dns.lease(60_000)) === undefined) return;\n${PLANS}`,
  }),
  mutate('goes-on-without-a-token', {
    bug: 'An enactor that is refused the lease goes on, and its changes carry no token.',
    killedBy: 'F1',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#token: number | undefined;` },
      { find: PLANS, replace: `this.#token = await this.#dns.lease(8000);\n${PLANS}` },
      {
        find: CHANGE,
        replace:
          'const change = { endpoint, plan: newest, ...(this.#token && { token: this.#token }) };',
      },
    ],
  }),
  mutate('removes-by-age', {
    bug: 'Plans are removed two minutes after they were first seen, even when no newer one has come.',
    killedBy: 'F9',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\nreadonly #seenAtMs = new Map<Plan, number>();`,
      },
      {
        find: NEWEST,
        replace: `${NEWEST}\nfor (const plan of plans) if (!this.#seenAtMs.has(plan)) this.#seenAtMs.set(plan, Date.now());`,
      },
      { find: IS_OLD, replace: 'Date.now() - (this.#seenAtMs.get(plan) ?? 0) > 120_000' },
    ],
  }),
  mutate('removes-what-it-has-not-seen', {
    bug: 'Clean-up reads the plans anew, and removes all that were not in use during the round, newer ones too.',
    killedBy: 'F1',
    edit: [
      {
        find: 'for (const plan of plans) {',
        replace: 'for (const plan of await this.#dns.plans()) {',
      },
      { find: IS_OLD, replace: 'plan !== newest && !inUse.has(plan)' },
    ],
  }),
  mutate('cleans-up-first', {
    bug: 'A round begins by removing all plans but the last ten, before the endpoints have left them.',
    killedBy: 'F10',
    find: NEWEST,
    replace: `${NEWEST}\nfor (const plan of plans.slice(0, -GENERATIONS_KEPT)) await this.#dns.remove(plan);`,
  }),
  mutate('removes-one-a-generation', {
    bug: 'Clean-up removes only the plan that has just become too old: those that nobody was there for stay.',
    killedBy: 'F10',
    find: IS_OLD,
    replace: 'plan === newest - GENERATIONS_KEPT - 1',
  }),
  mutate('remembers-the-records', {
    bug: 'The condition is what this enactor wrote last. Once another has written, it never holds again.',
    killedBy: 'F4',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\nreadonly #wrote = new Map<string, Plan>();`,
      },
      {
        find: 'const { plan: current } = await this.#dns.record(endpoint);',
        replace:
          'const current = this.#wrote.get(endpoint) ?? (await this.#dns.record(endpoint)).plan;',
      },
      {
        find: CHANGE_CALL,
        replace: `${CHANGE_CALL}\nif (outcome === 'done') this.#wrote.set(endpoint, newest);`,
      },
    ],
  }),
  mutate('first-speaks-for-all', {
    bug: 'A round is skipped when the first endpoint has the newest plan: nobody finishes what another began.',
    killedBy: 'F9',
    find: NEWEST,
    replace: `${NEWEST}\nif ((await this.#dns.record('endpoint-1')).plan === newest) return;`,
  }),
  mutate('tries-until-done', {
    bug: 'A refused change is repeated until it is done, which it never is.',
    killedBy: 'F1',
    find: CHANGE_CALL,
    replace:
      "let outcome = await this.#dns.change(change);\nwhile (outcome === 'changed') outcome = await this.#dns.change(change);",
  }),
  mutate('plan-after-plan', {
    bug: 'Endpoints go through every plan in turn, one a round: after a pause they take minutes to catch up.',
    killedBy: 'F10',
    find: CHANGE,
    replace: 'const change = { endpoint, plan: current + 1, ifPlan: current };',
  }),
  mutate('forgets-an-endpoint', {
    bug: 'The loop over the endpoints ends one too early.',
    killedBy: 'F7',
    find: 'of this.#dns.endpoints)',
    replace: 'of this.#dns.endpoints.slice(0, -1))',
  }),
  mutate('cleans-up-after-errors', {
    bug: 'An endpoint that gives no answer is skipped, and clean-up removes the plan that it still has.',
    killedBy: 'F12',
    find: 'await this.#advance(endpoint, newest)',
    replace: 'await this.#advance(endpoint, newest).catch(() => newest)',
  }),
  mutate('applied-before-it-is', {
    bug: 'A plan counts as applied when its round begins, so a round that fails is not made up for.',
    killedBy: 'F12',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#applied = 0;` },
      {
        find: NEWEST,
        replace: `${NEWEST}\nif (newest <= this.#applied) return;\nthis.#applied = newest;`,
      },
    ],
  }),
  mutate('second-try-without-condition', {
    bug: 'A change that got no answer is sent once more, without its condition.',
    killedBy: 'F13',
    find: CHANGE_CALL,
    replace:
      'const outcome = await this.#dns.change(change).catch(() => this.#dns.change({ endpoint, plan: newest }));',
  }),
  mutate('reads-before-its-lease', {
    bug: 'Changes carry a token, but the plans are read before the lease is taken.',
    killedBy: 'F4',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#token;` },
      {
        find: PLANS,
        replace: `${PLANS}\nthis.#token = await this.#dns.lease(12_000);\nif (this.#token === undefined) return;`,
      },
      { find: CHECK, replace: '' },
      { find: 'ifPlan: current', replace: 'token: this.#token' },
    ],
  }),
  mutate('retries-with-a-new-token', {
    bug: 'A change that got no answer is sent again with a new token, and the old plan.',
    killedBy: 'F4',
    edit: [
      {
        find: PLANS,
        replace: `if ((await this.#dns.lease(12_000)) === undefined) return;\n${PLANS}`,
      },
      {
        find: CHANGE_CALL,
        replace: `const outcome = await this.#dns.change(change).catch(async (error) => {
          const token = await this.#dns.lease(12_000);
          if (token === undefined) throw error;
          return this.#dns.change({ endpoint, plan: newest, token });
        });`,
      },
    ],
  }),
  mutate('backs-off-for-minutes', {
    bug: 'The pause after a call without an answer doubles, up to two minutes.',
    killedBy: 'F12',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#errors = 0;` },
      {
        find: PLANS,
        replace: `const plans = await this.#dns.plans().catch(async (error) => {
          await new Promise((resolve) => setTimeout(resolve, Math.min(120_000, 1000 * 2 ** this.#errors++)));
          throw error;
        });
        this.#errors = 0;`,
      },
    ],
  }),
  mutate('two-removals-a-round', {
    bug: 'A round removes at most two plans, which is too slow after ten minutes without clean-up.',
    killedBy: 'F12',
    find: 'const plan of plans',
    replace: 'const plan of plans.slice(0, 2)',
  }),
  mutate('condition-alone', {
    bug: 'Clean-up goes by age alone, even after a round whose changes were refused.',
    killedBy: 'F10',
    find: ', ...inUse',
    replace: '',
  }),
  mutate('repair-is-not-awaited', {
    bug: 'A repair is not awaited, so nothing catches its error when it gets no answer.',
    killedBy: 'F12',
    find: REPAIR_CALL,
    replace: REPAIR_CALL.replace('await', 'void'),
  }),
  independentEnact('lease-of-27s', {
    bug: 'The lease lasts 27 s, which leaves no time for the pauses before and after it.',
    killedBy: 'F4',
    edit: [...useIndependentFix('enact.ts'), { find: '12_000', replace: '27_000' }],
  }),
  mutate('slows-down-when-idle', {
    bug: 'The pause doubles with each round that finds no new plan, up to 30 s.',
    killedBy: 'F9',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#seen = 0;\n#idleRounds = 0;` },
      {
        find: PLANS,
        replace: `await new Promise((resolve) => setTimeout(resolve, Math.min(30_000, 100 * 2 ** this.#idleRounds)));\n${PLANS}`,
      },
      {
        find: NEWEST,
        replace: `${NEWEST}\nthis.#idleRounds = newest === this.#seen ? this.#idleRounds + 1 : 0;\nthis.#seen = newest;`,
      },
    ],
  }),
  mutate('backs-off-for-30s', {
    bug: 'The pause after a call without an answer doubles up to 30 s, which is all the time there is to catch up.',
    killedBy: 'F12',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#errors = 0;` },
      {
        find: PLANS,
        replace: `const plans = await this.#dns.plans().catch(async (error) => {
          await new Promise((resolve) => setTimeout(resolve, Math.min(30_000, 500 * 2 ** this.#errors++)));
          throw error;
        });
        this.#errors = 0;`,
      },
      { find: 'await this.#dns.remove(plan);', replace: 'this.#dns.remove(plan).catch(() => {});' },
    ],
  }),
  independentEnact('plans-read-before-lease', {
    bug: 'Plans are read before the lease is taken, so a fresh token covers a stale read.',
    killedBy: 'F3',
    edit: [
      ...useIndependentFix('enact.ts'),
      { find: '  const plans = await dns.plans();\n', replace: '' },
      { find: '  const token =', replace: '  const plans = await dns.plans();\n  const token =' },
    ],
  }),
  independentEnact('cleanup-lists-plans-again', {
    bug: 'The clean-up judges age by a fresh list, and may so delete the active plan.',
    killedBy: 'F3',
    edit: [
      ...useIndependentFix('enact.ts'),
      { find: 'plans.slice(0,', replace: '(await dns.plans()).slice(0,' },
    ],
  }),
  independentEnact('retention-age-ignores-use', {
    bug: 'Plans are also removed after a retention of five minutes, whether in use or not.',
    killedBy: 'F9',
    edit: [
      ...useIndependentFix('enact.ts'),
      {
        find: 'const PLANS_KEPT = 3;',
        replace: `const PLANS_KEPT = 3;
const RETENTION_MS = 300_000;
const seenAtMs = new Map<number, number>();`,
      },
      {
        find: 'await Promise.all(plans.slice(0, -PLANS_KEPT).map((old) => dns.remove(old, token)));',
        replace: `for (const p of plans) if (!seenAtMs.has(p)) seenAtMs.set(p, Date.now());
  const expired = plans.filter((p, i) => i < plans.length - PLANS_KEPT || Date.now() - (seenAtMs.get(p) ?? 0) > RETENTION_MS);
  await Promise.all(expired.map((old) => dns.remove(old, token)));`,
      },
    ],
  }),
  independentEnact('cleanup-only-after-a-write', {
    bug: 'A round that finds all records up to date returns early, so clean-up happens only as a side effect of a write.',
    killedBy: 'F10',
    edit: [
      ...useIndependentFix('enact.ts'),
      {
        find: 'const plan = Math.max(...plans);',
        replace: `const plan = Math.max(...plans);
  const records = await Promise.all(dns.endpoints.map((endpoint) => dns.record(endpoint)));
  if (records.every((record) => record.plan === plan)) return;`,
      },
    ],
  }),
  independentEnact('repair-fallback-unfenced', {
    bug: 'Repair is a second call that lacks the token.',
    killedBy: 'F11',
    edit: [
      ...useIndependentFix('enact.ts'),
      {
        find: 'dns.change({ endpoint, plan, token, repair: true })',
        replace:
          "dns.change({ endpoint, plan, token }).then((outcome) => (outcome === 'inconsistent' ? dns.change({ endpoint, plan, repair: true }) : outcome))",
      },
    ],
  }),
  independentEnact('timeout-retry-unfenced', {
    bug: 'The retry of an unanswered change lacks the token.',
    killedBy: 'F3',
    edit: [
      ...useIndependentFix('enact.ts'),
      {
        find: 'dns.change({ endpoint, plan, token, repair: true })',
        replace:
          'dns.change({ endpoint, plan, token, repair: true }).catch(() => dns.change({ endpoint, plan, repair: true }))',
      },
    ],
  }),
  independentEnact('lease-sized-to-backlog', {
    bug: 'Before a large clean-up the lease is extended by a second per plan.',
    killedBy: 'F10',
    edit: [
      ...useIndependentFix('enact.ts'),
      {
        find: '  await Promise.all(plans',
        replace:
          '  const cleanupToken = plans.length > 10 ? await dns.lease(LEASE_MS + 1000 * plans.length) : token;\n  if (cleanupToken === undefined) return;\n  await Promise.all(plans',
      },
      { find: 'remove(old, token)', replace: 'remove(old, cleanupToken)' },
    ],
  }),
  independentEnact('lease-timeout-fails-open', {
    bug: 'When the lease call gets no answer the round goes on without a token.',
    killedBy: 'F3',
    edit: [
      ...useIndependentFix('enact.ts'),
      {
        find: `  const token = await dns.lease(LEASE_MS);
  if (token === undefined) return;`,
        replace: `  let token: number | undefined;
  try {
    token = await dns.lease(LEASE_MS);
    if (token === undefined) return;
  } catch {
    // The records must not fall behind because of the lease.
  }`,
      },
    ],
  }),
  mutate('spares-what-it-read', {
    bug: 'Clean-up spares only the plans that it has read, though a late change can give an endpoint a later one.',
    killedBy: 'F10',
    find: ', ...inUse)',
    replace: ') && !inUse.has(plan)',
  }),
]);
