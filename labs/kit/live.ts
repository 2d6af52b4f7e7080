/** The declaration of `lab up` for the stores on Raft, whose clients have the same methods. */
import type { Live } from 'faultlab';

/**
 * In these labs, a key that was never written holds the empty string. So an empty value is stored as
 * this character, which stands for no byte.
 */
const EMPTY = '∅';

const withoutMarks = (stored: string) => stored.replaceAll(EMPTY, '');

export const raftStore = {
  haltsOnDiskError: true,
  async get(client, key) {
    const stored = await client.call<string>('get', key);
    return stored === '' ? null : withoutMarks(stored);
  },
  put: (client, key, value) => client.call('put', key, value || EMPTY),
  append: (client, key, value) => client.call('append', key, value || EMPTY),
  async cas(client, key, from, to) {
    for (let stored = from; withoutMarks(stored) === from; stored = await client.call('get', key))
      if (await client.call<boolean>('cas', key, stored, to || EMPTY)) return true;
    return false;
  },
  async remove(client, key) {
    for (;;) {
      const stored = await client.call<string>('get', key);
      if (stored === '') return false;
      if (await client.call<boolean>('cas', key, stored, '')) return true;
    }
  },
  row: ({ role, term, lastLogIndex, applied }) => ({
    role: String(role),
    takesWrites: role === 'leader',
    figures: { term, log: lastLogIndex, applied },
  }),
} satisfies Omit<Live, 'nodes'>;
