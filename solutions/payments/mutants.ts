/** Planted bugs. The first three are where a student stands after steps 1, 2 and 3. */
import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';
import variants from './variants.ts';

const USE_INDEPENDENT_SOLUTION = variants.find(({ name }) => name === 'independent')?.edit ?? [];

const mutant = mutantsIn('payments.ts');
const independentPayments = mutantsIn('alternatives/independent/payments.ts');

const KEY_EXPRESSION = 'crypto.randomUUID()';
const RETRY_CHECK = 'if (ledger.entries.some(({ key }) => key === payment.key)) return;';
const addDeclaration = (code: string) => ({
  file: 'payments.ts',
  find: 'export async function pay',
  replace: `${code}\nexport async function pay`,
});

export default defineMutants([
  mutant('no-retry', {
    bug: '`pay` makes one call, and rejects if it times out.',
    killedBy: 'A2',
    find: 'if (!(error instanceof RpcError)) throw error;',
    replace: 'throw error;',
  }),
  mutant('retries-without-a-key', {
    bug: 'The shop retries after a timeout, and the bank takes the retry for a new payment.',
    killedBy: 'A3',
    edit: [
      { find: '{ ...payment, key }', replace: 'payment' },
      { find: RETRY_CHECK, replace: '' },
    ],
    isExample: true,
  }),
  mutant('keys-in-memory', {
    bug: 'The bank keeps the keys in a set, which a crash empties.',
    killedBy: 'A4',
    edit: [
      addDeclaration('const seen = new Set();'),
      { find: RETRY_CHECK, replace: 'if (seen.has(payment.key)) return;\nseen.add(payment.key);' },
    ],
  }),
  mutant('call-not-awaited', {
    bug: '`pay` resolves before the bank has replied.',
    killedBy: 'A1',
    find: 'return await shop.call',
    replace: 'return void shop.call',
  }),
  mutant('append-not-awaited', {
    bug: 'The bank replies before the entry is durable.',
    killedBy: 'A4',
    find: 'await ledger.append',
    replace: 'void ledger.append',
  }),
  mutant('gives-up-quietly', {
    bug: '`pay` resolves after ten attempts, whatever became of them.',
    killedBy: 'A2',
    find: 'while (true)',
    replace: 'for (let attempt = 0; attempt < 10; attempt++)',
  }),
  mutant('key-for-each-attempt', {
    bug: 'The key is made inside the retry loop.',
    killedBy: 'A3',
    find: '{ ...payment, key }',
    replace: `{ ...payment, key: ${KEY_EXPRESSION} }`,
  }),
  mutant('key-from-the-contents', {
    bug: 'The key is the customer and the amount, so nobody can buy a thing twice.',
    killedBy: 'A3',
    find: KEY_EXPRESSION,
    replace: 'payment.customer + payment.dollars',
  }),
  mutant('key-from-the-clock', {
    bug: 'The key is the time, which two payments can share.',
    killedBy: 'A3',
    find: KEY_EXPRESSION,
    replace: 'shop.id + Date.now()',
  }),
  mutant('key-from-a-counter', {
    bug: 'The key is a counter, and both shops count from 1.',
    killedBy: 'A3',
    edit: [addDeclaration('let count = 0;'), { find: KEY_EXPRESSION, replace: 'String(++count)' }],
  }),
  mutant('remembers-the-last-keys', {
    bug: 'The bank looks at its last ten entries only.',
    killedBy: 'A3',
    find: 'ledger.entries.some',
    replace: 'ledger.entries.slice(-10).some',
  }),
  mutant('key-not-stored', {
    bug: 'The entry in the ledger lacks the key.',
    killedBy: 'A3',
    find: 'ledger.append(payment)',
    replace: 'ledger.append({ customer: payment.customer, dollars: payment.dollars })',
  }),
  mutant('amount-not-stored', {
    bug: 'The entry in the ledger lacks the amount.',
    killedBy: 'A5',
    find: 'ledger.append(payment)',
    replace: 'ledger.append({ customer: payment.customer, key: payment.key })',
  }),
  independentPayments('slot-released-twice', {
    bug: 'Each reply to a copy frees the slot of its payment, even if another payment has it by then.',
    killedBy: 'A3',
    edit: [
      ...useIndependentSolution('payments.ts'),
      {
        find: "shop.call(BANK, 'charge', request)",
        replace: "shop.call(BANK, 'charge', request).then(() => { slot.busy = false; })",
      },
    ],
  }),
  independentPayments('bounded-dedup-history', {
    bug: 'The bank searches only the last 100 entries for a copy.',
    killedBy: 'A3',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'entries.findLast', replace: 'entries.slice(-100).findLast' },
    ],
  }),
  independentPayments('sequence-wraps-at-100', {
    bug: 'The sequence number is limited to two digits.',
    killedBy: 'A3',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: '${++slot.seq}', replace: '${++slot.seq % 100}' }],
  }),
  independentPayments('full-table-shares-slots', {
    bug: 'The slot table is limited to 64, and when it is full a payment shares a busy slot rather than waiting.',
    killedBy: 'A3',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'const INITIAL_BACKOFF_MS',
        replace: `const SLOTS_MAX = 64;
const INITIAL_BACKOFF_MS`,
      },
      {
        find: '  if (slot === undefined) {',
        replace: `  if (slots.length >= SLOTS_MAX) slot ??= slots.reduce((a, b) => (b.seq < a.seq ? b : a));
  if (slot === undefined) {`,
      },
    ],
  }),
  mutant('recovers-only-recent-keys', {
    bug: 'After a restart, the bank fills its set of keys from the last 100 entries only.',
    killedBy: 'A4',
    edit: [
      {
        find: 'export async function charge',
        replace: `let seen;
export async function charge`,
      },
      {
        find: 'if (ledger.entries.some(({ key }) => key === payment.key)) return;',
        replace: `seen ??= new Set(ledger.entries.slice(-100).map(({ key }) => key));
  if (seen.has(payment.key)) return;
  seen.add(payment.key);`,
      },
    ],
  }),
  mutant('retries-share-a-rate-limit', {
    bug: 'A shop makes two retries a second in all, so a backlog takes too long to drain.',
    killedBy: 'A4',
    edit: [
      {
        find: 'export async function pay',
        replace: `let nextRetryMs = 0;
export async function pay`,
      },
      {
        find: 'if (!(error instanceof RpcError)) throw error;',
        replace: `if (!(error instanceof RpcError)) throw error;
      nextRetryMs = Math.max(nextRetryMs, Date.now()) + 500;
      await new Promise((resolve) => setTimeout(resolve, nextRetryMs - Date.now()));`,
      },
    ],
  }),
]);
