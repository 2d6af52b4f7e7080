/** Calls between the processes of a pod. */
import { expect, test } from 'vitest';
import { Rpc } from './rpc.ts';

const handlers = {
  double: (text: string) => text + text,
  fail: () => Promise.reject(new Error('no such image')),
  hang: () => new Promise(() => {}),
};

/** Two ends whose lines arrive one character at a time. */
function connect(): Rpc<typeof handlers> {
  const feed = (end: () => Pick<Rpc<object>, 'receive'>) => (line: string) => {
    for (const character of line) end().receive(character);
  };
  const client: Rpc<typeof handlers> = new Rpc(
    feed(() => server),
    {},
  );
  const server: Rpc<object> = new Rpc(
    feed(() => client),
    handlers,
  );
  return client;
}

test('a call gets its result, however the text is split', async () => {
  expect(await connect().call('double', 'a\nü')).toBe('a\nüa\nü');
});

test('an error arrives with its message', async () => {
  await expect(connect().call('fail')).rejects.toThrow('no such image');
});

test('the end of the other process rejects waiting calls, and its last words are kept', async () => {
  const client = connect();
  const waiting = client.call('hang');
  client.receive('Segmentation fault\n');
  client.end('it has exited');
  await expect(waiting).rejects.toThrow('it has exited');
  expect(client.strayText).toBe('Segmentation fault\n');
});
