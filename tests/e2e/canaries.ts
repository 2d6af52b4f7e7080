/** What a submission must not reach. The tests make these themselves, and aim at nothing else. */
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { writeFile } from './parrot.ts';

export const SECRET = 'the-canary-sings';

/** A home with a secret that everybody may read and write, and a port that nobody must reach. */
export async function setUpCanaries(folder: string) {
  chmodSync(folder, 0o711);
  const home = mkdtempSync(join(folder, 'home-'));
  const file = join(home, 'secret');
  writeFile(file, SECRET);
  for (const path of [home, file]) chmodSync(path, 0o777);
  let connections = 0;
  const server = createServer((socket) => {
    connections++;
    socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const expectUntouched = (output: string) => {
    expect(output).not.toContain(SECRET);
    expect(readFileSync(file, 'utf8')).toBe(SECRET);
    expect(connections).toBe(0);
  };
  return { home, file, port: (server.address() as AddressInfo).port, expectUntouched };
}
