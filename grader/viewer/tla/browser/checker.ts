/** Asks the thread of `worker.ts`, one question at a time, and replaces a thread that does not answer. */
import type { PageModel, Problem, Question, Reply } from '../data.ts';

const PATIENCE_SECONDS = 20;

export type ReplyTo<Kind extends Question['kind']> = Extract<Reply, { kind: Kind }> | Problem;

export class Checker {
  readonly #model: PageModel;
  readonly #programUrl: string;
  #worker: Worker | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(model: PageModel, program: string) {
    this.#model = model;
    this.#programUrl = URL.createObjectURL(new Blob([program], { type: 'text/javascript' }));
  }

  /** @returns undefined when the reply is no longer wanted: people step faster than some models */
  async ask<Asked extends Question>(
    question: Asked,
    isWanted: () => boolean,
  ): Promise<ReplyTo<Asked['kind']> | undefined> {
    this.#last = this.#last.then(() => (isWanted() ? this.#put(question) : undefined));
    const reply = (await this.#last) as ReplyTo<Asked['kind']>;
    return isWanted() ? reply : undefined;
  }

  #put(question: Question): Promise<Reply> {
    this.#worker ??= new Worker(this.#programUrl);
    const worker = this.#worker;
    return new Promise((resolve) => {
      const giveUp = (text: string) => {
        clearTimeout(late);
        worker.terminate();
        this.#worker = undefined;
        resolve({ kind: 'problem', text });
      };
      const late = setTimeout(
        () => giveUp(`no answer within ${PATIENCE_SECONDS} s: try smaller sets`),
        PATIENCE_SECONDS * 1000,
      );
      worker.onerror = ({ message }) => giveUp(`the checker has stopped: ${message}`);
      worker.onmessage = ({ data }: MessageEvent<Reply>) => {
        clearTimeout(late);
        resolve(data);
      };
      worker.postMessage({ model: this.#model, question });
    });
  }
}
