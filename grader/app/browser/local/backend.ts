/** The backend of `lab open`: each method is one request to the server in `cli/open/`. */
import type { AppBackend, TestOptions, TestOutcome } from '../../backend.ts';
import type { TestMessage } from '../../protocol.ts';

/** URLs are relative, because the page's path contains the server's token. */
export async function request(
  path: string,
  body?: unknown,
  signal?: AbortSignal,
): Promise<Response> {
  const init = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) };
  const response = await fetch(`api/${path}`, { ...init, signal }).catch(() => {
    signal?.throwIfAborted();
    throw new Error(SERVER_GONE_MESSAGE);
  });
  if (!response.ok) throw new Error(await response.text());
  return response;
}

const SERVER_GONE_MESSAGE =
  'The server of this page has ended. Each start of lab open has a new address: use the one that it prints.';

const call = async (path: string, body?: unknown, signal?: AbortSignal) =>
  (await request(path, body, signal)).json();

export async function connectToServer(): Promise<AppBackend> {
  return {
    command: await call('command'),
    work: () => call('progress'),
    followTrack: (name) => call('track', { name }),
    start: (lab) => call(`labs/${lab}/start`, {}),
    sources: (lab) => call(`labs/${lab}/sources`),
    waitForSave: (lab, code) => call(`labs/${lab}/save`, { code }),
    test,
    markHintRead: (lab, hint) => call(`labs/${lab}/hints`, hint),
    replay: (lab, run, signal) => call(`labs/${lab}/replay`, run, signal),
    leads: (lab, run, signal) => call(`labs/${lab}/leads`, run, signal),
    questions: {
      load: (lab, signal) => call(`labs/${lab}/questions`, {}, signal),
      answer: (lab, attempt) => call(`labs/${lab}/answers`, attempt),
    },
    notes: {
      list: (lab) => call(`labs/${lab}/notes`),
      begin: (lab, scenario) => call(`labs/${lab}/notes`, { scenario }),
      read: async (path) => (await call('notes/read', { path })) ?? undefined,
      write: (path, text, previous) => call('notes/write', { path, text, previous }),
    },
    clusters: () => call('clusters'),
  };
}

async function test(lab: string, { only, signal, onProgress }: TestOptions): Promise<TestOutcome> {
  const { body } = await request(`labs/${lab}/test`, { only }, signal);
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  const read = () => reader?.read().catch(() => undefined);
  let partialLine = '';
  for (let chunk = await read(); chunk?.value !== undefined; chunk = await read()) {
    const lines = (partialLine + chunk.value).split('\n');
    partialLine = lines.pop() ?? '';
    for (const line of lines) {
      const message: TestMessage = JSON.parse(line);
      if (message.type === 'outcome') return message.outcome;
      if (message.type === 'error') throw new Error(message.text);
      onProgress(message.progress);
    }
  }
  signal.throwIfAborted();
  throw new Error(SERVER_GONE_MESSAGE);
}
