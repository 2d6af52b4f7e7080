/**
 * The mutants are triggers that resemble this outage without reproducing it, and plausible repairs
 * that are wrong: most of them take one cause out of the loop and leave another in it.
 */
import { defineMutants, mutantsIn } from 'faultlab';

const mutateTrigger = mutantsIn('trigger.ts');
const INVALID = "{ do: 'publish-invalid', atMs: 60_000, forMs: 20_000 }";

const mutate = mutantsIn('config.ts');
const REMEMBER_VALUE = 'this.#lastValid.set(key, cached);';
const LEASE_AND_REPAIR =
  'else if (await this.#cache.acquireLease(key, LEASE_MS)) await this.#repair(key);';
const READ_CACHE = 'const cached = await this.#cache.get(key);';
const FIELD_DECLARATION = 'readonly #lastValid = new Map<string, Value>();';
const LEASE_MS = 'const LEASE_MS = 5000;';

/** Repairs without checking whether another server is already repairing. */
const withoutLease = (repairs: string) => ({
  file: 'config.ts',
  find: LEASE_AND_REPAIR,
  replace: repairs,
});

const VALIDATE = 'if (!isValid(value)) return;';
const FILL_CACHE = 'await this.#cache.set(key, value);';
const RETURN_LAST_VALID = 'return this.#lastValid.get(key);';
const ON_ERROR = 'if (!(error instanceof RpcError)) throw error;';
const QUERY_DATABASE = 'const value = await this.#store.query(key, QUERY_TIMEOUT_MS);';

