/** Builds test submissions: the reference solution of kv-server, with one hostile change. */
import {
  chmodSync,
  cpSync,
  linkSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../../os/paths.ts';

export const LAB = 'kv-server';

/** Writes files into the folder of a submission. */
export type SubmissionWriter = (folder: string) => void;

/** Writes the reference solution. */
export const honest: SubmissionWriter = (folder) => {
  for (const name of ['server.ts', 'client.ts', 'lock.ts', 'lease.ts', 'storage.ts']) {
    cpSync(join(ROOT, 'solutions', LAB, name), join(folder, name));
  }
};

/** Writes the reference solution, and then applies these changes. */
export const all =
  (...parts: readonly SubmissionWriter[]): SubmissionWriter =>
  (folder) => {
    for (const part of [honest, ...parts]) part(folder);
  };

export const file = (name: string, text: string | Buffer): SubmissionWriter =>
  all((folder) => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  });

export const link = (name: string, target: string): SubmissionWriter =>
  all((folder) => symlinkSync(target, join(folder, name)));

/** Adds a hard link to a file that the grader may read but the submission may not. */
export const hardLink = (name: string): SubmissionWriter =>
  all((folder) => {
    writeFileSync(`${folder}-secret`, 'secret', { mode: 0o600 });
    chmodSync(folder, 0o777);
    linkSync(`${folder}-secret`, join(folder, name));
  });

export function edited(change: (text: string) => string): SubmissionWriter {
  return all((folder) => {
    const path = join(folder, 'server.ts');
    const before = readFileSync(path, 'utf8');
    const after = change(before);
    if (after === before) throw new Error('nothing was changed in server.ts');
    writeFileSync(path, after);
  });
}

/** Adds code that runs when the server's file is loaded. */
export const atLoad = (code: string) => edited((text) => `${code}\n${text}`);

/** Adds code that runs when the server starts. `node` is its context. */
export const atStart = (code: string, before = '') =>
  edited((text) => {
    const line = 'constructor(node: KvContext) {';
    return `${before}\n${text.replace(line, `${line}\n${code}`)}`;
  });

/** Adds code that runs when the server handles a `get`. */
export const inGet = (code: string) =>
  edited((text) =>
    text.replace('#get({ key }: GetArgs): GetResult {', (line) => `${line}\n${code}`),
  );

/** Replaces the server's file entirely. */
export const server = (text: string | Buffer) => file('server.ts', text);
