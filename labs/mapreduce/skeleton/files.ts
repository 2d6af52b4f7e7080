/**
 * The file service, with the inputs and the outputs of jobs. This file is given; `contract.ts`
 * describes the requests.
 */
import type { NodeContext } from 'faultlab/node';
import { type FileRpcs, type Outputs, WRITE_CHARS_MAX } from './contract.ts';

export default class Files {
  readonly #node: NodeContext<FileRpcs, Outputs>;
  readonly #texts = new Map<string, string>();

  constructor(node: NodeContext<FileRpcs, Outputs>) {
    this.#node = node;
    node.serve('read', ({ name }) => {
      const text = this.#texts.get(name);
      return text === undefined ? { ok: false, error: 'no-file' } : { ok: true, text };
    });
    node.serve('write', ({ name, at, text }, from) => {
      if (text.length > WRITE_CHARS_MAX) {
        node.log(`${from} writes ${text.length} characters at once: at most ${WRITE_CHARS_MAX}`);
        return { ok: false, error: 'too-long' };
      }
      const before = this.#texts.get(name) ?? '';
      const head = before.slice(0, at).padEnd(at, '\0');
      this.#set(name, head + text + before.slice(at + text.length), from);
      return { ok: true };
    });
    node.serve('rename', ({ from: name, to }, from) => {
      const text = this.#texts.get(name);
      if (text === undefined) return { ok: false, error: 'no-file' };
      if (this.#texts.has(to)) return { ok: false, error: 'exists' };
      this.#texts.delete(name);
      this.#set(to, text, from);
      return { ok: true };
    });
    node.serve('remove', ({ name }) => {
      this.#texts.delete(name);
      return { ok: true };
    });
    node.serve('list', ({ prefix }) =>
      [...this.#texts.keys()].filter((name) => name.startsWith(prefix)).sort(),
    );
  }

  #set(name: string, text: string, by: string): void {
    this.#texts.set(name, text);
    this.#node.emit('holds', { name, text, by });
  }

  /** Called by the grader: stores an input file. */
  put(name: string, text: string): void {
    this.#texts.set(name, text);
  }

  /** Called by the grader: returns an output file and removes it. Null when there is none. */
  take(name: string): string | null {
    const text = this.#texts.get(name) ?? null;
    this.#texts.delete(name);
    return text;
  }
}