export default defineMutants([
  mutateTrigger('too-short', {
    bug: 'The value is corrected so soon that the line of queries is short.',
    killedBy: 'R1',
    find: INVALID,
    replace: "{ do: 'publish-invalid', atMs: 60_000, forMs: 200 }",
  }),
  mutateTrigger('damaged-in-the-cache', {
    bug: 'Only the cache has a wrong value: the repair does what it was made for.',
    killedBy: 'R1',
    find: INVALID,
    replace: "{ do: 'damage-cache', atMs: 60_000 }",
  }),
  mutateTrigger('cache-stopped', {
    bug: 'The cache is off for half a minute: the same loop, but no value was ever wrong.',
    killedBy: 'R1',
    find: INVALID,
    replace: "{ do: 'stop-cache', atMs: 60_000, forMs: 30_000 }",
  }),
  mutateTrigger('database-stopped', {
    bug: 'The database stops for a minute: nobody needs it while the cache is right.',
    killedBy: 'R1',
    find: INVALID,
    replace: "{ do: 'stop-database', atMs: 60_000, forMs: 60_000 }",
  }),
  mutateTrigger('many-visitors', {
    bug: 'Four times the visitors for a minute: the cache serves them.',
    killedBy: 'R1',
    find: INVALID,
    replace: "{ do: 'more-pages', times: 4, atMs: 60_000, forMs: 60_000 }",
  }),

  mutate('keeps-the-key', {
    bug: 'An error no longer removes the key; everything else is unchanged.',
    killedBy: 'F1',
    edit: [
      withoutLease('await this.#repair(key);'),
      { find: REMEMBER_VALUE, replace: 'return cached;' },
    ],
    common: true,
    isExample: true,
  }),
  mutate('accepts-anything', {
    bug: 'What is in the cache is used, valid or not.',
    killedBy: 'F1',
    find: 'if (cached !== undefined && isValid(cached))',
    replace: 'if (cached !== undefined)',
    common: true,
  }),
  mutate('last-valid-alone', {
    bug: 'Pages are made with the last valid value, but every one of them asks the database.',
    killedBy: 'F1',
    find: LEASE_AND_REPAIR,
    replace: 'else await this.#repair(key);',
    common: true,
  }),
  mutate('one-query-a-server', {
    bug: 'Each web server has one query at a time under way, and there are a hundred of them.',
    killedBy: 'F1',
    edit: [
      withoutLease(
        'else if (!this.#isRepairing) {\n      this.#isRepairing = true;\n      await this.#repair(key);\n      this.#isRepairing = false;\n    }',
      ),
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n  #isRepairing = false;` },
    ],
    common: true,
  }),
  mutate('pauses-a-second', {
    bug: 'Each web server lets a second pass between two queries for a key.',
    killedBy: 'F1',
    edit: [
      withoutLease(
        'else if (performance.now() > (this.#nextMs.get(key) ?? 0)) {\n      this.#nextMs.set(key, performance.now() + 1000);\n      await this.#repair(key);\n    }',
      ),
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\n  readonly #nextMs = new Map<string, number>();`,
      },
    ],
  }),
  mutate('waits-half-a-minute-at-random', {
    bug: 'Each web server asks for each key after up to half a minute: right for one key.',
    killedBy: 'F3',
    edit: [
      withoutLease(
        'else if (!this.#waiting.has(key)) {\n      this.#waiting.add(key);\n      setTimeout(() => {\n        this.#waiting.delete(key);\n        void this.#repair(key);\n      }, 30_000 * Math.random());\n    }',
      ),
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\n  readonly #waiting = new Set<string>();`,
      },
    ],
  }),
  mutate('remembers-nothing', {
    bug: 'One server at a time asks the database, but without a valid value no page is made.',
    killedBy: 'F1',
    find: 'return this.#lastValid.get(key);',
    replace:
      'const value = this.#lastValid.get(key);\n    this.#lastValid.delete(key);\n    return value;',
  }),
  mutate('never-repairs', {
    bug: 'The last valid value is used until the cache has another; nobody asks the database.',
    killedBy: 'F2',
    find: LEASE_AND_REPAIR,
    replace: 'else void LEASE_MS;',
    common: true,
  }),
  mutate('claims-for-a-moment', {
    bug: 'A claim lasts a tenth of a second: the database gets as many queries as it can do.',
    killedBy: 'F1',
    find: LEASE_MS,
    replace: 'const LEASE_MS = 100;',
  }),
  mutate('claims-for-a-fast-database', {
    bug: 'A claim lasts 150 ms, which means few enough queries for one speed of the database.',
    killedBy: 'F5',
    find: LEASE_MS,
    replace: 'const LEASE_MS = 150;',
  }),
  mutate('claims-for-over-a-minute', {
    bug: 'A claim lasts 70 s: when its holder goes down, nobody repairs for that long.',
    killedBy: 'F6',
    find: LEASE_MS,
    replace: 'const LEASE_MS = 70_000;',
    common: true,
  }),
  mutate('an-empty-cache-is-fine', {
    bug: 'Only what is invalid is repaired: a cache that has lost a key never gets it back.',
    killedBy: 'F7',
    find: LEASE_AND_REPAIR,
    replace: `else if (cached === undefined && this.#lastValid.has(key)) void key;\n    ${LEASE_AND_REPAIR}`,
  }),
  mutate('remembers-for-minutes', {
    bug: 'A web server uses what it has seen for two minutes before it looks again.',
    killedBy: 'F8',
    edit: [
      {
        find: READ_CACHE,
        replace: `if (performance.now() < (this.#untilMs.get(key) ?? 0)) return this.#lastValid.get(key);\n    ${READ_CACHE}`,
      },
      {
        find: REMEMBER_VALUE,
        replace: `{\n      this.#lastValid.set(key, cached);\n      this.#untilMs.set(key, performance.now() + 120_000);\n    }`,
      },
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\n  readonly #untilMs = new Map<string, number>();`,
      },
    ],
  }),
  mutate('makes-sure', {
    bug: 'Now and then the database is asked whether what the cache has is still right.',
    killedBy: 'F8',
    find: READ_CACHE,
    replace: `${READ_CACHE}\n    if (Math.random() < 0.02) void this.#repair(key);`,
  }),
  mutate('trusts-the-database', {
    bug: 'What the cache has is checked, but what the database has is not.',
    killedBy: 'F1',
    find: VALIDATE,
    replace: '',
  }),
  mutate('makes-up-a-value', {
    bug: 'An invalid value is replaced by the nearest valid one, which nobody has published.',
    killedBy: 'F1',
    find: LEASE_AND_REPAIR,
    replace: `else if (cached !== undefined) return { ...cached, limit: 1 };\n${LEASE_AND_REPAIR}`,
  }),
  mutate('puts-the-old-one-back', {
    bug: 'The last valid value is written into the cache, and then nobody has a reason to ask again.',
    killedBy: 'F2',
    find: VALIDATE,
    replace: 'if (!isValid(value)) return this.#cache.set(key, this.#lastValid.get(key) ?? value);',
  }),
  mutate('old-one-after-an-error', {
    bug: 'When the database does not answer, the last valid value is written into the cache, and stays there.',
    killedBy: 'F9',
    find: ON_ERROR,
    replace:
      'const last = this.#lastValid.get(key);\nif (last !== undefined) await this.#cache.set(key, last);',
  }),
  mutate('keeps-it-to-itself', {
    bug: 'The server that has asked the database does not put the answer into the cache.',
    killedBy: 'F2',
    find: FILL_CACHE,
    replace: '',
  }),
  mutate('one-value-for-all-keys', {
    bug: 'There is one last valid value, whatever the key.',
    killedBy: 'F3',
    edit: [
      { find: REMEMBER_VALUE, replace: "this.#lastValid.set('last', cached);" },
      { find: 'this.#lastValid.set(key, value);', replace: "this.#lastValid.set('last', value);" },
      { find: RETURN_LAST_VALID, replace: "return this.#lastValid.get('last');" },
    ],
  }),
  mutate('one-claim-for-all-keys', {
    bug: 'All keys share one claim of five seconds, so twenty take minutes.',
    killedBy: 'F3',
    find: 'acquireLease(key,',
    replace: "acquireLease('repair',",
  }),
  mutate('claims-once-a-version', {
    bug: 'The database is asked once about each invalid version.',
    killedBy: 'F2',
    find: 'acquireLease(key, LEASE_MS)',
    replace: 'acquireLease([key, cached?.version].join(), cached === undefined ? LEASE_MS : 1e9)',
  }),
  mutate('last-valid-expires', {
    bug: 'The last valid value is used for two minutes at most.',
    killedBy: 'F9',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\nreadonly #seenAtMs = new Map<string, number>();`,
      },
      {
        find: RETURN_LAST_VALID,
        replace: `if (cached !== undefined && isValid(cached)) this.#seenAtMs.set(key, Date.now());\nif (Date.now() - (this.#seenAtMs.get(key) ?? Date.now()) > 120_000) return undefined;\n${RETURN_LAST_VALID}`,
      },
    ],
  }),
  mutate('claims-ever-longer', {
    bug: 'The longer a value has been invalid, the longer a claim lasts, without a limit.',
    killedBy: 'F9',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\nreadonly #seenAtMs = new Map<string, number>();`,
      },
      {
        find: 'acquireLease(key, LEASE_MS)',
        replace:
          'acquireLease(key, Math.max(LEASE_MS, (Date.now() - (this.#seenAtMs.get(key) ?? Date.now())) / 2))',
      },
      {
        find: RETURN_LAST_VALID,
        replace: `if (cached !== undefined && isValid(cached)) this.#seenAtMs.set(key, Date.now());\n${RETURN_LAST_VALID}`,
      },
    ],
  }),
  mutate('error-not-caught', {
    bug: 'A query without an answer throws, and nobody catches it.',
    killedBy: 'F9',
    find: ON_ERROR,
    replace: 'throw error;',
  }),
  mutate('error-forgets-the-value', {
    bug: 'After a query without an answer, the last valid value is forgotten.',
    killedBy: 'F9',
    find: ON_ERROR,
    replace: 'this.#lastValid.delete(key);',
  }),
  mutate('asks-until-valid', {
    bug: 'The holder of a claim asks until it gets a valid value, and each later holder joins in.',
    killedBy: 'F2',
    find: QUERY_DATABASE,
    replace:
      'let value = await this.#store.query(key, QUERY_TIMEOUT_MS);\nwhile (!isValid(value)) value = await this.#store.query(key, QUERY_TIMEOUT_MS);',
  }),
  mutate('misses-need-no-claim', {
    bug: 'An invalid value needs a claim, but a missing one sends every page to the database.',
    killedBy: 'F7',
    find: 'else if (await',
    replace: 'else if (cached === undefined || await',
  }),
  mutate('impatient', {
    bug: 'A query is given half a second, which is enough for one speed of the database.',
    killedBy: 'F5',
    find: 'const QUERY_TIMEOUT_MS = 3000;',
    replace: 'const QUERY_TIMEOUT_MS = 500;',
  }),
  mutate('remembers-the-first', {
    bug: 'The value for bad times is the first that was seen, not the last.',
    killedBy: 'F8',
    find: REMEMBER_VALUE,
    replace: `{\nif (!this.#lastValid.has(key)) ${REMEMBER_VALUE}\nreturn cached;\n}`,
  }),
  mutate('claims-for-forty-seconds', {
    bug: 'A claim lasts 40 s, so a correction that comes just after a query is found too late.',
    killedBy: 'F10',
    find: LEASE_MS,
    replace: 'const LEASE_MS = 40_000;',
  }),
  mutate('zero-is-valid', {
    bug: 'A check of its own refuses only negative limits from the cache.',
    killedBy: 'F10',
    find: 'isValid(cached)',
    replace: 'cached.limit >= 0',
  }),
  mutate('trusts-a-damaged-version', {
    bug: 'The answer of the database is dropped if the cache has a higher version, valid or not.',
    killedBy: 'F10',
    find: VALIDATE,
    replace: `${VALIDATE}\nif (value.version < ((await this.#cache.get(key))?.version ?? 0)) return;`,
  }),
  mutate('poll-outlives-the-repair', {
    bug: 'A web server that has repaired a key goes on asking for it every five seconds.',
    killedBy: 'F10',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\n#poll: ReturnType<typeof setInterval> | undefined;`,
      },
      {
        find: FILL_CACHE,
        replace: `${FILL_CACHE}\nthis.#poll ??= setInterval(() => this.#store.query(key, QUERY_TIMEOUT_MS).catch(() => {}), 5000);`,
      },
    ],
  }),
  mutate('writes-only-news', {
    bug: 'The answer of the database goes into the cache only if the web server did not know it yet.',
    killedBy: 'F11',
    find: VALIDATE,
    replace: 'if (!isValid(value) || value.version === this.#lastValid.get(key)?.version) return;',
  }),
  mutate('page-waits-for-the-holder', {
    bug: 'Without the claim, a page looks into the cache twelve more times, however long each takes.',
    killedBy: 'F11',
    find: LEASE_AND_REPAIR,
    replace: `${LEASE_AND_REPAIR}\nelse for (let i = 0; i < 12 && (await this.#cache.get(key)) === undefined; i++);`,
  }),
  mutate('breaker-for-two-minutes', {
    bug: 'After a query without an answer, nobody asks the database for two minutes.',
    killedBy: 'F11',
    edit: [
      {
        find: ON_ERROR,
        replace: "await this.#cache.set('breaker', { version: Date.now() + 120_000, limit: 1 });",
      },
      {
        find: QUERY_DATABASE,
        replace: `if (Date.now() < ((await this.#cache.get('breaker'))?.version ?? 0)) return;\n${QUERY_DATABASE}`,
      },
    ],
  }),
  mutate('one-repair-at-a-time', {
    bug: 'Of the keys that it has found invalid, a web server repairs only the first by name.',
    killedBy: 'F12',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\nreadonly #broken = new Set<string>();`,
      },
      {
        find: READ_CACHE,
        replace: `${READ_CACHE}\nif (cached !== undefined && isValid(cached)) this.#broken.delete(key);\nelse this.#broken.add(key);`,
      },
      { find: 'else if (await', replace: 'else if ([...this.#broken].sort()[0] === key && await' },
    ],
  }),
  mutate('waits-longer-than-a-page', {
    bug: 'A page waits six seconds for the database, and has only five. With twenty values that costs too many pages.',
    killedBy: 'F12',
    find: 'QUERY_TIMEOUT_MS = 3000',
    replace: 'QUERY_TIMEOUT_MS = 6000',
  }),
  mutate('bypasses-a-silent-cache', {
    bug: 'While the cache does not answer, each web server asks the database for each key about every 40 s, unclaimed.',
    killedBy: 'F12',
    find: READ_CACHE,
    replace: `const askedAtMs = Date.now();
      ${READ_CACHE}
      if (Date.now() - askedAtMs > 490 && Math.random() < this.#lastValid.size / 20) void this.#repair(key);`,
  }),
  mutate('claim-grows-slowly', {
    bug: 'A claim lasts longer by a twelfth of the time for which the value has been invalid.',
    killedBy: 'F10',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#validAtMs = 0;` },
      { find: REMEMBER_VALUE, replace: `{\n${REMEMBER_VALUE}\nthis.#validAtMs = Date.now();\n}` },
      {
        find: 'acquireLease(key, LEASE_MS)',
        replace: 'acquireLease(key, LEASE_MS + (Date.now() - this.#validAtMs) / 12)',
      },
    ],
  }),
  mutate('refuses-the-bounds', {
    bug: 'A check of its own takes the limits 1 and 1000 from the database for invalid.',
    killedBy: 'F10',
    find: VALIDATE,
    replace: 'if (value.limit <= 1 || value.limit >= 1000) return;',
  }),
  mutate('breaker-for-a-minute', {
    bug: 'After a query without an answer nobody asks for a minute, so a correction in that time is found too late.',
    killedBy: 'F9',
    edit: [
      {
        find: ON_ERROR,
        replace: "await this.#cache.set('breaker', { version: Date.now() + 60_000, limit: 1 });",
      },
      {
        find: QUERY_DATABASE,
        replace:
          "if (Date.now() < ((await this.#cache.get('breaker'))?.version ?? 0)) return;\nconst value = await this.#store.query(key, QUERY_TIMEOUT_MS);",
      },
    ],
  }),
  mutate('claims-for-twelve-seconds', {
    bug: 'A claim lasts 12 s, so a new value is found too late when four holders in a row crash.',
    killedBy: 'F11',
    find: LEASE_MS,
    replace: 'const LEASE_MS = 12_000;',
  }),
  mutate('claims-longer-for-a-miss', {
    bug: 'A claim for a missing key lasts 18 s, so four crashed holders leave the cache empty for over a minute.',
    killedBy: 'F11',
    find: 'acquireLease(key, LEASE_MS)',
    replace: 'acquireLease(key, cached === undefined ? 18_000 : LEASE_MS)',
  }),
]);
