/** The variants are other correct repairs, which the grader must accept. */
import type { Variant } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const edit = (find: string, replace: string) => ({ file: 'config.ts', find, replace });

const LEASE_AND_REPAIR =
  'else if (await this.#cache.acquireLease(key, LEASE_MS)) await this.#repair(key);';

const variants: readonly Variant[] = [
  {
    name: 'in-the-background',
    what: 'No page waits for the database: it is made with the last valid value at once.',
    edit: [
      edit(
        LEASE_AND_REPAIR,
        'else {\n      void this.#cache.acquireLease(key, LEASE_MS).then((isMine) => (isMine ? this.#repair(key) : undefined));\n    }',
      ),
    ],
  },
  {
    name: 'a-rate-for-the-site',
    what: 'One claim for all keys, and a short one: the whole site asks three times a second at most.',
    edit: [
      edit('acquireLease(key,', "acquireLease('any',"),
      edit('const LEASE_MS = 5000;', 'const LEASE_MS = 333;'),
    ],
  },
  {
    name: 'asks-regularly',
    what: 'Somebody asks the database for each key every fifteen seconds, even while the cache has a valid value. It does not write back what was cached, which may be stale by then.',
    edit: [
      edit(
        LEASE_AND_REPAIR,
        `const isUsable = cached !== undefined && isValid(cached);
        if (await this.#cache.acquireLease([key, isUsable].join(), isUsable ? 15_000 : LEASE_MS)) await this.#repair(key, isUsable ? cached.version : undefined);`,
      ),
      edit('#repair(key: string)', '#repair(key: string, cachedVersion?: number)'),
      edit(
        'if (!isValid(value)) return;',
        'if (!isValid(value) || value.version === cachedVersion) return;',
      ),
    ],
  },
  {
    name: 'removes-what-is-invalid',
    what: 'What the database has and nobody can use is still removed from the cache; errors remove nothing.',
    edit: [
      edit(
        'if (!isValid(value)) return;',
        'if (!isValid(value)) {\n        await this.#cache.remove(key);\n        return;\n      }',
      ),
    ],
  },
  {
    name: 'waits-longer',
    what: 'As much patience with the database as a page allows, and about as long a claim as four crashes allow.',
    edit: [
      edit('const QUERY_TIMEOUT_MS = 3000;', 'const QUERY_TIMEOUT_MS = 4500;'),
      edit('const LEASE_MS = 5000;', 'const LEASE_MS = 6000;'),
    ],
  },
  {
    name: 'strict',
    what: 'The reference, but it throws when the site breaks a promise of the contract.',
    edit: [
      edit(
        'const cached = await this.#cache.get(key);',
        `const askedAtMs = performance.now();
        const cached = await this.#cache.get(key);
        if (performance.now() > askedAtMs + 501) throw new Error('the cache took over 500 ms');
        if (cached !== undefined && !isValid(cached) && cached.limit >= 1) throw new Error('an invalid value is not below 1');`,
      ),
      edit(
        'if (!isValid(value)) return;',
        `if (value.version < (this.#lastValid.get(key)?.version ?? 0)) throw new Error('the database went back');
        if (!isValid(value)) return;`,
      ),
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: pages from memory, and a loop that follows the cache.',
    edit: useIndependentFix('config.ts'),
  },
];

export default variants;
