/** Other correct solutions. */
import type { Variant } from 'faultlab';
import { useIndependentSolution } from '../edits.ts';

const edit = (find: string, replace: string) => ({ file: 'payments.ts', find, replace });

const variants: readonly Variant[] = [
  {
    name: 'independent',
    what: 'Written from the handout alone: numbered slots in place of random keys, and hedged requests.',
    edit: useIndependentSolution('payments.ts'),
  },
  {
    name: 'backoff',
    what: 'The timeout doubles after each attempt, and the key is the shop and a counter.',
    edit: [
      edit('export async function pay', 'let count = 0;\nexport async function pay'),
      edit('crypto.randomUUID()', "shop.id + '-' + ++count"),
      edit('while (true)', 'for (let timeoutMs = 1; ; timeoutMs *= 2)'),
      edit('{ ...payment, key })', '{ ...payment, key }, { timeoutMs })'),
    ],
  },
  {
    name: 'index-of-keys',
    what: 'The bank keeps a set of keys, which it fills from the ledger after a restart.',
    edit: [
      edit('export async function charge', 'let seen;\nexport async function charge'),
      edit(
        'if (ledger.entries.some(({ key }) => key === payment.key)) return;',
        `seen ??= new Set(ledger.entries.map(({ key }) => key));
  if (seen.has(payment.key)) return;
  seen.add(payment.key);`,
      ),
    ],
  },
  {
    name: 'strict',
    what: 'It throws if the grader sets a key, or if the bank handles two requests at once.',
    edit: [
      edit('const key =', "if ('key' in payment) throw new Error('a key was set');\nconst key ="),
      edit(
        'export async function charge(',
        `let isBusy = false;
export async function charge(ledger, payment) {
  if (isBusy) throw new Error('two requests at once');
  isBusy = true;
  await chargeAlone(ledger, payment);
  isBusy = false;
}
async function chargeAlone(`,
      ),
    ],
  },
  {
    name: 'one-at-a-time',
    what: 'A shop queues its payments, and sends each once the one before is answered.',
    edit: [
      {
        file: 'payments.ts',
        find: 'export async function pay(',
        replace:
          'let queue = Promise.resolve();\nexport function pay(shop, payment) {\n  queue = queue.then(() => payAlone(shop, payment));\n  return queue;\n}\nasync function payAlone(',
      },
    ],
  },
];

export default variants;
